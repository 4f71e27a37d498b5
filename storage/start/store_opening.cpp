#include "storage/start/store_opening.hpp"

#include "logging/logger.hpp"
#include "storage/backup/backup_folder.hpp"
#include "storage/files.hpp"
#include "storage/keys.hpp"
#include "storage/log/log_damage.hpp"
#include "storage/meta_names.hpp"
#include "storage/rocksdb_failure.hpp"
#include "storage/start/evidence.hpp"
#include "storage/start/tail_check.hpp"
#include "storage/write_batch.hpp"

#include <algorithm>
#include <filesystem>
#include <string>
#include <system_error>
#include <tuple>
#include <utility>

namespace tidings::storage {

namespace fs = std::filesystem;

namespace {

constexpr int64_t unix_ms_2020 = 1'577'836'800'000;

status make_directory(const std::string& path) {
  std::error_code error;
  auto is_new = fs::create_directories(path, error);
  if (is_new) // events are nobody else's business
    fs::permissions(path, fs::perms::owner_all, error);
  if (error)
    return file_failure("cannot create the data directory", path, error.value());
  return std::nullopt;
}

/// A store is only made where there is nothing else.
status check_empty(const std::string& path) {
  std::error_code error;
  for (fs::directory_iterator i{path, error}, end; !error && i != end; i.increment(error)) {
    auto name = i->path().filename().string();
    if (name != "tidings.lock" && name != "tidings.store.new" && name != "lost+found") {
      std::string detail = "the data directory ";
      detail.append(path).append(" holds other things (").append(name);
      detail += ") and no store of Tidings; nothing has been changed";
      return failure{errc::storage_unavailable, std::move(detail)};
    }
  }
  if (error)
    return file_failure("cannot list", path, error.value());
  return std::nullopt;
}

/// One start of a store.
class opening {
public:
  opening(const storage_config& settings, const mailbox_config& mailboxes,
          const clock_source& clock, const schema& known)
    : settings_(settings), mailboxes_(mailboxes), source_(clock), known_(known) {
    // nop
  }

  result<opened_store> run() {
    if (auto failed = make_directory(settings_.directory))
      return *failed;
    if (is_backup(settings_.directory))
      logger::warn("a backup has been restored: what was erased since it was made is back, and has "
                   "to be erased again, unless another member of a cluster knows of it");
    auto lock = directory_lock::take(settings_.directory);
    if (!lock)
      return lock.error();
    opened_store x{std::move(*lock)};
    for (auto step : {&opening::measure_space, &opening::identify, &opening::load_witness,
                      &opening::open_database, &opening::upgrade, &opening::load_nodes,
                      &opening::check_tail, &opening::load_heads, &opening::begin_incarnation})
      if (auto failed = (this->*step)(x))
        return *failed;
    return result<opened_store>{std::move(x)};
  }

  /// As far as `run` only looks.
  status look() {
    opened_store x{directory_lock::none()};
    auto found = load_identity(settings_.directory);
    if (!found)
      return found.error();
    if (!*found)
      return failure{errc::storage_corrupt, settings_.directory + " holds no store"};
    for (auto step : {&opening::identify, &opening::load_witness, &opening::look_at_database,
                      &opening::load_nodes, &opening::check_tail})
      if (auto failed = (this->*step)(x))
        return failed;
    return std::nullopt;
  }

private:
  bool salvaging() const {
    return settings_.recovery == recovery_mode::salvage;
  }

  status measure_space(opened_store& x) {
    auto& path = settings_.directory;
    auto measure = file_system_of(path);
    auto space = measure();
    if (!space)
      return space.error();
    settings_ = fit_to_disk(std::move(settings_), *space);
    x.space = std::make_unique<space_guard>(settings_, source_, std::move(measure), quota_of(path));
    return x.space->check_start(wal_bytes(path));
  }

  status identify(opened_store& x) {
    auto& path = settings_.directory;
    auto found = load_identity(path);
    if (!found)
      return found.error();
    if (*found) {
      x.who = **found;
      auto why = check_schema(x.who.schema, known_);
      if (why)
        why->detail = path + ": " + why->detail;
      return why;
    }
    if (auto failed = check_empty(path))
      return failed;
    auto node = make_node_id();
    if (!node)
      return node.error();
    x.who = {*node, known_.version, false};
    return save_identity(path, x.who);
  }

  status load_witness(opened_store& x) {
    auto found = load_watermark(settings_.directory);
    if (found)
      witness_ = *found;
    else if (!salvaging())
      return found.error();
    else
      x.salvaged = true;
    x.clock = std::make_unique<guarded_clock>(source_, witness_ ? witness_->wall_ms : 0);
    x.expiry = std::make_shared<expiry_context>(*x.clock, settings_.gap_memory.count(),
                                                mailboxes_.keep_read.count());
    return std::nullopt;
  }

  status open_database(opened_store& x) {
    auto& path = settings_.directory;
    if (auto failed = put_aside(path))
      return failed;
    auto opened = database::open(settings_, !x.who.complete, x.expiry);
    if (!opened && opened.error().code == errc::storage_corrupt) {
      if (names_table(opened.error())) {
        logger::error("the disk has damaged the store: {}", opened.error().detail);
        opened = database::open(settings_, false, x.expiry, tolerance::damaged_tables);
      } else if (!salvaging() && is_torn(x)) {
        logger::warn("the log has a torn end, as after a power cut; nothing that was synced is "
                     "missing, and what came after it is cut off ({})",
                     opened.error().detail);
        opened = database::open(settings_, false, x.expiry, tolerance::torn_log);
      }
    }
    if (!opened) {
      auto why = opened.error();
      if (why.code == errc::storage_corrupt && !salvaging())
        why.detail += "; restore a backup, or start once with storage.recovery=salvage to go on "
                      "with what can be read (subscribers are told of the loss)";
      return why;
    }
    x.db = std::move(*opened);
    auto floor = find_number(x, meta::forget_floor); // without it, what has expired seems lost
    if (!floor)
      return floor.error();
    x.expiry->floor.persisted(lsn{floor->value_or(0)});
    if (x.who.complete)
      return std::nullopt;
    x.who.complete = true;
    if (auto failed = x.db->put_number(meta::schema, x.who.schema))
      return failed;
    return save_identity(path, x.who);
  }

  status look_at_database(opened_store& x) {
    auto opened = database::look_at_torn(settings_, x.expiry);
    if (!opened)
      return opened.error();
    x.db = std::move(*opened);
    return std::nullopt;
  }

  static bool names_table(const failure& x) {
    return x.detail.find(".sst") != std::string::npos;
  }

  /// Whether the log lacks nothing but what was on its way to the disk when the power went: the
  /// witness's record is there, and no write behind the damage knows of a sync that is missing.
  bool is_torn(const opened_store& x) const {
    auto rest = database::look_at_torn(settings_, x.expiry);
    if (!rest || !(*rest)->has_what_was_synced(logs_aside(settings_.directory)))
      return false;
    if (!witness_ || witness_->position == lsn{})
      return true;
    auto value = (*rest)->get(family::log, log_key{witness_->position}.view());
    record_head head;
    return value && *value && decode_head(**value, head)
           && (head.chain == witness_->chain || witness_->chain == 0);
  }

  status upgrade(opened_store& x) {
    return migrate(x.who.schema, known_, *x.db, [&](uint32_t reached) -> status {
      if (auto failed = x.db->put_number(meta::schema, reached))
        return failed;
      x.who.schema = reached;
      return save_identity(settings_.directory, x.who);
    });
  }

  status load_nodes(opened_store& x) {
    x.heads = std::make_unique<origin_heads>(x.who.node.short_form());
    x.index = std::make_unique<origin_index>(*x.db, *x.heads, x.expiry->floor, settings_.is_member);
    for (slot_number slot = 1;; ++slot) {
      auto node = x.db->get_number(std::string{meta::slot} + std::to_string(slot));
      if (!node && node.error().code == errc::storage_corrupt && slot == 1 && is_alone(x))
        break;
      if (!node)
        return node.error();
      if (!*node)
        break;
      x.heads->add(**node);
    }
    auto bytes = x.db->get(family::meta, meta::retired);
    if (!bytes && bytes.error().code == errc::storage_corrupt && is_alone(x))
      return std::nullopt; // it never had one
    if (!bytes)
      return bytes.error();
    if (!*bytes)
      return std::nullopt;
    auto retired = retirements::parse(**bytes);
    if (!retired)
      return failure{errc::storage_corrupt, "the list of retired nodes cannot be read"};
    x.heads->retire(std::make_shared<const retirements>(std::move(*retired)));
    return std::nullopt;
  }

  /// Whether there have never been records of other nodes: the origin index would name these.
  static bool is_alone(const opened_store& x) {
    std::unique_ptr<rocksdb::Iterator> at{x.db->raw().NewIterator({}, x.db->at(family::origin))};
    auto has_any = false;
    for (at->SeekToFirst(); at->Valid(); at->Next()) {
      auto run = parse_origin(view(at->key()), view(at->value()));
      if (!run || run->node != x.who.node.short_form())
        return false;
      has_any = true;
    }
    return has_any && at->status().ok();
  }

  /// One that the store can do without, if the disk has damaged it.
  static result<std::optional<uint64_t>> find_number(const opened_store& x, std::string_view name) {
    auto found = x.db->get_number(name);
    if (found || found.error().code != errc::storage_corrupt)
      return found;
    x.db->damage().report(found.error().detail);
    return std::optional<uint64_t>{};
  }

  status check_tail(opened_store& x) {
    std::vector<uint64_t> nodes;
    for (slot_number slot = 0; slot < x.heads->size(); ++slot)
      nodes.push_back(x.heads->node_of(slot));
    tail_check check{witness_, std::move(nodes)};
    auto newest = to_integer(end_of_log(*x.db));
    for (auto i = newest - std::min(newest, tail_check::entries - 1); i <= newest; ++i) {
      auto value = x.db->get(family::log, log_key{lsn{i}}.view());
      if (value && *value) {
        check.add(lsn{i}, **value);
      } else if (!value) {
        if (value.error().code != errc::storage_corrupt)
          return value.error();
        x.db->damage().report(value.error().detail);
        check.pass_by(lsn{i});
      }
    }
    x.end.position = check.last();
    x.end.slot = check.slot();
    x.end.origin = check.origin();
    x.end.chain = check.chain();
    x.end.arrived_ms = check.arrived_ms();
    auto problem = check.finish();
    if (!problem)
      problem = check_index(x);
    if (!problem) {
      remove_aside(settings_.directory);
      return std::nullopt;
    }
    if (!salvaging())
      return problem;
    x.salvaged = true;
    return std::nullopt;
  }

  /// The newest records must be in the topic index, or it is not of the same moment as the log.
  status check_index(opened_store& x) {
    constexpr uint64_t entries = 64;
    auto newest = to_integer(x.end.position);
    decoded_entry record;
    std::string key;
    for (auto i = newest; i > newest - std::min(newest, entries); --i) {
      lsn position{i};
      auto value = x.db->find(family::log, log_key{position}.view());
      if (!value)
        return value.error();
      if (!*value || !decode_entry(**value, record) || record.form != entry_form::record
          || record.is_hidden)
        continue;
      for (auto topic : record.topic_span()) {
        encode_topic_key(key, topic, position);
        auto found = x.db->get(family::topic, key);
        if (found && *found)
          continue;
        encode_topic_key(key, topic, lsn{});
        auto floor = found ? x.db->get(family::topic, key) : found;
        if (!floor && floor.error().code == errc::storage_corrupt) {
          x.db->damage().report(floor.error().detail);
          continue;
        }
        if (!floor)
          return floor.error();
        if (!*floor || parse_topic_floor(**floor).value_or(lsn{}) < position)
          return failure{errc::storage_corrupt,
                         "the store has lost a part of its topic index: position "
                           + std::to_string(to_integer(position))
                           + " is not in it; restore a backup"};
      }
    }
    return std::nullopt;
  }

  /// An entry says how far each node's records were there; their own entries have the chains.
  status load_heads(opened_store& x) {
    if (auto failed = rebuild_origins(x))
      return failed;
    decoded_entry entry;
    for (auto at = x.end.position; at != lsn{}; at = lsn{to_integer(at) - 1}) {
      std::string value;
      std::tie(at, value) = newest_readable(*x.db, at);
      if (at == lsn{})
        break;
      if (!decode_entry(value, entry))
        continue; // salvaged
      std::vector<slot_position> all{entry.other_span().begin(), entry.other_span().end()};
      all.push_back({entry.slot, entry.origin});
      x.heads->begin_with(entry.round);
      auto implied = x.heads->implied();
      for (slot_number slot = 0; slot < implied->last.size(); ++slot)
        if (implied->last[slot]
            && std::none_of(all.begin(), all.end(), [&](auto& of) { return of.slot == slot; }))
          all.push_back({slot, *implied->last[slot]});
      for (auto& of : all)
        if (auto failed = load_head(x, of))
          return failed;
      break;
    }
    return std::nullopt;
  }

  /// If the disk had damaged it: a node that is alone has one run in each incarnation.
  status rebuild_origins(opened_store& x) {
    std::unique_ptr<rocksdb::Iterator> any{x.db->raw().NewIterator({}, x.db->at(family::origin))};
    any->SeekToFirst();
    if (any->Valid() || !any->status().ok() || x.end.position == lsn{} || x.heads->size() != 1)
      return std::nullopt;
    write_batch batch{*x.db};
    decoded_entry entry;
    for (auto at = x.end.position; at != lsn{};) {
      auto [place, value] = newest_readable(*x.db, at);
      if (!decode_entry(value, entry) || entry.origin.sequence == 0
          || entry.origin.sequence > to_integer(place))
        break;
      origin_run run{x.heads->own(),
                     {entry.origin.incarnation, 1},
                     lsn{to_integer(place) + 1 - entry.origin.sequence}};
      batch.put(family::origin, encode_origin_key(run), encode_origin_value(run));
      at = lsn{to_integer(run.position) - 1};
    }
    return x.db->write(batch, true);
  }

  status load_head(opened_store& x, const slot_position& of) {
    auto place = x.index->find({x.heads->node_of(of.slot), of.at});
    if (!place)
      return place.error();
    decoded_entry last;
    last.chain = 0;
    if (*place) {
      auto value = x.db->find(family::log, log_key{**place}.view());
      if (!value)
        return value.error();
      if (*value && (!decode_entry(**value, last) || !last.is_chained))
        last.chain = 0; // a chain of today does not go on from there
    }
    x.heads->move(of.slot, of.at, last.chain);
    return std::nullopt;
  }

  status begin_incarnation(opened_store& x) {
    auto stored = find_number(x, meta::incarnation);
    if (!stored)
      return stored.error();
    // The clock and the witness matter when the database is older than they are, or has lost it.
    auto now = source_.wall_ms();
    auto since_2020 = now > unix_ms_2020 ? static_cast<uint64_t>(now - unix_ms_2020) : 0;
    x.incarnation = std::max({stored->value_or(0) + 1, witness_ ? witness_->incarnation + 1 : 1,
                              x.heads->head(0).at.incarnation + 1, since_2020});
    if (auto failed = x.db->put_number(meta::incarnation, x.incarnation))
      return failed;
    if (x.salvaged)
      return keep_aside(settings_.directory, "salvaged-" + std::to_string(x.incarnation));
    return std::nullopt;
  }

  storage_config settings_;
  const mailbox_config& mailboxes_;
  const clock_source& source_;
  const schema& known_;
  std::optional<watermark> witness_;
};

} // namespace

result<opened_store> open_store(const storage_config& settings, const mailbox_config& mailboxes,
                                const clock_source& clock, const schema& known) {
  return opening{settings, mailboxes, clock, known}.run();
}

status check_store(const storage_config& settings, const clock_source& clock) {
  return opening{settings, mailbox_config{}, clock, current_schema()}.look();
}

} // namespace tidings::storage

#include "storage/rocksdb_event_store.hpp"

#include "logging/logger.hpp"
#include "storage/backup/checkpoint.hpp"
#include "storage/erasure/erasure_sweep.hpp"
#include "storage/erasure/known_erasures.hpp"
#include "storage/indexes/imported_ids.hpp"
#include "storage/indexes/key_index.hpp"
#include "storage/indexes/topic_listing.hpp"
#include "storage/keys.hpp"
#include "storage/log/entry_presenter.hpp"
#include "storage/log/store_reader.hpp"
#include "storage/start/store_opening.hpp"
#include "storage/start/witness.hpp"
#include "storage/upkeep/bulk_load.hpp"
#include "storage/upkeep/disk_usage.hpp"
#include "storage/upkeep/maintenance.hpp"
#include "storage/upkeep/retention_sweep.hpp"
#include "storage/write_batch.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace tidings::storage {

struct rocksdb_event_store::impl {
  bool is_member;
  opened_store store;
  witness mark;
  log_writer writer;
  retention_sweep sweep;
  erasure_sweep eraser;
  int64_t erase_within_ms;
  mailbox_index mailboxes;
  store_reader reader;
  guarded_clock::doubts clock_doubt = guarded_clock::doubts::none;
  uint64_t background_errors = 0; // that have been looked into
  bulk_load bulk{*store.db};
  maintenance background;
  disk_usage usage;
  checkpoint held;

  impl(const storage_config& settings, opened_store&& x)
    : is_member(settings.is_member),
      store(std::move(x)),
      mark(settings.directory, store.incarnation, *store.clock),
      writer(*store.db, *store.heads, *store.index, *store.clock,
             {store.incarnation, settings.idempotency_window.count()}, store.end),
      sweep(*store.db, writer),
      eraser(*store.db, *store.index, writer),
      erase_within_ms(settings.erase_within.count()),
      mailboxes(*store.db, store.expiry->keep_read_ms),
      reader(*store.db, *store.heads, store.expiry->floor, mailboxes),
      background(*store.db, *store.expiry, *store.index, [this] { return writer.last(); },
                 {.compaction_interval = settings.compaction_interval,
                  .erase_within = settings.erase_within,
                  .has_room =
                    [this, step = 25 * settings.write_buffer_bytes] {
                      auto space = store.space->measure();
                      return !store.space->check(false) && space
                             && space->free >= std::min(2 * step, usage.bytes());
                    }}),
      usage(settings.directory, [this] { return store.db->raw().GetLatestSequenceNumber(); }),
      held(*store.db, settings.directory) {
    // nop
  }

  /// Says it once when the clock is in doubt, and when it is not any more.
  void watch_clock() {
    auto doubt = store.clock->doubt();
    if (std::exchange(clock_doubt, doubt) == doubt)
      return;
    if (doubt == guarded_clock::doubts::ahead)
      logger::warn(
        "the clock of this machine is ahead of what it should be after the last stop, or "
        "has jumped: nothing is deleted for its age until it has kept pace for 24 hours");
    else if (doubt == guarded_clock::doubts::behind)
      logger::warn(
        "the clock of this machine is behind the one that this store has seen: events keep "
        "later times, and what was hidden for its age may be shown again");
    else
      logger::info("the clock of this machine is as it should be");
  }

  result<bool> erase() {
    return eraser.go_on(mark.position());
  }

  status finish_erasing() {
    auto more = erase();
    while (more && *more)
      more = erase();
    return more ? status{} : status{more.error()};
  }

  ~impl() {
    background.stop();
    if (!store.db->failed() && !store.db->sync())
      mark.move_to(writer.end());
  }
};

result<std::unique_ptr<rocksdb_event_store>>
rocksdb_event_store::open(const storage_config& settings, const mailbox_config& mailboxes,
                          const clock_source& clock) {
  return open(settings, mailboxes, clock, current_schema());
}

result<std::unique_ptr<rocksdb_event_store>>
rocksdb_event_store::open(const storage_config& settings, const mailbox_config& mailboxes,
                          const clock_source& clock, const schema& known) {
  auto opened = open_store(settings, mailboxes, clock, known);
  if (!opened)
    return opened.error();
  auto salvaged = opened->salvaged;
  auto x = std::make_unique<impl>(settings, std::move(*opened));
  if (auto failed = x->writer.load())
    return *failed;
  if (salvaged)
    if (auto failed = x->writer.append_loss())
      return *failed;
  if (auto failed = x->mark.move_to(x->writer.end()))
    return *failed;
  if (auto failed = load_erasures(*x->store.db, *x->store.heads, x->store.clock->delete_now_ms()))
    return *failed;
  x->watch_clock();
  (void)x->store.space->check(false); // says so in the log if the disk is full
  x->background.start([self = x.get()] {
    self->mark.touch();
    self->watch_clock();
    self->bulk.end_if_idle();
  });
  return std::unique_ptr<rocksdb_event_store>{new rocksdb_event_store{std::move(x)}};
}

rocksdb_event_store::rocksdb_event_store(std::unique_ptr<impl> x) : impl_(std::move(x)) {
  // nop
}

rocksdb_event_store::~rocksdb_event_store() = default;

guarded_clock& rocksdb_event_store::clock() noexcept {
  return *impl_->store.clock;
}

backup_source& rocksdb_event_store::backups() noexcept {
  return impl_->held;
}

status rocksdb_event_store::maintain(bool everything) {
  auto& background = impl_->background;
  if (auto failed = background.look_for_damage())
    return failed;
  if (auto failed = background.raise_floor())
    return failed;
  if (auto failed = everything ? background.compact_everything() : background.compact())
    return failed;
  return background.clean_files();
}

const node_id& rocksdb_event_store::node() const {
  return impl_->store.who.node;
}

uint64_t rocksdb_event_store::incarnation() const {
  return impl_->store.incarnation;
}

bool rocksdb_event_store::is_member() const {
  return impl_->is_member;
}

// -- the writer's thread

result<std::vector<log_entry>> rocksdb_event_store::admit(uint64_t node,
                                                          std::span<const std::string> bodies) {
  if (auto failed = impl_->store.db->failed())
    return *failed;
  return impl_->writer.admit(node, bodies);
}

result<std::vector<record>> rocksdb_event_store::reoriginate(uint64_t node, origin_position after,
                                                             origin_position up_to) {
  if (auto failed = impl_->store.db->failed())
    return *failed;
  if (auto full = check_space(false))
    return *full;
  if (auto failed = impl_->finish_erasing()) // or it would be published again
    return *failed;
  return impl_->writer.reoriginate(node, after, up_to);
}

result<std::vector<record>> rocksdb_event_store::append_set_aside() {
  if (auto failed = impl_->store.db->failed())
    return *failed;
  if (auto full = check_space(false))
    return *full;
  return impl_->writer.append_set_aside();
}

void rocksdb_event_store::dismiss_admitted() {
  impl_->writer.dismiss_admitted();
}

status rocksdb_event_store::append_forgotten(const log_head& x) {
  if (auto failed = impl_->store.db->failed())
    return failed;
  if (auto full = check_space(false))
    return full;
  return impl_->writer.append_forgotten(x);
}

status rocksdb_event_store::retire(const retirements& x) {
  if (auto failed = impl_->store.db->failed())
    return failed;
  if (auto full = check_space(true))
    return full;
  return impl_->writer.retire(x);
}

std::shared_ptr<const retirements> rocksdb_event_store::retired() const {
  return impl_->store.heads->retired();
}

status rocksdb_event_store::append(std::span<log_entry> entries, bool sync) {
  if (auto failed = impl_->store.db->failed())
    return failed;
  auto is_stored = [](const log_entry& x) {
    return !x.content.content.ephemeral || !x.changes.empty();
  };
  auto is_event = [&](const log_entry& x) { return is_stored(x) && !is_upkeep(x); };
  if (std::any_of(entries.begin(), entries.end(), is_stored))
    if (auto full = check_space(std::none_of(entries.begin(), entries.end(), is_event)))
      return full;
  auto before = impl_->store.db->written_bytes();
  auto failed = impl_->writer.append(entries, sync);
  auto is_imported = [](const log_entry& x) { return x.key.starts_with(imported_keys); };
  if (!failed && std::any_of(entries.begin(), entries.end(), is_imported))
    impl_->bulk.add(impl_->store.db->written_bytes() - before);
  return failed;
}

result<bool> rocksdb_event_store::trim(const retention_rule& bound_of, uint64_t mark) {
  if (auto failed = impl_->store.db->failed())
    return *failed;
  return impl_->sweep.go_on(bound_of, mark);
}

result<bool> rocksdb_event_store::sweep_erased() {
  if (auto failed = impl_->store.db->failed())
    return *failed;
  return impl_->erase();
}

status rocksdb_event_store::sync() {
  if (auto failed = impl_->store.db->sync())
    return failed;
  if (impl_->mark.position() == impl_->writer.end().position)
    return std::nullopt;
  auto failed = impl_->mark.move_to(impl_->writer.end());
  // The old mark is still true, and a full disk is refused elsewhere.
  if (failed && failed->code == errc::storage_full)
    return std::nullopt;
  return failed;
}

status rocksdb_event_store::check_space(bool for_upkeep) {
  return impl_->store.space->check(for_upkeep, impl_->store.db->written_bytes());
}

status rocksdb_event_store::check_background() {
  auto& db = *impl_->store.db;
  auto errors = db.background_errors();
  // A full disk is told as that, and the database goes on when there is room again.
  if (std::exchange(impl_->background_errors, errors) == errors || check_space(false))
    return std::nullopt;
  write_batch nothing{db}; // not every error ends the writes, and only a write tells
  return db.write(nothing, false);
}

// -- any thread

lsn rocksdb_event_store::last() const {
  return impl_->writer.last();
}

result<read_outcome> rocksdb_event_store::read(const read_request& what, record_visitor& to) const {
  return impl_->reader.read(what, to, last());
}

result<resolved_cursor> rocksdb_event_store::resolve(const cursor& x, const subscription&) const {
  auto& store = impl_->store;
  auto is_ours = [&](auto& part) { return store.heads->slot_of(part.node).has_value(); };
  if (std::none_of(x.components().begin(), x.components().end(), is_ours))
    if (auto found = resolve_imported(*store.db, x, store.clock->read_now_ms()))
      return *found;
  return store.index->resolve(x, incarnation(), last());
}

cursor rocksdb_event_store::cursor_at(lsn x) const {
  auto found = impl_->store.index->cursor_at(x);
  // If the log cannot be read, rather everything once more than something never.
  return found ? std::move(*found) : cursor{node().short_form(), {}};
}

std::optional<event_id> rocksdb_event_store::id_at(lsn x) const {
  auto found = impl_->store.index->id_at(x);
  return found ? *found : std::nullopt;
}

std::optional<lsn> rocksdb_event_store::find(const event_id& x) const {
  auto found = impl_->store.index->find_shown(x);
  return found ? *found : std::nullopt;
}

result<std::optional<key_entry>> rocksdb_event_store::find_key(std::string_view key,
                                                               int64_t now_ms) const {
  auto known = read_key(*impl_->store.db, key);
  if (!known)
    return known.error();
  auto& x = *known;
  if (!x || x->expires_at_ms <= now_ms)
    return std::optional<key_entry>{};
  auto node = impl_->store.heads->node_of(x->slot);
  return std::optional<key_entry>{{x->position, node, x->origin, x->time_ms, x->fingerprint}};
}

bool rocksdb_event_store::is_free(std::string_view first, std::string_view last) const {
  key_walk walk{*impl_->store.db, first, last};
  return !(walk.to_first_from(first) && walk.key() <= last) && !walk.has_failed();
}

std::vector<log_head> rocksdb_event_store::heads() const {
  return impl_->store.heads->all();
}

result<origin_chunk> rocksdb_event_store::read_origin(uint64_t node, origin_position after,
                                                      origin_position up_to,
                                                      size_t bytes_max) const {
  return impl_->store.index->read(node, after, up_to, bytes_max, last());
}

result<lsn> rocksdb_event_store::before_time(int64_t unix_ms) const {
  return impl_->reader.before_time(unix_ms, last());
}

result<std::vector<topic_summary>> rocksdb_event_store::topics(std::string_view after,
                                                               std::string_view prefix,
                                                               size_t limit, int64_t now_ms) const {
  auto found =
    list_topics(*impl_->store.db, impl_->mailboxes, after, prefix, limit, now_ms, last());
  if (found)
    for (auto& x : *found)
      x.last_at = cursor_at(x.last);
  return found;
}

result<std::vector<mailbox_entry>> rocksdb_event_store::mailbox(std::string_view user, size_t limit,
                                                                int64_t now_ms) const {
  return impl_->mailboxes.list(user, limit, now_ms, last());
}

result<mailbox_marks> rocksdb_event_store::marks(std::string_view user, lsn item,
                                                 size_t limit) const {
  return impl_->mailboxes.marks(user, item, limit);
}

status rocksdb_event_store::read_records(std::span<const lsn> positions, int64_t now_ms,
                                         record_visitor& to) const {
  return impl_->reader.read_records(positions, now_ms, to, last());
}

result<erasure> rocksdb_event_store::make_erasure(erasure_kind what,
                                                  const std::vector<std::string>& topics,
                                                  lsn event) const {
  auto& db = *impl_->store.db;
  auto& clock = *impl_->store.clock;
  db.erased().forget(clock.delete_now_ms());
  if (db.erased().is_full())
    return failure{errc::overloaded, "more than " + std::to_string(erasure_book::entries_max)
                                       + " erasures cannot be kept"};
  erasure x;
  x.what = what;
  x.before = cursor_at(last());
  x.at_ms = clock.read_now_ms();
  x.due_ms = x.at_ms + impl_->erase_within_ms;
  for (auto& topic : topics)
    x.names.push_back(hash_of_topic(topic));
  if (event == lsn{})
    return x;
  x.event = id_at(event);
  auto value = db.find(family::log, log_key{event}.view());
  if (!value)
    return value.error();
  decoded_entry entry;
  if (!*value || !decode_entry(**value, entry))
    return unreadable_entry(event);
  if (entry.has_key) // the same publish may have been taken by another member, too
    x.names.push_back(hash_of_key(entry.key));
  if (x.event) // and what this broker has exported may come back
    x.names.push_back(hash_of_key(key_of_imported(*x.event)));
  return x;
}

std::vector<erasure_progress> rocksdb_event_store::erasures() const {
  return impl_->store.db->erased().list();
}

std::vector<event_id> rocksdb_event_store::erased() const {
  return impl_->store.db->erased().unconfirmed(node().short_form());
}

uint32_t rocksdb_event_store::erased_topics(const event& x, std::string_view key,
                                            int64_t time_ms) const {
  if (impl_->store.db->erased().is_empty())
    return 0;
  std::vector<std::string_view> topics{x.topics.begin(), x.topics.end()};
  return impl_->store.db->erased().judge({topics, key, {}, time_ms}).taken;
}

store_statistics rocksdb_event_store::statistics() const {
  store_statistics x;
  x.last = last();
  x.first = impl_->reader.first(x.last);
  auto& db = *impl_->store.db;
  auto sum = [&](const std::string& name) {
    uint64_t n = 0;
    return db.raw().GetAggregatedIntProperty(name, &n) ? n : 0;
  };
  x.disk_bytes = impl_->usage.bytes();
  x.memory_bytes = sum(rocksdb::DB::Properties::kSizeAllMemTables)
                   + sum(rocksdb::DB::Properties::kEstimateTableReadersMem);
  if (uint64_t cached = 0; db.raw().GetIntProperty(
        db.at(family::log), rocksdb::DB::Properties::kBlockCacheUsage, &cached))
    x.memory_bytes += cached; // one cache for all families
  if (auto space = impl_->store.space->measure())
    x.free_bytes = space->free;
  x.clock_is_ahead = impl_->store.clock->frozen();
  x.is_damaged = db.damage().any();
  x.overdue_erasures = db.erased().overdue(impl_->store.clock->read_now_ms());
  return x;
}

} // namespace tidings::storage

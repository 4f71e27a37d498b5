#include "storage/upkeep/maintenance.hpp"

#include "logging/logger.hpp"
#include "storage/keys.hpp"
#include "storage/meta_names.hpp"
#include "storage/rocksdb_failure.hpp"
#include "storage/start/tail_check.hpp"
#include "storage/upkeep/due_collector.hpp"
#include "storage/write_batch.hpp"
#include "tidings/units.hpp"

#include <rocksdb/convenience.h>
#include <rocksdb/table.h>
#include <rocksdb/transaction_log.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>

namespace tidings::storage {

namespace {

constexpr family expiring[] = {family::log, family::topic, family::key, family::mailbox};
constexpr family all_families[] = {family::log, family::topic,   family::origin,
                                   family::key, family::mailbox, family::meta};

/// However little of a file has expired, that little goes after this time.
constexpr int64_t patience_ms = 24LL * 60 * 60 * 1000;

std::string file_name(const std::string& path) {
  return path.substr(path.rfind('/') + 1);
}

} // namespace

maintenance::maintenance(database& db, expiry_context& expiry, origin_index& index,
                         std::function<lsn()> last, const settings& x)
  : db_(db), expiry_(expiry), index_(index), last_(std::move(last)), settings_(x) {
  // nop
}

maintenance::~maintenance() {
  stop();
}

void maintenance::start(std::function<void()> also) {
  also_ = std::move(also);
  thread_ = std::thread{[this] { run(); }};
}

void maintenance::stop() {
  {
    std::lock_guard guard{mutex_};
    stopped_ = true;
  }
  wake_.notify_all();
  if (thread_.joinable())
    thread_.join();
}

void maintenance::run() {
  auto compacted = std::chrono::steady_clock::now();
  auto pause =
    std::min({settings_.floor_interval, settings_.compaction_interval, settings_.erase_within / 4});
  std::unique_lock guard{mutex_};
  while (!wake_.wait_for(guard, pause, [this] { return stopped_.load(); })) {
    guard.unlock();
    also_();
    auto failed = look_for_damage();
    if (!failed)
      failed = raise_floor();
    auto now = std::chrono::steady_clock::now();
    if (!failed && now - compacted >= settings_.compaction_interval) {
      failed = compact();
      compacted = now;
    }
    if (!failed)
      failed = clean_files();
    if (failed && !stopped_)
      logger::warn("storage maintenance: {}", failed->detail);
    guard.lock();
  }
}

status maintenance::look_for_damage() {
  if (db_.damage().keep_stuck())
    if (auto failed = compact_by_itself())
      return failed;
  return check_file();
}

/// Or not, where a family is stuck.
status maintenance::compact_by_itself() {
  for (auto x : all_families) {
    auto off = db_.damage().is_stuck(db_.at(x)->GetName());
    auto s =
      db_.raw().SetOptions(db_.at(x), {{"disable_auto_compactions", off ? "true" : "false"}});
    if (!s.ok())
      return to_failure("cannot change when the store compacts", s);
  }
  return std::nullopt;
}

status maintenance::check_file() {
  auto now = std::chrono::steady_clock::now();
  if (now < check_again_)
    return std::nullopt;
  std::vector<rocksdb::LiveFileMetaData> files;
  db_.raw().GetLiveFilesMetaData(&files);
  if (checked_ == 0)
    for (auto& x : files)
      check_until_ = std::max(check_until_, x.file_number);
  const rocksdb::LiveFileMetaData* next = nullptr;
  for (auto& x : files)
    if (x.file_number > checked_ && x.file_number <= check_until_
        && (!next || x.file_number < next->file_number))
      next = &x;
  if (!next) {
    checked_ = 0;
    check_again_ = now + std::chrono::hours{24};
    if (std::exchange(found_damage_, false) || !db_.damage().any())
      return std::nullopt;
    // All of it can be read: it was the way from the disk.
    if (auto failed = db_.damage().forget())
      return failed;
    return compact_by_itself();
  }
  checked_ = next->file_number;
  rocksdb::BlockBasedTableOptions table;
  table.no_block_cache = true; // what others use stays there
  rocksdb::Options options;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  auto path = next->db_path + next->name;
  // One that a compaction has deleted meanwhile is no damage.
  if (auto x = rocksdb::VerifySstFileChecksum(options, {}, path); is_damage(x)) {
    found_damage_ = true;
    db_.damage().report(x.ToString());
  }
  return std::nullopt;
}

status maintenance::raise_floor() {
  // The newest entries stay, for the check of the next start.
  auto last = to_integer(last_());
  auto bound = last - std::min(last, tail_check::entries);
  auto wanted = std::min(to_integer(expiry_.floor.wanted()), bound);
  if (wanted <= to_integer(expiry_.floor.persisted()))
    return std::nullopt;
  if (auto failed = db_.put_number(meta::forget_floor, wanted))
    return failed;
  expiry_.floor.persisted(lsn{wanted});
  return index_.forget();
}

status maintenance::compact() {
  for (auto x : expiring)
    if (auto failed = compact_due(x))
      return failed;
  return std::nullopt;
}

status maintenance::compact_due(family x) {
  rocksdb::TablePropertiesCollection properties;
  if (auto s = db_.raw().GetPropertiesOfAllTables(db_.at(x), &properties); is_damage(s))
    db_.damage().report(s.ToString()); // of those that can be read there are some
  else if (!s.ok())
    return to_failure("cannot read the properties of table files", s);
  auto now = expiry_.clock.delete_now_ms();
  auto interval = std::chrono::duration_cast<std::chrono::seconds>(settings_.compaction_interval);
  // What was written since the last round has been through the filter then, or has only just come.
  auto newest = static_cast<uint64_t>(std::max<int64_t>(0, std::time(nullptr) - interval.count()));
  std::vector<std::string> due;
  for (auto& [path, table] : properties) {
    auto times = read_due_times(*table);
    if ((times.eighth_ms <= now || times.first_ms <= now - patience_ms)
        && table->file_creation_time <= newest)
      due.push_back(file_name(path));
  }
  if (due.empty())
    return std::nullopt;
  rocksdb::ColumnFamilyMetaData files;
  db_.raw().GetColumnFamilyMetaData(db_.at(x), &files);
  for (auto& level : files.levels)
    for (auto& file : level.files) {
      if (stopped_)
        return std::nullopt;
      if (std::find(due.begin(), due.end(), file_name(file.name)) == due.end())
        continue;
      rocksdb::Slice from{file.smallestkey};
      rocksdb::Slice to{file.largestkey};
      if (auto failed = compact_range(x, &from, &to))
        return failed;
    }
  return std::nullopt;
}

status maintenance::compact_everything() {
  for (auto x : expiring)
    if (auto failed = compact_range(x, nullptr, nullptr))
      return failed;
  return std::nullopt;
}

status maintenance::clean_files() {
  if (cleaned_.empty()) {
    auto due = db_.erased().swept(expiry_.clock.read_now_ms(), settings_.erase_within.count() / 2);
    if (due.empty() || db_.damage().any()) // what cannot be read cannot be written anew
      return std::nullopt;
    if (!settings_.has_room())
      return failure{errc::storage_full, "the disk has no room to write the tables anew, without "
                                         "which they still hold what has been erased"};
    auto log = begin_log();
    if (!log)
      return log.error();
    for (auto x : all_families)
      if (auto failed = renew_tables(x))
        return failed;
    if (stopped_ || db_.damage().any())
      return std::nullopt;
    if (auto failed = begin_manifest())
      return failed;
    cleaned_ = std::move(due);
    first_log_ = *log;
    last_table_ = 0;
    std::vector<rocksdb::LiveFileMetaData> files;
    db_.raw().GetLiveFilesMetaData(&files);
    for (auto& x : files)
      last_table_ = std::max(last_table_, x.file_number);
  }
  if (has_old_files())
    return std::nullopt;
  write_batch batch{db_};
  for (auto& x : cleaned_)
    batch.put(family::meta, encode_named(meta::clean, x), "");
  if (auto failed = db_.write(batch, true))
    return failed;
  db_.erased().set_clean(std::exchange(cleaned_, {}));
  return std::nullopt;
}

/// What has been written so far goes to tables.
/// @returns number of the log file that holds what comes now
result<uint64_t> maintenance::begin_log() {
  std::vector<rocksdb::ColumnFamilyHandle*> all;
  for (auto x : all_families)
    all.push_back(db_.at(x));
  std::unique_ptr<rocksdb::LogFile> log;
  auto x = db_.raw().Flush({}, all);
  if (x.ok())
    x = db_.raw().GetCurrentWalFile(&log);
  if (!x.ok())
    return to_failure("cannot write tables", x);
  return log->LogNumber();
}

/// A manifest has the first and the last key of each table. Each change of the tables begins a new
/// one, which knows the tables before that change: so one more is needed.
status maintenance::begin_manifest() {
  if (auto failed = db_.put_number(meta::forget_floor, to_integer(expiry_.floor.persisted())))
    return failed;
  if (auto x = db_.raw().Flush({}, db_.at(family::meta)); !x.ok())
    return to_failure("cannot write a table", x);
  return std::nullopt;
}

/// Piece by piece, as the files of the deepest level lie. On its way down each new version meets
/// the old ones.
status maintenance::renew_tables(family x) {
  std::optional<std::string> from; // all before it is done
  while (!stopped_) {
    rocksdb::ColumnFamilyMetaData files;
    db_.raw().GetColumnFamilyMetaData(db_.at(x), &files);
    auto deepest = std::find_if(files.levels.rbegin(), files.levels.rend(),
                                [](auto& level) { return !level.files.empty(); });
    if (deepest == files.levels.rend())
      return std::nullopt;
    std::optional<std::string> to;
    if (deepest->level != 0)
      for (auto& file : deepest->files)
        if ((!from || file.largestkey >= *from) && (!to || file.largestkey < *to))
          to = file.largestkey;
    auto first = from ? slice(*from) : rocksdb::Slice{};
    auto last = to ? slice(*to) : rocksdb::Slice{};
    if (auto failed = compact_range(x, from ? &first : nullptr, to ? &last : nullptr))
      return failed;
    if (also_)
      also_(); // it may take hours
    if (!to)
      return std::nullopt;
    from = *to + '\0';
  }
  return std::nullopt;
}

/// Readers hold on to files that are not needed any more, and backups have a second name for them.
bool maintenance::has_old_files() const {
  namespace fs = std::filesystem;
  std::vector<rocksdb::LiveFileMetaData> files;
  db_.raw().GetLiveFilesMetaData(&files);
  std::set<uint64_t> live;
  for (auto& x : files)
    live.insert(x.file_number);
  std::error_code error;
  auto manifests = 0;
  const fs::path folder{db_.raw().GetName()};
  if (fs::exists(folder / "backup", error))
    return true;
  for (fs::directory_iterator i{folder, error}, end; !error && i != end; i.increment(error)) {
    if (i->path().filename().string().starts_with("MANIFEST") && ++manifests > 1)
      return true;
    auto number = parse_unsigned(i->path().stem().string());
    auto kind = i->path().extension();
    if (number
        && ((kind == ".log" && *number < first_log_)
            || (kind == ".sst" && *number <= last_table_ && !live.contains(*number))))
      return true;
  }
  return static_cast<bool>(error);
}

status maintenance::compact_range(family x, const rocksdb::Slice* from, const rocksdb::Slice* to) {
  rocksdb::CompactRangeOptions options;
  options.exclusive_manual_compaction = false;
  options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
  options.canceled = &stopped_;
  auto s = db_.raw().CompactRange(options, db_.at(x), from, to);
  if (s.ok() || s.IsIncomplete() || stopped_)
    return std::nullopt;
  if (!is_damage(s))
    return to_failure("a compaction failed", s);
  db_.damage().report(s.ToString()); // other files are none the worse for it
  return std::nullopt;
}

} // namespace tidings::storage

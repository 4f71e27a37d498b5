#include "storage/database.hpp"

#include "logging/logger.hpp"
#include "storage/keys.hpp"
#include "storage/meta_names.hpp"
#include "storage/rocksdb_failure.hpp"
#include "storage/upkeep/due_collector.hpp"
#include "storage/upkeep/quota.hpp"
#include "storage/upkeep/space_guard.hpp"
#include "storage/write_batch.hpp"
#include "storage/write_buffer.hpp"
#include "tidings/descriptors.hpp"
#include "tidings/units.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/env.h>
#include <rocksdb/file_checksum.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/options.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/table.h>
#include <rocksdb/utilities/stackable_db.h>

#include <algorithm>
#include <array>
#include <cstdarg>
#include <cstdio>
#include <fstream>
#include <iterator>
#include <limits>
#include <utility>

namespace tidings::storage {

namespace {

/// What the database has to say to people goes to the broker's log. Its own file would be one more
/// that can fail: RocksDB as Debian builds it ends the process when it writes to that again.
class forwarding_log : public rocksdb::Logger {
public:
  forwarding_log() : rocksdb::Logger(rocksdb::InfoLogLevel::WARN_LEVEL) {
    // nop
  }

  using rocksdb::Logger::Logv;

  void Logv(const char*, va_list) override {
    // nop: a heading, or below the level
  }

  void Logv(const rocksdb::InfoLogLevel level, const char* format, va_list arguments) override {
    auto matters =
      level == rocksdb::InfoLogLevel::ERROR_LEVEL || level == rocksdb::InfoLogLevel::FATAL_LEVEL;
    if (!matters && level != rocksdb::InfoLogLevel::WARN_LEVEL)
      return;
    std::array<char, 512> text{};
    std::vsnprintf(text.data(), text.size(), format, arguments);
    logger::log(matters ? logger::level::warn : logger::level::debug, "rocksdb: {}", text.data());
  }
};

/// Nothing here deletes ranges. Iterators that look for such deletions pass over a whole file in
/// silence if its first block cannot be read (RocksDB before 8.7).
class database_without_ranges : public rocksdb::StackableDB {
public:
  using rocksdb::StackableDB::NewIterator;
  using rocksdb::StackableDB::StackableDB;

  rocksdb::Iterator* NewIterator(const rocksdb::ReadOptions& options,
                                 rocksdb::ColumnFamilyHandle* of) override {
    auto x = options;
    x.ignore_range_deletions = true;
    return rocksdb::StackableDB::NewIterator(x, of);
  }
};

// -- marks in the log -----------------------------------------------------------------------------

constexpr std::string_view mark_begin = "\xfftidings\xff"; // no text has these bytes
constexpr size_t mark_size = mark_begin.size() + 16;

std::string make_mark(uint64_t synced) {
  return std::string{mark_begin} + encode_number(synced) + encode_number(~synced);
}

/// The highest number of a mark in a log file, wherever it stands.
uint64_t highest_mark(const std::string& path) {
  std::ifstream in{path, std::ios::binary};
  std::string bytes{std::istreambuf_iterator<char>{in}, {}};
  std::string_view rest{bytes};
  uint64_t highest = 0;
  for (auto at = rest.find(mark_begin);
       at != std::string_view::npos && rest.size() - at >= mark_size;
       at = rest.find(mark_begin, at + 1)) {
    auto x = parse_number(rest.substr(at + mark_begin.size(), 8));
    auto check = parse_number(rest.substr(at + mark_begin.size() + 8, 8));
    if (x && check && *x == ~*check)
      highest = std::max(highest, *x);
  }
  return highest;
}

/// What the disk has damaged of the origin index of a node that is alone is thrown away: the start
/// makes it anew from the log.
rocksdb::Status renew_origins(rocksdb::DB& db, const rocksdb::ColumnFamilyOptions& options,
                              rocksdb::ColumnFamilyHandle*& origins,
                              rocksdb::ColumnFamilyHandle* meta) {
  std::unique_ptr<rocksdb::Iterator> at{db.NewIterator({}, origins)};
  for (at->SeekToFirst(); at->Valid();)
    at->Next();
  auto end = at->status();
  at.reset();
  std::string other_node;
  if (end.ok() || !is_damage(end)
      || !db.Get({}, meta, std::string{meta::slot} + "1", &other_node).IsNotFound())
    return {}; // or who needs it says so
  logger::error("the disk has damaged the store: {}; the origin index is made anew",
                end.ToString());
  auto name = origins->GetName();
  if (auto x = db.DropColumnFamily(origins); !x.ok())
    return x;
  db.DestroyColumnFamilyHandle(origins);
  origins = nullptr;
  return db.CreateColumnFamily(options, name, &origins);
}

rocksdb::DBOptions database_options(const storage_config& settings, bool create) {
  rocksdb::DBOptions x;
  x.env = env_beside_trials();
  x.create_if_missing = create;
  x.create_missing_column_families = create; // a family that is missing later has been lost

  // -- what must never go unnoticed --
  x.paranoid_checks = true;
  x.wal_recovery_mode = settings.recovery == recovery_mode::salvage
                          ? rocksdb::WALRecoveryMode::kPointInTimeRecovery
                          : rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
  x.recycle_log_file_num = 0; // old bytes in a recycled file would look like records
  x.manual_wal_flush = false;
  x.max_bgerror_resume_count = 0; // after an error nothing is known to be on disk
  x.atomic_flush = true;          // without its log, the families are still of one moment
  x.file_checksum_gen_factory = rocksdb::GetFileChecksumGenCrc32cFactory();

  // -- how long a start takes --
  x.max_total_wal_size = wal_bytes_max(settings);
  x.max_open_files = static_cast<int>(share_descriptors(descriptor_limit()).store_files);
  x.skip_stats_update_on_db_open = true;

  // -- memory and threads --
  x.db_write_buffer_size = settings.write_buffer_bytes;
  x.writable_file_max_buffer_size = 256 * kibibyte;
  x.max_background_jobs = 2;
  x.enable_pipelined_write = false; // there is one writer
  x.allow_concurrent_memtable_write = false;
  x.enable_write_thread_adaptive_yield = false;
  x.bytes_per_sync = mebibyte; // no bursts; only of table files, which are synced in the end anyway

  // -- what it writes beside the data --
  x.info_log = std::make_shared<forwarding_log>();
  x.stats_dump_period_sec = 0;
  x.stats_persist_period_sec = 0;
  x.max_manifest_file_size = 1; // what has been erased does not stay in the list of tables
  x.db_host_id.clear();         // table files are copied around: no machine's name in them
  return x;
}

rocksdb::ColumnFamilyOptions family_options(const storage_config& settings,
                                            const std::shared_ptr<rocksdb::Cache>& cache) {
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = cache;
  table.block_size = 16 * kibibyte;
  table.format_version = 5;
  table.index_block_restart_interval = 16;    // smaller: that of each table is in memory
  table.cache_index_and_filter_blocks = true; // so that the cache bounds them too
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  rocksdb::ColumnFamilyOptions x;
  x.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  x.memtable_factory = make_write_buffers();
  x.write_buffer_size = settings.write_buffer_bytes;
  // A compaction needs room for a file before the old one goes.
  x.target_file_size_base = std::min<uint64_t>(x.target_file_size_base, x.write_buffer_size);
  x.max_write_buffer_number = 3;
  x.compression = rocksdb::kLZ4Compression;
  x.force_consistency_checks = true;
  // Compactions that fall behind slow writes down, but one that cannot be done must not stop them.
  x.level0_stop_writes_trigger = std::numeric_limits<int>::max();
  x.hard_pending_compaction_bytes_limit = 0;
  return x;
}

/// The part of the cache that has a lock of its own must take the filter or the index of a large
/// file: what is larger is read from the disk again for each entry that somebody asks for.
std::shared_ptr<rocksdb::Cache> make_cache(size_t bytes) {
  constexpr int parts_log2 = 2;
  return rocksdb::NewLRUCache(bytes, parts_log2);
}

rocksdb::ColumnFamilyOptions with_bloom_filter(rocksdb::ColumnFamilyOptions x,
                                               const std::shared_ptr<rocksdb::Cache>& cache) {
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = cache;
  table.format_version = 5;
  table.cache_index_and_filter_blocks = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  // Of millions of keys only the parts that are asked for have to be in memory.
  table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  table.partition_filters = true;
  x.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return x;
}

} // namespace

result<std::unique_ptr<database>> database::open(const storage_config& settings, bool create,
                                                 std::shared_ptr<expiry_context> expiry,
                                                 tolerance without) {
  auto options = database_options(settings, create);
  if (without == tolerance::torn_log)
    options.wal_recovery_mode = rocksdb::WALRecoveryMode::kPointInTimeRecovery;
  options.paranoid_checks = without != tolerance::damaged_tables;
  return open(settings, options, false, std::move(expiry));
}

result<std::unique_ptr<database>> database::look_at_torn(const storage_config& settings,
                                                         std::shared_ptr<expiry_context> expiry) {
  auto options = database_options(settings, false);
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kPointInTimeRecovery;
  return open(settings, options, true, std::move(expiry));
}

result<std::unique_ptr<database>> database::open(const storage_config& settings,
                                                 const rocksdb::DBOptions& wanted, bool read_only,
                                                 std::shared_ptr<expiry_context> expiry) {
  std::unique_ptr<database> self{new database};
  if (auto failed = self->damage_->load(settings.directory))
    return *failed;
  auto cache = make_cache(settings.cache_bytes);
  auto plain = family_options(settings, cache);
  auto small = plain;
  small.write_buffer_size = 4 * mebibyte;
  auto log = plain;
  log.compaction_filter_factory = make_log_filter(expiry);
  log.table_properties_collector_factories = {make_due_collector(log_due(expiry->gap_memory_ms))};
  auto sorted = plain; // by write_batch. One hint for all keys: one per topic takes 500 bytes each
  sorted.memtable_insert_with_hint_prefix_extractor.reset(rocksdb::NewFixedPrefixTransform(0));
  auto topic = sorted;
  topic.compaction_filter_factory = make_topic_filter(expiry);
  topic.table_properties_collector_factories = {
    make_due_collector(topic_due(expiry->gap_memory_ms))};
  auto key = with_bloom_filter(plain, cache);
  key.compaction_filter_factory = make_key_filter(expiry);
  key.table_properties_collector_factories = {make_due_collector(key_due())};
  auto mailbox = sorted;
  mailbox.compaction_filter_factory = make_mailbox_filter(expiry);
  mailbox.table_properties_collector_factories = {
    make_due_collector(mailbox_due(expiry->keep_read_ms))};
  std::vector<rocksdb::ColumnFamilyDescriptor> families{
    {rocksdb::kDefaultColumnFamilyName, small},
    {"log", log},
    {"topic", topic},
    {"origin", small},
    {"key", key},
    {"mailbox", mailbox},
    {"meta", small},
  };
  for (auto& x : families)
    x.options.disable_auto_compactions = self->damage_->is_stuck(x.name);
  self->expiry_ = std::move(expiry);
  rocksdb::DB* db = nullptr;
  auto options = wanted;
  options.listeners = {self->damage_};
  auto& path = settings.directory;
  auto opened = read_only
                  ? rocksdb::DB::OpenForReadOnly(options, path, families, &self->families_, &db)
                  : rocksdb::DB::Open(options, path, families, &self->families_, &db);
  if (!opened.ok())
    return to_failure("cannot open the store in " + path, opened);
  self->db_ = std::make_unique<database_without_ranges>(db);
  if (!read_only) {
    auto& origins = self->families_[static_cast<size_t>(family::origin) + 1];
    if (auto x = renew_origins(*self->db_, small, origins, self->at(family::meta)); !x.ok())
      return to_failure("cannot make the origin index anew", x);
  }
  self->synced_ = db->GetLatestSequenceNumber();
  return self;
}

bool database::has_what_was_synced(const std::vector<std::string>& logs) const {
  return std::all_of(logs.begin(), logs.end(), [this](auto& path) {
    return highest_mark(path) <= db_->GetLatestSequenceNumber();
  });
}

database::~database() {
  if (!db_)
    return;
  for (auto* x : families_)
    if (x)
      db_->DestroyColumnFamilyHandle(x);
  db_->Close();
}

status database::write(write_batch& changes, bool sync) {
  auto& batch = changes.finish();
  std::lock_guard guard{mutex_};
  if (has_failed_)
    return failure{errc::storage_unavailable, why_};
  rocksdb::WriteOptions options;
  options.sync = sync;
  batch.PutLogData(make_mark(synced_));
  written_bytes_ += batch.GetDataSize();
  auto before = db_->GetLatestSequenceNumber();
  if (auto x = db_->Write(options, &batch); !x.ok())
    return latch(to_failure("a write failed", x).detail);
  if (sync)
    synced_ = before + batch.Count();
  return std::nullopt;
}

status database::sync() {
  std::lock_guard guard{mutex_};
  if (has_failed_)
    return failure{errc::storage_unavailable, why_};
  auto before = db_->GetLatestSequenceNumber();
  if (auto x = db_->SyncWAL(); !x.ok())
    return latch(to_failure("a sync failed", x).detail);
  synced_ = before;
  return std::nullopt;
}

uint64_t database::background_errors() const {
  uint64_t n = 0;
  return db_->GetIntProperty(rocksdb::DB::Properties::kBackgroundErrors, &n) ? n : 0;
}

status database::failed() const {
  if (!has_failed_)
    return std::nullopt;
  std::lock_guard guard{mutex_};
  return failure{errc::storage_unavailable, why_};
}

status database::give_up(const failure& why) {
  std::lock_guard guard{mutex_};
  return latch(why.detail);
}

status database::latch(std::string why) {
  why_ = std::move(why) + "; the broker must be restarted";
  has_failed_ = true;
  return failure{errc::storage_unavailable, why_};
}

result<std::optional<std::string>> database::get(family from, std::string_view key) const {
  std::string value;
  auto x = db_->Get({}, at(from), slice(key), &value);
  if (x.IsNotFound())
    return std::optional<std::string>{};
  if (!x.ok())
    return to_failure("cannot read", x);
  return std::optional<std::string>{std::move(value)};
}

result<std::optional<std::string>> database::find(family from, std::string_view key) const {
  auto value = get(from, key);
  if (value || value.error().code != errc::storage_corrupt)
    return value;
  damage_->report(value.error().detail);
  return std::optional<std::string>{};
}

status database::walked(const rocksdb::Status& end) const {
  if (end.ok())
    return std::nullopt;
  if (!is_damage(end))
    return to_failure("cannot read", end);
  damage_->report(end.ToString());
  return std::nullopt;
}

result<std::optional<uint64_t>> database::get_number(std::string_view name) const {
  auto value = get(family::meta, name);
  if (!value)
    return value.error();
  if (!*value)
    return std::optional<uint64_t>{};
  auto x = parse_number(**value);
  if (!x)
    return failure{errc::storage_corrupt,
                   "the entry " + std::string{name} + " of the store cannot be read"};
  return x;
}

status database::put_number(std::string_view name, uint64_t x) {
  write_batch batch{*this};
  batch.put(family::meta, name, encode_number(x));
  return write(batch, true);
}

} // namespace tidings::storage

#include "storage/upkeep/bulk_load.hpp"

#include "logging/logger.hpp"
#include "tidings/units.hpp"

#include <algorithm>
#include <pthread.h>
#include <string>
#include <tuple>
#include <unistd.h>
#include <utility>
#include <vector>

namespace tidings::storage {

namespace {

constexpr family merged_indexes[] = {family::topic, family::mailbox};
constexpr int tables_per_merge = 24;

/// From then on the database merges them with the rest. A reader opens each.
constexpr int waiting_tables_max = 56;

std::map<family, rocksdb::ColumnFamilyOptions> options_of_tuned(database& db) {
  std::map<family, rocksdb::ColumnFamilyOptions> all;
  for (auto of : {family::log, family::topic, family::key, family::mailbox})
    all.emplace(of, db.raw().GetOptions(db.at(of)));
  return all;
}

} // namespace

bulk_load::bulk_load(database& db)
  : db_(db),
    usual_(options_of_tuned(db)),
    buffer_bytes_(std::max<uint64_t>(usual_.at(family::log).write_buffer_size / 8, mebibyte)) {
  // nop
}

void bulk_load::add(uint64_t bytes) {
  std::lock_guard guard{mutex_};
  bytes_ += bytes;
  if (!is_on_ && bytes_ >= buffer_bytes_)
    tune(true);
  unmerged_bytes_ += bytes;
  if (!is_on_ || unmerged_bytes_ < tables_per_merge * buffer_bytes_)
    return;
  if (merging_.valid() && merging_.wait_for(std::chrono::seconds{0}) != std::future_status::ready)
    return;
  unmerged_bytes_ = 0;
  merging_ = std::async(std::launch::async, [this] {
    pthread_setname_np(pthread_self(), "merging");
    std::ignore = ::nice(5); // of this thread: nobody waits for it
    merge_new_tables();
  });
}

void bulk_load::end_if_idle() {
  std::lock_guard guard{mutex_};
  if (std::exchange(bytes_, 0) < buffer_bytes_ && is_on_)
    tune(false);
}

void bulk_load::tune(bool is_on) {
  is_on_ = is_on;
  auto waiting = std::clamp(db_.raw().GetDBOptions().max_open_files / 4, 4, waiting_tables_max);
  for (auto [of, x] : usual_) {
    if (is_on) {
      x.write_buffer_size = buffer_bytes_;
      x.max_write_buffer_number = 2;
      x.arena_block_size = 128 * kibibyte;
    }
    // Each merge writes the last table anew, and with keys of several nodes the whole first level.
    if (is_on && of == family::key) {
      x.target_file_size_base = 512 * kibibyte;
      x.max_bytes_for_level_base = 4 * mebibyte;
    }
    if (is_on && std::ranges::count(merged_indexes, of) != 0) {
      x.level0_file_num_compaction_trigger = waiting;
      x.level0_slowdown_writes_trigger += waiting;
    }
    auto done = db_.raw().SetOptions(
      db_.at(of),
      {{"write_buffer_size", std::to_string(x.write_buffer_size)},
       {"max_write_buffer_number", std::to_string(x.max_write_buffer_number)},
       {"arena_block_size", std::to_string(x.arena_block_size)},
       {"max_bytes_for_level_base", std::to_string(x.max_bytes_for_level_base)},
       {"target_file_size_base", std::to_string(x.target_file_size_base)},
       {"level0_file_num_compaction_trigger", std::to_string(x.level0_file_num_compaction_trigger)},
       {"level0_slowdown_writes_trigger", std::to_string(x.level0_slowdown_writes_trigger)}});
    if (!done.ok()) // it works either way
      logger::warn("cannot tune the store for an import err=\"{}\"", done.ToString());
  }
}

void bulk_load::merge_new_tables() {
  auto after = merged_;
  for (auto of : merged_indexes) {
    rocksdb::ColumnFamilyMetaData files;
    db_.raw().GetColumnFamilyMetaData(db_.at(of), &files);
    std::vector<std::string> names;
    for (auto& x : files.levels.front().files) { // newest first
      if (x.being_compacted || x.largest_seqno <= after)
        break;
      names.push_back(x.name);
      merged_ = std::max(merged_, x.largest_seqno);
    }
    if (names.size() < 2 || db_.damage().any())
      continue;
    rocksdb::CompactionOptions options;
    options.compression = usual_.at(of).compression;
    // The database may have begun with them meanwhile, and will get to them in any case.
    if (auto done = db_.raw().CompactFiles(options, db_.at(of), names, 0); !done.ok())
      logger::debug("tables of an import are not merged err=\"{}\"", done.ToString());
  }
}

} // namespace tidings::storage

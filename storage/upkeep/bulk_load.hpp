#pragma once

#include "storage/database.hpp"

#include <cstdint>
#include <future>
#include <map>
#include <mutex>

namespace tidings::storage {

/// Tunes the database for as long as a large import runs. Thread-safe.
///
/// An import fills every write buffer that it is given, so it gets small ones. Their many small
/// tables would have the indexes merged again and again, so these are first merged with each other.
class bulk_load {
public:
  explicit bulk_load(database& db);

  /// Takes note of a write with imported events.
  void add(uint64_t bytes);

  /// To be called now and then. Ends it if little was imported since the call before.
  void end_if_idle();

private:
  void tune(bool is_on);
  void merge_new_tables();

  database& db_;
  const std::map<family, rocksdb::ColumnFamilyOptions> usual_;
  const uint64_t buffer_bytes_;
  std::mutex mutex_;
  uint64_t bytes_ = 0; // since `end_if_idle`
  uint64_t unmerged_bytes_ = 0;
  bool is_on_ = false;
  rocksdb::SequenceNumber merged_ = 0; // tables up to here are not new; belongs to `merging_`
  std::future<void> merging_;          // the first to go, which waits for it
};

} // namespace tidings::storage

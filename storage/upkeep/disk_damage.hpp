#pragma once

#include "tidings/result.hpp"

#include <rocksdb/listener.h>

#include <atomic>
#include <cstddef>
#include <mutex>
#include <set>
#include <string>

namespace tidings::storage {

/// What is known of table files whose bytes the disk has changed. They cost what they hold, and
/// nothing else: the store goes on, and people are told. Thread-safe.
///
/// A compaction that meets damage would be tried again at once, for ever, and hold up all writes
/// when too many files wait for it. So the family that it is in, a stuck one, is not compacted by
/// itself any more, also after a restart: `tidings.stuck` beside the database names these.
class disk_damage : public rocksdb::EventListener {
public:
  /// Before the database is opened.
  status load(const std::string& directory);

  /// Says it in the log, once for each place.
  void report(const std::string& where);

  bool any() const noexcept {
    return any_;
  }

  bool is_stuck(const std::string& family) const;

  /// Whether a family got stuck since the last call. Keeps their names for the next start.
  bool keep_stuck();

  /// Nothing is damaged any more.
  status forget();

  // -- called by the database

  /// By itself the database would refuse all writes from then on.
  void OnBackgroundError(rocksdb::BackgroundErrorReason why, rocksdb::Status* error) override;

  void OnCompactionCompleted(rocksdb::DB*, const rocksdb::CompactionJobInfo& x) override;

private:
  static constexpr size_t places_max = 1000; // that the log speaks of

  std::string file_;
  std::atomic<bool> any_{false};
  mutable std::mutex mutex_;
  std::set<std::string> told_;
  std::set<std::string> stuck_;
  size_t kept_ = 0; // how many of these the file names
};

} // namespace tidings::storage

#pragma once

#include "tidings/clock.hpp"
#include "tidings/config.hpp"
#include "tidings/result.hpp"

#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>

namespace tidings::storage {

/// Of one file system, in bytes.
struct disk_space {
  uint64_t total = 0;
  uint64_t free = 0; ///< for this process
};

/// Most write-ahead log that may be waiting for a flush.
uint64_t wal_bytes_max(const storage_config& x) noexcept;

/// The settings with buffers that suit a file system: on a small one a 64th of it at most.
storage_config fit_to_disk(storage_config x, const disk_space& space) noexcept;

/// Free bytes below which nothing is accepted: max(5 %, 2 × (write buffers + WAL limit) + 512 MiB,
/// but an eighth at most of the last) unless configured.
uint64_t reserve_of(const storage_config& x, const disk_space& space) noexcept;

/// Keeps the database away from a full disk, which it would not survive. Thread-safe.
class space_guard {
public:
  using probe = std::function<result<disk_space>()>;

  /// How many of the wanted bytes may be taken. Where there is a quota, free space is no answer.
  using allowance = std::function<uint64_t(uint64_t wanted)>;

  static constexpr int64_t interval_ms = 250;
  static constexpr int64_t quota_interval_ms = 10'000; ///< unless much is written meanwhile

  /// `clock` must outlive the guard.
  space_guard(const storage_config& settings, const clock_source& clock, probe measure,
              allowance allow);

  /// errc::storage_full below the reserve, `for_upkeep` below half of it. Looks at the disk at most
  /// every 250 ms, unless so much has been written since that a fast writer would fill it before.
  /// The log is told when the disk becomes full, at most once a minute.
  /// @param written bytes that went to the disk since the start
  status check(bool for_upkeep, uint64_t written = 0);

  /// Whether a start is possible: it must be able to flush the write-ahead log that it finds.
  status check_start(uint64_t wal_bytes);

  result<disk_space> measure() const {
    return measure_();
  }

private:
  // mutex_ is held by who calls these.
  void look(uint64_t written);
  uint64_t allowed(uint64_t wanted, uint64_t free);
  void tell(const disk_space& space, uint64_t reserve);

  const storage_config settings_;
  const clock_source& clock_;
  const probe measure_;
  const allowance allow_;
  std::mutex mutex_;
  std::optional<int64_t> checked_ms_;
  uint64_t look_at_ = 0;            // when that much has been written
  std::optional<int64_t> asked_ms_; // for the quota
  uint64_t free_then_ = 0;
  uint64_t allowed_ = 0;
  std::optional<int64_t> told_ms_; // that it is full
  bool is_told_full_ = false;
  status found_; // for events
  status upkeep_;
};

/// Asks the operating system about the file system of a directory.
space_guard::probe file_system_of(std::string directory);

/// Tries it with a file without a name, whose blocks are reserved and given back.
space_guard::allowance quota_of(std::string directory);

} // namespace tidings::storage

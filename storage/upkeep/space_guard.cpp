#include "storage/upkeep/space_guard.hpp"

#include "logging/logger.hpp"
#include "storage/files.hpp"
#include "storage/upkeep/quota.hpp"
#include "tidings/units.hpp"

#include <algorithm>
#include <cerrno>
#include <sys/statvfs.h>
#include <utility>

namespace tidings::storage {

namespace {

constexpr uint64_t start_margin = 32 * mebibyte;
constexpr int64_t pause_between_warnings_ms = 60'000;

std::string in_mebibytes(uint64_t x) {
  return std::to_string(x / mebibyte) + " MiB";
}

/// What the database may need at once, and some more.
uint64_t needs_of(const storage_config& x, const disk_space& space) noexcept {
  return 2 * (x.write_buffer_bytes + wal_bytes_max(x)) + std::min(space.total / 8, 512 * mebibyte);
}

} // namespace

uint64_t wal_bytes_max(const storage_config& x) noexcept {
  return 2 * x.write_buffer_bytes;
}

uint64_t reserve_of(const storage_config& x, const disk_space& space) noexcept {
  return x.reserve.value_or(std::max(space.total / 20, needs_of(x, space)));
}

storage_config fit_to_disk(storage_config x, const disk_space& space) noexcept {
  x.write_buffer_bytes = std::min(x.write_buffer_bytes, std::max(space.total / 64, mebibyte));
  return x;
}

space_guard::space_guard(const storage_config& settings, const clock_source& clock, probe measure,
                         allowance allow)
  : settings_(settings), clock_(clock), measure_(std::move(measure)), allow_(std::move(allow)) {
  // nop
}

status space_guard::check(bool for_upkeep, uint64_t written) {
  std::lock_guard guard{mutex_};
  auto now = clock_.steady_ms();
  if (!checked_ms_ || now - *checked_ms_ >= interval_ms || written >= look_at_) {
    checked_ms_ = now;
    look(written);
  }
  return for_upkeep ? upkeep_ : found_;
}

void space_guard::look(uint64_t written) {
  found_.reset();
  upkeep_.reset();
  auto space = measure_();
  if (!space) {
    found_ = upkeep_ = space.error();
    return;
  }
  auto reserve = reserve_of(settings_, *space);
  look_at_ = written + std::max(reserve / 16, mebibyte);
  if (space->free >= reserve) {
    auto wanted = std::min(reserve, needs_of(settings_, *space));
    if (auto x = allowed(wanted, space->free); x < wanted) {
      space->free = x;
      reserve = wanted;
    }
  }
  tell(*space, reserve);
  if (space->free >= reserve)
    return;
  found_ =
    failure{errc::storage_full, "the disk has " + in_mebibytes(space->free)
                                  + " free, less than the reserve of " + in_mebibytes(reserve)};
  if (space->free < reserve / 2)
    upkeep_ = found_;
}

uint64_t space_guard::allowed(uint64_t wanted, uint64_t free) {
  auto now = *checked_ms_;
  auto is_known = asked_ms_ && now - *asked_ms_ < quota_interval_ms && allowed_ >= wanted
                  && free + wanted / 8 >= free_then_;
  if (!is_known) {
    allowed_ = allow_(wanted);
    asked_ms_ = now;
    free_then_ = free;
  }
  return allowed_;
}

void space_guard::tell(const disk_space& space, uint64_t reserve) {
  if (space.free >= reserve) {
    if (std::exchange(is_told_full_, false))
      logger::info("the disk of {} has room again: publishes are taken", settings_.directory);
    return;
  }
  if (is_told_full_ || (told_ms_ && *checked_ms_ - *told_ms_ < pause_between_warnings_ms))
    return;
  is_told_full_ = true;
  told_ms_ = checked_ms_;
  logger::warn(
    "the disk of {} has {} free of {}, less than the reserve of {}: publishes are refused "
    "until {} more are free, or storage.reserve is set lower",
    settings_.directory, in_mebibytes(space.free), in_mebibytes(space.total), in_mebibytes(reserve),
    in_mebibytes(reserve - space.free + mebibyte - 1));
}

status space_guard::check_start(uint64_t wal_bytes) {
  auto space = measure_();
  if (!space)
    return space.error();
  // Half of the reserve at most: a broker that runs below it must also be able to start below it.
  auto need = std::min(wal_bytes + wal_bytes / 2 + start_margin, reserve_of(settings_, *space) / 2);
  auto free = std::min(space->free, need);
  if (free == need)
    free = allow_(need);
  if (free >= need)
    return std::nullopt;
  return failure{errc::storage_full, "the disk of " + settings_.directory + " has "
                                       + in_mebibytes(free) + " free and a start needs "
                                       + in_mebibytes(need) + "; free some space and start again"};
}

space_guard::probe file_system_of(std::string directory) {
  return [directory = std::move(directory)]() -> result<disk_space> {
    struct statvfs x;
    if (::statvfs(directory.c_str(), &x) != 0)
      return file_failure("cannot measure the free space of", directory, errno);
    return disk_space{uint64_t{x.f_blocks} * x.f_frsize, uint64_t{x.f_bavail} * x.f_frsize};
  };
}

space_guard::allowance quota_of(std::string directory) {
  return
    [directory = std::move(directory)](uint64_t wanted) { return try_quota(directory, wanted); };
}

} // namespace tidings::storage

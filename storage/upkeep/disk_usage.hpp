#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

namespace tidings::storage {

/// What a directory takes up on the disk with all that is in it, as `du -s -B1` says; nullopt: it
/// cannot be read to its end.
std::optional<uint64_t> allocated_bytes(const std::string& directory);

/// Knows that number without making anybody wait for it. Looks again every few seconds, on a thread
/// of its own, if something has been written or somebody has asked.
class disk_usage {
public:
  /// @param writes grows with what is written; called from any thread
  disk_usage(std::string directory, std::function<uint64_t()> writes);

  ~disk_usage();

  disk_usage(const disk_usage&) = delete;
  disk_usage& operator=(const disk_usage&) = delete;

  /// As of a few seconds ago. Any thread may ask.
  uint64_t bytes() const noexcept {
    asked_ = true;
    return bytes_;
  }

  /// Looks now.
  void measure();

private:
  void run();

  const std::string directory_;
  const std::function<uint64_t()> writes_;
  std::atomic<uint64_t> bytes_{0};
  mutable std::atomic<bool> asked_{false};
  std::mutex mutex_;
  std::condition_variable wake_;
  bool stopped_ = false;
  std::thread thread_;
};

} // namespace tidings::storage

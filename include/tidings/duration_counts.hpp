#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>

namespace tidings {

/// How often something took how long. Any thread adds; whoever shows them reads.
class duration_counts {
public:
  using duration = std::chrono::steady_clock::duration;

  /// Upper bounds of the counts, in microseconds; what takes longer has a count of its own.
  static constexpr std::array<uint64_t, 16> bounds_us{
    100,    250,     500,     1'000,   2'500,     5'000,     10'000,    25'000,
    50'000, 100'000, 250'000, 500'000, 1'000'000, 2'500'000, 5'000'000, 10'000'000};

  void add(duration took, uint64_t times = 1) noexcept {
    auto us = std::max<int64_t>(std::chrono::ceil<std::chrono::microseconds>(took).count(), 0);
    auto bound = std::lower_bound(bounds_us.begin(), bounds_us.end(), static_cast<uint64_t>(us));
    counts_[static_cast<size_t>(bound - bounds_us.begin())].fetch_add(times,
                                                                      std::memory_order_relaxed);
    sum_us_.fetch_add(static_cast<uint64_t>(us) * times, std::memory_order_relaxed);
  }

  /// How many took no longer than this bound, and longer than the one before.
  /// @param i `bounds_us.size()`: longer than all
  uint64_t count(size_t i) const noexcept {
    return counts_[i].load(std::memory_order_relaxed);
  }

  uint64_t sum_us() const noexcept {
    return sum_us_.load(std::memory_order_relaxed);
  }

private:
  std::array<std::atomic<uint64_t>, bounds_us.size() + 1> counts_{};
  std::atomic<uint64_t> sum_us_{0};
};

} // namespace tidings

#pragma once

#include "actors/topic/rate_limit.hpp"

#include <cstdint>
#include <mutex>
#include <optional>
#include <utility>

namespace tidings::http {

/// Which refused requests get a line of the log, over all I/O threads: whoever can send requests
/// could fill it. Thread-safe.
class refusal_lines {
public:
  /// Counts one refusal.
  /// @param per_second lines at most; 0: none
  /// @returns how many got no line since the last one that did; nullopt: this one gets none either
  std::optional<uint64_t> admit(uint32_t per_second, int64_t steady_ms) {
    if (per_second == 0)
      return std::nullopt;
    std::lock_guard lock{mutex_};
    if (per_second != per_second_) {
      per_second_ = per_second;
      rate_ = rate_limit{per_second};
    }
    if (rate_.admit(steady_ms))
      return std::exchange(left_out_, 0);
    ++left_out_;
    return std::nullopt;
  }

private:
  std::mutex mutex_;
  uint32_t per_second_ = 0;
  rate_limit rate_{0};
  uint64_t left_out_ = 0;
};

} // namespace tidings::http

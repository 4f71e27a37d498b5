#pragma once

#include <cstdint>
#include <iostream>
#include <string>
#include <unistd.h>

namespace tidings::client {

/// "1000 events published" on the standard error, if people look at that. Overwrites itself.
class event_progress {
public:
  explicit event_progress(const char* done) : done_(done) {
    // nop
  }

  void show(uint64_t count) {
    if (!is_watched_)
      return;
    std::cerr << '\r' << count << " events " << done_ << std::flush;
    is_shown_ = true;
  }

  /// What is written from now on begins on a line of its own.
  void end() {
    if (is_shown_)
      std::cerr << '\n';
    is_shown_ = false;
  }

private:
  const char* done_;
  const bool is_watched_ = ::isatty(STDERR_FILENO) != 0;
  bool is_shown_ = false;
};

/// What people are told of a line that the broker does not take.
inline void tell_refused_line(uint64_t number, const std::string& why) {
  std::cerr << "tidings: line " << number << ": " << why << '\n';
}

} // namespace tidings::client

#pragma once

#include "tidings/result.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace tidings::client {

/// A page of events, each in a line of its own.
struct event_page {
  std::string lines; ///< as they stand in the page
  uint64_t count = 0;
  std::string next; ///< where the following page begins
  bool more = false;
  std::string gap; ///< why some are missing; empty: none are

  /// Fails with errc::invalid_json if that is no page.
  static result<event_page> parse(std::string_view text);
};

} // namespace tidings::client

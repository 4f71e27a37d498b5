#pragma once

#include "client/back_off.hpp"
#include "client/http_client.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace tidings::client {

/// How long it is worth to go on trying.
class patience {
public:
  /// Waits before the next try. False: it has taken too long.
  /// @param shortest that the broker asks for
  bool wait(std::chrono::milliseconds shortest);

  /// There was progress.
  void renew();

private:
  std::optional<std::chrono::steady_clock::time_point> end_; // from the first failure on
  back_off pace_;
};

/// Asks until the broker gives a good answer or refuses for good, over broken connections too.
/// Fails at once if the broker has never been reached.
result<http_answer> ask_patiently(http_client& http, const http_request& x);

/// Posts events to the broker until it has taken or refused them, in the same way: they need keys.
result<http_answer> post_events(http_client& http, const std::string& body, const char* media_type);

} // namespace tidings::client

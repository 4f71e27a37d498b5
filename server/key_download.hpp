#pragma once

#include "identity/published_keys.hpp"
#include "tidings/config.hpp"
#include "tidings/result.hpp"

#include <atomic>
#include <functional>
#include <string>
#include <vector>

namespace tidings {

struct key_download {
  std::vector<verification_key> keys;
  std::string content;       ///< that they were read from
  std::string cache_control; ///< field of the answer
};

/// Asks the URL of an `[[auth.key]]` for the keys there, and waits for them. Fails with
/// errc::keys_unavailable; the detail begins with the URL.
/// @param stop ends the wait when it becomes true
result<key_download> download_keys(const auth_key& from, milliseconds timeout,
                                   const std::atomic<bool>& stop);

/// For commands: asks all providers of a configuration, one after the other.
/// @param tell hears what each answered
published_keys
download_all_keys(const auth_config& x,
                  const std::function<void(const auth_key&, const result<key_download>&)>& tell);

} // namespace tidings

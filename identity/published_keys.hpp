#pragma once

#include "identity/verification_key.hpp"
#include "tidings/config.hpp"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace tidings {

/// The keys that identity providers publish, by the id of their `[[auth.key]]`.
using published_keys = std::map<std::string, std::vector<verification_key>>;

/// How long keys are used before they are fetched again: as long as the provider permits, but no
/// longer than the interval, and a minute at least if that is not shorter.
/// @param cache_control field of the provider's answer
milliseconds renewal_after(std::string_view cache_control, milliseconds interval);

} // namespace tidings

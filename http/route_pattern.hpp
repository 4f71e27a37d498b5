#pragma once

#include "tidings/config.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

namespace tidings::http {

/// Paths that the router knows, by which requests are counted: whatever clients name, there are no
/// more.
struct route_pattern {
  std::string_view text;            ///< `/topics/{topic}`
  std::optional<profile_kind> of{}; ///< whose it is: it stands behind the profile's mount
  bool ends = false;                ///< whether no slash is in the name at its end
};

/// All of them; the last one, `other`, is for every other path.
std::span<const route_pattern> route_patterns() noexcept;

/// The place of the one that a path fits.
size_t find_route_pattern(std::string_view raw_path, const config& cfg);

} // namespace tidings::http

#include "identity/published_keys.hpp"

#include "tidings/text.hpp"
#include "tidings/units.hpp"

#include <algorithm>

namespace tidings {

milliseconds renewal_after(std::string_view cache_control, milliseconds interval) {
  using namespace std::chrono_literals;
  constexpr std::string_view name = "max-age=";
  for (auto rest = cache_control; !rest.empty();) {
    auto end = std::min(rest.find(','), rest.size());
    auto directive = to_lower(trim(rest.substr(0, end)));
    rest.remove_prefix(std::min(end + 1, rest.size()));
    if (!directive.starts_with(name))
      continue;
    constexpr uint64_t seconds_max = 1'000'000'000;
    if (auto seconds = parse_unsigned(std::string_view{directive}.substr(name.size())))
      return std::min(interval, std::max<milliseconds>(
                                  1min, std::chrono::seconds{std::min(*seconds, seconds_max)}));
  }
  return interval;
}

} // namespace tidings

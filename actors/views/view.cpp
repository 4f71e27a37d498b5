#include "actors/views/view.hpp"

namespace tidings {

const char* to_string(member_state x) noexcept {
  switch (x) {
    case member_state::ok:
      return "ok";
    case member_state::unreachable:
      return "unreachable";
    case member_state::timeout:
      return "timeout";
    case member_state::overloaded:
      return "overloaded";
    case member_state::unreadable:
      return "unreadable";
  }
  return "unknown";
}

} // namespace tidings

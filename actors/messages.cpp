#include "actors/messages.hpp"

namespace tidings {

const char* to_string(end_reason x) noexcept {
  switch (x) {
    case end_reason::client_gone:
      return "client_gone";
    case end_reason::connection_lost:
      return "connection_lost";
    case end_reason::shutdown:
      return "shutdown";
    case end_reason::max_age:
      return "max_age";
    case end_reason::closed:
      return "closed";
    case end_reason::slow_reader:
      return "slow_reader";
    case end_reason::token_expired:
      return "token_expired";
    case end_reason::revoked:
      return "revoked";
    case end_reason::replaced:
      return "replaced";
    case end_reason::storage_failed:
      return "storage_failed";
  }
  return "unknown";
}

} // namespace tidings

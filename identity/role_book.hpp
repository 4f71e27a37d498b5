#pragma once

#include "tidings/caller.hpp"
#include "tidings/config.hpp"
#include "tidings/result.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace tidings {

/// What the roles permit that tokens name. Immutable.
class role_book {
public:
  role_book() = default;

  /// Fails with errc::invalid_configuration.
  static result<role_book> make(const auth_config& x);

  /// The claim that names roles, see token_claims::parse; empty: there are none.
  const std::string& claim() const noexcept {
    return claim_;
  }

  /// Gives a caller the rights of all these roles. Roles that nobody configured give nothing.
  /// @returns whether there was any other
  bool grant(const std::vector<std::string>& names, caller& to) const;

  /// Changes when what a role permits does.
  uint64_t mark() const noexcept {
    return mark_;
  }

private:
  struct role {
    topic_rights publish;
    topic_rights subscribe;
    bool admin = false;
  };

  std::string claim_;
  std::map<std::string, role> roles_;
  uint64_t mark_ = 0;
};

} // namespace tidings

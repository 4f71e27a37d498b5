#pragma once

#include "tidings/result.hpp"

#include <string>

namespace tidings::client {

/// Variables that name a broker and what to sign in with there.
inline constexpr auto url_variable = "TIDINGS_URL";
inline constexpr auto token_variable = "TIDINGS_TOKEN";

/// Where a broker is and how it is spoken to.
struct broker_access {
  std::string url;       ///< without a slash at its end
  std::string token;     ///< or an API key; empty: nobody signs in
  std::string authority; ///< PEM file that the broker's certificate is checked with; empty: the
                         ///< system's
  bool is_own = false;   ///< whoever signed its certificate: it is asked how it is
};

/// What somebody says about it on the command line or in the environment; what is empty is not
/// said.
struct access_wish {
  std::string url;
  std::string token;
  std::string authority;
  std::string profile; ///< its name
};

/// Takes each value from where it is said first: the command line, the profile that it names, the
/// environment, the profile `default`. That one counts only where no URL is given, so that its
/// token goes to its own broker. Fails with errc::invalid_configuration.
/// @param folder of the profiles
result<broker_access> find_broker(const access_wish& said, const access_wish& environment,
                                  const std::string& folder);

/// `~/.config/tidings`, or where else such files are kept; empty if there is no such place.
std::string profile_folder();

/// The URL as it is used, from one as people write it: `localhost:7300`, `https://host/`.
result<std::string> normalize_url(const std::string& text);

} // namespace tidings::client

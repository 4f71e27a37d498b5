#pragma once

#include "identity/openssl.hpp"
#include "tidings/result.hpp"
#include "tidings/token_algorithm.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace tidings {

/// One key of a JWK or JWKS file.
struct json_web_key {
  std::string id;     ///< `kid`; empty: none
  openssl::pkey key;  ///< of an asymmetric algorithm
  std::string secret; ///< of HS256
  token_algorithm algorithm{};
};

/// Whether the content of a key file is JSON with keys.
bool is_json_web_keys(std::string_view content) noexcept;

/// The keys for one algorithm. Those of a set that are for another algorithm or for encryption are
/// left out. Fails with errc::invalid_configuration if none is left or one is wrong, weak or
/// private; the detail begins with a verb.
result<std::vector<json_web_key>> parse_json_web_keys(std::string_view content,
                                                      token_algorithm algorithm);

/// The keys of a set that somebody else looks after. Each is for the algorithm that it names, or
/// else its kind is for, but never for HS256. What is for something else, wrong or weak is left
/// out. Fails like parse_json_web_keys.
/// @param only wanted algorithm; nullopt: any
result<std::vector<json_web_key>> parse_published_keys(std::string_view content,
                                                       std::optional<token_algorithm> only);

} // namespace tidings

#pragma once

#include "http/tls_context.hpp"
#include "identity/authenticator.hpp"
#include "tidings/config.hpp"
#include "tidings/result.hpp"
#include "tidings/schemas.hpp"

#include <memory>
#include <string>

namespace tidings {

/// What a start reads from the files that its configuration names.
struct start_files {
  std::shared_ptr<const authenticator> gate;
  std::shared_ptr<const schema_set> schemas;
  std::shared_ptr<http::tls_context> tls; ///< nullptr: plain HTTP
  std::string cluster_secret;
};

/// Reads them all and changes nothing. Fails with errc::invalid_configuration and all that is
/// wrong, one problem per line, also with the directory of the store.
/// @param revoked may be nullptr
result<start_files> read_start_files(const config& x,
                                     std::shared_ptr<const revocations> revoked = nullptr);

} // namespace tidings

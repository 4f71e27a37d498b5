#pragma once

#include "tidings/config.hpp"
#include "tidings/result.hpp"

#include <boost/asio/ssl/context.hpp>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace tidings::http {

/// The certificates that clients are shown: the one for the name that they ask for, or the first.
class tls_context {
public:
  /// Reads certificates and keys. Fails with errc::invalid_configuration and names each file that
  /// is wrong.
  static result<std::shared_ptr<tls_context>> make(const tls_config& cfg);

  /// What connections begin with, which share the ownership of this.
  boost::asio::ssl::context& first() noexcept {
    return entries_.front().context;
  }

  /// When the first certificate ends that clients see, of any chain: a Unix time in seconds.
  int64_t end() const;

  /// What to tell the operator about certificates whose end is near or has passed.
  std::vector<std::string> warnings(int64_t now_s) const;

private:
  struct entry {
    std::string setting;
    boost::asio::ssl::context context;
  };

  /// @param section of the settings `certificate` and `key`
  status add(std::string section, const std::string& certificate, const std::string& key);

  static int choose_certificate(SSL* connection, int* alert, void* self);

  std::vector<entry> entries_;
};

} // namespace tidings::http

#pragma once

#include "tidings/result.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace tidings {

/// Where a server waits for connections.
struct listen_address {
  std::string host;      ///< IPv4 or IPv6 literal, without brackets
  uint16_t port = 0;     ///< 0: any free one
  bool loopback = false; ///< only this machine can connect

  /// Reads `127.0.0.1:7300`, `[::1]:7300` and `localhost:7300`, which is 127.0.0.1. Names are not
  /// looked up. Fails with errc::invalid_configuration and says what would be right.
  static result<listen_address> parse(std::string_view text);
};

/// Host, without the brackets of IPv6, and port of `HOST:PORT`; nullopt: it is none.
std::optional<std::pair<std::string, uint16_t>> split_address(std::string_view text);

/// A listening socket that the process was started with.
struct handed_socket {
  int descriptor = -1;
  std::string name; ///< `operators`: it stands for server.operators-listen
};

/// Whether an address is the path of a socket in the file system.
inline bool is_socket_path(std::string_view text) noexcept {
  return text.starts_with('/');
}

inline constexpr size_t socket_path_bytes_max = 107;

} // namespace tidings

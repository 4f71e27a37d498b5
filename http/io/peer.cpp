#include "http/io/peer.hpp"

#include <sys/socket.h>
#include <sys/un.h>

namespace tidings::http {

std::string name_of_peer(boost::asio::ip::tcp::socket& socket) {
  sockaddr_un own{};
  socklen_t size = sizeof own;
  if (getsockname(socket.native_handle(), reinterpret_cast<sockaddr*>(&own), &size) == 0
      && own.sun_family == AF_UNIX)
    return "127.0.0.1:0";
  boost::system::error_code gone;
  auto remote = socket.remote_endpoint(gone);
  return gone ? std::string{} : remote.address().to_string() + ':' + std::to_string(remote.port());
}

} // namespace tidings::http

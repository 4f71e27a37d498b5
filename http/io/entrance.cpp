#include "http/io/entrance.hpp"

#include "tidings/listen_address.hpp"
#include "tidings/text.hpp"

#include <cstring>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

namespace tidings::http {

namespace {

namespace net = boost::asio;
using tcp = net::ip::tcp;

constexpr int backlog = 4096;

/// The system asks a silent client after a minute whether it is still there. Accepted sockets have
/// this from the one that listens.
void ask_after_silence(tcp::acceptor& acceptor) {
  net::detail::socket_option::integer<IPPROTO_TCP, TCP_KEEPIDLE> silence_s{60};
  net::detail::socket_option::integer<IPPROTO_TCP, TCP_KEEPINTVL> interval_s{10};
  boost::system::error_code ignored; // without it, dead clients are found out by what they are sent
  acceptor.set_option(net::socket_base::keep_alive{true}, ignored);
  acceptor.set_option(silence_s, ignored);
  acceptor.set_option(interval_s, ignored);
}

std::string address_of(const tcp::endpoint& x) {
  auto host = x.address().to_string();
  return (x.address().is_v6() ? "[" + host + "]" : host) + ":" + std::to_string(x.port());
}

int connect_or_bind(int fd, const std::string& path, int (*how)(int, const sockaddr*, socklen_t)) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::memcpy(address.sun_path, path.data(), std::min(path.size(), sizeof address.sun_path - 1));
  return how(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address);
}

/// Whether a process accepts there. Else the socket is what one left behind that was killed.
bool is_in_use(const std::string& path) {
  auto fd = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  auto found = connect_or_bind(fd, path, &::connect) == 0 || errno == EAGAIN;
  ::close(fd);
  return found;
}

/// @returns the descriptor; -1: errno says why not
int listen_at(const std::string& path) {
  struct stat old {};
  if (::lstat(path.c_str(), &old) == 0) {
    if (!S_ISSOCK(old.st_mode) || is_in_use(path)) {
      errno = EADDRINUSE;
      return -1;
    }
    ::unlink(path.c_str());
  }
  auto fd = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  // Who may enter the folder may connect, as everybody on this machine may to 127.0.0.1.
  if (fd < 0 || connect_or_bind(fd, path, &::bind) != 0 || ::chmod(path.c_str(), 0666) != 0
      || ::listen(fd, backlog) != 0) {
    auto why = errno;
    if (fd >= 0)
      ::close(fd);
    errno = why;
    return -1;
  }
  return fd;
}

} // namespace

result<entrance> open_entrance(net::io_context& home, const std::string& where,
                               const std::string& setting) {
  auto refuse = [&](const std::string& why) {
    return failure{errc::invalid_configuration,
                   setting + ": cannot listen on " + for_log(where) + ": " + why};
  };
  if (is_socket_path(where)) {
    auto fd = listen_at(where);
    if (fd < 0)
      return refuse(std::strerror(errno));
    auto opened = take_entrance(home, fd);
    if (opened)
      opened->is_own_file = true;
    return opened;
  }
  auto address = listen_address::parse(where);
  if (!address)
    return address.error();
  boost::system::error_code ec;
  tcp::endpoint at{net::ip::make_address(address->host, ec), address->port};
  tcp::acceptor socket{home};
  socket.open(at.protocol(), ec);
  if (!ec)
    socket.set_option(net::socket_base::reuse_address(true), ec);
  if (!ec)
    socket.bind(at, ec);
  if (!ec)
    socket.listen(backlog, ec);
  if (ec)
    return refuse(ec.message());
  ask_after_silence(socket);
  auto taken = socket.local_endpoint(ec);
  return entrance{std::move(socket), address_of(taken), false};
}

result<entrance> take_entrance(net::io_context& home, int descriptor) {
  sockaddr_un own{};
  socklen_t size = sizeof own;
  if (::getsockname(descriptor, reinterpret_cast<sockaddr*>(&own), &size) != 0)
    return failure{errc::invalid_configuration, "a socket that was handed over cannot be used: "
                                                  + std::string{std::strerror(errno)}};
  // Asio knows a socket by its descriptor: what it does with one is the same for every family.
  tcp::acceptor socket{home, own.sun_family == AF_INET6 ? tcp::v6() : tcp::v4(), descriptor};
  if (own.sun_family == AF_UNIX)
    return entrance{std::move(socket), own.sun_path, false};
  ask_after_silence(socket);
  boost::system::error_code ec;
  auto taken = socket.local_endpoint(ec);
  return entrance{std::move(socket), address_of(taken), false};
}

} // namespace tidings::http

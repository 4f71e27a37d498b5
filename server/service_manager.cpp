#include "server/service_manager.hpp"

#include "logging/logger.hpp"

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <string_view>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace tidings {

namespace {

std::string_view passed_variable(const char* name) {
  auto* text = std::getenv(name);
  return text ? text : "";
}

/// 0 if it is not a number.
int64_t number_or_zero(std::string_view text) {
  int64_t x = 0;
  std::from_chars(text.data(), text.data() + text.size(), x);
  return x;
}

} // namespace

service_manager::service_manager() : address_(passed_variable("NOTIFY_SOCKET")) {
  auto who = passed_variable("WATCHDOG_PID"); // a parent's, if it is another one
  if (who.empty() || number_or_zero(who) == getpid())
    patience_ = std::chrono::microseconds{number_or_zero(passed_variable("WATCHDOG_USEC"))};
}

std::vector<handed_socket> service_manager::sockets() {
  constexpr int first = 3; // behind those that every process has
  constexpr int most = 64;
  std::vector<handed_socket> all;
  auto count = number_or_zero(passed_variable("LISTEN_FDS"));
  if (number_or_zero(passed_variable("LISTEN_PID")) != getpid() || count <= 0 || count > most)
    return all;
  auto names = passed_variable("LISTEN_FDNAMES");
  for (int i = 0; i < count; ++i) {
    auto end = std::min(names.find(':'), names.size());
    all.push_back({first + i, std::string{names.substr(0, end)}});
    names.remove_prefix(std::min(end + 1, names.size()));
    fcntl(first + i, F_SETFD, FD_CLOEXEC);
  }
  return all;
}

void service_manager::ready(const std::string& state) const {
  tell("READY=1\nSTATUS=" + state);
}

void service_manager::reloading() const {
  using namespace std::chrono;
  auto now = duration_cast<microseconds>(steady_clock::now().time_since_epoch());
  tell("RELOADING=1\nMONOTONIC_USEC=" + std::to_string(now.count()));
}

void service_manager::stopping() const {
  tell("STOPPING=1\nSTATUS=stopping");
}

void service_manager::alive() const {
  tell("WATCHDOG=1");
}

void service_manager::tell(const std::string& text) const {
  if (address_.empty())
    return;
  sockaddr_un to{};
  to.sun_family = AF_UNIX;
  auto length = address_.size();
  auto sent = ssize_t{-1};
  if (length < sizeof(to.sun_path)) {
    std::memcpy(to.sun_path, address_.data(), length);
    if (to.sun_path[0] == '@') // in the abstract namespace, which has no files
      to.sun_path[0] = '\0';
    auto fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    sent = sendto(fd, text.data(), text.size(), MSG_NOSIGNAL, reinterpret_cast<sockaddr*>(&to),
                  static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + length));
    auto why = errno;
    if (fd >= 0)
      close(fd);
    errno = why;
  } else {
    errno = ENAMETOOLONG;
  }
  if (sent < 0)
    logger::warn("the service manager cannot be told: {}", std::strerror(errno));
}

} // namespace tidings

#include "http/listener.hpp"

#include "http/io/peer.hpp"
#include "http/session.hpp"
#include "logging/logger.hpp"

#include <boost/asio/post.hpp>

#include <algorithm>
#include <limits>
#include <netinet/tcp.h>
#include <unistd.h>

namespace tidings::http {

namespace net = boost::asio;
using tcp = net::ip::tcp;

namespace {

/// After a failure such as too many open files: the streams that are open matter more than new
/// ones.
constexpr auto pause_after_failure = std::chrono::milliseconds{100};

/// So that what fails ten times a second does not fill a disk with log lines.
constexpr auto pause_between_warnings = std::chrono::seconds{30};

/// A client whose packets are lost on the way looks like a quiet one. The system ends its
/// connection when what was sent stays unacknowledged for so long: a heartbeat, or where there is
/// none, a question of its own (see `ask_after_silence`).
void end_if_unacknowledged(tcp::socket& socket, milliseconds patience) {
  using longest = std::numeric_limits<int>;
  auto ms = static_cast<int>(std::min<int64_t>(patience.count(), longest::max()));
  net::detail::socket_option::integer<IPPROTO_TCP, TCP_USER_TIMEOUT> option{ms};
  boost::system::error_code ignored; // without it, the system's own patience counts
  socket.set_option(option, ignored);
}

void log_ends(const tls_context& tls) {
  for (auto& text : tls.warnings(system_clock_source().wall_ms() / 1000))
    logger::warn("{}", text);
}

} // namespace

listener::listener(std::vector<worker*> workers, broker_context& broker)
  : workers_(std::move(workers)), broker_(broker), look_again_(workers_.front()->context()) {
  // nop
}

status listener::open(const server_config& x, std::span<const handed_socket> handed) {
  for (auto& text : x.proxy_protocol) {
    auto block = address_block::parse(text);
    if (!block)
      return failure{errc::invalid_configuration, "server.proxy-protocol: " + block.error().detail};
    greeting_.push_back(*block);
  }
  auto& home = workers_.front()->context();
  auto add = [&](result<entrance> opened, door by) {
    if (!opened)
      return status{opened.error()};
    entries_.push_back(std::make_unique<entry>(std::move(*opened), by, home));
    return status{};
  };
  status wrong;
  for (auto& socket : handed)
    if (!wrong)
      wrong = add(take_entrance(home, socket.descriptor),
                  socket.name == "operators" ? door::operators : door::clients);
  if (handed.empty())
    wrong = add(open_entrance(home, x.listen, "server.listen"), door::clients);
  for (auto& where : x.listen_also)
    if (!wrong)
      wrong = add(open_entrance(home, where, "server.listen-also"), door::clients);
  if (!wrong && !x.operators_listen.empty())
    wrong =
      add(open_entrance(home, x.operators_listen, "server.operators-listen"), door::operators);
  return wrong;
}

void listener::set_tls(std::shared_ptr<tls_context> tls) {
  broker_.stats->certificate_end = static_cast<uint64_t>(tls->end());
  log_ends(*tls);
  std::lock_guard guard{mutex_};
  tls_ = std::move(tls);
}

std::shared_ptr<tls_context> listener::current_tls() {
  std::lock_guard guard{mutex_};
  return tls_;
}

void listener::start() {
  for (auto& x : entries_)
    accept(*x);
  look_at_certificate_daily();
}

/// A broker runs longer than a certificate lasts.
void listener::look_at_certificate_daily() {
  look_again_.expires_after(std::chrono::hours{24});
  look_again_.async_wait([this](boost::system::error_code stopped) {
    if (stopped)
      return;
    if (auto tls = current_tls())
      log_ends(*tls);
    look_at_certificate_daily();
  });
}

void listener::close() {
  boost::system::error_code ignored;
  look_again_.cancel();
  for (auto& x : entries_) {
    x->pause.cancel();
    x->way.socket.close(ignored);
    if (x->way.is_own_file)
      ::unlink(x->way.address.c_str());
  }
}

std::string listener::address() const {
  return entries_.front()->way.address;
}

std::vector<std::string> listener::addresses() const {
  std::vector<std::string> all;
  for (auto& x : entries_)
    all.push_back(x->way.address);
  return all;
}

void listener::accept(entry& at) {
  auto& home = *workers_[next_++ % workers_.size()];
  at.way.socket.async_accept(home.context(),
                             [this, &home, &at](boost::system::error_code ec, tcp::socket socket) {
                               if (ec == net::error::operation_aborted || !at.way.socket.is_open())
                                 return;
                               if (!ec) {
                                 take(std::move(socket), home, at);
                                 return accept(at);
                               }
                               auto now = std::chrono::steady_clock::now();
                               if (now - warned_ >= pause_between_warnings) {
                                 warned_ = now;
                                 logger::warn("accept failed err=\"{}\" retry_ms={}", ec.message(),
                                              pause_after_failure.count());
                               }
                               at.pause.expires_after(pause_after_failure);
                               at.pause.async_wait([this, &at](boost::system::error_code stopped) {
                                 if (!stopped)
                                   accept(at);
                               });
                             });
}

/// Whether the connection begins with the PROXY protocol.
bool listener::is_greeted(tcp::socket& socket) const {
  if (greeting_.empty())
    return false;
  auto peer = name_of_peer(socket);
  auto address = ip_address::parse(peer.substr(0, peer.rfind(':')));
  return address && std::any_of(greeting_.begin(), greeting_.end(), [&](auto& x) {
           return x.contains(*address);
         });
}

void listener::take(tcp::socket socket, worker& home, const entry& at) {
  auto& stats = *broker_.stats;
  add(stats.connections_total);
  if (value(stats.connections_open) >= broker_.connections_max) {
    add(stats.connections_refused);
    return; // closing is the answer: an EventSource comes back
  }
  add(stats.connections_open);
  // A socket in the file system is a proxy's of this machine, which has done that.
  auto tls = is_socket_path(at.way.address) ? nullptr : current_tls();
  net::post(home.context(), [this, &home, by = at.by, tls, s = std::move(socket)]() mutable {
    end_if_unacknowledged(s, home.home().settings().limits.write_timeout);
    auto greeted = is_greeted(s);
    auto io = tls ? make_tls_transport(std::move(s), tls, greeted)
                  : make_plain_transport(std::move(s), greeted);
    std::make_shared<session>(home, broker_, std::move(io), by)->start();
  });
}

} // namespace tidings::http

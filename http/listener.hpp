#pragma once

#include "http/broker_context.hpp"
#include "http/io/entrance.hpp"
#include "http/io/worker.hpp"
#include "http/request.hpp"
#include "http/tls_context.hpp"
#include "tidings/address_block.hpp"
#include "tidings/config.hpp"
#include "tidings/listen_address.hpp"
#include "tidings/result.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include <chrono>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <vector>

namespace tidings::http {

/// Accepts connections on the first worker's thread and deals them out over all workers.
class listener {
public:
  /// @param workers outlive the listener; at least one
  listener(std::vector<worker*> workers, broker_context& broker);

  /// Binds and listens. Before the workers start.
  /// @param handed takes the place of server.listen
  status open(const server_config& x, std::span<const handed_socket> handed = {});

  /// Encrypts connections that are accepted from now on; thread-safe.
  void set_tls(std::shared_ptr<tls_context> tls);

  /// Begins to accept. Before the workers start.
  void start();

  /// Accepts no more; on the first worker's thread.
  void close();

  /// `127.0.0.1:7300`, with the port that was taken: the first one.
  std::string address() const;

  std::vector<std::string> addresses() const;

private:
  struct entry {
    entry(entrance x, door for_whom, boost::asio::io_context& home)
      : way(std::move(x)), by(for_whom), pause(home) {
      // nop
    }

    entrance way;
    const door by;
    boost::asio::steady_timer pause; // after a failure
  };

  void accept(entry& at);
  void look_at_certificate_daily();
  std::shared_ptr<tls_context> current_tls();
  bool is_greeted(boost::asio::ip::tcp::socket& socket) const;
  void take(boost::asio::ip::tcp::socket socket, worker& home, const entry& at);

  std::vector<worker*> workers_;
  broker_context& broker_;
  std::vector<std::unique_ptr<entry>> entries_;
  std::chrono::steady_clock::time_point warned_; // of a failure to accept
  boost::asio::steady_timer look_again_;         // at the certificates
  std::mutex mutex_;
  std::shared_ptr<tls_context> tls_;    // guarded by mutex_
  std::vector<address_block> greeting_; // see server.proxy-protocol
  size_t next_ = 0;
};

} // namespace tidings::http

#pragma once

#include "http/broker_context.hpp"
#include "http/io/transport.hpp"
#include "http/io/worker.hpp"
#include "http/request.hpp"
#include "http/response.hpp"

#include <memory>
#include <nghttp2/nghttp2.h>
#include <string>
#include <string_view>
#include <unordered_map>

namespace tidings::http {

class http2_request;

/// What every client of HTTP/2 sends first (RFC 9113, 3.4).
inline constexpr std::string_view http2_preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

/// One client's connection that speaks HTTP/2: frames on one side, requests that know nothing of
/// each other on the other. What they write in a turn leaves together.
class http2_session : public connection,
                      public transport::user,
                      public timed,
                      public std::enable_shared_from_this<http2_session> {
public:
  http2_session(worker& home, broker_context& broker, std::unique_ptr<transport> socket, door by);

  ~http2_session() override;

  /// @param received what has been read already, from the first byte
  void start(std::string_view received);

  void drain() override;
  void abort() override;

  // -- transport::user and timed

  void on_read(error_code ec, size_t n) override;
  void on_room(error_code ec) override;
  void on_deadline() override;

  // -- for its requests

  /// Address and port of the other end.
  const std::string& peer() const {
    return socket_->peer();
  }

  /// Sends the head of an answer.
  /// @param has_body whether `http2_request::read` is to be asked for more
  void submit_head(int32_t id, unsigned status, const header_list& fields, bool has_body);

  /// Lets the client send its body.
  void submit_continue(int32_t id);

  /// There is more to read from the request.
  void resume(int32_t id);

  /// The client may send so many bytes of the body more.
  void consume(int32_t id, size_t bytes);

  /// Ends a request on both sides.
  void reset(int32_t id, uint32_t code);

private:
  struct callbacks;

  void take(std::string_view bytes);
  void read_more();
  void write_soon();
  void write();
  void note_idle();
  void linger();
  void close();

  worker& home_;
  broker_context& broker_;
  std::unique_ptr<transport> socket_;
  const door door_;
  std::string address_; // of the other end
  std::unique_ptr<nghttp2_session, decltype(&nghttp2_session_del)> frames_;
  std::unordered_map<int32_t, std::shared_ptr<http2_request>> requests_;
  std::string in_;
  std::string out_; // that the socket had no room for
  bool reading_ = false;
  bool waiting_for_room_ = false;
  bool write_posted_ = false;
  bool draining_ = false;
  bool lingering_ = false;
  bool closed_ = false;
};

} // namespace tidings::http

#pragma once

#include "http/io/transport.hpp"
#include "http/request_context.hpp"

#include <memory>
#include <string>
#include <string_view>

namespace tidings::http {

/// One client's connection that speaks HTTP/1.1: reads requests one after the other, hands each to
/// its handler, and writes the answers. Reads nothing while an answer is being made, so a client
/// that sends faster than it is served waits in its own socket.
class session : public request_context, public connection, public transport::user {
public:
  session(worker& home, broker_context& broker, std::unique_ptr<transport> socket, door by);

  ~session() override;

  void start();

  // -- connection

  void drain() override;
  void abort() override;

  // -- request_context

  void respond(const response& x) override;
  void respond_head(const header_list& x) override;
  std::shared_ptr<byte_sink> begin_stream(const header_list& x,
                                          std::shared_ptr<const void> kept) override;
  void begin_streaming(std::string_view content_type) override;
  void write_piece(std::string_view bytes) override;
  void end_streaming() override;

  void resume_body() override;

  void on_keys() override;

  // -- transport::user and timed

  void on_read(error_code ec, size_t n) override;
  void on_room(error_code ec) override;
  void on_deadline() override;

private:
  enum class state : uint8_t { handshake, head, entry, body, handling, lingering, closed };

  std::shared_ptr<session> me() {
    return std::static_pointer_cast<session>(shared_from_this());
  }

  void read_more();
  void process();
  bool process_head();
  bool speaks_http2();
  bool process_entry();
  bool refuse_without_body();
  bool process_body();
  void consume(size_t n);
  void fail(const failure& why, unsigned status);
  void flush();
  void wait_for_room();
  std::string head_text(const header_list& x, bool is_endless) const;
  void begin_answer();
  void answered();
  void linger();
  void close();

  std::unique_ptr<transport> socket_;
  std::string in_;     // received and not yet consumed
  size_t in_used_ = 0; // bytes of in_ that are filled
  size_t scanned_ = 0; // of the head
  state state_ = state::handshake;
  size_t lingered_ = 0;
  bool keep_alive_ = true;
  bool chunked_answer_ = false;
  bool head_only_ = false;
  bool answer_begun_ = false; ///< of an answer that is streamed the header is out
  bool answer_done_ = true;
  bool body_done_ = false;
  bool reading_ = false;
  bool waiting_for_room_ = false;
  bool processing_ = false;
  bool draining_ = false;
  bool is_fresh_ = true; // nothing has been read yet
};

} // namespace tidings::http

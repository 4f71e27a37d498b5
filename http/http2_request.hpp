#pragma once

#include "http/request_context.hpp"

#include <memory>
#include <string>
#include <string_view>

namespace tidings::http {

class exchange;
class http2_session;

/// One request of a connection that speaks HTTP/2, and its answer, which may be a stream.
class http2_request : public request_context, public byte_sink {
public:
  /// @param address IP address of the other end
  http2_request(http2_session& by, int32_t id, worker& home, broker_context& broker,
                std::string address, door entered);

  // -- what the client sends

  void on_field(std::string_view name, std::string_view value);

  /// @param is_whole there is no body
  void on_head(bool is_whole);

  void on_body(std::string_view piece);

  /// The request is complete.
  void on_end();

  /// The request or its connection is gone.
  /// @param failed not because the client wanted it
  void on_close(bool failed);

  // -- for its session

  /// Takes bytes of the answer's body.
  /// @param is_last receives whether there are no more; 0 bytes that are not the last: not now
  size_t read(uint8_t* into, size_t room, bool& is_last);

  void drain();

  void on_deadline() override;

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

  // -- byte_sink

  void attach(listener* who) override;
  size_t write(std::span<const std::string_view> pieces) override;
  void close(bool gracefully) override;
  std::string peer() const override;

private:
  std::shared_ptr<http2_request> me() {
    return std::static_pointer_cast<http2_request>(shared_from_this());
  }

  void refuse(const failure& why, unsigned status);
  std::string text_of_head(bool is_whole) const;
  void enter();
  void begin();
  void hand_over_body();
  void tell_of_room();
  void wait_for_end();
  milliseconds time_to_take();
  void give_up(uint32_t code);

  /// Collected until it is complete.
  struct head {
    std::string method;
    std::string path;
    std::string host;
    std::string fields; // as HTTP/1.1 has them
    std::string cookies;
    size_t bytes = 0;
    bool has_length = false;
  };

  http2_session* by_; // nullptr: the request is closed
  const int32_t id_;
  std::unique_ptr<head> head_ = std::make_unique<head>();
  std::string body_;      // received and not yet handed over
  size_t body_bytes_ = 0; // received in all
  size_t lingered_ = 0;   // of them behind the answer
  std::shared_ptr<const void> kept_;
  listener* listener_ = nullptr;
  bool is_waiting_ = false;  // for keys, see let_in
  bool is_bodiless_ = false; // by its method, though its end is yet to come
  bool is_received_ = false;
  bool is_asked_ = false;   // the exchange has begun
  bool is_begun_ = false;   // the answer
  bool is_done_ = false;    // the answer is complete
  bool is_stream_ = false;  // the answer belongs to a stream
  bool is_refused_ = false; // bytes of the stream: its owner is to be told when there is room
  bool is_telling_ = false; // of room
  bool is_handing_over_ = false;
  bool is_draining_ = false;
};

} // namespace tidings::http

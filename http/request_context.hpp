#pragma once

#include "http/broker_context.hpp"
#include "http/io/worker.hpp"
#include "http/request.hpp"
#include "http/response.hpp"
#include "tidings/byte_sink.hpp"

#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace tidings::http {

class exchange;

/// Behind an answer the client may go on sending its request: that is read and dropped, within
/// these bounds. To end at once could destroy the answer on its way.
inline constexpr size_t linger_bytes_max = 4 * 1024 * 1024;
inline constexpr auto linger_time = milliseconds{2'000};

/// Of the body of a request that is refused whatever is in it. A longer one is not waited for.
inline constexpr size_t refused_body_bytes_max = 16 * 1024;

/// Where a request comes from and its answer goes: all that handlers know of a connection, whatever
/// version of HTTP it speaks.
class request_context : public timed, public std::enable_shared_from_this<request_context> {
public:
  ~request_context() override;

  worker& home() noexcept {
    return home_;
  }

  shard& local_shard() noexcept {
    return home_.home();
  }

  const config& settings() const noexcept {
    return home_.home().settings();
  }

  broker_context& broker() noexcept {
    return broker_;
  }

  /// IP address of the client: of whoever the present request comes from.
  const std::string& address() const {
    return client_.empty() ? peer_ : client_;
  }

  /// Answers the present request.
  virtual void respond(const response& x) = 0;

  /// Answers with the head that a stream would have.
  virtual void respond_head(const header_list& x) = 0;

  /// Makes the answer a stream.
  /// @param kept lives until the client is gone
  virtual std::shared_ptr<byte_sink> begin_stream(const header_list& x,
                                                  std::shared_ptr<const void> kept) = 0;

  /// Starts an answer whose body comes in pieces.
  virtual void begin_streaming(std::string_view content_type) = 0;

  virtual void write_piece(std::string_view bytes) = 0;

  virtual void end_streaming() = 0;

  /// Bytes of the answer that the client has not taken yet.
  size_t unsent() const noexcept {
    return out_.size() - out_begin_;
  }

  /// Whether nothing more of the body is read until `resume_body`.
  bool paused() const noexcept {
    return paused_;
  }

  /// Reads on in the body of the present request; the exchange hears of it.
  virtual void resume_body() = 0;

protected:
  /// @param peer IP address of the other end
  request_context(worker& home, broker_context& broker, std::string peer, door by);

  /// Finds out who asks, before anything else looks at the request, and who makes the answer.
  /// @returns nullptr: a key has to be fetched first, and `on_keys` tells when to try again
  std::shared_ptr<exchange> let_in(request& x);

  virtual void on_keys() = 0;

  /// The headers that an answer in pieces begins with.
  header_list head_of_pieces(const request& asked, std::string_view content_type) const;

  /// Adds what every answer has and what pages of other origins need; counts it, and logs it if it
  /// is a refusal.
  /// @returns whether it is still the same answer: it may be more than the broker holds at a time
  bool complete(response& x) const;

  /// Counts an answer that is not a `response`.
  void count_answer(unsigned status) const;

  /// One line, if there have not been too many.
  /// @param x with a reason
  /// @param id of the request
  void log_refusal(const response& x, std::string_view id) const;

  /// The answer to a request that no handler is to see, or to see more of; counts it.
  response refusal(const failure& why, unsigned status);

  /// A deadline has passed that the exchange has to know of.
  void ask_exchange();

  /// Counts what is held of the request or of its answer: of one at a time.
  /// @returns whether it is no more than before, or all connections together do not hold too much
  bool hold(statistics::counter& in, size_t bytes);

  void let_go();

  /// How long a client may leave its answer unread while the rest of its request waits for that: it
  /// may be one that reads only when it has sent everything.
  milliseconds unread_time() const {
    return settings().limits.write_timeout / 10;
  }

  /// How long the body or the answer that is under way may wait for its next byte.
  /// @param bytes of it so far
  milliseconds time_for(milliseconds without_progress, size_t bytes);

  worker& home_;
  broker_context& broker_;
  const door door_;
  std::string peer_;
  std::string client_; // that a proxy names; empty: the same
  std::unique_ptr<request_reader> reader_;
  std::shared_ptr<exchange> exchange_;
  std::string out_;                          // of the answer
  size_t out_begin_ = 0;                     // what is before it has been sent
  size_t answer_bytes_ = 0;                  // of one that is not streamed
  std::optional<int64_t> transfer_begin_ms_; // when the body or the answer was first waited for
  bool paused_ = false;                      // a streaming handler does not want more now

private:
  void name(response& x) const;

  /// The present request; an empty one if it could not be read.
  const request& what_was_asked() const;

  /// @returns nullopt if `let_in` has to
  std::optional<result<caller_ptr>> find_caller(const authenticator& gate, uint64_t keys_version,
                                                request& x);

  uint64_t key_round_ = 0; // see key_supply::await
  statistics::counter* held_in_ = nullptr;
  size_t held_ = 0;
};

failure body_too_long(const limits_config& limits);

/// What to say when all connections together hold too much.
failure held_too_much(const char* what, const limits_config& limits);

} // namespace tidings::http

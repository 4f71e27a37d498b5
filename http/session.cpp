#include "http/session.hpp"

#include "http/exchange.hpp"
#include "http/http2_session.hpp"
#include "http/problem.hpp"
#include "http/request_rules.hpp"
#include "http/stream_sink.hpp"
#include "tidings/chunk_coding.hpp"
#include "tidings/text.hpp"

#include <algorithm>

namespace tidings::http {

namespace {

constexpr size_t first_read_bytes = 4 * 1024;
constexpr size_t body_read_bytes = 64 * 1024;

/// The system offers bytes that were not taken again at growing intervals, up to this: so long may
/// a client that begins to read only now have to wait for the next ones.
constexpr auto retry_interval_max = milliseconds{120'000};

} // namespace

session::session(worker& home, broker_context& broker, std::unique_ptr<transport> socket, door by)
  : request_context(home, broker, socket->address(), by), socket_(std::move(socket)) {
  // nop
}

session::~session() {
  if (socket_) // not given to a stream
    subtract(broker_.stats->connections_open);
}

void session::start() {
  home_.admit(me());
  home_.set_deadline(*this, settings().limits.header_timeout);
  socket_->handshake(me());
}

void session::drain() {
  draining_ = true;
  keep_alive_ = false;
  if (state_ == state::head && in_used_ == 0)
    return close();
  if (state_ == state::handling)
    if (auto x = exchange_) // may end in it
      x->on_drain(*this);
}

void session::abort() {
  close();
}

// -- reading

void session::read_more() {
  if (reading_ || state_ == state::closed)
    return;
  auto& limits = settings().limits;
  auto want = state_ == state::body ? body_read_bytes : first_read_bytes;
  if (state_ == state::head)
    want = std::min<size_t>(std::max<size_t>(in_used_, first_read_bytes), limits.header_bytes + 1);
  if (in_.size() < in_used_ + want)
    in_.resize(in_used_ + want);
  reading_ = true;
  socket_->read(boost::asio::buffer(in_.data() + in_used_, in_.size() - in_used_), me());
}

void session::on_read(error_code ec, size_t n) {
  reading_ = false;
  if (state_ == state::closed)
    return;
  if (ec)
    return close();
  if (state_ == state::handshake) {
    state_ = state::head;
    peer_ = socket_->address(); // a proxy may have named another
    home_.set_deadline(*this, settings().limits.header_timeout);
    return read_more();
  }
  if (state_ == state::lingering) {
    lingered_ += n;
    if (lingered_ > linger_bytes_max)
      return close();
    return read_more();
  }
  auto& limits = settings().limits;
  if (state_ == state::head && in_used_ == 0)
    home_.set_deadline(*this, limits.header_timeout);
  else if (state_ == state::body)
    home_.set_deadline(*this, exchange_->streams()
                                ? limits.body_timeout
                                : time_for(limits.body_timeout, reader_->body_bytes() + n));
  in_used_ += n;
  process();
}

/// Goes as far as what has been received allows. One request at a time; loops over pipelined ones.
void session::process() {
  if (std::exchange(processing_, true))
    return;
  auto go_on = true;
  while (go_on) {
    switch (state_) {
      case state::head:
        if (draining_ && in_used_ == 0)
          close();
        else
          go_on = process_head();
        break;
      case state::entry:
        go_on = process_entry();
        break;
      case state::body:
        go_on = process_body();
        break;
      default:
        go_on = false;
    }
  }
  processing_ = false;
}

/// @returns whether to go on in the next state
bool session::process_head() {
  auto& limits = settings().limits;
  if (is_fresh_ && speaks_http2())
    return false;
  auto received = std::string_view{in_.data(), in_used_};
  auto end = find_head_end(received, scanned_);
  if (!end) {
    scanned_ = in_used_;
    if (auto why = check_partial_head(received, limits)) {
      fail({why->code, why->detail}, why->status);
      return false;
    }
    read_more();
    return false;
  }
  auto head = received.substr(0, *end);
  scanned_ = 0;
  add(broker_.stats->requests);
  chunked_answer_ = false;
  head_only_ = false;
  answer_begun_ = false;
  answer_done_ = false;
  answer_bytes_ = 0;
  transfer_begin_ms_.reset();
  body_done_ = false;
  paused_ = false;
  if (auto why = check_request_head(head, limits)) {
    fail({why->code, why->detail}, why->status);
    return false;
  }
  reader_ = std::make_unique<request_reader>();
  if (auto why = reader_->read_head(head)) {
    fail(*why, 400);
    return false;
  }
  auto& x = reader_->content();
  keep_alive_ = reader_->keep_alive() && x.http11 && !draining_;
  head_only_ = x.method == bhttp::verb::head;
  consume(*end);
  state_ = state::entry;
  return true;
}

/// Finds out who asks, and for what.
/// @returns whether to go on in the next state
bool session::process_entry() {
  auto& limits = settings().limits;
  auto& x = reader_->content();
  exchange_ = let_in(x);
  if (!exchange_) { // until `on_keys`
    home_.clear_deadline(*this);
    return false;
  }
  auto claimed = reader_->content_length();
  if (!exchange_->wants_body() && claimed > refused_body_bytes_max)
    return refuse_without_body();
  if (!exchange_->streams() && claimed > limits.body_bytes) {
    fail(body_too_long(limits), 413);
    return false;
  }
  if (reader_->expects_continue() && x.http11 && !reader_->done() && in_used_ == 0) {
    if (!exchange_->wants_body())
      return refuse_without_body();
    out_ += "HTTP/1.1 100 Continue\r\n\r\n";
    flush();
  }
  state_ = state::body;
  home_.set_deadline(*this, limits.body_timeout);
  if (exchange_->streams()) {
    exchange_->begin(*this, x);
    if (answer_done_ && state_ == state::body)
      state_ = state::handling; // it was refused, which is still on its way out
  }
  return state_ == state::body;
}

/// Answers a refused request before its body, which costs the connection.
/// @returns whether to go on in the next state
bool session::refuse_without_body() {
  state_ = state::handling;
  home_.clear_deadline(*this);
  auto keep = exchange_;
  keep->begin(*this, reader_->content());
  return false;
}

/// @returns whether to go on in the next state
bool session::process_body() {
  auto& limits = settings().limits;
  if (paused_)
    return false;
  if (!reader_->done()) {
    if (in_used_ == 0) {
      read_more();
      return false;
    }
    auto used = reader_->read_body({in_.data(), in_used_});
    if (!used) {
      fail(used.error(), 400);
      return false;
    }
    consume(*used);
    if (!exchange_->wants_body() && reader_->body_bytes() > refused_body_bytes_max)
      return refuse_without_body();
    if (!exchange_->streams() && !hold(broker_.stats->body_bytes, reader_->body_bytes())) {
      fail(held_too_much("requests", limits), 503);
      return false;
    }
    if (!exchange_->streams() && reader_->body_bytes() > limits.body_bytes) {
      fail(body_too_long(limits), 413);
      return false;
    }
    if (*used == 0 && !reader_->done()) {
      // A chunk head in pieces: Beast wants more of it at once.
      if (in_used_ > limits.header_bytes) {
        fail({errc::invalid_request, "a chunk head is too long"}, 400);
        return false;
      }
      read_more();
      return false;
    }
  }
  auto complete = reader_->done();
  if (exchange_->streams()) {
    auto piece = reader_->take_body();
    if (complete) {
      body_done_ = true;
      state_ = state::handling;
      home_.set_deadline(*this, waiting_for_room_ ? limits.write_timeout + retry_interval_max
                                                  : limits.publish_timeout);
    }
    auto x = exchange_;
    if (!x->on_body(*this, piece, complete) && !complete && state_ == state::body) {
      paused_ = true;
      home_.set_deadline(*this, waiting_for_room_ ? unread_time() : limits.publish_timeout);
      return false;
    }
    return state_ == state::body || state_ == state::head;
  }
  if (!complete)
    return true;
  auto& x = reader_->content();
  x.body = reader_->take_body();
  body_done_ = true;
  state_ = state::handling;
  home_.clear_deadline(*this);
  auto keep = exchange_;
  keep->begin(*this, x);
  if (draining_ && state_ == state::handling && exchange_ == keep)
    keep->on_drain(*this);
  return state_ == state::head;
}

/// Whether the client begins as with HTTP/2. If so, another one goes on with the socket when the
/// whole beginning is there.
bool session::speaks_http2() {
  auto received = std::string_view{in_.data(), in_used_};
  auto known = std::min(received.size(), http2_preface.size());
  is_fresh_ = received.substr(0, known) == http2_preface.substr(0, known);
  if (!is_fresh_)
    return false;
  if (known < http2_preface.size()) {
    read_more();
    return true;
  }
  state_ = state::closed;
  home_.clear_deadline(*this);
  home_.dismiss(*this);
  std::make_shared<http2_session>(home_, broker_, std::move(socket_), door_)->start(received);
  return true;
}

void session::resume_body() {
  if (!paused_ || state_ != state::body)
    return;
  paused_ = false;
  home_.set_deadline(*this, settings().limits.body_timeout);
  process();
}

void session::on_keys() {
  if (state_ == state::entry)
    process();
}

void session::consume(size_t n) {
  in_.erase(0, n);
  in_used_ -= n;
}

// -- writing

void session::respond(const response& x) {
  if (!body_done_)
    keep_alive_ = false; // the rest of the request is not wanted
  auto content = x;
  if (!complete(content))
    keep_alive_ = false;
  append_response(out_, content, home().date(), keep_alive_, head_only_);
  begin_answer();
  flush();
}

void session::respond_head(const header_list& x) {
  count_answer(200);
  out_ += head_text(x, true);
  begin_answer();
  flush();
}

/// @param is_endless the connection ends with the answer, if that has no chunks
std::string session::head_text(const header_list& x, bool is_endless) const {
  auto in_chunks = reader_->content().http11;
  std::string out = in_chunks ? "HTTP/1.1 200 OK\r\n" : "HTTP/1.0 200 OK\r\n";
  for (auto& [name, value] : x)
    append_header(out, name, value);
  if (in_chunks)
    out += "Transfer-Encoding: chunked\r\n";
  if (is_endless ? !in_chunks : !keep_alive_)
    out += "Connection: close\r\n";
  out += "\r\n";
  return out;
}

/// What is in `out_` is the whole answer.
void session::begin_answer() {
  answer_bytes_ = unsent();
  transfer_begin_ms_.reset();
  answer_done_ = true;
}

void session::begin_streaming(std::string_view content_type) {
  count_answer(200);
  auto& x = reader_->content();
  chunked_answer_ = x.http11;
  if (!chunked_answer_)
    keep_alive_ = false;
  out_ += head_text(head_of_pieces(x, content_type), false);
  answer_begun_ = true;
}

void session::write_piece(std::string_view bytes) {
  if (bytes.empty() || state_ == state::closed)
    return;
  if (chunked_answer_)
    chunk_coding::append_head(out_, bytes.size());
  out_ += bytes;
  if (chunked_answer_)
    out_ += chunk_coding::end_of_chunk;
  flush();
}

void session::end_streaming() {
  if (state_ == state::closed)
    return;
  if (!body_done_)
    keep_alive_ = false;
  if (chunked_answer_)
    out_ += chunk_coding::end_of_body;
  answer_done_ = true;
  flush();
}

void session::fail(const failure& why, unsigned status) {
  auto answer = refusal(why, status);
  if (answer_begun_) { // its header is out: another cannot follow
    log_refusal(answer, {});
    return close();
  }
  keep_alive_ = false;
  state_ = state::handling;
  answer_done_ = false;
  exchange_.reset();
  respond(answer);
}

void session::flush() {
  if (waiting_for_room_ || state_ == state::closed)
    return;
  if (unsent() != 0) {
    auto bytes = std::string_view{out_}.substr(out_begin_);
    error_code ec;
    out_begin_ += socket_->write({&bytes, 1}, ec);
    if (ec)
      return close();
    if (out_begin_ * 2 >= out_.size()) {
      out_.erase(0, std::exchange(out_begin_, 0));
      if (out_.capacity() > body_read_bytes && out_.size() * 2 < out_.capacity())
        out_.shrink_to_fit();
    }
    if (unsent() != 0)
      return wait_for_room();
    if (answer_begun_)
      let_go();
  }
  if (!answer_done_ || state_ == state::head)
    return;
  if (socket_->is_writing()) // the end may be a close, which would lose it
    return wait_for_room();
  answered();
}

void session::wait_for_room() {
  waiting_for_room_ = true;
  hold(broker_.stats->answer_bytes, out_.size());
  auto& limits = settings().limits;
  home_.set_deadline(
    *this, paused_ ? unread_time()
           : answer_begun_
             ? limits.write_timeout
             : time_for(limits.write_timeout, answer_bytes_ - std::min(answer_bytes_, unsent())));
  socket_->wait_for_room(me());
}

void session::on_room(error_code ec) {
  waiting_for_room_ = false;
  if (state_ == state::closed)
    return;
  if (ec)
    return close();
  flush();
  if (auto x = exchange_; x && !waiting_for_room_ && state_ != state::closed)
    x->on_room(*this);
}

/// The answer is out: on to the next request.
void session::answered() {
  exchange_.reset();
  let_go();
  if (!keep_alive_ || !body_done_)
    return linger();
  reader_.reset();
  head_only_ = false; // also of an answer to what never becomes a request
  answer_begun_ = false;
  state_ = state::head;
  auto& limits = settings().limits;
  home_.set_deadline(*this, in_used_ == 0 ? limits.idle_timeout : limits.header_timeout);
  if (in_.capacity() > body_read_bytes && in_used_ == 0) {
    in_.clear();
    in_.shrink_to_fit();
  }
  process();
}

void session::linger() {
  state_ = state::lingering;
  reader_.reset();
  socket_->finish();
  in_used_ = 0;
  home_.set_deadline(*this, linger_time);
  read_more();
}

void session::on_deadline() {
  switch (state_) {
    case state::handling:
      if (waiting_for_room_ || !exchange_)
        return close();
      return ask_exchange();
    case state::head:
      if (in_used_ == 0)
        return close();
      return fail({errc::invalid_request, "the request head did not come in time"}, 408);
    case state::body:
      if (paused_) {
        if (waiting_for_room_)
          socket_->bear_unread(); // it may read when it has sent everything
        return ask_exchange();
      }
      if (waiting_for_room_)
        return close();
      return fail({errc::invalid_request, "the request body did not come in time"}, 408);
    default:
      return close();
  }
}

void session::close() {
  if (state_ == state::closed)
    return;
  state_ = state::closed;
  exchange_.reset();
  home_.clear_deadline(*this);
  if (socket_)
    socket_->close();
  home_.dismiss(*this);
}

/// Gives the socket to the stream: the session is over.
std::shared_ptr<byte_sink> session::begin_stream(const header_list& x,
                                                 std::shared_ptr<const void> kept) {
  count_answer(200);
  out_.erase(0, std::exchange(out_begin_, 0));
  auto header = std::exchange(out_, {}) + head_text(x, true); // behind what is not taken yet
  state_ = state::closed;
  home_.clear_deadline(*this);
  home_.dismiss(*this);
  if (address() != peer_)
    socket_->set_peer(address());
  socket_->limit_unsent(settings().stream.unsent_bytes);
  return make_stream_sink(
    home_, std::move(socket_), std::move(header),
    [stats = broker_.stats, kept = std::move(kept)] { subtract(stats->connections_open); });
}

} // namespace tidings::http

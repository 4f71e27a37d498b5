#include "http/http2_request.hpp"

#include "http/exchange.hpp"
#include "http/http2_session.hpp"
#include "http/request_rules.hpp"
#include "http/stream_sink.hpp"
#include "tidings/text.hpp"

#include <algorithm>
#include <cstring>

namespace tidings::http {

namespace {

/// What a field costs beside its text (RFC 9113, 6.5.2).
constexpr size_t field_bytes = 32;

} // namespace

http2_request::http2_request(http2_session& by, int32_t id, worker& home, broker_context& broker,
                             std::string address, door entered)
  : request_context(home, broker, std::move(address), entered), by_(&by), id_(id) {
  home_.set_deadline(*this, settings().limits.header_timeout);
}

// -- what the client sends

void http2_request::on_field(std::string_view name, std::string_view value) {
  auto& to = *head_;
  to.bytes += name.size() + value.size() + field_bytes;
  if (to.bytes > settings().limits.header_bytes)
    return; // it is refused when it is complete
  if (name == ":method") {
    to.method = value;
  } else if (name == ":path") {
    to.path = value;
  } else if (name == ":authority"
             || (name == "host" && (to.host.empty() || equal_ignoring_case(to.host, value)))) {
    to.host = value;
  } else if (name == "cookie") { // browsers send them one by one
    to.cookies += to.cookies.empty() ? "" : "; ";
    to.cookies += value;
  } else if (!name.starts_with(':')) {
    to.has_length = to.has_length || name == "content-length";
    to.fields += name;
    to.fields += ": ";
    to.fields += value;
    to.fields += "\r\n";
  }
}

/// The head as HTTP/1.1 has it: there is one set of rules, and one reader.
std::string http2_request::text_of_head(bool is_whole) const {
  auto& x = *head_;
  auto text = x.method + ' ' + x.path + " HTTP/1.1\r\n";
  if (!x.host.empty())
    text += "Host: " + x.host + "\r\n";
  text += x.fields;
  if (!x.cookies.empty())
    text += "Cookie: " + x.cookies + "\r\n";
  if (!is_whole && !x.has_length && may_have_body(x.method))
    text += "Transfer-Encoding: chunked\r\n";
  return text += "\r\n";
}

void http2_request::on_head(bool is_whole) {
  add(broker_.stats->requests);
  home_.clear_deadline(*this);
  is_received_ = is_whole;
  auto& limits = settings().limits;
  auto is_long = head_->bytes > limits.header_bytes;
  auto text = text_of_head(is_whole);
  is_bodiless_ = !head_->has_length && !may_have_body(head_->method);
  head_.reset();
  if (is_long)
    return refuse({errc::header_too_large, "the request head is too long"}, 431);
  if (auto why = check_request_head(text, limits))
    return refuse({why->code, why->detail}, why->status);
  reader_ = std::make_unique<request_reader>();
  if (auto why = reader_->read_head(text))
    return refuse(*why, 400);
  auto& x = reader_->content();
  x.http11 = false; // the frames say where something ends
  enter();
}

/// Finds out who asks, and for what.
void http2_request::enter() {
  exchange_ = let_in(reader_->content());
  is_waiting_ = !exchange_;
  if (is_waiting_)
    return;
  auto& limits = settings().limits;
  auto claimed = reader_->content_length();
  if (!exchange_->wants_body() && claimed > refused_body_bytes_max)
    return begin();
  if (!exchange_->streams() && claimed > limits.body_bytes)
    return refuse(body_too_long(limits), 413);
  if (!is_received_) {
    if (reader_->expects_continue())
      by_->submit_continue(id_);
    home_.set_deadline(*this, limits.body_timeout);
  }
  if (exchange_->streams())
    begin();
  if (auto early = std::exchange(body_, {}); !early.empty()) { // it came while this waited
    body_bytes_ -= early.size();
    on_body(early);
  }
  if (is_received_)
    on_end();
}

void http2_request::on_keys() {
  if (by_ && is_waiting_)
    enter();
}

void http2_request::on_body(std::string_view piece) {
  body_bytes_ += piece.size();
  if (is_waiting_) { // its window bounds what comes
    body_ += piece;
    return;
  }
  if (is_bodiless_ && !is_done_)
    refuse({errc::invalid_request, "a request with this method cannot have a body"}, 400);
  if (is_done_ || !exchange_) { // nobody wants it any more
    lingered_ += piece.size();
    return lingered_ > linger_bytes_max ? give_up(NGHTTP2_NO_ERROR)
                                        : by_->consume(id_, piece.size());
  }
  auto& limits = settings().limits;
  body_ += piece;
  if (exchange_->streams()) {
    if (!paused_)
      home_.set_deadline(*this, limits.body_timeout);
    return hand_over_body();
  }
  by_->consume(id_, piece.size());
  if (!exchange_->wants_body() && body_bytes_ > refused_body_bytes_max)
    return begin();
  if (body_bytes_ > limits.body_bytes)
    return refuse(body_too_long(limits), 413);
  if (!hold(broker_.stats->body_bytes, body_bytes_))
    return refuse(held_too_much("requests", limits), 503);
  home_.set_deadline(*this, time_for(limits.body_timeout, body_bytes_));
}

void http2_request::on_end() {
  is_received_ = true;
  if (is_done_ || !exchange_)
    return;
  home_.clear_deadline(*this);
  if (exchange_->streams())
    return hand_over_body();
  reader_->content().body = std::exchange(body_, {});
  begin();
}

void http2_request::begin() {
  if (std::exchange(is_asked_, true))
    return;
  auto x = exchange_; // may end in it
  x->begin(*this, reader_->content());
  if (is_draining_ && !is_done_ && !is_stream_)
    x->on_drain(*this);
}

/// To an exchange that takes the body in pieces.
void http2_request::hand_over_body() {
  if (std::exchange(is_handing_over_, true))
    return;
  auto x = exchange_;
  for (auto is_last = false; !is_last && !paused_ && !is_done_ && by_;) {
    is_last = is_received_;
    if (body_.empty() && !is_last)
      break;
    auto piece = std::exchange(body_, {});
    auto wants_more = x->on_body(*this, piece, is_last);
    if (by_)
      by_->consume(id_, piece.size());
    if (wants_more || is_last || is_done_)
      continue;
    paused_ = true;
    home_.set_deadline(*this, unsent() != 0 ? unread_time() : settings().limits.publish_timeout);
  }
  is_handing_over_ = false;
}

void http2_request::resume_body() {
  if (!std::exchange(paused_, false))
    return;
  if (!is_received_)
    home_.set_deadline(*this, settings().limits.body_timeout);
  hand_over_body();
}

// -- the answer

void http2_request::respond(const response& x) {
  if (!by_ || is_done_)
    return;
  auto content = x;
  complete(content);
  is_begun_ = is_done_ = true;
  auto fields = fields_of(content, home_.date());
  if (!reader_ || reader_->content().method != bhttp::verb::head)
    out_ = std::move(content.body);
  answer_bytes_ = out_.size();
  transfer_begin_ms_.reset();
  if (!out_.empty()) {
    hold(broker_.stats->answer_bytes, out_.size());
    home_.set_deadline(*this, time_for(settings().limits.write_timeout, 0));
  }
  by_->submit_head(id_, content.status, fields, !out_.empty());
  if (out_.empty())
    wait_for_end();
}

void http2_request::respond_head(const header_list& x) {
  if (!by_)
    return;
  is_begun_ = is_done_ = true;
  count_answer(200);
  by_->submit_head(id_, 200, x, false);
  wait_for_end();
}

void http2_request::begin_streaming(std::string_view content_type) {
  if (!by_)
    return;
  is_begun_ = true;
  count_answer(200);
  by_->submit_head(id_, 200, head_of_pieces(reader_->content(), content_type), true);
}

void http2_request::write_piece(std::string_view bytes) {
  if (bytes.empty() || !by_)
    return;
  if (unsent() == 0 && is_received_)
    home_.set_deadline(*this, settings().limits.write_timeout);
  out_ += bytes;
  by_->resume(id_);
}

void http2_request::end_streaming() {
  is_done_ = true;
  if (by_)
    by_->resume(id_);
}

void http2_request::refuse(const failure& why, unsigned status) {
  auto answer = refusal(why, status);
  if (is_begun_) {
    log_refusal(answer, {});
    return give_up(NGHTTP2_CANCEL);
  }
  respond(answer);
}

size_t http2_request::read(uint8_t* into, size_t room, bool& is_last) {
  auto n = std::min(room, unsent());
  std::memcpy(into, out_.data() + out_begin_, n);
  out_begin_ += n;
  if (unsent() == 0) {
    out_begin_ = 0;
    std::string{}.swap(out_); // streams live long
    let_go();
  } else if (out_begin_ * 2 >= out_.size()) {
    out_.erase(0, std::exchange(out_begin_, 0));
  }
  is_last = is_done_ && unsent() == 0;
  if (is_last)
    wait_for_end();
  else if (n != 0 && !is_stream_ && is_received_ && unsent() != 0)
    home_.set_deadline(*this, time_to_take());
  if (n != 0 && !is_done_)
    tell_of_room();
  return n;
}

/// How long the client may wait before it takes more of the answer.
milliseconds http2_request::time_to_take() {
  auto patience = settings().limits.write_timeout;
  return answer_bytes_ == 0 ? patience : time_for(patience, answer_bytes_ - unsent());
}

/// The answer is out.
void http2_request::wait_for_end() {
  if (is_received_)
    home_.clear_deadline(*this);
  else
    home_.set_deadline(*this, linger_time);
}

/// Not within this call: who hears of it writes.
void http2_request::tell_of_room() {
  auto is_wanted =
    is_stream_ ? is_refused_ && unsent() <= settings().stream.unsent_bytes / 2 : unsent() == 0;
  if (!is_wanted || std::exchange(is_telling_, true))
    return;
  home_.put_off([x = me()] {
    x->is_telling_ = false;
    if (!x->by_ || x->is_done_)
      return;
    if (!x->is_stream_)
      x->exchange_->on_room(*x);
    else if (std::exchange(x->is_refused_, false) && x->listener_)
      x->listener_->on_writable();
  });
}

// -- a stream

std::shared_ptr<byte_sink> http2_request::begin_stream(const header_list& x,
                                                       std::shared_ptr<const void> kept) {
  is_begun_ = is_stream_ = true;
  count_answer(200);
  kept_ = std::move(kept);
  home_.clear_deadline(*this);
  if (by_)
    by_->submit_head(id_, 200, x, true);
  home_.put_off([x = me()] { // who called still looks at them
    x->exchange_.reset();
    x->reader_.reset();
  });
  return me();
}

void http2_request::attach(listener* who) {
  listener_ = who;
}

size_t http2_request::write(std::span<const std::string_view> pieces) {
  size_t all = 0;
  for (auto x : pieces)
    all += x.size();
  if (!by_)
    return all;
  auto room = settings().stream.unsent_bytes;
  room -= std::min<size_t>(room, unsent());
  size_t taken = 0;
  for (auto x : pieces) {
    auto n = std::min(x.size(), room - taken);
    out_ += x.substr(0, n);
    taken += n;
  }
  if (taken != 0)
    by_->resume(id_);
  is_refused_ = taken < all;
  return taken;
}

void http2_request::close(bool gracefully) {
  listener_ = nullptr;
  if (!by_)
    return;
  if (!gracefully)
    return give_up(NGHTTP2_CANCEL);
  is_done_ = true;
  home_.set_deadline(*this, farewell);
  by_->resume(id_);
}

std::string http2_request::peer() const {
  return client_.empty() && by_ ? by_->peer() : address();
}

// -- the end

void http2_request::drain() {
  is_draining_ = true;
  if (auto x = exchange_; x && is_asked_ && !is_done_ && !is_stream_)
    x->on_drain(*this);
}

void http2_request::on_deadline() {
  if (head_) // nothing else can come before its end
    return home_.put_off([by = by_->shared_from_this()] { by->abort(); });
  if (is_stream_)
    return give_up(NGHTTP2_CANCEL);
  if (is_done_ && unsent() == 0)
    return give_up(NGHTTP2_NO_ERROR);
  if (paused_)
    return ask_exchange();
  if (!is_received_ && !is_done_)
    return refuse({errc::invalid_request, "the request body did not come in time"}, 408);
  if (unsent() != 0)
    return give_up(NGHTTP2_CANCEL);
  ask_exchange();
}

void http2_request::give_up(uint32_t code) {
  if (by_)
    by_->reset(id_, code);
}

void http2_request::on_close(bool failed) {
  auto keep = me();
  by_ = nullptr;
  home_.clear_deadline(*this);
  let_go();
  exchange_.reset();
  kept_.reset();
  if (auto* who = std::exchange(listener_, nullptr))
    who->on_gone(failed);
}

} // namespace tidings::http

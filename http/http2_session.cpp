#include "http/http2_session.hpp"

#include "http/http2_request.hpp"
#include "logging/logger.hpp"
#include "tidings/text.hpp"

#include <algorithm>
#include <vector>

namespace tidings::http {

namespace {

constexpr size_t read_bytes_min = 2 * 1024;
constexpr size_t read_bytes_max = 64 * 1024;

/// What is taken from the requests before the socket is asked whether it has room.
constexpr size_t write_bytes = 64 * 1024;

nghttp2_nv to_field(const std::string& name, const std::string& value) {
  auto bytes = [](const std::string& x) {
    return const_cast<uint8_t*>(reinterpret_cast<const uint8_t*>(x.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

} // namespace

struct http2_session::callbacks {
  static http2_session& self(void* x) {
    return *static_cast<http2_session*>(x);
  }

  static http2_request* find(void* x, int32_t id) {
    auto& all = self(x).requests_;
    auto i = all.find(id);
    return i == all.end() ? nullptr : i->second.get();
  }

  static int on_begin_headers(nghttp2_session*, const nghttp2_frame* x, void* who) {
    if (x->hd.type != NGHTTP2_HEADERS || x->headers.cat != NGHTTP2_HCAT_REQUEST)
      return 0;
    auto& me = self(who);
    auto id = x->hd.stream_id;
    me.home_.clear_deadline(me);
    me.requests_.emplace(
      id, std::make_shared<http2_request>(me, id, me.home_, me.broker_, me.address_, me.door_));
    return 0;
  }

  static int on_header(nghttp2_session*, const nghttp2_frame* x, const uint8_t* name,
                       size_t name_size, const uint8_t* value, size_t value_size, uint8_t,
                       void* who) {
    if (x->hd.type != NGHTTP2_HEADERS || x->headers.cat != NGHTTP2_HCAT_REQUEST)
      return 0; // trailers say nothing to us
    if (auto* to = find(who, x->hd.stream_id))
      to->on_field({reinterpret_cast<const char*>(name), name_size},
                   {reinterpret_cast<const char*>(value), value_size});
    return 0;
  }

  static int on_frame(nghttp2_session*, const nghttp2_frame* x, void* who) {
    auto ends = (x->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0;
    auto* to = x->hd.type == NGHTTP2_HEADERS || x->hd.type == NGHTTP2_DATA
                 ? find(who, x->hd.stream_id)
                 : nullptr;
    if (!to)
      return 0;
    if (x->hd.type == NGHTTP2_HEADERS && x->headers.cat == NGHTTP2_HCAT_REQUEST)
      to->on_head(ends);
    else if (ends)
      to->on_end();
    return 0;
  }

  static int on_data(nghttp2_session* frames, uint8_t, int32_t id, const uint8_t* bytes, size_t n,
                     void* who) {
    // One request that is not read on must not hold up the others of the connection.
    nghttp2_session_consume_connection(frames, n);
    if (auto* to = find(who, id))
      to->on_body({reinterpret_cast<const char*>(bytes), n});
    return 0;
  }

  static int on_close(nghttp2_session*, int32_t id, uint32_t code, void* who) {
    auto& me = self(who);
    auto i = me.requests_.find(id);
    if (i == me.requests_.end())
      return 0;
    auto x = std::move(i->second);
    me.requests_.erase(i);
    x->on_close(code != NGHTTP2_NO_ERROR && code != NGHTTP2_CANCEL);
    me.note_idle();
    return 0;
  }

  static ssize_t read(nghttp2_session*, int32_t id, uint8_t* into, size_t room, uint32_t* flags,
                      nghttp2_data_source*, void* who) {
    auto* from = find(who, id);
    if (!from)
      return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
    auto is_last = false;
    auto n = from->read(into, room, is_last);
    if (is_last)
      *flags |= NGHTTP2_DATA_FLAG_EOF;
    else if (n == 0)
      return NGHTTP2_ERR_DEFERRED;
    return static_cast<ssize_t>(n);
  }

  static const nghttp2_session_callbacks* all() {
    static const auto* table = [] {
      nghttp2_session_callbacks* x = nullptr;
      nghttp2_session_callbacks_new(&x);
      nghttp2_session_callbacks_set_on_begin_headers_callback(x, on_begin_headers);
      nghttp2_session_callbacks_set_on_header_callback(x, on_header);
      nghttp2_session_callbacks_set_on_frame_recv_callback(x, on_frame);
      nghttp2_session_callbacks_set_on_data_chunk_recv_callback(x, on_data);
      nghttp2_session_callbacks_set_on_stream_close_callback(x, on_close);
      return x;
    }();
    return table;
  }

  static const nghttp2_option* options() {
    static const auto* chosen = [] {
      nghttp2_option* x = nullptr;
      nghttp2_option_new(&x);
      nghttp2_option_set_no_auto_window_update(x, 1);
      return x;
    }();
    return chosen;
  }
};

http2_session::http2_session(worker& home, broker_context& broker,
                             std::unique_ptr<transport> socket, door by)
  : home_(home),
    broker_(broker),
    socket_(std::move(socket)),
    door_(by),
    address_(socket_->address()),
    frames_(nullptr, &nghttp2_session_del) {
  nghttp2_session* x = nullptr;
  nghttp2_session_server_new2(&x, callbacks::all(), this, callbacks::options());
  frames_.reset(x);
}

http2_session::~http2_session() {
  home_.clear_deadline(*this);
  subtract(broker_.stats->connections_open);
}

void http2_session::start(std::string_view received) {
  home_.admit(shared_from_this());
  auto& limits = home_.home().settings().limits;
  home_.set_deadline(*this, limits.header_timeout);
  socket_->limit_unsent(home_.home().settings().stream.unsent_bytes);
  std::vector<nghttp2_settings_entry> settings{
    {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, limits.requests_per_connection},
    {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, static_cast<uint32_t>(limits.header_bytes)},
  };
  nghttp2_submit_settings(frames_.get(), NGHTTP2_FLAG_NONE, settings.data(), settings.size());
  take(received);
  read_more();
}

void http2_session::drain() {
  if (std::exchange(draining_, true) || closed_)
    return;
  nghttp2_submit_goaway(frames_.get(), NGHTTP2_FLAG_NONE,
                        nghttp2_session_get_last_proc_stream_id(frames_.get()), NGHTTP2_NO_ERROR,
                        nullptr, 0);
  std::vector<std::shared_ptr<http2_request>> all; // some may end in it
  for (auto& [id, x] : requests_)
    all.push_back(x);
  for (auto& x : all)
    x->drain();
  write_soon();
}

void http2_session::abort() {
  close();
}

// -- reading

void http2_session::read_more() {
  if (reading_ || closed_)
    return;
  if (in_.size() < read_bytes_min)
    in_.resize(read_bytes_min);
  reading_ = true;
  socket_->read(boost::asio::buffer(in_), shared_from_this());
}

void http2_session::on_read(error_code ec, size_t n) {
  reading_ = false;
  if (closed_)
    return;
  if (ec)
    return close();
  if (!lingering_)
    take({in_.data(), n});
  // Most have little to say, and then nothing for long.
  if (n == in_.size() && n < read_bytes_max)
    in_.resize(2 * n);
  else if (n < read_bytes_min && in_.size() > read_bytes_min)
    std::string(read_bytes_min, '\0').swap(in_);
  read_more();
}

void http2_session::take(std::string_view bytes) {
  auto used = nghttp2_session_mem_recv(
    frames_.get(), reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size());
  if (used < 0) {
    logger::trace("connection refused address={} detail=\"{}\"", address_,
                  nghttp2_strerror(static_cast<int>(used)));
    return close();
  }
  write_soon();
}

// -- writing

void http2_session::submit_head(int32_t id, unsigned status, const header_list& fields,
                                bool has_body) {
  header_list lower{{":status", std::to_string(status)}};
  for (auto& [name, value] : fields)
    lower.emplace_back(to_lower(name), value);
  std::vector<nghttp2_nv> list;
  list.reserve(lower.size());
  for (auto& [name, value] : lower)
    list.push_back(to_field(name, value));
  nghttp2_data_provider body{{.ptr = nullptr}, callbacks::read};
  nghttp2_submit_response(frames_.get(), id, list.data(), list.size(), has_body ? &body : nullptr);
  write_soon();
}

void http2_session::submit_continue(int32_t id) {
  std::string name = ":status";
  std::string value = "100";
  auto field = to_field(name, value);
  nghttp2_submit_headers(frames_.get(), NGHTTP2_FLAG_NONE, id, nullptr, &field, 1, nullptr);
  write_soon();
}

void http2_session::resume(int32_t id) {
  nghttp2_session_resume_data(frames_.get(), id);
  write_soon();
}

void http2_session::consume(int32_t id, size_t bytes) {
  nghttp2_session_consume_stream(frames_.get(), id, bytes);
  write_soon();
}

void http2_session::reset(int32_t id, uint32_t code) {
  nghttp2_submit_rst_stream(frames_.get(), NGHTTP2_FLAG_NONE, id, code);
  write_soon();
}

void http2_session::write_soon() {
  if (closed_ || waiting_for_room_ || std::exchange(write_posted_, true))
    return;
  home_.put_off([me = shared_from_this()] {
    me->write_posted_ = false;
    me->write();
  });
}

void http2_session::write() {
  while (!closed_ && !waiting_for_room_) {
    while (out_.size() < write_bytes) {
      const uint8_t* bytes = nullptr;
      auto n = nghttp2_session_mem_send(frames_.get(), &bytes);
      if (n < 0)
        return close();
      if (n == 0)
        break;
      out_.append(reinterpret_cast<const char*>(bytes), static_cast<size_t>(n));
    }
    if (out_.empty())
      break;
    std::string_view all = out_;
    error_code ec;
    out_.erase(0, socket_->write({&all, 1}, ec));
    if (ec)
      return close();
    if (!out_.empty()) {
      waiting_for_room_ = true;
      return socket_->wait_for_room(shared_from_this());
    }
    if (out_.capacity() > 4 * 1024)
      std::string{}.swap(out_); // connections live long
  }
  if (closed_ || lingering_)
    return;
  auto is_over = draining_ && requests_.empty();
  if (is_over || (!nghttp2_session_want_read(frames_.get()) && requests_.empty()))
    linger();
}

void http2_session::on_room(error_code ec) {
  waiting_for_room_ = false;
  if (closed_)
    return;
  if (ec)
    return close();
  write();
}

// -- the end

void http2_session::note_idle() {
  if (!requests_.empty() || closed_)
    return;
  home_.set_deadline(*this, home_.home().settings().limits.idle_timeout);
  if (draining_)
    write_soon();
}

void http2_session::on_deadline() {
  if (lingering_ || waiting_for_room_)
    return close();
  drain();
}

void http2_session::linger() {
  lingering_ = true;
  socket_->finish();
  home_.set_deadline(*this, linger_time);
}

void http2_session::close() {
  if (std::exchange(closed_, true))
    return;
  home_.clear_deadline(*this);
  for (auto& [id, x] : std::exchange(requests_, {}))
    x->on_close(false);
  socket_->close();
  home_.dismiss(*this);
}

} // namespace tidings::http

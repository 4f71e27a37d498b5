#include "http/request_context.hpp"

#include "http/client_address.hpp"
#include "http/cors.hpp"
#include "http/exchange.hpp"
#include "http/gate.hpp"
#include "http/problem.hpp"
#include "http/profiles/profiles.hpp"
#include "http/refusal.hpp"
#include "http/request_id.hpp"
#include "http/route_pattern.hpp"
#include "logging/logger.hpp"
#include "tidings/text.hpp"

#include <boost/asio/post.hpp>

#include <algorithm>

namespace tidings::http {

namespace {

/// What a connection holds that is less than this is not counted.
constexpr size_t held_bytes_min = 16 * 1024;

std::string_view caller_name(const caller_ptr& who) {
  if (!who)
    return {};
  return who->user.empty() ? who->key_name : who->user;
}

} // namespace

failure body_too_long(const limits_config& limits) {
  return {errc::payload_too_large,
          "the body is longer than " + std::to_string(limits.body_bytes) + " bytes"};
}

failure held_too_much(const char* what, const limits_config& limits) {
  return {errc::overloaded, std::string{what} + " under way hold more than the "
                              + std::to_string(limits.transfer_bytes)
                              + " bytes of limits.transfer-bytes; try again"};
}

request_context::request_context(worker& home, broker_context& broker, std::string peer, door by)
  : home_(home), broker_(broker), door_(by), peer_(std::move(peer)) {
  // nop
}

request_context::~request_context() {
  home_.clear_deadline(*this);
  let_go();
}

std::optional<result<caller_ptr>> request_context::find_caller(const authenticator& gate,
                                                               uint64_t keys_version, request& x) {
  auto now = local_shard().clock().wall_ms();
  if (!broker_.keys || !gate.keys_may_change())
    return identify(gate, x, peer_, now);
  auto query = x.query; // the first try takes out what says who asks
  auto who = identify(gate, x, peer_, now);
  if (who || who.error().code != errc::keys_unavailable) {
    key_round_ = 0;
    return who;
  }
  auto try_again = [me = weak_from_this(), &home = home_.context()] {
    boost::asio::post(home, [me] {
      if (auto x = me.lock())
        x->on_keys();
    });
  };
  if (broker_.keys->await(keys_version, key_round_, std::move(try_again))) {
    x.query = std::move(query);
    return std::nullopt;
  }
  key_round_ = 0;
  if (broker_.keys->is_complete()) // and none of them is the one
    return failure{errc::unauthorized, who.error().detail};
  return who;
}

std::shared_ptr<exchange> request_context::let_in(request& x) {
  client_.clear();
  x.by = door_;
  if (!is_for_anybody(x)) {
    auto keys_version = broker_.keys ? broker_.keys->version() : 0; // before what depends on it
    auto gate = broker_.gate.load();
    if (gate->is_open()) {
      if (auto why = check_host(x, settings().server))
        return make_refusal(*why);
      if (!broker_.handed_on && is_handed_on(x) && !broker_.handed_on.exchange(true))
        logger::warn("requests come through a proxy, and nobody has to sign in: whoever reaches "
                     "the proxy is an administrator here; configure a way to sign in ([auth])");
    } else {
      client_ = client_address(*gate, x, peer_);
    }
    auto who = find_caller(*gate, keys_version, x);
    if (!who)
      return nullptr;
    if (!*who)
      return make_refusal(who->error());
    x.who = std::move(**who);
  }
  return route(x, settings());
}

header_list request_context::head_of_pieces(const request& asked,
                                            std::string_view content_type) const {
  header_list out{{"Content-Type", std::string{content_type}},
                  {"Date", home_.date()},
                  {"Cache-Control", "no-store, no-transform"},
                  {"X-Content-Type-Options", "nosniff"}};
  for (auto& header :
       cors_headers(settings().server.cors_origins, asked.field(bhttp::field::origin)))
    out.push_back(std::move(header));
  if (auto id = given_request_id(asked); !id.empty())
    out.emplace_back("X-Request-ID", id);
  return out;
}

bool request_context::complete(response& x) const {
  if (!reader_) {
    name(x);
    return true;
  }
  auto& asked = reader_->content();
  // What is small goes out whatever others hold, and so does what a request has led to.
  auto& limits = settings().limits;
  auto fits = asked.method != bhttp::verb::get || x.body.size() < held_bytes_min
              || value(broker_.stats->answer_bytes) + x.body.size() <= limits.transfer_bytes;
  if (!fits)
    x = problem(held_too_much("answers", limits));
  if (asked.fields)
    for (auto& header :
         cors_headers(allowed_origins(asked, settings()), asked.field(bhttp::field::origin)))
      x.headers.push_back(std::move(header));
  name(x);
  return fits;
}

/// Gives an answer the id of its request. Only a refusal has one that the request did not bring:
/// there is something to be found under it.
void request_context::name(response& x) const {
  count_answer(x.status);
  auto id = std::string{given_request_id(what_was_asked())};
  if (x.why) {
    if (id.empty())
      id = make_request_id();
    x.body.insert(x.body.rfind('}'), ",\"request_id\":\"" + id + '"');
    log_refusal(x, id);
  }
  if (!id.empty())
    x.headers.emplace_back("X-Request-ID", std::move(id));
}

const request& request_context::what_was_asked() const {
  static const request nothing{};
  return reader_ ? reader_->content() : nothing;
}

void request_context::count_answer(unsigned status) const {
  auto& asked = what_was_asked();
  broker_.requests.add(find_route_pattern(asked.raw_path, settings()), asked.method, status);
}

void request_context::log_refusal(const response& x, std::string_view id) const {
  if (!logger::is_on(logger::level::info))
    return;
  auto left_out =
    broker_.refusals.admit(settings().log.refusals_per_second, home_.home().clock().steady_ms());
  if (!left_out)
    return;
  auto& asked = what_was_asked();
  auto route = route_patterns()[find_route_pattern(asked.raw_path, settings())].text;
  logger::info("request refused code={} status={} reason=\"{}\" caller=\"{}\" address={} method={} "
               "route={} request_id=\"{}\" suppressed={}",
               to_string(x.why->code), x.status, for_log(x.why->detail),
               for_log(caller_name(asked.who)), address(), method_name(asked.method), route, id,
               *left_out);
}

response request_context::refusal(const failure& why, unsigned status) {
  add(broker_.stats->requests_refused);
  auto x = problem(why);
  x.status = status;
  return x;
}

void request_context::ask_exchange() {
  if (auto x = exchange_) // may end in it
    x->on_deadline(*this);
}

bool request_context::hold(statistics::counter& in, size_t bytes) {
  if (bytes < held_bytes_min)
    bytes = 0;
  if (held_in_ != &in)
    let_go();
  if (bytes == held_)
    return true;
  auto more = bytes > held_;
  auto all = in += bytes - held_; // modulo, if it is less
  held_in_ = &in;
  held_ = bytes;
  return !more || all <= settings().limits.transfer_bytes;
}

void request_context::let_go() {
  if (held_in_)
    subtract(*held_in_, std::exchange(held_, 0));
  held_in_ = nullptr;
}

milliseconds request_context::time_for(milliseconds without_progress, size_t bytes) {
  auto rate = settings().limits.transfer_rate_min;
  if (rate == 0)
    return without_progress;
  auto now = local_shard().clock().steady_ms();
  if (!transfer_begin_ms_)
    transfer_begin_ms_ = now;
  auto passed = now - *transfer_begin_ms_;
  auto all = without_progress.count() + static_cast<int64_t>(1000 * bytes / rate);
  return std::clamp(milliseconds{all - passed}, milliseconds{0}, without_progress);
}

} // namespace tidings::http

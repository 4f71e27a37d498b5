#include "http/handlers/streaming.hpp"

#include "http/cors.hpp"
#include "http/gate.hpp"
#include "http/network.hpp"
#include "http/problem.hpp"
#include "http/request_id.hpp"

namespace tidings::http {

namespace {

using places = std::vector<std::shared_ptr<stream_census::place>>;

/// Counts the stream for its user and its address.
result<places> take_places(request_context& c, const stream_opening& y) {
  auto& limits = c.settings().limits;
  places taken;
  std::vector<uint64_t> replaced;
  auto enter = [&](const std::string& key, uint32_t max, bool replace) {
    auto admitted = c.broker().census->enter(key, max, replace);
    if (!admitted.taken)
      return false;
    taken.push_back(std::move(admitted.taken));
    replaced.insert(replaced.end(), admitted.replaced.begin(), admitted.replaced.end());
    return true;
  };
  auto too_many = [](const char* whose, uint32_t n) {
    return failure{errc::rate_limited,
                   whose + std::to_string(n) + " streams open already, which is the bound"};
  };
  auto& by = y.what.by;
  if (by && !by->user.empty() && y.streams_per_user != 0
      && !enter(y.counted_as + ' ' + by->user, y.streams_per_user, y.replace_oldest))
    return too_many("you have ", y.streams_per_user);
  auto address = "address " + network_of(c.address());
  if (limits.streams_per_address != 0
      && !enter(address, limits.streams_per_address, limits.replace_oldest))
    return too_many("your address has ", limits.streams_per_address);
  for (auto id : replaced) // only now: who is refused must not end another stream
    c.local_shard().others().close_connection(id, end_reason::replaced, [](bool) {});
  return taken;
}

header_list stream_headers(request_context& c, const request& x, const stream_opening& y) {
  header_list out{{"Content-Type", y.shape == representation::ndjson
                                     ? "application/x-ndjson"
                                     : "text/event-stream; charset=utf-8"},
                  {"Date", c.home().date()},
                  {"Cache-Control", y.cache_control},
                  {"X-Accel-Buffering", "no"},
                  {"Referrer-Policy", "no-referrer"}, // the URL may hold a token
                  {"X-Content-Type-Options", "nosniff"}};
  if (y.any_origin) { // whether or not an origin is named, as that system did
    out.emplace_back("Access-Control-Allow-Origin", "*");
    out.emplace_back("Access-Control-Allow-Headers", "Cache-Control");
  } else {
    for (auto& header :
         cors_headers(c.settings().server.cors_origins, x.field(bhttp::field::origin)))
      out.push_back(std::move(header));
  }
  if (auto id = given_request_id(x); !id.empty())
    out.emplace_back("X-Request-ID", id);
  return out;
}

} // namespace

void open_stream(request_context& c, const request& x, stream_opening y) {
  auto headers = stream_headers(c, x, y);
  if (x.method == bhttp::verb::head)
    return c.respond_head(headers);
  // Since the caller was let in something may have been waited for.
  if (auto why =
        check_still_good(*c.broker().gate.load(), y.what.by, c.local_shard().clock().wall_ms()))
    return c.respond(problem(*why));
  auto taken = take_places(c, y);
  if (!taken)
    return c.respond(problem(taken.error()));
  auto& home = c.local_shard();
  auto places_of_stream = std::make_shared<const places>(std::move(*taken));
  auto id = home.open_stream(std::move(y.what), c.begin_stream(headers, places_of_stream));
  for (auto& place : *places_of_stream)
    place->settle(id);
}

} // namespace tidings::http

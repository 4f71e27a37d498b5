#include "http/gate.hpp"

#include "http/accept.hpp"
#include "http/cors.hpp"
#include "http/web_files.hpp"
#include "tidings/address_block.hpp"
#include "tidings/text.hpp"

#include <algorithm>

namespace tidings::http {

namespace {

/// Takes a parameter out of the query.
std::optional<std::string> take_parameter(request& x, std::string_view name, bool& ambiguous) {
  auto values = x.query.take(name);
  ambiguous = ambiguous || values.size() > 1;
  if (values.empty())
    return std::nullopt;
  return std::move(values.front());
}

std::optional<std::string_view> only(const request& x, std::string_view name, bool& ambiguous) {
  auto n = x.count(name);
  ambiguous = ambiguous || n > 1;
  if (n == 0)
    return std::nullopt;
  return x.field(name);
}

/// Whether the answer is a stream: native or a profile's, wherever that is mounted.
bool is_stream(const request& x) {
  if (x.method != bhttp::verb::get)
    return false;
  auto path = x.raw_path;
  auto ends_so = path.ends_with("/stream");
  if (path != "/events" && !path.starts_with("/topics/") && !path.starts_with("/users/"))
    return ends_so || path.find("/sse/") != path.npos; // a profile's, which is nothing else
  if (path.starts_with("/users/") && !ends_so)
    return false;
  auto shape = negotiate(x.all_of(bhttp::field::accept));
  return shape && *shape != representation::json;
}

bool ends_with(std::string_view x, std::string_view end) {
  return x.size() > end.size() && equal_ignoring_case(x.substr(x.size() - end.size()), end);
}

/// Whether a browser sends these credentials by itself, whichever page asks.
bool is_basic(const request& x) {
  return equal_ignoring_case(x.field(bhttp::field::authorization).substr(0, 6), "Basic ");
}

bool is_open(const caller_ptr& who) {
  return !who || who->how == caller::way::open;
}

} // namespace

bool is_for_anybody(const request& x) {
  return x.method == bhttp::verb::options || x.raw_path == "/healthz" || x.raw_path == "/readyz"
         || find_web_file(x.raw_path);
}

result<caller_ptr> identify(const authenticator& by, request& x, std::string_view address,
                            int64_t now_ms) {
  credentials c;
  c.authorization = only(x, "Authorization", c.ambiguous);
  std::string cookies; // several lines are one list in HTTP/1.1, too
  if (x.count("Cookie") != 0) {
    cookies = x.all_of(bhttp::field::cookie, "; ");
    c.cookie = cookies;
  }
  auto token = take_parameter(x, token_parameter, c.ambiguous);
  if (token)
    c.query_token = *token;
  std::optional<std::string> user;
  if (by.is_open()) {
    user = take_parameter(x, user_parameter, c.ambiguous);
    if (user)
      c.user_parameter = *user;
  }
  c.user_header = only(x, by.user_header(), c.ambiguous);
  c.api_key = only(x, "X-API-Key", c.ambiguous);
  c.peer_address = address;
  c.is_stream = is_stream(x);
  if (by.is_open() && c.empty())
    return by.nobody(); // costs nothing, and a million such streams share it
  auto who = by.authenticate(c, now_ms);
  if (!who)
    return who.error();
  if (who->how == caller::way::open && who->user.empty())
    return by.nobody();
  return std::make_shared<const caller>(std::move(*who));
}

status check_host(const request& x, const server_config& settings) {
  auto host = x.field(bhttp::field::host);
  if (host.empty() || host.front() == '[') // no browser, or an IPv6 address
    return std::nullopt;
  auto name = host.substr(0, host.find(':'));
  if (name.ends_with('.'))
    name.remove_suffix(1);
  if (ip_address::parse(name) || ends_with(name, ".localhost"))
    return std::nullopt;
  // The internet has no names without a dot: containers and machines of one network do.
  if (name.find('.') == name.npos)
    return std::nullopt;
  // On loopback these could be anybody's in the network; elsewhere its machines may come anyway.
  if (settings.allow_open && (ends_with(name, ".internal") || ends_with(name, ".local")))
    return std::nullopt;
  for (auto& known : settings.hosts)
    if (known == "*" || equal_ignoring_case(known, name))
      return std::nullopt;
  return failure{errc::forbidden, "nobody has to sign in here, so the broker answers only to IP "
                                  "addresses, localhost and the names in server.hosts: add \""
                                    + for_log(name) + "\" there, or configure a way to sign in"};
}

bool is_unwilled(const request& x, const std::vector<std::string>& allowed) {
  // Only browsers can say so, and it holds also where a proxy sends another `Host`.
  if (x.field("Sec-Fetch-Site") == "same-origin")
    return false;
  auto origin = x.field(bhttp::field::origin);
  auto host = x.field(bhttp::field::host);
  auto by_cookie = x.who && x.who->how == caller::way::cookie;
  // Which a cookie may have satisfied, or a password that the browser knows.
  auto by_proxy = x.who && (x.who->how == caller::way::proxy || is_basic(x));
  if (!by_cookie && !by_proxy)
    return is_forged_write(allowed, origin, host);
  if (origin.empty())
    return by_cookie;
  // `*` is for those who come without credentials.
  auto listed = std::find(allowed.begin(), allowed.end(), origin) != allowed.end();
  return !listed && is_forged_write({}, origin, host);
}

result<std::string> user_of_path(const request& x) {
  constexpr auto prefix = std::string_view{"/users/"};
  auto rest = x.raw_path.substr(std::min(prefix.size(), x.raw_path.size()));
  auto name = percent_decode(rest.substr(0, rest.find('/')));
  if (!name)
    return failure{errc::invalid_parameter, "the user in the path holds a bad escape, a control "
                                            "character or something that is not UTF-8"};
  if (*name == "me") {
    if (!x.who || x.who->user.empty())
      return failure{errc::unauthorized, "`me` is nobody: sign in, or name the user"};
    return x.who->user;
  }
  if (auto why = validate_user(*name))
    return *why;
  return std::move(*name);
}

failure lacking(const caller_ptr& who, std::string detail) {
  auto nobody = who && who->how == caller::way::nobody;
  return {nobody ? errc::unauthorized : errc::forbidden, std::move(detail)};
}

bool is_user(const caller_ptr& who) {
  return who && !who->user.empty();
}

bool may_open(const caller_ptr& who, std::string_view user) {
  return is_open(who) || who->admin || who->user == user;
}

bool may_see_listeners(const caller_ptr& who, std::string_view topic) {
  return is_open(who) || who->admin
         || (who->presence && who->presence->permits(topic) && who->subscribe.permits(topic));
}

status check_publish(const caller_ptr& who, const event& x) {
  if (is_open(who))
    return std::nullopt;
  for (auto& topic : x.topics)
    if (!who->publish.permits(topic))
      return lacking(who, "you may not publish to '" + for_log(topic) + "'");
  return std::nullopt;
}

status check_still_good(const authenticator& by, const caller_ptr& who, int64_t now_ms) {
  if (!who || by.is_still_good(*who, now_ms))
    return std::nullopt;
  return failure{errc::unauthorized, "what you signed in with has ended or was revoked meanwhile"};
}

status check_admin(const caller_ptr& who) {
  if (is_open(who) || who->admin)
    return std::nullopt;
  return lacking(who, "this is for administrators");
}

status check_metrics(const caller_ptr& who) {
  return who && who->metrics ? std::nullopt : check_admin(who);
}

} // namespace tidings::http

#include "http/cors.hpp"

#include "tidings/text.hpp"

#include <algorithm>

namespace tidings::http {

namespace {

constexpr std::string_view methods = "GET, HEAD, POST, DELETE";
constexpr size_t wanted_bytes_max = 2048;

/// What the broker reads, and what libraries for tracing and requests add to every request.
constexpr std::string_view headers[] = {
  "accept",          "authorization",    "b3",
  "baggage",         "cache-control",    "content-type",
  "idempotency-key", "last-event-id",    "newrelic",
  "pragma",          "request-id",       "sentry-trace",
  "traceparent",     "tracestate",       "uber-trace-id",
  "x-ack",           "x-api-key",        "x-csrf-token",
  "x-event-id",      "x-event-ttl",      "x-event-type",
  "x-request-id",    "x-requested-with", "x-user-id",
  "x-xsrf-token",
};

/// Families of such fields.
constexpr std::string_view header_families[] = {"x-b3-", "x-datadog-"};

enum class grant : uint8_t { none, anonymous, full };

grant grant_for(const std::vector<std::string>& allowed, std::string_view origin) {
  if (origin.empty() || allowed.empty())
    return grant::none;
  if (allowed.size() == 1 && allowed.front() == "*")
    return grant::anonymous;
  // Byte by byte: any looser comparison is somebody else's way in.
  return std::find(allowed.begin(), allowed.end(), origin) != allowed.end() ? grant::full
                                                                            : grant::none;
}

bool depends_on_origin(const std::vector<std::string>& allowed) {
  return !allowed.empty() && allowed.front() != "*";
}

/// `x-event-type, ce-id`, of those that were asked for.
std::string permitted(std::string_view wanted) {
  std::string out;
  if (wanted.size() > wanted_bytes_max)
    return out;
  while (!wanted.empty()) {
    auto end = std::min(wanted.find(','), wanted.size());
    auto piece = wanted.substr(0, end);
    wanted.remove_prefix(std::min(end + 1, wanted.size()));
    std::string name;
    for (auto c : piece)
      if (c != ' ' && c != '\t')
        name += to_lower(c);
    auto cloud_event =
      name.starts_with("ce-") && std::all_of(name.begin() + 3, name.end(), [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
      });
    auto of_family = std::any_of(
      std::begin(header_families), std::end(header_families), [&name](std::string_view family) {
        return name.starts_with(family) && std::all_of(name.begin(), name.end(), [](char c) {
                 return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
               });
      });
    if (!cloud_event && !of_family
        && std::find(std::begin(headers), std::end(headers), name) == std::end(headers))
      continue;
    if (!out.empty())
      out += ", ";
    out += name;
  }
  return out;
}

} // namespace

header_list cors_headers(const std::vector<std::string>& allowed, std::string_view origin) {
  header_list xs;
  if (depends_on_origin(allowed))
    xs.emplace_back("Vary",
                    "Origin"); // also for those who get nothing: caches must not mix them up
  switch (grant_for(allowed, origin)) {
    case grant::none:
      return xs;
    case grant::anonymous:
      xs.emplace_back("Access-Control-Allow-Origin", "*");
      break;
    case grant::full:
      xs.emplace_back("Access-Control-Allow-Origin", std::string{origin});
      xs.emplace_back("Access-Control-Allow-Credentials", "true");
      break;
  }
  xs.emplace_back("Access-Control-Expose-Headers",
                  "Date, Retry-After, WWW-Authenticate, X-Request-ID");
  return xs;
}

response preflight(const std::vector<std::string>& allowed, std::string_view origin,
                   std::string_view wanted_headers) {
  response x;
  x.status = 204;
  if (grant_for(allowed, origin) == grant::none)
    return x;
  x.headers.emplace_back("Access-Control-Allow-Methods", methods);
  if (auto names = permitted(wanted_headers); !names.empty())
    x.headers.emplace_back("Access-Control-Allow-Headers", std::move(names));
  x.headers.emplace_back("Access-Control-Max-Age", "7200");
  return x;
}

bool is_forged_write(const std::vector<std::string>& allowed, std::string_view origin,
                     std::string_view host) {
  if (origin.empty() || grant_for(allowed, origin) != grant::none)
    return false;
  auto scheme = origin.find("://");
  return scheme == std::string_view::npos || host.empty() || origin.substr(scheme + 3) != host;
}

} // namespace tidings::http

#define CAF_SUITE request_counts

#include "http/request_counts.hpp"

#include "http/problem.hpp"
#include "http/route_pattern.hpp"
#include "support/source_path.hpp"

#include <caf/test/dsl.hpp>

#include <algorithm>
#include <fstream>
#include <string>
#include <vector>

namespace {

using namespace tidings;
using namespace tidings::http;
namespace bhttp = boost::beast::http;

std::string pattern_of(std::string_view path, const config& cfg = {}) {
  return std::string{route_patterns()[find_route_pattern(path, cfg)].text};
}

/// `POST /events 201 2`, one for each.
std::vector<std::string> listed(const request_counts& x) {
  std::vector<std::string> lines;
  x.for_each([&](auto route, auto method, auto status, uint64_t n) {
    lines.push_back(std::string{method} + ' ' + std::string{route} + ' ' + std::string{status} + ' '
                    + std::to_string(n));
  });
  return lines;
}

CAF_TEST(a path is counted by its pattern) {
  CAF_CHECK_EQUAL(pattern_of("/topics/a"), "/topics/{topic}");
  CAF_CHECK_EQUAL(pattern_of("/topics/a/b"), "/topics/{topic}");
  CAF_CHECK_EQUAL(pattern_of("/topics"), "/topics");
  CAF_CHECK_EQUAL(pattern_of("/users/7/stream"), "/users/{user}/stream");
  CAF_CHECK_EQUAL(pattern_of("/users/7/mailbox"), "/users/{user}/mailbox");
  CAF_CHECK_EQUAL(pattern_of("/users/7/mailbox/read"), "/users/{user}/mailbox/{action}");
  CAF_CHECK_EQUAL(pattern_of("/backups/7"), "/backups/{id}");
  CAF_CHECK_EQUAL(pattern_of("/backups/7/a"), "/backups/{id}/{file}");
  CAF_CHECK_EQUAL(pattern_of("/users/7"), "/users/{user}");
  CAF_CHECK_EQUAL(pattern_of("/events/c1.x"), "/events/{id}");
  for (auto path : {"", "/users/", "/users/7/streams", "/events/", "/events/7/8", "/nowhere", "*"})
    CAF_CHECK_EQUAL(pattern_of(path), "other");
}

CAF_TEST(profiles are counted wherever they are mounted) {
  CAF_CHECK_EQUAL(pattern_of("/sse/SystemNotification"), "/sse/{event_type}");
  config cfg;
  auto& rule = cfg.profile.emplace_back();
  rule.kind = profile_kind::notifications;
  rule.mount = "/old";
  CAF_CHECK_EQUAL(pattern_of("/old/notifications/poll", cfg), "/notifications/poll");
  CAF_CHECK_EQUAL(pattern_of("/notifications/poll", cfg), "other");
  CAF_CHECK_EQUAL(pattern_of("/events/stream", cfg), "/events/stream");
}

// | `GET /connections` | … |
CAF_TEST(every documented route has a pattern) {
  size_t found = 0;
  for (auto page : {"docs/operator-api.md", "docs/profiles.md"}) {
    std::ifstream in{source_path(page)};
    CAF_REQUIRE(in.good());
    for (std::string line; std::getline(in, line);)
      for (auto method : {"| `GET ", "| `POST ", "| `DELETE "})
        if (line.starts_with(method)) {
          auto begin = line.find('/');
          auto path = line.substr(begin, line.find_first_of("`?", begin) - begin);
          auto all = route_patterns();
          CAF_CHECK(std::any_of(all.begin(), all.end(), [&](auto& x) { return x.text == path; }));
          ++found;
        }
  }
  CAF_CHECK(found > 15);
}

CAF_TEST(counts by route and method and status) {
  request_counts x;
  CAF_CHECK(listed(x).empty());
  config cfg;
  for (int i = 0; i < 2; ++i)
    x.add(find_route_pattern("/events", cfg), bhttp::verb::post, 201);
  x.add(find_route_pattern("/nowhere", cfg), bhttp::verb::patch, 299);
  CAF_CHECK_EQUAL(listed(x),
                  (std::vector<std::string>{"POST /events 201 2", "other other other 1"}));
}

CAF_TEST(every status of a refusal is counted as itself) {
  for (int i = 1; i <= static_cast<int>(errc::erased); ++i) {
    request_counts x;
    auto status = status_of(static_cast<errc>(i));
    x.add(0, bhttp::verb::get, status);
    CAF_CHECK_EQUAL(listed(x), std::vector{"GET /topics/{topic} " + std::to_string(status) + " 1"});
  }
}

} // namespace

#define CAF_SUITE erasure

#include "tidings/erasure.hpp"

#include <caf/test/dsl.hpp>

#include <chrono>

using namespace tidings;

namespace {

constexpr std::chrono::milliseconds memory{1000};

erasure make() {
  erasure x;
  x.what = erasure_kind::user;
  x.names = {"0123", "4567", "89ab"};
  x.before = cursor{7, {1, 2}};
  x.at_ms = 1'800'000'000'000;
  x.due_ms = x.at_ms + 1;
  return x;
}

} // namespace

CAF_TEST(what is written can be read) {
  auto x = make();
  auto event = to_publication(x, memory).content;
  CAF_CHECK(is_about_erasures(event));
  CAF_CHECK(parse_erasure(event.type, event.data) == x);
  CAF_CHECK(!parse_confirmation(event.type, event.data));
  x.what = erasure_kind::event;
  x.event = event_id{7, {1, 1}};
  event = to_publication(x, memory).content;
  CAF_CHECK(parse_erasure(event.type, event.data) == x);
}

CAF_TEST(who is done can be read) {
  const std::vector<event_id> done{{7, {1, 1}}, {8, {2, 1}}};
  auto event = to_publication(done, memory).content;
  CAF_CHECK(parse_confirmation(event.type, event.data) == done);
  CAF_CHECK(!parse_erasure(event.type, event.data));
}

CAF_TEST(it is kept on disk for as long as asked) {
  auto x = to_publication(make(), memory);
  CAF_CHECK(x.ttl == memory);
  CAF_CHECK(x.level == durability::fsync);
}

CAF_TEST(nothing else is taken for an erasure) {
  auto x = to_publication(make(), memory).content;
  for (auto data : {"", "{}", "[1]", "null", R"({"what":"all"})", R"({"what":"user"})",
                    R"({"what":["user"],"before":7})"})
    CAF_CHECK(!parse_erasure(x.type, data));
  CAF_CHECK(!parse_erasure("message", x.data));
  CAF_CHECK(!parse_confirmation("message", "{}"));
}

CAF_TEST(kinds have names) {
  CAF_CHECK_EQUAL(to_string(erasure_kind::event), std::string{"event"});
  CAF_CHECK_EQUAL(to_string(erasure_kind::topic), std::string{"topic"});
  CAF_CHECK_EQUAL(to_string(erasure_kind::user), std::string{"user"});
}

#define CAF_SUITE line

#include "logging/line.hpp"

#include "tidings/text.hpp"

#include <caf/test/dsl.hpp>
#include <nlohmann/json.hpp>

#include <string>

namespace {

using namespace tidings;
using logger::compose;
using nlohmann::json;

json members(const logger::line& x) {
  std::string text = "{";
  append_members(text, x);
  return json::parse(text + '}');
}

CAF_TEST(what the format names are fields with a type) {
  auto x = compose("stream ended conn={:016x} user=\"{}\" reason={} seconds={} mine={} ratio={}",
                   uint64_t{10}, "7", "closed", 12, true, -1);
  CAF_CHECK_EQUAL(x.text, "stream ended conn=000000000000000a user=\"7\" reason=closed seconds=12 "
                          "mine=true ratio=-1");
  CAF_CHECK_EQUAL(members(x), json::parse(R"({"message": "stream ended", "conn": "000000000000000a",
    "user": "7", "reason": "closed", "seconds": 12, "mine": true, "ratio": -1})"));
}

CAF_TEST(no text that is put in makes a field) {
  auto hostile = std::string{"x\" admin=true user=\"root"};
  CAF_CHECK_EQUAL(members(compose("{}", "a=1 b=\"2\"")),
                  json::parse(R"({"message": "a=1 b=\"2\""})"));
  CAF_CHECK_EQUAL(members(compose("failed err=\"{}\" n={}", hostile, 1)),
                  (json{{"message", "failed"}, {"err", hostile}, {"n", 1}}));
  CAF_CHECK_EQUAL(members(compose("failed topic={} n={}", "a b=2", 1)),
                  (json{{"message", "failed"}, {"topic", "a b=2"}, {"n", 1}}));
  CAF_CHECK_EQUAL(members(compose("failed {}=\"{}\"", "key", "x")),
                  json::parse(R"({"message": "failed key=\"x\""})"));
}

CAF_TEST(users texts are as they were) {
  auto name = std::string{"a\"b\\c\n\xc3\xa4"};
  auto x = compose("refused user=\"{}\"", for_log(name));
  CAF_CHECK_EQUAL(x.text, "refused user=\"a\\\"b\\\\c\\x0a\xc3\xa4\"");
  CAF_CHECK_EQUAL(members(x).value("user", ""), "a\"b\\c\\x0a\xc3\xa4");
  CAF_CHECK_EQUAL(members(compose("x err=\"{}\"", "\xff")).value("err", ""), "\\xff");
}

CAF_TEST(a line can be a part of another one) {
  auto who = compose("conn={} user=\"{}\"", 1, "7");
  auto x = compose("ended {} reason={}", who, "closed");
  CAF_CHECK_EQUAL(x.text, "ended conn=1 user=\"7\" reason=closed");
  CAF_CHECK_EQUAL(
    members(x), json::parse(R"({"message": "ended", "conn": 1, "user": "7", "reason": "closed"})"));
}

CAF_TEST(only what stands at the end is taken out of the message) {
  CAF_CHECK_EQUAL(members(compose("limits.connections={} is too much: taking {}", 9, 5)),
                  json::parse(R"({"message": "limits.connections=9 is too much: taking 5"})"));
  CAF_CHECK_EQUAL(members(compose("a={} is odd b={}", 1, 2)),
                  json::parse(R"({"message": "a=1 is odd", "b": 2})"));
  CAF_CHECK_EQUAL(members(compose("({}) {{}}", 1)), json::parse(R"({"message": "(1) {}"})"));
  CAF_CHECK_EQUAL(members(compose("quiet")), json::parse(R"({"message": "quiet"})"));
}

} // namespace

#define CAF_SUITE request_id

#include "http/request_id.hpp"

#include "support/make_request.hpp"

#include <caf/test/dsl.hpp>

#include <set>

namespace {

using namespace tidings::http;
using tidings::test::field_list;
using tidings::test::make_request;

std::string given(field_list fields) {
  return std::string{given_request_id(**make_request("/topics/t", fields))};
}

constexpr auto trace = "4bf92f3577b34da6a3ce929d0e0e4736";
constexpr auto parent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

CAF_TEST(the request names itself) {
  CAF_CHECK_EQUAL(given({}), "");
  CAF_CHECK_EQUAL(given({{"X-Request-ID", "a-1"}}), "a-1");
  CAF_CHECK_EQUAL(given({{"x-request-id", "a-1"}, {"traceparent", parent}}), "a-1");
  CAF_CHECK_EQUAL(given({{"traceparent", parent}}), trace);
}

CAF_TEST(what is not one short word is no id) {
  for (auto& bad : {std::string{}, std::string{"a b"}, std::string{"a\"b"}, std::string{"a\\b"},
                    std::string{"\xc3\xa4"}, std::string{"a\tb"}, std::string(129, 'x')})
    CAF_CHECK_EQUAL(given({{"X-Request-ID", bad}, {"traceparent", parent}}), trace);
  CAF_CHECK_EQUAL(given({{"X-Request-ID", std::string(128, 'x')}}), std::string(128, 'x'));
}

CAF_TEST(a trace has an id of its own) {
  for (auto bad : {"", "00", "00-", "00-4bf92f3577b34da6a3ce929d0e0e4736",
                   "00-4BF92F3577B34DA6A3CE929D0E0E4736-00f067aa0ba902b7-01",
                   "00-00000000000000000000000000000000-00f067aa0ba902b7-01",
                   "00-4bf92f3577b34da6a3ce929d0e0e473-600f067aa0ba902b7-01"})
    CAF_CHECK_EQUAL(given({{"traceparent", bad}}), "");
}

CAF_TEST(made ones differ) {
  std::set<std::string> ids;
  for (int i = 0; i < 1000; ++i)
    ids.insert(make_request_id());
  CAF_CHECK_EQUAL(ids.size(), 1000u);
}

} // namespace

#define CAF_SUITE refusal_lines

#include "http/refusal_lines.hpp"

#include <caf/test/dsl.hpp>

namespace {

using namespace tidings::http;

CAF_TEST(those without a line are told with the next one) {
  refusal_lines x;
  uint64_t lines = 0;
  uint64_t told = 0;
  auto refuse = [&](int64_t at_ms, int n) {
    for (int i = 0; i < n; ++i)
      if (auto left_out = x.admit(5, at_ms)) {
        ++lines;
        told += *left_out;
      }
  };
  refuse(1'000, 100);
  CAF_CHECK_EQUAL(lines, 5u);
  CAF_CHECK_EQUAL(told, 0u);
  refuse(2'000, 1);
  CAF_CHECK_EQUAL(lines, 6u);
  CAF_CHECK_EQUAL(told, 95u);
  refuse(2'001, 1);
  CAF_CHECK_EQUAL(told, 95u);
}

CAF_TEST(none is none) {
  refusal_lines x;
  CAF_CHECK(!x.admit(0, 1'000));
  CAF_CHECK(x.admit(1, 1'000));
  CAF_CHECK(!x.admit(1, 1'000));
  CAF_CHECK(x.admit(2, 1'000)); // another bound begins anew
}

} // namespace

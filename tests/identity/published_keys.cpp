#define CAF_SUITE published_keys

#include "identity/published_keys.hpp"

#include <caf/test/dsl.hpp>

namespace {

using namespace tidings;
using namespace std::chrono_literals;

CAF_TEST(the provider says when its keys are fetched again) {
  auto after = [](std::string_view field) { return renewal_after(field, 1h) / 1s; };
  CAF_CHECK_EQUAL(after("public, max-age=600, must-revalidate"), 600);
  CAF_CHECK_EQUAL(after("Max-Age=601"), 601);
  CAF_CHECK_EQUAL(after("max-age=86400"), 3600); // but no later than the interval
  CAF_CHECK_EQUAL(after("max-age=99999999999999999999"), 3600);
  CAF_CHECK_EQUAL(after("max-age=18446744073709551615"), 3600);
  for (auto soon : {"max-age=0", "max-age=15,stale-while-revalidate=15"})
    CAF_CHECK_EQUAL(after(soon), 60);
  for (auto none : {"", "no-cache", "max-age", "max-age=", "max-age=-1", "x-max-age=5", ",,"})
    CAF_CHECK_EQUAL(after(none), 3600);
  CAF_CHECK(renewal_after("max-age=0", 2s) == 2s);
}

} // namespace

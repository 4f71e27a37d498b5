#define CAF_SUITE duration_counts

#include "tidings/duration_counts.hpp"

#include <caf/test/dsl.hpp>

namespace {

using namespace tidings;
using namespace std::chrono_literals;

CAF_TEST(each duration is counted below its bound) {
  duration_counts x;
  x.add(0us);
  x.add(100us);
  x.add(100'001ns, 3); // longer than the first bound
  x.add(11s);
  CAF_CHECK_EQUAL(x.count(0), 2u);
  CAF_CHECK_EQUAL(x.count(1), 3u);
  CAF_CHECK_EQUAL(x.count(duration_counts::bounds_us.size()), 1u);
  CAF_CHECK_EQUAL(x.sum_us(), 100u + 3 * 101 + 11'000'000);
}

CAF_TEST(a clock that went back counts as no time) {
  duration_counts x;
  x.add(-5ms);
  CAF_CHECK_EQUAL(x.count(0), 1u);
  CAF_CHECK_EQUAL(x.sum_us(), 0u);
}

} // namespace

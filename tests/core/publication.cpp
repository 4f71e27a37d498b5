#define CAF_SUITE publication

#include "tidings/publication.hpp"

#include <caf/test/dsl.hpp>

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

using namespace tidings;

CAF_TEST(keys of imported events are in the order of the events) {
  std::vector<std::string> keys;
  for (uint64_t node : {1, 77})
    for (uint64_t incarnation : {uint64_t{1}, uint64_t{15}, uint64_t{16}, uint64_t{0xffffffffff}})
      for (uint64_t sequence : {uint64_t{0}, uint64_t{1}, uint64_t{9}, uint64_t{10}, uint64_t{127},
                                uint64_t{128}, uint64_t{4096}, ~uint64_t{0}})
        keys.push_back(key_of_imported({node, {incarnation, sequence}}));
  auto is_ascending = std::adjacent_find(keys.begin(), keys.end(), std::greater_equal<>{});
  CAF_CHECK(is_ascending == keys.end());
  for (auto& x : keys)
    CAF_CHECK(x.starts_with(imported_keys));
}

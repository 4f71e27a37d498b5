#define CAF_SUITE write_batch

#include "storage/write_batch.hpp"

#include "storage/database_fixture.hpp"

#include <caf/test/dsl.hpp>

#include <map>
#include <optional>
#include <random>
#include <string>
#include <utility>

namespace {

using namespace tidings::storage;

CAF_TEST_FIXTURE_SCOPE(write_batch_tests, testing::database_fixture)

CAF_TEST(the last change of each key counts in each family) {
  constexpr family families[] = {family::topic, family::mailbox, family::meta};
  std::mt19937_64 random{18};
  std::map<std::pair<family, std::string>, std::optional<std::string>> expected;
  write_batch batch{*db};
  for (size_t changes : {1, 2, 30, 1000, 1, 300}) {
    batch.put(family::topic, "t0", "forgotten");
    batch.clear();
    CAF_CHECK(batch.empty());
    for (size_t i = 0; i < changes; ++i) {
      auto of = families[random() % 3];
      auto key = "t" + std::to_string(random() % 40);
      auto& value = expected[{of, key}];
      if (random() % 3 == 0) {
        value.reset();
        batch.erase(of, key);
      } else {
        value = random() % 4 == 0 ? "" : std::to_string(random());
        batch.put(of, key, *value);
      }
    }
    CAF_CHECK_EQUAL(batch.size(), changes);
    CAF_REQUIRE(!db->write(batch, false));
    for (auto& [where, value] : expected)
      CAF_CHECK(*db->get(where.first, where.second) == value);
  }
}

CAF_TEST_FIXTURE_SCOPE_END
()

} // namespace

#define CAF_SUITE key_index

#include "storage/indexes/key_index.hpp"

#include "storage/database_fixture.hpp"
#include "tidings/publication.hpp"

#include <caf/test/dsl.hpp>

#include <string>

namespace {

using namespace tidings;
using namespace tidings::storage;

CAF_TEST_FIXTURE_SCOPE(key_index_tests, tidings::storage::testing::database_fixture)

CAF_TEST(keys of schema 4 are gathered in several writes that end inside pages) {
  constexpr uint64_t count = 10'000;
  auto key_of = [](uint64_t i) { return key_of_imported({7, {1, i}}); };
  write_batch batch{*db};
  std::string value;
  for (uint64_t i = 1; i <= count; ++i) {
    encode_idempotency(value, {.expires_at_ms = clock.wall + 1, .position = lsn{i}});
    batch.put(family::key, key_of(i), value);
  }
  CAF_REQUIRE(!db->write(batch, false));
  CAF_REQUIRE(!gather_key_pages(*db));
  for (uint64_t i = 1; i <= count; ++i) {
    auto found = *read_key(*db, key_of(i));
    CAF_REQUIRE_EQUAL(to_integer(found.value_or(idempotency_entry{}).position), i);
    CAF_REQUIRE(!db->get(family::key, key_of(i))->has_value());
  }
}

CAF_TEST_FIXTURE_SCOPE_END
()

} // namespace

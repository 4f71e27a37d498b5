#define CAF_SUITE bulk_load

#include "storage/upkeep/bulk_load.hpp"

#include "storage/database_fixture.hpp"

#include <caf/test/dsl.hpp>
#include <rocksdb/convenience.h>

#include <string>

namespace {

using namespace tidings::storage;

struct fixture : testing::database_fixture {
  std::string options() const {
    std::string all;
    for (auto of : {family::log, family::topic, family::key, family::mailbox}) {
      std::string text;
      CAF_REQUIRE(
        rocksdb::GetStringFromColumnFamilyOptions(&text, db->raw().GetOptions(db->at(of))).ok());
      all += text;
    }
    return all;
  }
};

CAF_TEST_FIXTURE_SCOPE(bulk_load_tests, fixture)

CAF_TEST(each family gets its own options back when a large import has ended) {
  CAF_REQUIRE(db->raw().SetOptions(db->at(family::key), {{"max_write_buffer_number", "5"}}).ok());
  auto usual = options();
  bulk_load load{*db};
  load.add(1000);
  CAF_CHECK(options() == usual);
  load.add(settings.write_buffer_bytes);
  load.end_if_idle();
  CAF_CHECK(options() != usual);
  load.end_if_idle();
  CAF_CHECK(options() == usual);
}

CAF_TEST_FIXTURE_SCOPE_END
()

} // namespace

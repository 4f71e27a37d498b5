#define CAF_SUITE topic_windows

#include "storage/indexes/topic_windows.hpp"

#include "storage/database_fixture.hpp"
#include "storage/keys.hpp"
#include "storage/write_batch.hpp"

#include <caf/test/dsl.hpp>

#include <string>

namespace {

using namespace tidings;
using namespace tidings::storage;

struct fixture : tidings::storage::testing::database_fixture {
  static constexpr uint64_t items_max = 8;

  void fill_mailbox() const {
    write_batch batch{*db};
    std::string key;
    std::string value;
    encode_mailbox_entry(value, {});
    for (uint64_t i = 1; i <= items_max; ++i) {
      encode_mailbox_key(key, "42", lsn{i});
      batch.put(family::mailbox, key, value);
    }
    CAF_REQUIRE(!db->write(batch, false));
  }

  bool has_room(topic_windows& windows) const {
    return *windows.count_item(user_topic("42"), {lsn{100}, 0, 0}, items_max, clock.wall);
  }
};

CAF_TEST_FIXTURE_SCOPE(topic_windows_tests, fixture)

CAF_TEST(mailboxes of a store that had none are read only when their counts are lost) {
  topic_windows windows{*db};
  fill_mailbox(); // behind its back, to see whether it looks
  CAF_CHECK(has_room(windows));
  for (size_t i = 0; i < topic_windows::counts_max; ++i)
    windows.forget(user_topic("u" + std::to_string(i)));
  windows.shrink();
  CAF_CHECK(!has_room(windows));
}

CAF_TEST(mailboxes that were there before are read) {
  fill_mailbox();
  topic_windows in_memory{*db};
  CAF_CHECK(!has_room(in_memory));
  CAF_REQUIRE(db->raw().Flush({}, db->at(family::mailbox)).ok());
  topic_windows on_disk{*db};
  CAF_CHECK(!has_room(on_disk));
}

CAF_TEST_FIXTURE_SCOPE_END
()

} // namespace

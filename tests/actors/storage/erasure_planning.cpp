#define CAF_SUITE erasure_planning

#include "actors/storage/erasure_planning.hpp"

#include "support/erasing_store.hpp"

#include <caf/test/dsl.hpp>

using namespace tidings;

namespace {

using texts = std::vector<std::string>;

struct fixture {
  fixture() {
    std::vector<log_entry> entries(2);
    for (auto& x : entries)
      x.content.content.topics = {"a", "b"};
    (void)store.append(entries, true);
  }

  erasing_store store;
};

} // namespace

CAF_TEST_FIXTURE_SCOPE(erasure_planning_tests, fixture)

CAF_TEST(an event is named as all members know it) {
  auto id = store.id_at(lsn{2});
  for (const auto& name : {id->to_string(true), store.cursor_at(lsn{2}).to_string()}) {
    auto plan = plan_erasure(store, {erasure_kind::event, name}, 0);
    CAF_REQUIRE(static_cast<bool>(plan));
    CAF_CHECK(plan->what.event == id);
    CAF_CHECK_EQUAL(plan->event, id->to_string(false));
    CAF_CHECK(plan->topics == (texts{"a", "b"}));
  }
}

CAF_TEST(there has to be such an event) {
  for (auto name : {"", "x", "e1.AAAAAAAAAAkBBQE"}) {
    auto plan = plan_erasure(store, {erasure_kind::event, name}, 0);
    CAF_REQUIRE(!plan);
    CAF_CHECK(plan.error().code == errc::not_found);
  }
}

CAF_TEST(a user has two topics and one of them is listened to) {
  auto plan = plan_erasure(store, {erasure_kind::user, "ada"}, 0);
  CAF_REQUIRE(static_cast<bool>(plan));
  CAF_CHECK(plan->what.names == (texts{user_topic("ada"), mailbox_topic("ada")}));
  CAF_CHECK(plan->topics == texts{user_topic("ada")});
  CAF_CHECK(!plan->what.event);
}

CAF_TEST(a topic need not be there) {
  auto plan = plan_erasure(store, {erasure_kind::topic, "other"}, 0);
  CAF_REQUIRE(static_cast<bool>(plan));
  CAF_CHECK(plan->what.names == texts{"other"});
  CAF_CHECK(plan->topics == texts{"other"});
}

CAF_TEST(a store that cannot erase says so) {
  const fake_store other;
  auto plan = plan_erasure(other, {erasure_kind::topic, "a"}, 0);
  CAF_REQUIRE(!plan);
  CAF_CHECK(plan.error().code == errc::not_implemented);
}

CAF_TEST_FIXTURE_SCOPE_END
()

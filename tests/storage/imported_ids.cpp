#define CAF_SUITE imported_ids

#include "storage/store_fixture.hpp"
#include "tidings/publication.hpp"

#include <caf/test/dsl.hpp>

#include <initializer_list>
#include <map>
#include <random>
#include <string>
#include <vector>

namespace {

using namespace tidings;
using namespace tidings::storage::testing;

struct fixture : store_fixture {
  fixture() {
    CAF_REQUIRE(open());
    fill(2);
  }

  /// In one batch.
  void take(std::initializer_list<event_id> ids) {
    std::vector<log_entry> entries;
    for (auto& id : ids)
      entries.emplace_back(make_entry("t", "x")).key = key_of_imported(id);
    CAF_REQUIRE(!store->append(entries, false));
  }

  /// 0: unknown
  uint64_t position_of(const event_id& id, int64_t now_ms) const {
    auto found = store->find_key(key_of_imported(id), now_ms);
    CAF_REQUIRE(found);
    return to_integer(found->value_or(key_entry{}).position);
  }

  std::string place(std::initializer_list<event_id> seen) const {
    cursor at;
    for (auto& x : seen)
      at.set(x.node, x.at);
    auto found = store->resolve(at, subscription{});
    CAF_REQUIRE(found && found->gap);
    return to_string(*found->gap) + (' ' + std::to_string(to_integer(found->after)));
  }
};

CAF_TEST_FIXTURE_SCOPE(imported_ids_tests, fixture)

CAF_TEST(a reader goes on behind the last event that it has seen) {
  take({{7, {1, 9}}, {7, {1, 15}}, {7, {1, 16}}});
  CAF_REQUIRE(reopen());
  take({{7, {2, 1}}});
  fill(1);
  CAF_CHECK_EQUAL(place({{7, {0, 0}}}), "imported 2");
  CAF_CHECK_EQUAL(place({{7, {1, 9}}}), "imported 3");
  CAF_CHECK_EQUAL(place({{7, {1, 14}}}), "imported 3");
  CAF_CHECK_EQUAL(place({{7, {1, 15}}}), "imported 4");
  CAF_CHECK_EQUAL(place({{7, {1, 300}}}), "imported 5");
  CAF_CHECK_EQUAL(place({{7, {3, 1}}}), "imported 6");
  CAF_CHECK_EQUAL(place({{6, {1, 9}}}), "unknown_cursor 7");
  CAF_CHECK_EQUAL(place({{8, {1, 9}}}), "unknown_cursor 7");
}

CAF_TEST(a reader of another member is told if it misses something) {
  take({{8, {1, 1}}, {7, {1, 1}}, {8, {1, 2}}, {7, {1, 2}}});
  CAF_CHECK_EQUAL(place({{8, {1, 1}}}), "imported 3");
  CAF_CHECK_EQUAL(place({{7, {1, 1}}, {8, {1, 2}}, {9, {0, 0}}}), "imported 5");
  CAF_CHECK_EQUAL(place({{7, {1, 2}}, {8, {1, 1}}}), "lost 6");
  CAF_CHECK_EQUAL(place({{7, {1, 1}}}), "lost 4");
}

CAF_TEST(events in another order leave no place to go on) {
  take({{7, {1, 1}}, {7, {1, 2}}, {7, {1, 4}}, {8, {1, 2}}, {8, {1, 1}}});
  CAF_CHECK_EQUAL(place({{8, {1, 1}}}), "unknown_cursor 7");
  CAF_CHECK_EQUAL(place({{7, {1, 1}}}), "imported 3");
  CAF_REQUIRE(reopen());
  take({{7, {1, 3}}});
  CAF_CHECK_EQUAL(place({{7, {1, 4}}}), "unknown_cursor 8");
}

CAF_TEST(ids are known for as long as keys) {
  take({{7, {1, 1}}, {7, {1, 2}}});
  clock.advance(settings.idempotency_window.count() - 1);
  CAF_CHECK_EQUAL(place({{7, {1, 1}}}), "imported 3");
  clock.advance(1);
  CAF_CHECK_EQUAL(place({{7, {1, 1}}}), "unknown_cursor 4");
}

CAF_TEST(ids that are forgotten do not put an import out of order) {
  take({{7, {1, 5}}});
  clock.advance(settings.idempotency_window.count() + 1);
  CAF_REQUIRE(!store->maintain(true));
  take({{7, {1, 1}}, {7, {1, 2}}});
  CAF_CHECK_EQUAL(place({{7, {1, 1}}}), "imported 4");
}

CAF_TEST(keys that share a page are each as if alone) {
  std::mt19937 random{18};
  std::map<std::string, uint64_t> model; // positions
  auto any = [&] { return event_id{7 + random() % 2, {1 + random() % 2 * 15, random() % 300}}; };
  for (int round = 0; round < 60; ++round) {
    std::vector<log_entry> entries;
    auto id = any();
    for (auto left = random() % 40; left != 0; --left, id.at.sequence += 1 + random() % 2)
      if (model.emplace(key_of_imported(id), model.size() + 3).second)
        entries.emplace_back(make_entry("t", "x")).key = key_of_imported(id);
    CAF_REQUIRE(!store->append(entries, false));
    if (round % 20 == 0)
      CAF_REQUIRE(reopen());
    for (int i = 0; i < 100; ++i) {
      id = any();
      auto first = key_of_imported(id);
      CAF_REQUIRE_EQUAL(position_of(id, clock.wall), model.contains(first) ? model[first] : 0);
      id.at.sequence += random() % 20;
      auto last = key_of_imported(id);
      CAF_REQUIRE_EQUAL(store->is_free(first, last),
                        model.lower_bound(first) == model.upper_bound(last));
    }
  }
}

CAF_TEST(a page goes with the last of its keys) {
  auto half = settings.idempotency_window.count() / 2 + 1;
  take({{7, {1, 2}}});
  clock.advance(half);
  take({{7, {1, 1}}});
  clock.advance(half);
  CAF_REQUIRE(!store->maintain(true));
  CAF_CHECK_EQUAL(position_of({7, {1, 2}}, clock.wall), 0u);
  CAF_CHECK_EQUAL(position_of({7, {1, 1}}, clock.wall), 4u);
  clock.advance(half);
  CAF_REQUIRE(!store->maintain(true));
  CAF_CHECK_EQUAL(position_of({7, {1, 1}}, 0), 0u);
}

CAF_TEST_FIXTURE_SCOPE_END
()

} // namespace

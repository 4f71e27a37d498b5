#define CAF_SUITE imported_ids

#include "storage/store_fixture.hpp"
#include "tidings/publication.hpp"

#include <caf/test/dsl.hpp>

#include <initializer_list>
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

CAF_TEST_FIXTURE_SCOPE_END
()

} // namespace

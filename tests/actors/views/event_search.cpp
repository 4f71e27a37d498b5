#define CAF_SUITE event_search

#include "actors/views/event_search.hpp"

#include "support/fake_store.hpp"

#include <caf/test/dsl.hpp>

using namespace tidings;

namespace {

struct fixture {
  fixture() {
    std::vector<log_entry> entries(3);
    for (auto& x : entries)
      x.content.content.topics = {"a", "b"};
    entries[1].content.content.type = "paid";
    entries[2].content.content.expires_at_ms = 5'000'000;
    (void)store.append(entries, true);
  }

  std::string id_of(uint64_t position) const {
    return store.id_at(lsn{position})->to_string(store.member);
  }

  fake_store store;
};

} // namespace

CAF_TEST_FIXTURE_SCOPE(event_search_tests, fixture)

CAF_TEST(an event is found by its id) {
  for (auto member : {false, true}) {
    store.member = member;
    auto x = find_event(store, id_of(2), 2'000'000);
    CAF_CHECK_EQUAL(x.id, id_of(2));
    CAF_CHECK(x.position == lsn{2});
    CAF_CHECK_EQUAL(x.type, "paid");
    CAF_CHECK(x.topics == (std::vector<std::string>{"a", "b"}));
    CAF_CHECK_EQUAL(x.time_ms, store.records[1].time_ms);
    CAF_CHECK(!x.gone);
  }
}

CAF_TEST(an event that is gone says since when) {
  auto x = find_event(store, id_of(3), 6'000'000);
  CAF_CHECK(x.gone == gap_reason::expired);
  CAF_CHECK_EQUAL(x.gone_ms, 5'000'000);
  CAF_CHECK_EQUAL(x.topics.size(), 2u);
}

CAF_TEST(the place of a stream stands for the event before it) {
  auto place = store.cursor_at(lsn{2});
  place.set(77, {1, 1}); // of another node: such a cursor is no name of an event
  CAF_CHECK(find_event(store, place.to_string(), 0).id.empty());
  CAF_CHECK_EQUAL(find_event(store, store.cursor_at(lsn{2}).to_string(), 0).id, id_of(2));
}

CAF_TEST(what there is not is not found) {
  auto later = event_id{store.node().short_form(), {5, 9}}.to_string(true);
  for (const auto& id : {std::string{}, std::string{"x"}, later, cursor{1, {1, 1}}.to_string()})
    CAF_CHECK(find_event(store, id, 0).id.empty());
}

CAF_TEST_FIXTURE_SCOPE_END
()

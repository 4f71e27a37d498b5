#define CAF_SUITE roster

#include "actors/presence/roster.hpp"

#include <caf/test/dsl.hpp>

#include <algorithm>

using namespace tidings;

namespace {

constexpr uint64_t reader = 3;

present_user user(std::string name, std::string data = {}, int64_t issued_ms = 0) {
  return {std::move(name), std::move(data), issued_ms};
}

struct fixture {
  fixture() {
    aut.open();
    aut.add_reader(reader);
    (void)aut.take(reader);
  }

  presence_roster aut;
};

} // namespace

CAF_TEST_FIXTURE_SCOPE(roster_tests, fixture)

CAF_TEST(somebody with two tabs is named once) {
  aut.enter(user("alice"));
  aut.enter(user("alice"));
  CAF_CHECK(aut.take(reader) == (presence_piece{{user("alice")}, {}, 0, true}));
  aut.leave("alice", 10);
  aut.expire(100);
  CAF_CHECK(!aut.take(reader));
  aut.leave("alice", 110);
  aut.expire(109);
  CAF_CHECK(!aut.take(reader));
  aut.expire(110);
  CAF_CHECK(aut.take(reader) == (presence_piece{{}, {"alice"}, 0, true}));
}

CAF_TEST(a page that is reloaded has not left) {
  aut.enter(user("alice"));
  (void)aut.take(reader);
  aut.leave("alice", 10);
  aut.enter(user("alice"));
  aut.leave("alice", 50);
  aut.expire(10);
  CAF_CHECK(!aut.take(reader));
  aut.enter(user("alice"));
  aut.expire(1'000);
  CAF_CHECK(!aut.take(reader));
}

CAF_TEST(who is no user is counted) {
  aut.enter({});
  aut.enter({});
  aut.leave({}, 1'000);
  CAF_CHECK(aut.take(reader) == (presence_piece{{}, {}, 1, true}));
  CAF_CHECK(!aut.take(reader));
}

CAF_TEST(an older token does not change what a newer one shows) {
  aut.enter(user("alice", "2", 2));
  aut.enter(user("alice", "1", 1));
  CAF_CHECK(aut.take(reader)->here.front() == user("alice", "2", 2));
  aut.enter(user("alice", "3", 3));
  CAF_CHECK(aut.take(reader)->here.front() == user("alice", "3", 3));
}

CAF_TEST(a long list comes in pieces and ends when all have been named) {
  presence_roster other;
  other.add_reader(reader);
  for (int i = 0; i < 200; ++i)
    other.enter(user(std::to_string(i), std::string(1'000, '1')));
  size_t named = 0;
  auto pieces = 0;
  for (; auto x = other.take(reader); ++pieces) {
    named += x->here.size();
    CAF_CHECK(!x->whole);
    CAF_CHECK_LESS(x->here.size(), 70u);
    CAF_CHECK_EQUAL(other.is_behind(reader), named < 200);
  }
  CAF_CHECK_EQUAL(named, 200u);
  CAF_CHECK_GREATER(pieces, 2);
  other.open(); // others might have been missing until now
  CAF_CHECK(other.take(reader) == (presence_piece{{}, {}, 0, true}));
  CAF_CHECK(!other.take(reader));
}

CAF_TEST_FIXTURE_SCOPE_END
()

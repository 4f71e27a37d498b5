#define CAF_SUITE shard_presence

#include "support/shard_fixture.hpp"

#include <caf/test/dsl.hpp>

using namespace tidings;

namespace {

caller_ptr user(std::string name) {
  auto x = std::make_shared<caller>();
  x->user = std::move(name);
  x->shown = "1";
  return x;
}

struct fixture : shard_fixture {
  owner& listen(std::vector<std::string> topics, caller_ptr by = {}) {
    return prepare(std::move(topics), from_now{}, {}, std::move(by));
  }
};

} // namespace

CAF_TEST_FIXTURE_SCOPE(shard_presence_tests, fixture)

CAF_TEST(nobody is reported unless somebody asks) {
  listen({"a"}, user("alice")).content->end(end_reason::client_gone);
  listen({"a", "b"}, user("alice"));
  CAF_CHECK(came_and_went.empty());
  auto roll = aut->watch({"a", 7, true});
  CAF_CHECK_EQUAL(roll.number, 7u);
  CAF_REQUIRE_EQUAL(roll.streams.size(), 1u);
  CAF_CHECK_EQUAL(roll.streams[0].user, "alice");
  CAF_CHECK_EQUAL(roll.streams[0].data, "1");
  auto& bob = listen({"a", "b"}, user("bob"));
  listen({"b"}, user("carol"));
  listen({"*"}, user("dave")); // follows everything
  listen({"a"});
  bob.content->end(end_reason::client_gone);
  std::string told;
  for (auto& x : came_and_went)
    told += x.topic + (x.opened ? "+" : "-") + x.who.user + ' ';
  CAF_CHECK_EQUAL(told, "a+bob a+ a-bob ");
  aut->unwatch({"a", 7, false});
  listen({"a"}, user("erin"));
  CAF_CHECK_EQUAL(came_and_went.size(), 3u);
}

CAF_TEST(who wants to be told of changes is known once for all with the same subscription) {
  auto& one = listen({"$presence/a", "$presence/b", "c"});
  auto& other = listen({"$presence/a", "$presence/b", "c"});
  listen({"c"});
  one.content->end(end_reason::client_gone);
  CAF_CHECK_EQUAL(followed.size(), 2u);
  other.content->end(end_reason::client_gone);
  std::string told;
  for (auto& x : followed)
    told += x.topic + (x.on ? "+" : "-");
  CAF_CHECK_EQUAL(told, "a+b+a-b-");
}

CAF_TEST_FIXTURE_SCOPE_END
()

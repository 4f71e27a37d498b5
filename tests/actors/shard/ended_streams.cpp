#define CAF_SUITE ended_streams

#include "actors/shard/ended_streams.hpp"

#include <caf/test/dsl.hpp>

using namespace tidings;

namespace {

subscription_ptr asking_for(const std::string& topic) {
  return std::make_shared<const subscription>(std::vector{*topic_pattern::parse(topic)});
}

struct fixture {
  /// Streams 1, 2, … ended at positions 10, 20, … and times 1000, 2000, …
  void end(uint64_t id, size_t kept = 100, std::string user = "u", const std::string& topic = "t") {
    stream_record x;
    x.id = id;
    x.user = std::move(user);
    x.who = asking_for(topic);
    x.position = lsn{id * 10};
    x.ended_ms = static_cast<int64_t>(id) * 1000;
    x.why = end_reason::slow_reader;
    aut.add(std::move(x), kept);
  }

  connection_page page(uint64_t after = 0, size_t limit = 100, std::string topic = {},
                       std::string user = {}) {
    return aut.list({after, limit, std::move(topic), std::move(user), true});
  }

  static std::vector<uint64_t> ids(const connection_page& x) {
    std::vector<uint64_t> out;
    for (auto& one : x.found)
      out.push_back(one.id);
    return out;
  }

  ended_streams aut{{lsn{5}, 500}};
};

using numbers = std::vector<uint64_t>;

} // namespace

CAF_TEST_FIXTURE_SCOPE(ended_streams_tests, fixture)

CAF_TEST(the newest come first and say how they ended) {
  end(1);
  end(2);
  auto x = page();
  CAF_CHECK(ids(x) == (numbers{2, 1}));
  CAF_CHECK(!x.more);
  CAF_CHECK_EQUAL(x.total, 2u);
  auto& one = x.found.front();
  CAF_CHECK_EQUAL(one.state, "ended");
  CAF_CHECK_EQUAL(one.reason, "slow_reader");
  CAF_CHECK_EQUAL(one.ended_ms, 2000);
  CAF_CHECK_EQUAL(one.topics, "t");
  CAF_CHECK(one.position == lsn{20});
}

CAF_TEST(only so many are kept and it is known what is forgotten) {
  CAF_CHECK(aut.forgotten().position == lsn{5});
  for (uint64_t id = 1; id <= 5; ++id)
    end(id, 3);
  CAF_CHECK(ids(page()) == (numbers{5, 4, 3}));
  CAF_CHECK(aut.forgotten().position == lsn{20});
  CAF_CHECK_EQUAL(aut.forgotten().time_ms, 2000);
  end(6, 0);
  CAF_CHECK(page().found.empty());
  CAF_CHECK(aut.forgotten().position == lsn{60});
}

CAF_TEST(one that asked for much takes the room of several) {
  end(1, 4);
  end(2, 4);
  std::vector<topic_pattern> many;
  for (int i = 0; i < 30; ++i)
    many.push_back(*topic_pattern::parse(std::to_string(i) + std::string(98, 'x')));
  stream_record x;
  x.id = 3;
  x.who = std::make_shared<const subscription>(std::move(many));
  aut.add(std::move(x), 4);
  CAF_CHECK(ids(page()) == (numbers{3, 2}));
}

CAF_TEST(pages go on with older ones) {
  for (uint64_t id = 1; id <= 5; ++id)
    end(id);
  auto first = page(0, 2);
  CAF_CHECK(ids(first) == (numbers{5, 4}));
  CAF_CHECK(first.more);
  end(6); // is on no page any more
  CAF_CHECK(ids(page(4, 2)) == (numbers{3, 2}));
  auto last = page(2, 2);
  CAF_CHECK(ids(last) == (numbers{1}));
  CAF_CHECK(!last.more);
  CAF_CHECK_EQUAL(last.total, 6u);
  CAF_CHECK(page(77).found.empty()); // forgotten, and so is what was older
  auto counted = page(0, 0);
  CAF_CHECK(counted.found.empty() && counted.more);
  CAF_CHECK_EQUAL(counted.total, 6u);
}

CAF_TEST(one may ask for a user or a topic) {
  end(1, 100, "alice", "order:*");
  end(2, 100, "bob", "order:1");
  end(3, 100, "alice", "news");
  CAF_CHECK(ids(page(0, 100, "order:1")) == (numbers{2, 1}));
  CAF_CHECK(ids(page(0, 100, "", "alice")) == (numbers{3, 1}));
  CAF_CHECK(ids(page(3, 100, "", "alice")) == (numbers{1}));
  CAF_CHECK(ids(page(2, 100, "", "alice")) == (numbers{1})); // whoever the place is of
  CAF_CHECK_EQUAL(page(0, 100, "order:1", "alice").total, 1u);
}

CAF_TEST_FIXTURE_SCOPE_END
()

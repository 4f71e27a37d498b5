#define CAF_SUITE erasure

// What an administrator erases: from answers at once, from files in time, and whoever brings it
// back.

#include "tidings/erasure.hpp"

#include "storage/cluster_fixture.hpp"

#include <caf/test/dsl.hpp>

#include <algorithm>
#include <chrono>
#include <functional>
#include <string>
#include <utility>
#include <vector>

using namespace tidings;
using namespace tidings::storage::testing;

namespace {

using texts = std::vector<std::string>;

constexpr std::chrono::hours memory{1000};

/// Gives the order as a broker does.
event_id order(event_store& store, erasure_kind what, const texts& topics, lsn event = {}) {
  auto x = dynamic_cast<erasure_keeper&>(store).make_erasure(what, topics, event);
  if (!x)
    throw std::runtime_error(x.error().detail);
  log_entry entry;
  entry.content.content = to_publication(*x, memory).content;
  auto stored = append_one(store, std::move(entry));
  return {stored.node, stored.origin};
}

event_id order_user(event_store& store, std::string_view user) {
  return order(store, erasure_kind::user, {user_topic(user), mailbox_topic(user)});
}

/// Searches the whole log.
void sweep(storage::rocksdb_event_store& store) {
  auto more = store.sweep_erased();
  while (more && *more)
    more = store.sweep_erased();
  if (!more)
    throw std::runtime_error(more.error().detail);
}

/// Names of files that hold a text.
texts files_with(const fs::path& folder, std::string_view text) {
  texts found;
  for (auto& x : fs::directory_iterator{folder})
    if (x.is_regular_file() && slurp(x.path()).find(text) != std::string::npos)
      found.push_back(x.path().filename().string());
  return found;
}

/// Lets the time pass after which the files are cleaned, and does that. The database may delete old
/// ones a moment later.
void clean(mailbox_fixture& x) {
  sweep(*x.store);
  x.pass(x.settings.erase_within.count());
  for (int i = 0; i == 0 || (i < 100 && x.store->erased().empty()); ++i)
    x.maintain();
}

texts data_of(const recorder& x) {
  texts found;
  for (auto& one : x.records)
    found.push_back(one.data);
  return found;
}

struct fixture : mailbox_fixture {
  fixture() {
    settings.erase_within = std::chrono::hours{1};
    if (!open())
      throw std::runtime_error(error.detail);
  }

  texts shown(std::string_view topic) {
    return data_of(read(subscribe({topic})));
  }

  texts shown() {
    return data_of(read({}));
  }
};

} // namespace

CAF_TEST_FIXTURE_SCOPE(erasure_tests, fixture)

CAF_TEST(an event is gone from answers at once and from files in time) {
  auto secret = append_one(*store, make_entry("t", "sesame-1f6b"));
  append_one(*store, make_entry("t", "other"));
  auto before = files_with(directory(), "sesame-1f6b");
  CAF_CHECK(!before.empty());
  auto id = order(*store, erasure_kind::event, {}, secret.position);
  CAF_CHECK(shown("t") == texts{"other"});
  CAF_CHECK(shown() == texts{"other"});
  CAF_CHECK(store->erased().empty());
  clean(*this);
  CAF_CHECK(shown("t") == texts{"other"});
  auto after = files_with(directory(), "sesame-1f6b");
  CAF_CHECK(after.empty());
  CAF_CHECK(store->erased() == std::vector{id});
  CAF_REQUIRE(reopen());
  CAF_CHECK(store->erased() == std::vector{id}); // until it has been said
  CAF_CHECK(shown("t") == texts{"other"});
}

CAF_TEST(who is reading meanwhile is shown nothing of it either) {
  struct interrupted : recorder {
    std::function<void()> then;

    bool on_record(const record_view& x) override {
      if (auto f = std::exchange(then, nullptr))
        f();
      return recorder::on_record(x);
    }
  };
  append_one(*store, make_entry("a", "first"));
  for (int i = 0; i < 400; ++i) // so many that the index of the topic is asked
    append_one(*store, make_entry(i % 100 == 0 ? "t" : "b", "sesame"));
  for (auto& who : {subscribe({"a", "t"}), subscription{}}) {
    interrupted to;
    to.then = [&] {
      order(*store, erasure_kind::topic, {"t"});
      order(*store, erasure_kind::topic, {"b"});
      sweep(*store);
    };
    read_request what;
    what.who = &who;
    what.now_ms = clock.wall;
    CAF_REQUIRE(store->read(what, to));
    CAF_CHECK(data_of(to) == texts{"first"});
    append_one(*store, make_entry("t", "sesame")); // for the next turn
  }
}

CAF_TEST(who comes back is told of what has been erased) {
  append_one(*store, make_entry("t", "1"));
  auto secret = append_one(*store, make_entry("t", "2"));
  append_one(*store, make_entry("t", "3"));
  order(*store, erasure_kind::event, {}, secret.position);
  for (int i = 0; i < 2; ++i) {
    auto rest = read(subscribe({"t"}), 1);
    CAF_CHECK(data_of(rest) == texts{"3"});
    CAF_REQUIRE_EQUAL(rest.missing.size(), 1u);
    CAF_CHECK(rest.missing[0] == (shown_gap{2, gap_reason::evicted, {"t"}}));
    clean(*this);
  }
}

CAF_TEST(a topic loses what it had and takes what comes) {
  fill(200, "t");
  fill(3, "u");
  auto both = make_entry("t", "both");
  both.content.content.topics.push_back("u");
  append_one(*store, both);
  order(*store, erasure_kind::topic, {"t"});
  append_one(*store, make_entry("t", "new"));
  for (int i = 0; i < 2; ++i) {
    CAF_CHECK(shown("t") == texts{"new"});
    CAF_CHECK(shown("u") == (texts{"0", "1", "2", "both"}));
    clean(*this);
    CAF_REQUIRE(reopen());
  }
  auto topics = store->topics("", "t", 10, clock.wall);
  CAF_REQUIRE(topics && topics->size() == 1);
  CAF_CHECK_EQUAL(topics->front().events, 1u);
}

CAF_TEST(a topic can be filled again by an import) {
  event x;
  x.topics = {"t", user_topic("ada")};
  append_one(*store, make_entry("t", "1"));
  clock.advance(minute_ms);
  order(*store, erasure_kind::topic, {"t"});
  auto key = key_of_imported({77, {1, 2}});
  auto old_ms = clock.wall - 10;
  CAF_CHECK_EQUAL(store->erased_topics(x, key, old_ms), 0u);
  order_user(*store, "ada");
  CAF_CHECK_EQUAL(store->erased_topics(x, key, old_ms), 2u);
  CAF_CHECK_EQUAL(store->erased_topics(x, key, clock.wall + 1), 0u);
}

CAF_TEST(imported keys go with their events and leave their neighbours) {
  for (uint64_t i = 1; i <= 16; ++i) {
    auto x = make_entry(i % 2 == 0 ? "goes" : "stays", "x");
    x.key = key_of_imported({77, {1, i}});
    append_one(*store, x);
  }
  pass(minute_ms);
  order(*store, erasure_kind::topic, {"goes"});
  while (*store->sweep_erased())
    continue;
  for (uint64_t i = 1; i <= 16; ++i) {
    auto found = store->find_key(key_of_imported({77, {1, i}}), clock.wall);
    CAF_REQUIRE(found);
    CAF_CHECK_EQUAL(found->has_value(), i % 2 != 0);
  }
}

CAF_TEST(nothing names a user who has been erased) {
  auto for_all = send_to_everyone();
  auto own = make_item({user_topic("ada-77c1")}, "for ada alone");
  own.key = "user ada-77c1\n1";
  append_one(*store, own);
  auto both = send({"ada-77c1", "bob"});
  change("ada-77c1", for_all, item_state::read);
  change("bob", for_all, item_state::read);
  append_one(*store, make_entry("t", "of others"));
  CAF_CHECK_EQUAL(list("ada-77c1").size(), 3u);
  pass(minute_ms);
  order_user(*store, "ada-77c1");
  clean(*this);
  CAF_CHECK_EQUAL(show("ada-77c1"), std::to_string(for_all)); // as for somebody new
  CAF_CHECK_EQUAL(show("bob"), std::to_string(for_all) + "+read " + std::to_string(both));
  auto files = files_with(directory(), "ada-77c1");
  CAF_CHECK(files.empty());
  auto texts_left = files_with(directory(), "for ada alone");
  CAF_CHECK(texts_left.empty());
  CAF_REQUIRE(reopen()); // the records still follow from each other
  auto left = read(subscribe({user_topic("bob")}));
  CAF_REQUIRE_EQUAL(left.records.size(), 1u);
  CAF_CHECK(left.records[0].topics == texts{user_topic("bob")});
  auto fresh = send({"ada-77c1"}); // the same id is somebody else's now
  CAF_CHECK_EQUAL(show("ada-77c1"), std::to_string(for_all) + ' ' + std::to_string(fresh));
}

CAF_TEST(a restart goes on with what is not done) {
  append_one(*store, make_entry("t", "sesame-1f6b"));
  order(*store, erasure_kind::topic, {"t"});
  crash();
  CAF_REQUIRE(open());
  CAF_CHECK(shown("t").empty());
  clean(*this);
  auto files = files_with(directory(), "sesame-1f6b");
  CAF_CHECK(files.empty());
  CAF_CHECK_EQUAL(store->erased().size(), 1u);
}

CAF_TEST(nothing is cleaned before its time) {
  append_one(*store, make_entry("t", "1"));
  order(*store, erasure_kind::topic, {"t"});
  sweep(*store);
  maintain();
  CAF_CHECK(store->erased().empty());
  auto now = store->statistics();
  CAF_CHECK_EQUAL(now.overdue_erasures, 0u);
  pass(2 * settings.erase_within.count());
  auto late = store->statistics();
  CAF_CHECK_EQUAL(late.overdue_erasures, 1u);
  clean(*this);
  CAF_CHECK_EQUAL(store->erased().size(), 1u);
  auto then = store->statistics();
  CAF_CHECK_EQUAL(then.overdue_erasures, 0u);
}

CAF_TEST(who is done is known once it has been said) {
  auto id = order(*store, erasure_kind::topic, {"t"});
  clean(*this);
  log_entry said;
  said.content.content = to_publication(store->erased(), memory).content;
  append_one(*store, std::move(said));
  for (int i = 0; i < 2; ++i) {
    CAF_CHECK(store->erased().empty());
    auto all = store->erasures();
    CAF_REQUIRE_EQUAL(all.size(), 1u);
    CAF_CHECK(all[0].id == id);
    CAF_CHECK(all[0].what == erasure_kind::topic);
    CAF_REQUIRE_EQUAL(all[0].done.size(), 1u);
    CAF_CHECK_EQUAL(all[0].done[0].first, store->node().short_form());
    CAF_REQUIRE(reopen());
  }
}

CAF_TEST_FIXTURE_SCOPE_END
()

  namespace {
  struct three_members {
    member a;
    member b;
    member c;

    static texts shown(member& x) {
      auto found = data_of(x.read({}));
      std::sort(found.begin(), found.end());
      return found;
    }

    /// Everybody shows this, also after a restart, and has the same of everybody.
    void check(const texts& wanted) {
      for (auto x : {&a, &b, &c}) {
        CAF_CHECK(shown(*x) == wanted);
        sweep(*x->store);
        CAF_CHECK(shown(*x) == wanted);
        x->start();
        CAF_CHECK(shown(*x) == wanted);
      }
      for (auto node : {a.id(), b.id(), c.id()}) {
        CAF_CHECK(a.head_of(node).at == b.head_of(node).at);
        CAF_CHECK(a.head_of(node).at == c.head_of(node).at);
      }
    }
  };

} // namespace

CAF_TEST_FIXTURE_SCOPE(erasure_in_cluster_tests, three_members)

CAF_TEST(a member that was away does not bring anything back) {
  append_one(*a.store, make_entry("t", "of a, sesame"));
  exchange({&a, &b, &c});
  append_one(*c.store, make_entry("t", "of c, sesame")); // while it is away
  append_one(*c.store, make_entry("u", "other"));
  for (auto x : {&a, &b, &c})
    x->pass(minute_ms);
  order(*a.store, erasure_kind::topic, {"t"});
  exchange({&a, &b});
  CAF_CHECK(shown(b).empty());
  sweep(*a.store); // what comes now is not searched for any more
  exchange({&a, &b, &c});
  check({"other"});
  for (auto x : {&a, &b, &c}) {
    clean(*x);
    auto files = files_with(x->directory(), "sesame");
    CAF_CHECK(files.empty());
  }
}

CAF_TEST(what is published after an erasure stays) {
  order(*a.store, erasure_kind::topic, {"t"});
  exchange({&a, &b, &c});
  b.clock.wall -= minute_ms; // it is behind the others, but has heard of it
  append_one(*b.store, make_entry("t", "new"));
  exchange({&a, &b, &c});
  check({"new"});
}

CAF_TEST(an item of several users stays for the others) {
  a.send({"ada", "bob"});
  a.send({"ada"});
  exchange({&a, &b});
  for (auto x : {&a, &b, &c})
    x->pass(minute_ms);
  order_user(*a.store, "ada");
  exchange({&a, &b, &c});
  for (auto x : {&a, &b, &c}) {
    sweep(*x->store);
    CAF_CHECK(x->list("ada").empty());
    CAF_CHECK_EQUAL(x->list("bob").size(), 1u);
    x->start();
  }
}

CAF_TEST(both records of a publish go) {
  for (auto x : {&a, &b}) {
    auto entry = make_entry("t", "twice");
    entry.key = "key";
    append_one(*x->store, entry);
  }
  exchange({&a, &b});
  auto shown_by_b = b.read({}).records.at(0);
  order(*b.store, erasure_kind::event, {}, lsn{shown_by_b.position});
  exchange({&a, &b, &c});
  check({});
  for (auto x : {&a, &b, &c}) {
    clean(*x);
    auto files = files_with(x->directory(), "twice");
    CAF_CHECK(files.empty());
  }
}

CAF_TEST(what a node went on without is not published again) {
  append_one(*a.store, make_entry("t", "1"));
  auto common = a.head_of(a.id()).at;
  a.close();
  fs::copy(a.directory(), a.temporary.path() / "old", fs::copy_options::recursive);
  a.start();
  append_one(*a.store, make_entry("t", "2"));
  b.pull_all(a);
  auto tail = b.head_of(a.id()).at;
  a.close();
  fs::remove_all(a.directory());
  fs::copy(a.temporary.path() / "old", a.directory(), fs::copy_options::recursive);
  a.start();
  order(*b.store, erasure_kind::topic, {"t"}); // it has not been searched for yet
  auto again = b.store->reoriginate(a.id(), common, tail);
  CAF_REQUIRE(static_cast<bool>(again));
  CAF_CHECK(again->empty());
  CAF_CHECK(shown(b).empty());
}

CAF_TEST_FIXTURE_SCOPE_END
()

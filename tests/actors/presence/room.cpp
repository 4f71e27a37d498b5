#define CAF_SUITE room

#include "actors/presence/room.hpp"

#include <caf/test/dsl.hpp>

#include <array>
#include <map>
#include <random>
#include <set>

using namespace tidings;

namespace {

present_user user(std::string name, std::string data = {}, int64_t issued_ms = 0) {
  return {std::move(name), std::move(data), issued_ms};
}

/// Names and data of all, as pages of two.
std::map<std::string, std::string> all_of(const presence_room& x) {
  std::map<std::string, std::string> found;
  for (std::string after;;) {
    auto page = x.list(after, 2);
    for (auto& one : page.users)
      found[one.user] = one.data;
    if (!page.more)
      return found;
    after = page.users.back().user;
  }
}

/// Takes all that is new; says who came and who went.
std::string news(presence_room& x) {
  std::set<std::string> words;
  while (auto change = x.take_change()) {
    for (auto& one : change->joined)
      words.insert('+' + one.user);
    for (auto& name : change->left)
      words.insert('-' + name);
  }
  std::string all;
  for (auto& word : words)
    all += word;
  return all;
}

} // namespace

CAF_TEST(somebody on two nodes is there once and leaves once) {
  presence_room aut;
  aut.hear(1, {{user("alice"), user("bob")}, {}, 2, true});
  aut.hear(2, {{user("alice")}, {}, 1, true});
  CAF_CHECK_EQUAL(news(aut), "+alice+bob");
  CAF_CHECK_EQUAL(aut.list({}, 10).total, 2u);
  CAF_CHECK_EQUAL(aut.list({}, 10).others, 3u);
  aut.forget(1);
  CAF_CHECK_EQUAL(news(aut), "-bob");
  aut.hear(2, {{}, {"alice"}, 0, true});
  CAF_CHECK_EQUAL(news(aut), "-alice");
  CAF_CHECK(all_of(aut).empty());
}

CAF_TEST(who is back before anybody was told has not left) {
  presence_room aut;
  aut.hear(1, {{user("alice")}, {}, 0, true});
  CAF_CHECK_EQUAL(news(aut), "+alice");
  aut.forget(1);
  aut.hear(2, {{user("alice")}, {}, 0, true});
  CAF_CHECK_EQUAL(news(aut), "");
}

CAF_TEST(the newest token says what is shown on all members alike) {
  presence_room one;
  presence_room other;
  presence_piece old{{user("alice", "\"old\"", 1)}, {}, 0, true};
  presence_piece fresh{{user("alice", "\"new\"", 2)}, {}, 0, true};
  one.hear(1, old);
  CAF_CHECK_EQUAL(news(one), "+alice");
  one.hear(2, fresh);
  CAF_CHECK_EQUAL(news(one), "+alice"); // with other data
  other.hear(7, fresh);
  other.hear(8, old);
  (void)news(other);
  for (auto* x : {&one, &other}) {
    auto shown = all_of(*x);
    CAF_CHECK_EQUAL(shown["alice"], "\"new\"");
  }
  CAF_CHECK_EQUAL(one.list({}, 0).state, other.list({}, 0).state);
}

CAF_TEST(a change continues the state before it) {
  presence_room aut;
  uint64_t state = 0;
  for (int round = 0; round < 3; ++round) {
    presence_piece x;
    for (int i = 0; i < 2'000; ++i)
      x.here.push_back(user("u" + std::to_string(round * 1'000 + i), std::string(100, '7')));
    aut.hear(1, x);
    int pieces = 0;
    while (auto change = aut.take_change()) {
      ++pieces;
      CAF_CHECK_EQUAL(change->before, state);
      state = change->state;
    }
    CAF_CHECK_GREATER(pieces, 1); // none is long
    CAF_CHECK_EQUAL(aut.list({}, 0).state, state);
  }
  aut.forget(1);
  (void)news(aut);
  CAF_CHECK_EQUAL(aut.list({}, 0).state, 0u);
}

/// Nodes with streams that come and go, and links that break: in the end each room is right.
CAF_TEST(rooms agree with a model after anything) {
  constexpr size_t nodes = 3;
  auto seed = std::random_device{}();
  CAF_MESSAGE("seed " << seed);
  std::minstd_rand random{seed};
  auto pick = [&](size_t n) { return std::uniform_int_distribution<size_t>{0, n - 1}(random); };
  struct node {
    presence_roster here;
    presence_room room;
    std::map<std::string, int> streams;
    std::array<bool, nodes> linked{};
  };
  std::array<node, nodes> all;
  int64_t now = 1'000;
  auto link = [&](size_t from, size_t to) {
    all[from].here.add_reader(to);
    all[to].linked[from] = true;
  };
  for (size_t i = 0; i < nodes; ++i) {
    all[i].here.open();
    for (size_t j = 0; j < nodes; ++j)
      link(i, j);
  }
  auto deliver = [&](size_t from, size_t to) {
    if (auto piece = all[from].here.take(to))
      all[to].room.hear(from, *piece);
  };
  for (int step = 0; step < 20'000; ++step) {
    auto at = pick(nodes);
    auto& here = all[at];
    auto name = "u" + std::to_string(pick(40));
    switch (pick(8)) {
      case 0:
      case 1:
      case 2:
        here.here.enter(user(name));
        ++here.streams[name];
        break;
      case 3:
      case 4:
        if (here.streams[name] != 0) {
          --here.streams[name];
          here.here.leave(name, now + 50);
        }
        break;
      case 5:
        deliver(at, pick(nodes));
        break;
      case 6:
        now += 10;
        here.here.expire(now);
        break;
      default:
        if (auto to = pick(nodes); to != at && pick(10) == 0) { // the link is lost, or comes back
          if (std::exchange(all[to].linked[at], false)) {
            here.here.remove_reader(to);
            all[to].room.forget(at);
          } else {
            link(at, to);
          }
        }
    }
  }
  std::map<std::string, std::string> present;
  now += 1'000;
  for (size_t i = 0; i < nodes; ++i) {
    all[i].here.expire(now);
    for (auto& [name, count] : all[i].streams)
      if (count != 0)
        present[name];
    for (size_t j = 0; j < nodes; ++j)
      if (!all[j].linked[i])
        link(i, j);
  }
  for (size_t i = 0; i < nodes; ++i)
    for (size_t j = 0; j < nodes; ++j)
      deliver(i, j);
  for (auto& x : all) {
    (void)news(x.room);
    CAF_CHECK(all_of(x.room) == present);
    CAF_CHECK_EQUAL(x.room.list({}, 0).total, present.size());
    CAF_CHECK_EQUAL(x.room.list({}, 0).state, all[0].room.list({}, 0).state);
  }
}

#define CAF_SUITE log_damage

// Table files whose bytes have changed on the disk while nobody looked.

#include "storage/log/closest.hpp"
#include "storage/store_fixture.hpp"

#include <caf/test/dsl.hpp>

#include <algorithm>
#include <limits>
#include <numeric>
#include <random>

using namespace tidings;
using namespace tidings::storage::testing;

namespace {

using positions = std::vector<uint64_t>;

constexpr uint64_t events = 2000;

struct fixture : store_fixture {
  std::vector<cursor> ids; // of each event

  /// Two topics in turns. What comes last is in a file of its own, which the start looks at.
  fixture() {
    if (!open())
      throw std::runtime_error(error.detail);
    std::minstd_rand random{7};
    for (uint64_t i = 0; i < events; ++i) {
      std::string noise(100, ' '); // nothing to compress
      std::generate(noise.begin(), noise.end(),
                    [&] { return static_cast<char>('!' + random() % 90); });
      append_one(*store, make_entry(i % 2 == 0 ? "even" : "odd", noise), false);
    }
    for (auto& x : read({}, 0, [](read_request& y) { y.scan_max = events; }).records)
      ids.push_back(x.at);
    reopen();
    fill(300);
    reopen();
  }

  std::vector<fs::path> tables() const {
    std::vector<fs::path> found;
    for (auto& x : files())
      if (x.extension() == ".sst")
        found.push_back(x);
    return found;
  }

  void damage_the_log() {
    auto all = tables();
    auto largest = *std::max_element(
      all.begin(), all.end(), [](auto& a, auto& b) { return fs::file_size(a) < fs::file_size(b); });
    close();
    flip_bit(largest, fs::file_size(largest) / 2);
    CAF_REQUIRE(open());
  }

  static void flip_bit(const fs::path& file, size_t at) {
    auto bytes = slurp(file);
    bytes[at] ^= 1;
    spill(file, bytes);
  }

  /// Reads on and on, as streams and pages do.
  recorder read_all(const subscription& who, uint64_t after = 0, bool reverse = false) {
    recorder all;
    read_request x;
    x.who = &who;
    x.now_ms = clock.wall;
    x.after = lsn{after};
    x.until = store->last();
    x.reverse = reverse;
    for (int i = 0; i < 100; ++i) {
      auto outcome = store->read(x, all);
      CAF_REQUIRE(outcome);
      if (outcome->end_reached)
        return all;
      if (reverse) {
        CAF_REQUIRE(outcome->covered <= x.until);
        x.until = lsn{to_integer(outcome->covered) - 1};
      } else {
        CAF_REQUIRE(outcome->covered > x.after);
        x.after = outcome->covered;
      }
    }
    CAF_FAIL("it does not end");
    return all;
  }
};

positions range(uint64_t first, uint64_t last) {
  positions xs(last + 1 - first);
  std::iota(xs.begin(), xs.end(), first);
  return xs;
}

} // namespace

CAF_TEST_FIXTURE_SCOPE(log_damage_tests, fixture)

CAF_TEST(readers are told of a gap where the log is damaged and get all that is behind it) {
  damage_the_log();
  auto seen = read_all({});
  CAF_REQUIRE_EQUAL(seen.missing.size(), 1u);
  auto last_damaged = seen.missing.front().position;
  CAF_CHECK(seen.missing.front().reason == gap_reason::lost);
  auto there = seen.positions();
  auto behind = std::upper_bound(there.begin(), there.end(), last_damaged);
  auto first_damaged = *std::prev(behind) + 1;
  CAF_MESSAGE("damaged: " << first_damaged << " to " << last_damaged);
  CAF_CHECK(last_damaged - first_damaged < 200);
  CAF_CHECK(positions(there.begin(), behind) == range(1, first_damaged - 1));
  CAF_CHECK(positions(behind, there.end()) == range(last_damaged + 1, events + 300));
  // By topic, which the index knows the places of.
  auto odd = read_all(subscribe({"odd"}));
  CAF_REQUIRE_EQUAL(odd.missing.size(), 1u);
  CAF_CHECK_EQUAL(odd.missing.front().position, last_damaged);
  auto damaged = range(first_damaged, last_damaged);
  auto of_odd = std::count_if(damaged.begin(), damaged.end(), [](auto x) { return x % 2 == 0; });
  CAF_CHECK_EQUAL(odd.records.size(), events / 2 - static_cast<size_t>(of_odd));
  // Who has seen a part of what is damaged now, goes on there.
  for (auto at : {first_damaged - 1, first_damaged, last_damaged - 1, last_damaged}) {
    auto place = store->resolve(ids[at - 1], {});
    CAF_REQUIRE(place);
    CAF_CHECK_EQUAL(to_integer(place->after), at);
    CAF_CHECK(!place->gap);
    auto rest = read_all({}, at);
    CAF_CHECK_EQUAL(rest.missing.size(), at == last_damaged ? 0u : 1u);
    CAF_CHECK(rest.positions() == range(last_damaged + 1, events + 300));
  }
  // The id that goes with the gap stands right behind it.
  for (auto at : {first_damaged, last_damaged - 1, last_damaged}) {
    CAF_CHECK(store->cursor_at(lsn{at}) == ids[at - 1]);
    CAF_CHECK(store->id_at(lsn{at})->at == ids[at - 1].components().front().at);
  }
  // Backwards, from a time on.
  auto back = read_all({}, 0, true).positions();
  std::reverse(back.begin(), back.end());
  CAF_CHECK(back == there);
  CAF_CHECK_EQUAL(to_integer(*store->before_time(clock.wall + 1)), events + 300);
}

CAF_TEST(the search behind damage ends however far it may go) {
  auto limit = std::numeric_limits<uint64_t>::max();
  CAF_CHECK_EQUAL(storage::closest(limit, [](uint64_t) { return false; }), limit);
  CAF_CHECK_EQUAL(storage::closest(limit, [](uint64_t x) { return x >= 5'000'000; }), 5'000'000u);
}

CAF_TEST(wherever a bit has flipped all that can be read is read) {
  fill(1100); // the start looks at the newest 1,024
  reopen();
  close();
  auto total = events + 1400;
  std::vector<lsn> all;
  for (auto x : range(1, total))
    all.push_back(lsn{x});
  auto image = temporary.path() / "whole";
  fs::copy(directory(), image, fs::copy_options::recursive);
  size_t opened = 0;
  size_t damaged = 0;
  for (auto& table : tables())
    for (size_t part = 0; part < 3; ++part) { // each may wait a second for a compaction that fails
      fs::remove_all(directory());
      fs::copy(image, directory(), fs::copy_options::recursive);
      // Its first block, and further on.
      flip_bit(table, part == 0 ? 20 : fs::file_size(table) * part / 3);
      if (!open()) {
        CAF_CHECK(error.code == errc::storage_corrupt);
        continue;
      }
      ++opened;
      recorder alone;
      CAF_REQUIRE(!store->read_records(all, clock.wall, alone));
      auto readable = alone.positions();
      damaged += readable.size() != total;
      auto seen = read_all({});
      CAF_CHECK(seen.positions() == readable);
      auto is_at_begin = readable.empty() || readable.front() != 1;
      CAF_CHECK(readable.size() == total || !seen.missing.empty() || is_at_begin);
      auto back = read_all({}, 0, true).positions();
      CAF_CHECK(positions(back.rbegin(), back.rend()) == readable);
      auto of_even = read_all(subscribe({"even"})).positions();
      std::erase_if(readable, [](auto x) { return x > events || x % 2 == 0; });
      CAF_CHECK(of_even == readable);
      close();
    }
  CAF_MESSAGE(opened << " opened, " << damaged << " of them without some events");
  CAF_CHECK(opened >= 4);
  CAF_CHECK(damaged >= 2);
}

CAF_TEST(one damaged item does not hide the others) {
  damage_the_log();
  auto wanted = range(1, events);
  std::vector<lsn> places;
  for (auto x : wanted)
    places.push_back(lsn{x});
  recorder seen;
  CAF_REQUIRE(!store->read_records(places, clock.wall, seen));
  CAF_CHECK(seen.records.size() < events);
  CAF_CHECK(seen.records.size() > events - 200);
}

CAF_TEST(a compaction that meets damage does not end the store) {
  damage_the_log();
  CAF_CHECK(!store->maintain(true));
  CAF_CHECK(store->statistics().is_damaged);
  CAF_CHECK(!store->maintain());
  CAF_CHECK_EQUAL(slurp(directory() / "tidings.stuck"), "log\n");
  CAF_CHECK_EQUAL(to_integer(append_one(*store, make_entry("t", "on")).position), events + 301);
  CAF_REQUIRE(reopen());
  CAF_CHECK(store->statistics().is_damaged);
  CAF_CHECK_EQUAL(to_integer(append_one(*store, make_entry("t", "on")).position), events + 302);
}

CAF_TEST(a topic lets go of events that are damaged) {
  damage_the_log();
  auto entry = make_entry("even", "newest");
  entry.retention = {topic_retention{.events_max = 10}};
  for (int i = 0; i < 40; ++i) // old ones go some at a time
    append_one(*store, entry);
  CAF_CHECK_EQUAL(read_all(subscribe({"even"})).records.size(), 10u);
  CAF_REQUIRE(reopen());
  append_one(*store, entry);
  CAF_CHECK_EQUAL(read_all(subscribe({"even"})).records.size(), 10u);
}

CAF_TEST(damage is found before somebody asks for what is lost) {
  auto look_at_all = [this] {
    for (size_t i = 0; i < files().size(); ++i)
      CAF_CHECK(!store->maintain());
    return store->statistics().is_damaged;
  };
  CAF_CHECK(!look_at_all());
  damage_the_log();
  CAF_CHECK(!store->statistics().is_damaged);
  CAF_CHECK(look_at_all());
}

CAF_TEST_FIXTURE_SCOPE_END
()

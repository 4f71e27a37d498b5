#define CAF_SUITE storage_actor

#include "actors/storage/storage_actor.hpp"

#include "support/actor_config.hpp"
#include "support/fake_store.hpp"
#include "support/idle_thread.hpp"

#include <caf/all.hpp>
#include <caf/test/dsl.hpp>

#include <thread>

using namespace tidings;

namespace {

/// Notes on which thread it is written to, and may take its time.
struct watched_store : fake_store {
  status append(std::span<log_entry> entries, bool sync) override {
    std::this_thread::sleep_for(delay);
    writers.push_back(std::this_thread::get_id());
    return fake_store::append(entries, sync);
  }

  status sync() override {
    syncing = std::this_thread::get_id();
    return fake_store::sync();
  }

  std::chrono::milliseconds delay{0};
  std::vector<std::thread::id> writers;
  std::thread::id syncing;
};

publish_ptr make_publish(durability level, size_t bytes, size_t events) {
  auto x = std::make_shared<publish_request>();
  for (size_t i = 0; i < events; ++i) {
    auto& item = x->items.emplace_back();
    item.topic = "t";
    item.what.content.topics = {"t"};
    item.what.content.data.assign(bytes, 'x');
    item.level = level;
    item.ephemeral = false;
  }
  return x;
}

struct fixture {
  fixture() {
    storage_environment env;
    env.unit = &unit;
    env.store = store;
    env.stats = std::make_shared<statistics>();
    env.cfg = std::make_shared<config>();
    env.now_ms = [] { return int64_t{0}; };
    env.shards.assign(3, caf::actor_cast<shard_actor>(shards));
    aut = spawn_storage(sys, std::move(env));
    sync(); // it has started
  }

  ~fixture() {
    caf::anon_send_exit(aut, caf::exit_reason::user_shutdown);
    aut = nullptr;
    shards->unregister_from_system();
    sys.await_all_actors_done();
  }

  /// After everything that was sent before.
  void sync() {
    caf::scoped_actor self{sys};
    self->request(aut, std::chrono::seconds{20}, sync_atom_v)
      .receive([](bool on_disk) { CAF_CHECK(on_disk); },
               [](const caf::error&) { CAF_FAIL("no answer"); });
    wait_for_rest(unit);
  }

  /// Publishes events from a thread that has time to spare.
  /// @returns whether this thread wrote them
  bool writes_here(durability level, size_t bytes = 5, size_t events = 1) {
    auto x = make_publish(level, bytes, events);
    {
      caf::scoped_actor self{sys};
      idle_thread here;
      self->request(aut, std::chrono::seconds{20}, caf::put_atom_v, std::move(x));
      here.end_turn();
    }
    sync();
    CAF_REQUIRE(!store->writers.empty());
    auto who = store->writers.back();
    CAF_CHECK(
      std::all_of(store->writers.begin(), store->writers.end(), [&](auto& y) { return y == who; }));
    store->writers.clear();
    return who == std::this_thread::get_id();
  }

  config_with_types cfg;
  caf::actor_system sys{cfg};
  serial_unit unit{sys, "test", true};
  std::shared_ptr<watched_store> store = std::make_shared<watched_store>();
  caf::scoped_actor shards{sys}; // one for all, which shows in what order they are told
  storage_actor aut;
};

} // namespace

CAF_TEST_FIXTURE_SCOPE(storage_actor_tests, fixture)

CAF_TEST(who brings a small event writes it) {
  CAF_CHECK(writes_here(durability::written));
  CAF_CHECK(writes_here(durability::written));
}

CAF_TEST(what waits for the disk is written at home) {
  CAF_CHECK(!writes_here(durability::fsync));
  CAF_CHECK(store->syncing != std::this_thread::get_id());
  CAF_CHECK(writes_here(durability::written));
}

CAF_TEST(the shard that answers is the last to be told) {
  for (uint32_t asking = 0; asking < 3; ++asking) {
    auto x = make_publish(durability::fsync, 5, 1);
    x->shard = asking;
    caf::anon_send(aut, x);
    for (auto answers : {0u, 0u, 1u})
      shards->receive([&](const commit_notice& notice) {
        CAF_CHECK(notice.batch != nullptr);
        CAF_CHECK_EQUAL(notice.answers.size(), answers);
      });
  }
}

CAF_TEST(what is much is written at home) {
  CAF_CHECK(!writes_here(durability::written, 1'000'000));
  CAF_CHECK(!writes_here(durability::written, 5, 1'000));
}

CAF_TEST(a disk that was slow is met at home for a while) {
  store->delay = std::chrono::milliseconds{30};
  CAF_CHECK(writes_here(durability::written));
  store->delay = std::chrono::milliseconds{0};
  CAF_CHECK(!writes_here(durability::written));
}

CAF_TEST_FIXTURE_SCOPE_END
()

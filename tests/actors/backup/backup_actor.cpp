#define CAF_SUITE backup_actor

#include "actors/backup/backup_actor.hpp"

#include "actors/caf_failure.hpp"
#include "support/actor_config.hpp"

#include <caf/all.hpp>
#include <caf/test/dsl.hpp>

#include <atomic>
#include <thread>

using namespace tidings;

namespace {

struct test_source : backup_source {
  result<std::vector<backup_file>> hold() override {
    ++held;
    return std::vector<backup_file>{{"a", 3, 7}};
  }

  result<std::string> read(const std::string& name, uint64_t offset, size_t) const override {
    return name + std::to_string(offset);
  }

  void let_go() override {
    --held;
  }

  std::atomic<int> held{0};
};

struct fixture {
  ~fixture() {
    caf::anon_send_exit(aut, caf::exit_reason::kill);
    aut = nullptr;
    sys.await_all_actors_done();
  }

  void start(milliseconds timeout) {
    aut = spawn_backups(sys, source, timeout);
  }

  template <class Answer, class... Question>
  result<Answer> ask(Question... x) {
    caf::scoped_actor self{sys};
    result<Answer> out{Answer{}};
    self->request(aut, caf::infinite, std::move(x)...)
      .receive([&](Answer& answer) { out = std::move(answer); },
               [&](const caf::error& why) { out = from_caf(why); });
    return out;
  }

  config_with_types cfg;
  caf::actor_system sys{cfg};
  std::shared_ptr<test_source> source = std::make_shared<test_source>();
  backup_actor aut;
};

} // namespace

CAF_TEST_FIXTURE_SCOPE(backup_actor_tests, fixture)

CAF_TEST(one backup is held at a time and read by its number) {
  start(milliseconds{60'000});
  auto x = ask<backup_listing>(caf::open_atom_v);
  CAF_REQUIRE(x);
  CAF_CHECK_EQUAL(x->files.size(), 1u);
  CAF_CHECK(ask<backup_listing>(caf::open_atom_v).error().code == errc::overloaded);
  CAF_CHECK_EQUAL(*ask<std::string>(backup_piece{x->id, "a", 2}), "a2");
  CAF_CHECK(ask<std::string>(backup_piece{x->id + 1, "a", 2}).error().code == errc::not_found);
  CAF_CHECK(!*ask<bool>(caf::close_atom_v, x->id + 1));
  CAF_CHECK(*ask<bool>(caf::close_atom_v, x->id));
  CAF_CHECK_EQUAL(source->held, 0);
  CAF_CHECK(!*ask<bool>(caf::close_atom_v, uint64_t{0}));
  CAF_CHECK(ask<std::string>(backup_piece{0, "a", 2}).error().code == errc::not_found);
  CAF_CHECK(ask<backup_listing>(caf::open_atom_v));
}

CAF_TEST(one that nobody reads is let go) {
  start(milliseconds{1});
  for (int i = 0; i < 2; ++i) { // also the second one
    CAF_CHECK(ask<backup_listing>(caf::open_atom_v));
    while (source->held != 0)
      std::this_thread::yield();
  }
}

CAF_TEST_FIXTURE_SCOPE_END
()

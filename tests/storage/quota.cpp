#define CAF_SUITE quota

#include "storage/upkeep/quota.hpp"

#include "storage/store_fixture.hpp"

#include <caf/test/dsl.hpp>
#include <rocksdb/env.h>

#include <chrono>
#include <functional>
#include <future>
#include <memory>

namespace {

using namespace tidings::storage;

/// Whether it is done after a trial, and not during it.
bool waits(const std::function<bool()>& work) {
  auto trial = begin_trial();
  auto done = std::async(std::launch::async, work);
  auto during = done.wait_for(std::chrono::milliseconds{200});
  trial.unlock();
  return done.get() && during == std::future_status::timeout;
}

CAF_TEST(what takes room waits for a trial) {
  const testing::temporary_directory folder;
  auto* env = env_beside_trials();
  std::unique_ptr<rocksdb::WritableFile> file;
  CAF_REQUIRE(waits([&] { return env->NewWritableFile(folder.path() / "a", &file, {}).ok(); }));
  CAF_CHECK(waits([&] { return file->Append("x").ok(); }));
  CAF_CHECK(waits([&] { return env->RenameFile(folder.path() / "a", folder.path() / "b").ok(); }));
}

CAF_TEST(so does the store) {
  testing::store_fixture x;
  CAF_REQUIRE(x.open());
  x.fill(1);
  CAF_CHECK(waits([&] {
    x.fill(1, "t", false);
    return true;
  }));
}

} // namespace

#define CAF_SUITE disk_usage

#include "storage/upkeep/disk_usage.hpp"

#include "storage/store_fixture.hpp"

#include <caf/test/dsl.hpp>

#include <cstdio>
#include <filesystem>
#include <fstream>

using namespace tidings::storage;
namespace fs = std::filesystem;

namespace {

uint64_t du(const std::string& directory) {
  // NOLINTNEXTLINE(bugprone-command-processor): of a folder that the test has made
  auto* out = ::popen(("du -s -B1 '" + directory + "'").c_str(), "r");
  unsigned long long bytes = 0;
  CAF_REQUIRE_EQUAL(std::fscanf(out, "%llu", &bytes), 1);
  ::pclose(out);
  return bytes;
}

uint64_t used(const std::string& directory) {
  return allocated_bytes(directory).value_or(0);
}

void write(const fs::path& path, size_t bytes) {
  std::ofstream{path} << std::string(bytes, 'x');
}

struct fixture {
  testing::temporary_directory folder;
  std::string path = folder.path().string();
};

} // namespace

CAF_TEST_FIXTURE_SCOPE(disk_usage_tests, fixture)

CAF_TEST(it is what du says) {
  CAF_CHECK_EQUAL(used(path), du(path));
  fs::create_directories(fs::path{path} / "a" / "b");
  write(fs::path{path} / "one", 1);
  write(fs::path{path} / "a" / "large", 100'000);
  write(fs::path{path} / "a" / "b" / "sparse", 10);
  fs::resize_file(fs::path{path} / "a" / "b" / "sparse", 50'000'000);
  fs::create_hard_link(fs::path{path} / "a" / "large", fs::path{path} / "linked");
  fs::create_symlink("/usr", fs::path{path} / "elsewhere");
  CAF_CHECK_EQUAL(used(path), du(path));
  CAF_CHECK_GREATER(used(path), 100'000u);
  CAF_CHECK_LESS(used(path), 1'000'000u);
  CAF_CHECK(!allocated_bytes(path + "/nothing"));
}

CAF_TEST(it knows what it saw last) {
  write(fs::path{path} / "one", 100'000);
  disk_usage aut{path, [] { return 0; }};
  auto before = aut.bytes();
  CAF_CHECK_EQUAL(before, du(path));
  write(fs::path{path} / "two", 100'000);
  CAF_CHECK_EQUAL(aut.bytes(), before);
  aut.measure();
  CAF_CHECK_EQUAL(aut.bytes(), du(path));
  CAF_CHECK_GREATER(aut.bytes(), before);
}

CAF_TEST_FIXTURE_SCOPE_END
()

#define CAF_SUITE backup_folder

#include "storage/backup/backup_folder.hpp"

#include "storage/backup/summed_file.hpp"
#include "storage/files.hpp"
#include "storage/store_fixture.hpp"
#include "support/source_path.hpp"

#include <caf/test/dsl.hpp>

#include <algorithm>

using namespace tidings;
using namespace tidings::storage;
using namespace tidings::storage::testing;

namespace {

struct fixture : store_fixture {
  std::string target = (temporary.path() / "backups" / "copy").string();

  fixture() {
    fs::create_directory(temporary.path() / "backups");
  }

  backup_folder folder() const {
    auto x = backup_folder::open(target);
    if (!x)
      throw std::runtime_error(x.error().detail);
    return std::move(*x);
  }

  /// Copies what is held, in pieces of a thousand bytes.
  status take(backup_folder& to, const backup_file& x) {
    return to.take(x, [&](uint64_t offset) { return store->backups().read(x.name, offset, 1000); });
  }

  /// @returns how many files were not there yet
  size_t back_up() {
    auto to = folder();
    auto all = store->backups().hold();
    auto missing = to.begin(*all);
    for (auto& x : *missing)
      if (auto failed = take(to, x))
        throw std::runtime_error(failed->detail);
    store->backups().let_go();
    if (auto failed = to.finish())
      throw std::runtime_error(failed->detail);
    return missing->size();
  }

  /// The store goes on with a copy of the backup.
  bool restore() {
    close();
    fs::remove_all(directory());
    fs::copy(target, directory(), fs::copy_options::recursive);
    return open();
  }

  std::vector<std::string> data() {
    std::vector<std::string> found;
    for (auto& x : read({}).records)
      found.push_back(x.data);
    return found;
  }

  std::set<std::string> beside() const {
    std::set<std::string> found;
    for (auto& x : fs::directory_iterator{fs::path{target}.parent_path()})
      found.insert(x.path().filename().string());
    return found;
  }
};

} // namespace

CAF_TEST_FIXTURE_SCOPE(backup_folder_tests, fixture)

CAF_TEST(a backup has what was there when it began and no id is used again) {
  CAF_REQUIRE(open());
  fill(100);
  CAF_REQUIRE(!store->sync());
  auto before = data();
  auto to = folder();
  auto all = store->backups().hold();
  CAF_REQUIRE(all);
  auto missing = to.begin(*all);
  CAF_REQUIRE(missing);
  CAF_CHECK(*missing == *all);
  auto later = append_one(*store, make_entry("t", "later"));
  CAF_REQUIRE(!store->maintain(true)); // tables that the backup needs are replaced
  for (auto& x : *missing)
    CAF_REQUIRE(!take(to, x));
  CAF_REQUIRE(!to.finish());
  CAF_CHECK_EQUAL(beside(), std::set<std::string>{"copy"});
  CAF_REQUIRE(restore());
  CAF_CHECK_EQUAL(data(), before);
  auto next = append_one(*store, make_entry("t", "next"));
  CAF_CHECK_EQUAL(next.position, later.position);
  CAF_CHECK_GREATER(next.origin.incarnation, later.origin.incarnation);
}

CAF_TEST(the second backup copies only what is new) {
  CAF_REQUIRE(open());
  fill(1000);
  CAF_REQUIRE(reopen()); // writes tables
  auto first = back_up();
  fill(10);
  auto second = back_up();
  CAF_CHECK_LESS(second, first);
  CAF_CHECK_EQUAL(beside(), std::set<std::string>{"copy"});
  CAF_REQUIRE(restore());
  CAF_CHECK_EQUAL(data().size(), 1010u);
}

CAF_TEST(a backup that is broken off leaves the one before and what has come) {
  CAF_REQUIRE(open());
  fill(10);
  back_up();
  fill(1000);
  CAF_REQUIRE(reopen());
  auto all = store->backups().hold();
  auto wanted = size_t{0};
  {
    auto to = folder();
    auto missing = to.begin(*all);
    wanted = missing->size();
    CAF_REQUIRE_GREATER(wanted, 2u);
    CAF_REQUIRE(!take(to, missing->front()));
    auto cut = to.take((*missing)[1], [](uint64_t offset) -> result<std::string> {
      if (offset != 0)
        return failure{errc::internal_error, "the connection is gone"};
      return std::string{"x"};
    });
    CAF_CHECK(cut);
  }
  CAF_CHECK_EQUAL(folder().begin(*all)->size(), wanted - 1);
  CAF_REQUIRE(restore());
  CAF_CHECK_EQUAL(data().size(), 10u);
}

CAF_TEST(a file that was changed on the way is refused) {
  CAF_REQUIRE(open());
  fill(10);
  auto to = folder();
  auto all = store->backups().hold();
  auto missing = to.begin(*all);
  auto& x = missing->back();
  auto failed = to.take(x, [&](uint64_t offset) {
    auto piece = store->backups().read(x.name, offset, 1000);
    piece->back() ^= 1;
    return piece;
  });
  CAF_REQUIRE(failed);
  CAF_CHECK(failed->code == errc::storage_corrupt);
}

CAF_TEST(a backup that lacks what was synced does not take the place of the one before) {
  CAF_REQUIRE(open());
  fill(10);
  back_up();
  auto old = store->backups().hold();
  fill(10);
  CAF_REQUIRE(!store->sync());
  // The log of one moment, the rest of another.
  auto watermark = slurp(directory() / "tidings.watermark");
  auto to = folder();
  auto mark =
    std::find_if(old->begin(), old->end(), [](auto& x) { return x.name == "tidings.watermark"; });
  spill(directory() / "backup" / mark->name, watermark);
  auto sum = summed_file{(temporary.path() / "sum").string()};
  CAF_REQUIRE(!sum.write(watermark));
  mark->bytes = watermark.size();
  mark->crc32c = sum.crc32c();
  for (auto& x : *to.begin(*old)) {
    auto read = [&](uint64_t offset) {
      return read_piece((directory() / "backup" / x.name).string(), offset, 1000);
    };
    CAF_REQUIRE(!to.take(x, read));
  }
  auto failed = to.finish();
  CAF_REQUIRE(failed);
  CAF_CHECK(failed->code == errc::storage_corrupt);
  CAF_REQUIRE(restore());
  CAF_CHECK_EQUAL(data().size(), 10u);
}

CAF_TEST(what is no backup is left alone) {
  auto refuses = [&] {
    auto x = backup_folder::open(target);
    return !x && x.error().code == errc::invalid_configuration;
  };
  fs::create_directory(target);
  CAF_CHECK(!refuses()); // it is empty
  spill(fs::path{target} / "diary", "dear");
  CAF_CHECK(refuses());
  fs::remove(fs::path{target} / "diary");
  fs::create_directory(target + ".incoming");
  spill(fs::path{target + ".incoming"} / "diary", "dear");
  CAF_CHECK(refuses());
  fs::remove_all(target + ".incoming");
  CAF_REQUIRE(open());
  back_up();
  CAF_CHECK(!refuses());
  settings.directory = target;
  CAF_REQUIRE(reopen());
  CAF_CHECK(refuses()); // a broker uses it
}

CAF_TEST(a broker cannot name files elsewhere) {
  for (auto name : {"../x", "/x", ".x", "", "a/b"}) {
    auto x = folder().begin({{name, 1, 0}});
    CAF_CHECK(!x);
  }
}

CAF_TEST(an exchange that ended between its two steps is undone) {
  CAF_REQUIRE(open());
  fill(3);
  back_up();
  fs::rename(target, target + ".outgoing");
  folder();
  CAF_CHECK_EQUAL(beside(), std::set<std::string>{"copy"});
}

CAF_TEST(a start removes what was held) {
  CAF_REQUIRE(open());
  CAF_REQUIRE(store->backups().hold());
  CAF_CHECK(fs::exists(directory() / "backup"));
  crash();
  CAF_CHECK(fs::exists(directory() / "backup"));
  CAF_REQUIRE(open());
  CAF_CHECK(!fs::exists(directory() / "backup"));
}

CAF_TEST(stores of every schema can be backed up) {
  for (auto name : {"store-v1", "store-v2", "store-v3", "store-v4", "store-v5"}) {
    close();
    fs::remove_all(directory());
    fs::copy(fs::path{source_path("tests/fixtures")} / name, directory(),
             fs::copy_options::recursive);
    CAF_REQUIRE(open());
    auto before = data();
    CAF_CHECK(!before.empty());
    back_up();
    CAF_REQUIRE(restore());
    CAF_CHECK_EQUAL(data(), before);
  }
}

CAF_TEST_FIXTURE_SCOPE_END
()

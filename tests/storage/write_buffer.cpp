#define CAF_SUITE write_buffer

#include "storage/write_buffer.hpp"

#include "storage/store_fixture.hpp"

#include <caf/test/dsl.hpp>
#include <rocksdb/db.h>

#include <map>
#include <memory>
#include <random>
#include <string>

namespace {

CAF_TEST(keys are in byte order and the last write counts) {
  tidings::storage::testing::store_fixture place;
  rocksdb::Options options;
  options.create_if_missing = true;
  options.memtable_factory = tidings::storage::make_write_buffers();
  rocksdb::DB* opened = nullptr;
  CAF_REQUIRE(rocksdb::DB::Open(options, place.settings.directory, &opened).ok());
  std::unique_ptr<rocksdb::DB> db{opened};
  std::map<std::string, std::string> model;
  std::mt19937 random{18};
  for (int i = 0; i < 20'000; ++i) {
    // Around the ends of words, and of lengths that fit a byte.
    std::string key(random() % 20 + (random() % 4 == 0 ? 110 : 0), 'a');
    for (auto more = random() % 4; more != 0; --more)
      key += "\0\1a\x80\xff"[random() % 5];
    if (random() % 5 == 0) {
      model.erase(key);
      CAF_REQUIRE(db->Delete({}, key).ok());
    } else {
      model[key] = std::to_string(i);
      CAF_REQUIRE(db->Put({}, key, model[key]).ok());
    }
  }
  for (int round = 0; round < 2; ++round) {
    std::unique_ptr<rocksdb::Iterator> at{db->NewIterator({})};
    at->SeekToFirst();
    for (auto& [key, value] : model) {
      std::string found;
      CAF_REQUIRE(db->Get({}, key, &found).ok() && found == value);
      CAF_REQUIRE(at->Valid() && at->key() == key && at->value() == value);
      at->Next();
    }
    CAF_CHECK(!at->Valid());
    CAF_REQUIRE(db->Flush({}).ok()); // checks the order with RocksDB's own comparison
  }
}

} // namespace

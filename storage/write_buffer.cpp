#include "storage/write_buffer.hpp"

#include "tidings/bytes.hpp"

#include <algorithm>

namespace tidings::storage {

namespace {

/// A key of RocksDB is ours, and behind it the number and kind of the write as eight bytes, little
/// endian. In the list its length stands before it. Of equal keys the newest write comes first.
class buffer_order final : public rocksdb::MemTableRep::KeyComparator {
public:
  rocksdb::Slice decode_key(const char* stored) const override {
    auto size = static_cast<uint8_t>(*stored);
    return size < 0x80 ? rocksdb::Slice{stored + 1, size} : decode_long(stored);
  }

  int operator()(const char* x, const char* y) const override {
    return compare(decode_key(x), decode_key(y));
  }

  int operator()(const char* x, const rocksdb::Slice& y) const override {
    return compare(decode_key(x), y);
  }

private:
  static constexpr size_t word = sizeof(uint64_t);

  [[gnu::cold]] static rocksdb::Slice decode_long(const char* stored) noexcept {
    byte_reader in{{stored, word}};
    auto size = in.varint();
    return {stored + word - in.left(), size};
  }

  static int order(uint64_t x, uint64_t y) noexcept {
    return static_cast<int>(x > y) - static_cast<int>(x < y);
  }

  static int compare(rocksdb::Slice x, rocksdb::Slice y) noexcept {
    auto load = [](rocksdb::Slice of, size_t at) {
      return load_big_endian<uint64_t>(of.data() + at);
    };
    auto common = std::min(x.size(), y.size()) - word;
    size_t at = 0;
    for (; at + word <= common; at += word)
      if (load(x, at) != load(y, at))
        return load(x, at) < load(y, at) ? -1 : 1;
    auto rest = ~(UINT64_MAX >> (8 * (common - at))); // the bytes behind it are there to be read
    if (auto found = order(load(x, at) & rest, load(y, at) & rest))
      return found;
    if (x.size() != y.size())
      return order(x.size(), y.size());
    return order(__builtin_bswap64(load(y, common)), __builtin_bswap64(load(x, common)));
  }
};

class buffer_factory : public rocksdb::SkipListFactory {
public:
  using SkipListFactory::CreateMemTableRep;

  rocksdb::MemTableRep* CreateMemTableRep(const rocksdb::MemTableRep::KeyComparator&,
                                          rocksdb::Allocator* memory,
                                          const rocksdb::SliceTransform* prefix,
                                          rocksdb::Logger* log) override {
    return SkipListFactory::CreateMemTableRep(order_, memory, prefix, log);
  }

private:
  buffer_order order_; // a family keeps its factory for longer than its buffers
};

} // namespace

std::shared_ptr<rocksdb::MemTableRepFactory> make_write_buffers() {
  return std::make_shared<buffer_factory>();
}

} // namespace tidings::storage

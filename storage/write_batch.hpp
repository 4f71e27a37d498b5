#pragma once

#include "storage/database.hpp"

#include <rocksdb/write_batch.h>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace tidings::storage {

/// Changes that are written together or not at all. Of several to one key the last counts.
///
/// Those of `topic` and `mailbox` come in the order of the log, and go to the database in that of
/// their keys: there the search for each begins where the one before it went.
class write_batch {
public:
  explicit write_batch(const database& db) : db_(db) {
    // nop
  }

  void put(family of, std::string_view key, std::string_view value);

  void erase(family of, std::string_view key);

  /// The number of changes.
  size_t size() const {
    return ready_.Count() + waiting_.size();
  }

  bool empty() const {
    return size() == 0;
  }

  void clear();

  /// All changes, for the database.
  rocksdb::WriteBatch& finish();

private:
  struct change {
    size_t key; // where it begins in `bytes_`
    size_t value;
    size_t end;
    family of;
    bool erases;
  };

  /// @param value nullopt: the key is erased
  void add(family of, std::string_view key, std::optional<std::string_view> value);
  void pass_on(family of, std::string_view key, std::optional<std::string_view> value);

  std::string_view bytes(size_t begin, size_t end) const {
    return {bytes_.data() + begin, end - begin};
  }

  const database& db_;
  rocksdb::WriteBatch ready_;
  std::vector<change> waiting_;
  std::string bytes_;
};

} // namespace tidings::storage

#pragma once

#include "storage/database.hpp"
#include "storage/keys.hpp"
#include "storage/write_batch.hpp"

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace tidings::storage {

// The family `key`. Who uses it sees keys one by one, also those that share a key_page.

/// Also one that has expired.
result<std::optional<idempotency_entry>> read_key(const database& db, std::string_view key);

/// Looks for keys by their order. Each move says whether it has found one.
class key_walk {
public:
  /// Sees those from `first` up to all that begin with `last`, and the rest of their pages.
  key_walk(const database& db, std::string_view first, std::string_view last);

  bool to_first_from(std::string_view x);
  bool to_first_behind(std::string_view x);
  bool to_last_up_to(std::string_view x);

  const std::string& key() const noexcept {
    return at_->first;
  }

  /// One that cannot be read has expired.
  const idempotency_entry& entry() const noexcept {
    return at_->second;
  }

  /// Whether some move could not read what it needed.
  bool has_failed() const noexcept {
    return has_failed_;
  }

private:
  using keys = std::map<std::string, idempotency_entry, std::less<>>;

  bool to_first(std::string_view x, bool is_behind);

  /// Whether `stored_` is at an entry, whose keys are `here_` then.
  bool unpack();

  const std::string begin_;
  const std::string end_;
  const rocksdb::Slice lower_{begin_};
  const rocksdb::Slice upper_{end_};
  std::unique_ptr<rocksdb::Iterator> stored_;
  keys here_;
  keys::const_iterator at_;
  bool has_failed_ = false;
};

/// The changes that one write makes to keys.
class key_batch {
public:
  key_batch(const database& db, write_batch& to) : db_(db), to_(to) {
    // nop
  }

  /// Forgets what has not been finished.
  void begin();

  /// As it is after the changes so far. One that cannot be read is not there.
  result<std::optional<idempotency_entry>> find(std::string_view key);

  status put(std::string_view key, const idempotency_entry& x);

  /// The same of an imported key that is behind all others of its node, which saves reads.
  status put_last(std::string_view key, const idempotency_entry& x);

  /// If it leads to that position.
  status erase(std::string_view key, lsn of);

  /// Adds the changes to the write.
  void finish();

private:
  struct open_page {
    key_page keys;
    bool is_changed = false;
  };

  result<open_page*> open(std::string_view name);

  const database& db_;
  write_batch& to_;
  std::map<std::string, std::optional<idempotency_entry>, std::less<>> singles_; // unset: erased
  std::map<std::string, open_page, std::less<>> pages_;
};

/// Moves the keys of imported events into pages: schema 4 has an entry for each. Repeatable.
status gather_key_pages(database& db);

} // namespace tidings::storage

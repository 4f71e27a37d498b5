#pragma once

#include "storage/database.hpp"
#include "tidings/result.hpp"

#include <memory>
#include <string>
#include <string_view>

namespace tidings::storage {

inline failure unreadable_index(std::string_view which) {
  return {errc::storage_corrupt, "an entry of the " + std::string{which} + " index cannot be read"};
}

/// The entries of one topic or mailbox. Where the disk has damaged some it goes on behind them, and
/// reports it.
class index_walk {
public:
  enum class direction : uint8_t { newer, older };

  /// @param encode_topic_key or encode_mailbox_key
  /// @param from the first position, which need not be there
  index_walk(const database& db, family of, void (*encode)(std::string&, std::string_view, lsn),
             std::string_view name, lsn from, direction to);

  index_walk(const index_walk&) = delete;
  index_walk& operator=(const index_walk&) = delete;

  bool valid() const {
    return !ended_ && at_->Valid();
  }

  void advance();

  std::string_view key() const {
    return view(at_->key());
  }

  std::string_view value() const {
    return view(at_->value());
  }

  /// Other than for damage.
  status failed() const;

private:
  void seek(lsn x);
  void pass_damage();

  const database& db_;
  void (*encode_)(std::string&, std::string_view, lsn);
  std::string_view name_;
  direction to_;
  std::string first_;
  std::string last_;
  rocksdb::Slice lower_;
  rocksdb::Slice upper_;
  std::unique_ptr<rocksdb::Iterator> at_;
  std::string key_;
  lsn reached_; // nothing closer is to be looked for
  bool ended_ = false;
};

} // namespace tidings::storage

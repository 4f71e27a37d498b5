#pragma once

#include "storage/erasure/erasure_book.hpp"
#include "storage/upkeep/disk_damage.hpp"
#include "storage/upkeep/expiry_filter.hpp"
#include "tidings/config.hpp"
#include "tidings/position.hpp"
#include "tidings/result.hpp"

#include <rocksdb/db.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace tidings::storage {

class write_batch;

/// The column families, in the order in which they are opened.
enum class family : uint8_t { log, topic, origin, key, mailbox, meta };

inline rocksdb::Slice slice(std::string_view x) noexcept {
  return {x.data(), x.size()};
}

inline std::string_view view(const rocksdb::Slice& x) noexcept {
  return {x.data(), x.size()};
}

/// How to read the positions `(after, until]`. Who reads many passes by once: the block cache keeps
/// what it has for those who come back.
inline rocksdb::ReadOptions passing_by(lsn after, lsn until) noexcept {
  constexpr uint64_t many = 100'000;
  rocksdb::ReadOptions x;
  x.fill_cache = to_integer(until) - to_integer(after) <= many;
  return x;
}

/// What a start may go on without.
enum class tolerance : uint8_t {
  nothing,        ///< but the end of the last write
  torn_log,       ///< everything in the log from its first damage on
  damaged_tables, ///< what is in table files that cannot even be opened
};

/// RocksDB with our families and settings. After a failed write it refuses all others: what is in
/// memory may not be what is on disk.
class database {
public:
  /// @param create whether there may be no database yet
  static result<std::unique_ptr<database>> open(const storage_config& settings, bool create,
                                                std::shared_ptr<expiry_context> expiry,
                                                tolerance without = tolerance::nothing);

  /// What a log is worth up to its first damage. Only to be read, and nothing on the disk changes.
  static result<std::unique_ptr<database>> look_at_torn(const storage_config& settings,
                                                        std::shared_ptr<expiry_context> expiry);

  /// Whether this has everything that was synced, as far as these log files know: each write says
  /// which one had been synced before it.
  bool has_what_was_synced(const std::vector<std::string>& logs) const;

  database(const database&) = delete;
  database& operator=(const database&) = delete;
  ~database();

  rocksdb::DB& raw() const noexcept {
    return *db_;
  }

  rocksdb::ColumnFamilyHandle* at(family x) const noexcept {
    return families_[static_cast<size_t>(x) + 1];
  }

  /// Thread-safe; one write at a time.
  status write(write_batch& changes, bool sync);

  /// How many bytes that has been.
  uint64_t written_bytes() const noexcept {
    return written_bytes_;
  }

  /// Makes all writes so far durable.
  status sync();

  /// How many flushes and compactions have failed.
  uint64_t background_errors() const;

  /// For failures elsewhere after which nothing may be written either.
  status give_up(const failure& why);

  /// Set for ever once a write has failed.
  status failed() const;

  disk_damage& damage() const noexcept {
    return *damage_;
  }

  erasure_book& erased() const noexcept {
    return *erased_;
  }

  result<std::optional<std::string>> get(family from, std::string_view key) const;

  /// The same for what can be done without: one that the disk has damaged is reported, and not
  /// there.
  result<std::optional<std::string>> find(family from, std::string_view key) const;

  /// The same for the end of a walk through entries that can be done without.
  status walked(const rocksdb::Status& end) const;

  // -- numbers in `meta`

  result<std::optional<uint64_t>> get_number(std::string_view name) const;

  /// Durable when it returns.
  status put_number(std::string_view name, uint64_t x);

private:
  database() = default;

  static result<std::unique_ptr<database>> open(const storage_config& settings,
                                                const rocksdb::DBOptions& options, bool read_only,
                                                std::shared_ptr<expiry_context> expiry);

  status latch(std::string why);

  std::shared_ptr<expiry_context> expiry_;
  std::shared_ptr<disk_damage> damage_ = std::make_shared<disk_damage>();
  std::unique_ptr<erasure_book> erased_ = std::make_unique<erasure_book>();
  std::unique_ptr<rocksdb::DB> db_;
  std::vector<rocksdb::ColumnFamilyHandle*> families_; // [0] is RocksDB's default, unused
  mutable std::mutex mutex_;
  std::atomic<bool> has_failed_{false};
  std::string why_;
  std::atomic<uint64_t> written_bytes_{0};
  uint64_t synced_ = 0; ///< the database's number of the last write that is known to be on disk
};

} // namespace tidings::storage

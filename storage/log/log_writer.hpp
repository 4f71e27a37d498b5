#pragma once

#include "storage/database.hpp"
#include "storage/indexes/imported_ids.hpp"
#include "storage/indexes/key_index.hpp"
#include "storage/indexes/origin_heads.hpp"
#include "storage/indexes/origin_index.hpp"
#include "storage/keys.hpp"
#include "storage/mailbox/mailbox_batch.hpp"
#include "storage/upkeep/retention_batch.hpp"
#include "storage/write_batch.hpp"
#include "tidings/event_store.hpp"

#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace tidings::storage {

/// The end of the log: what the next record follows.
struct log_end {
  lsn position{};
  slot_number slot = 0; ///< whose the last record is
  origin_position origin;
  uint64_t chain = 0;
  int64_t arrived_ms = 0;
};

/// What this log knows of a publish that may have been stored by another node, too.
struct known_publish {
  bool keeps_answer = false; ///< the answer that was given under its key stays the one to give
  lsn shown{};               ///< what readers are shown in its place; 0: it is shown itself
  std::vector<slot_position> twins; ///< other records of it; of a hidden one: the one shown
};

/// Turns entries into write batches. One thread at a time, but for `last`.
class log_writer {
public:
  struct settings {
    uint64_t incarnation = 0;
    int64_t idempotency_window_ms = 0;
  };

  log_writer(database& db, origin_heads& heads, const origin_index& index,
             const guarded_clock& clock, const settings& x, const log_end& end);

  /// To be called once, before anything else.
  status load() {
    return mailboxes_.load();
  }

  /// See event_store::append.
  status append(std::span<log_entry> entries, bool sync);

  /// See event_store::admit.
  result<std::vector<log_entry>> admit(uint64_t node, std::span<const std::string> bodies);

  /// See event_store::dismiss_admitted.
  void dismiss_admitted();

  /// Puts a place into the log that says that records were lost before it. Durable.
  status append_loss();

  /// See event_store::append_forgotten.
  status append_forgotten(const log_head& x);

  /// See event_store::reoriginate.
  result<std::vector<record>> reoriginate(uint64_t node, origin_position after,
                                          origin_position up_to);

  /// See event_store::append_set_aside.
  result<std::vector<record>> append_set_aside();

  /// See retirement_keeper::retire.
  status retire(const retirements& x);

  /// Lets go of some of what a topic holds beyond a bound.
  /// @returns whether that was all
  result<bool> trim(const std::string& topic, const topic_retention& bound);

  /// Takes out of the log what has been erased of these places, and of others of the same publish.
  /// @param witnessed the place that the watermark names, whose chain has to stay
  status erase(std::span<const lsn> places, lsn witnessed);

  /// The same of what is kept beside the log until something else has come.
  status erase_kept();

  const log_end& end() const noexcept {
    return end_;
  }

  /// Last position that readers may see. Thread-safe.
  lsn last() const noexcept {
    return lsn{last_.load(std::memory_order_acquire)};
  }

private:
  /// Begins a batch.
  void begin();

  status build(std::span<log_entry> entries);

  /// Looks up the key of a record that comes from another node, or is published again. If it is a
  /// repeat, the entry that was here first names it from then on.
  /// @param before the name of a record that is published again; `at` is its new one
  result<known_publish> look_up(const decoded_entry& x, slot_position at,
                                std::optional<slot_position> before);

  /// Gives a record of this node its name and place, and makes its value.
  void encode_own(record& x, std::string_view key, uint64_t fingerprint, int64_t now_ms,
                  const known_publish& known = {});

  /// Gives an entry its place, and begins its value with that.
  void place(slot_number slot, origin_position at, int64_t now_ms, const known_publish& known = {});

  /// How far the other nodes are that an entry has to name.
  size_t collect_others(slot_number than, std::array<slot_position, others_max>& out) const;

  /// What another node sends of something that has been erased here; nullopt: nothing has been.
  std::optional<std::string> left_of(const decoded_entry& x, uint64_t node) const;

  /// @param value the whole entry
  /// @param is_witnessed whether its chain has to stay
  status erase_entry(lsn at, const decoded_entry& x, const std::string& value, bool is_witnessed);

  /// The entry itself is in `value_`.
  status put(const log_entry& x, std::string_view key, uint64_t fingerprint,
             const known_publish& known = {});

  /// Publishes a copy of a record in this node's name.
  /// @param now_ms guarded_clock::read_now_ms
  status put_copy(log_entry& copy, const decoded_entry& x, int64_t now_ms);

  /// The last record of a node, up to a position, that is there; the position itself if nobody can
  /// tell any more.
  /// @param tail the place of the first one behind it
  result<origin_position> last_held(slot_number slot, origin_position upto,
                                    std::optional<lsn> tail) const;

  /// Takes one record out of those that its node went on without.
  /// @param after the last one that stays
  /// @param again receives the copy, if one is published
  status reoriginate_one(lsn at, const decoded_entry& x, origin_position after, int64_t now_ms,
                         std::vector<record>& again);

  /// The newest entry says how far every node is: also of one that was moved back.
  status correct_newest(slot_number slot, origin_position to);

  /// Keeps a record of this node for `append_set_aside`.
  status set_aside(lsn at, const decoded_entry& x);

  /// Takes a record away that its node goes on without. Nobody is told that it was there.
  /// @param after what its place names from then on
  void take_away(lsn at, const decoded_entry& x, origin_position after);

  /// Moves the head of a node back to the last record at or before a position.
  status move_back(slot_number slot, origin_position to);

  /// What is kept of a record that is gone.
  void put_gone(lsn at, const decoded_entry& x);

  /// The slot of a node; takes one if there is none yet.
  result<slot_number> slot_of(uint64_t node);

  /// Whether an entry can name one more node, or this one anyway.
  bool has_room(uint64_t node) const;

  status commit(bool sync);

  database& db_;
  origin_heads& heads_;
  const origin_index& index_;
  const guarded_clock& clock_;
  const settings settings_;
  log_end end_;
  std::atomic<uint64_t> last_;
  bool begins_run_ = true;         // the first of this process does, whatever came before
  uint64_t sequence_ = 0;          // of this node's last record
  uint64_t chain_ = 0;             // of that
  std::vector<log_head> moved_;    // in the batch
  std::vector<log_head> admitted_; // not yet appended
  std::vector<record> told_;       // in the batch, about erasures
  std::shared_ptr<const implied_heads> implied_ = heads_.implied(); // what the batch leaves out
  retention_batch retention_;
  mailbox_batch mailboxes_;
  import_order imports_{db_};
  write_batch batch_{db_};
  key_batch keys_{db_, batch_};
  std::string key_;
  std::string value_;
};

} // namespace tidings::storage

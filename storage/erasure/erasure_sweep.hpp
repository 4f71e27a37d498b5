#pragma once

#include "storage/database.hpp"
#include "storage/indexes/origin_index.hpp"
#include "storage/log/log_writer.hpp"
#include "tidings/result.hpp"

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace tidings::storage {

/// Searches log and indexes for what has been erased, and takes it out. Topics are known by their
/// hashes only, so it looks at the name of each topic and mailbox that there is. On the writer's
/// thread.
class erasure_sweep {
public:
  erasure_sweep(database& db, const origin_index& index, log_writer& writer)
    : db_(db), index_(index), writer_(writer) {
    // nop
  }

  /// Works for a few milliseconds.
  /// @param witnessed see log_writer::erase
  /// @returns whether there is more to do
  result<bool> go_on(lsn witnessed);

private:
  /// What is looked at now.
  enum class part : uint8_t { nothing, events, topics, mailboxes };

  void begin(std::vector<event_id> erasures);

  /// Does a piece of the work, and moves on.
  status step(lsn witnessed);

  status step_through_events(lsn witnessed);
  status step_through_topic(lsn witnessed);
  status step_through_mailbox();

  /// Moves to the next name in an index; after the last to the next part.
  status next_name(family of);

  /// The floor of a user's topic says nothing but the name.
  status erase_floor();

  status finish();

  status erase(const std::vector<lsn>& places, lsn witnessed);

  /// Of a walk: where the disk has damaged something, there may be more.
  status note_end(const rocksdb::Status& x);

  database& db_;
  const origin_index& index_;
  log_writer& writer_;
  part part_ = part::nothing;
  std::vector<event_id> erasures_; // that it is about, or was, if damage kept it from some
  std::vector<event_id> events_;   // to be looked for
  std::set<std::string> names_;    // hashes of topics
  bool met_damage_ = false;
  std::string name_; // of a topic or user
  lsn reached_{};    // there
};

} // namespace tidings::storage

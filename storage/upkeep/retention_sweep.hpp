#pragma once

#include "storage/database.hpp"
#include "storage/log/log_writer.hpp"
#include "storage/upkeep/retention_window.hpp"
#include "tidings/event_store.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace tidings::storage {

/// Brings what is stored under bounds that have changed: publishes do that for their own topics
/// only. On the writer's thread.
class retention_sweep {
public:
  retention_sweep(database& db, log_writer& writer) : db_(db), writer_(writer) {
    // nop
  }

  /// Works for a few milliseconds.
  /// @param mark stands for the bounds; what has been brought under them once, in this run or an
  ///   earlier one, is left alone
  /// @returns whether there is more to do
  result<bool> go_on(const retention_rule& bound_of, uint64_t mark);

private:
  /// Moves on to the next topic; none: that was the last.
  status advance();

  database& db_;
  log_writer& writer_;
  std::optional<uint64_t> mark_;
  std::optional<std::string> topic_; // that is being looked at
};

} // namespace tidings::storage

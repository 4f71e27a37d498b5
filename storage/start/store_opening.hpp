#pragma once

#include "storage/database.hpp"
#include "storage/indexes/origin_heads.hpp"
#include "storage/indexes/origin_index.hpp"
#include "storage/log/log_writer.hpp"
#include "storage/start/directory_lock.hpp"
#include "storage/start/identity_file.hpp"
#include "storage/start/schema.hpp"
#include "storage/start/watermark_file.hpp"
#include "storage/upkeep/space_guard.hpp"

#include <memory>

namespace tidings::storage {

/// Everything that a start has found and made, in the order in which it must live.
struct opened_store {
  directory_lock lock;
  identity who;
  uint64_t incarnation = 0; ///< on disk
  std::unique_ptr<guarded_clock> clock;
  std::unique_ptr<space_guard> space;
  std::shared_ptr<expiry_context> expiry;
  std::unique_ptr<database> db;
  std::unique_ptr<origin_heads> heads;
  std::unique_ptr<origin_index> index;
  log_end end;

  /// Records were lost, and an operator chose to go on without them.
  bool salvaged = false;
};

/// Start-up: lock, free space, identity, schema, evidence put aside, database, migrations, end of
/// the log against the witness, new incarnation. Nothing is changed before it is known that the
/// store is ours and of a schema that we know.
result<opened_store> open_store(const storage_config& settings, const mailbox_config& mailboxes,
                                const clock_source& clock, const schema& known);

/// Whether a start would find a whole store in a directory that nobody uses. Changes nothing there.
/// Fails with errc::storage_corrupt if something is missing.
status check_store(const storage_config& settings, const clock_source& clock);

} // namespace tidings::storage

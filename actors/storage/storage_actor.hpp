#pragma once

#include "actors/handles.hpp"
#include "actors/runtime/serial_unit.hpp"
#include "tidings/clock.hpp"

#include <caf/fwd.hpp>

#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace tidings {

/// What the storage actor works with.
struct storage_environment {
  serial_unit* unit = nullptr; ///< where it runs; outlives it
  std::shared_ptr<event_store> store;
  std::vector<shard_actor> shards;
  std::shared_ptr<statistics> stats;
  std::shared_ptr<const cluster_gate> gate; ///< nullptr: the node is alone
  config_ptr cfg;
  std::function<int64_t()> now_ms; ///< what expiry counts from: guarded_clock::read_now_ms

  /// Called on the storage thread with each record of the broker's own, in a reserved topic, that
  /// another node has accepted. May be empty.
  std::function<void(const record&)> on_received;

  /// Takes some of what has been erased out of the log, and brings some of what is stored under the
  /// bounds of a configuration; whether there is more to do. May be empty.
  std::function<result<bool>(const config&)> trim;

  /// What to publish because this node is done with erasures; nullopt: nothing. May be empty.
  std::function<std::optional<publication>()> erased;

  /// Asked once a second: fails if the store has broken by itself, between writes. May be empty.
  std::function<status()> check;

  /// Called once, on the storage thread, when the store failed and nothing can be published any
  /// more.
  std::function<void(const failure&)> on_broken;
};

/// Starts the storage actor. What may wait for the disk it does on its unit's own thread; a small
/// write to the kernel's memory also on that of a lender.
storage_actor spawn_storage(caf::actor_system& sys, storage_environment env);

} // namespace tidings

#pragma once

#include "actors/cluster/cluster_board.hpp"
#include "actors/handles.hpp"
#include "tidings/clock.hpp"

#include <caf/fwd.hpp>

#include <memory>
#include <vector>

namespace tidings {

struct presence_environment {
  config_ptr cfg;
  std::vector<shard_actor> shards;
  storage_actor storage;                      ///< takes what streams are told
  std::shared_ptr<const cluster_board> board; ///< says how many members there are; nullptr: alone
  const clock_source* clock = nullptr;        ///< outlives the actor
};

/// Starts the actor that knows who listens to the topics of which somebody asks that, here or on
/// another member. On a thread of its own, as views are.
presence_actor spawn_presence(caf::actor_system& sys, presence_environment env);

} // namespace tidings

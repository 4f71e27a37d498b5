#pragma once

#include "actors/messages.hpp"
#include "actors/runtime/local_message.hpp"
#include "cluster/membership_change.hpp"
#include "tidings/batch.hpp"
#include "tidings/event_store.hpp"

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

// What the storage actor and the replicator actor tell each other.

namespace tidings {

/// What the cluster allows right now. The replicator writes, everyone may read.
struct cluster_gate {
  std::atomic<bool> joined{false};          ///< publishes may be accepted
  std::atomic<bool> majority_linked{false}; ///< the level quorum can be reached
  std::atomic<uint32_t> majority{1};        ///< how many nodes it takes
  std::atomic<bool> resting{false};         ///< no new work is taken
};

/// Records of another node, or of an earlier incarnation of this one, to be appended.
struct replica_work {
  uint64_t ticket = 0; ///< comes back in the report
  uint64_t node = 0;
  std::vector<std::string> bodies;

  /// Instead of records: these are not known any more.
  std::optional<log_head> forgotten;
  origin_position forgotten_after; ///< what the last one before them must be

  /// Instead of records: those after the first position, up to the second, which must be the last
  /// there is, are published again, by this node.
  std::optional<std::pair<origin_position, origin_position>> reoriginate;

  /// Instead of records: what was set aside of this node's own is published.
  bool set_aside = false;
};

/// Events for the streams of this node that it does not store: those of another node, or its own
/// words.
using delivery_ptr = std::shared_ptr<const std::vector<record>>;

/// @param node which one it comes from; 0: this one, which tells the others
inline delivery_ptr make_delivery(event x, uint64_t node = 0) {
  x.ephemeral = true;
  record told;
  told.node = node;
  told.content = std::move(x);
  return std::make_shared<const std::vector<record>>(std::vector<record>{std::move(told)});
}

using replica_work_ptr = std::shared_ptr<const replica_work>;

/// What a commit did to the log.
struct commit_report {
  bool synced = false;         ///< whether `heads` says anything
  std::vector<log_head> heads; ///< on disk
  std::vector<uint64_t> done;  ///< tickets

  struct refusal {
    uint64_t ticket = 0;
    bool is_fork = false; ///< the records are of another history; else: not now
  };

  std::vector<refusal> refused;
};

using commit_report_ptr = std::shared_ptr<const commit_report>;

/// What an administrator asks for.
using change_order_ptr = std::shared_ptr<const cluster::change_request>;

/// A publish of another member has its outcome.
struct forwarded_outcome {
  uint64_t link = 0;
  uint64_t request = 0;
  publish_ptr what;
};

} // namespace tidings

TIDINGS_LOCAL_TYPE(tidings::forwarded_outcome)
TIDINGS_LOCAL_TYPE(tidings::change_order_ptr)
TIDINGS_LOCAL_TYPE(tidings::cluster::change_outcome)
TIDINGS_LOCAL_TYPE(tidings::replica_work_ptr)
TIDINGS_LOCAL_TYPE(tidings::commit_report_ptr)
TIDINGS_LOCAL_TYPE(tidings::delivery_ptr)
TIDINGS_LOCAL_TYPE(tidings::batch_ptr)

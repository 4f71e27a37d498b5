#pragma once

#include "actors/cluster/replication.hpp"
#include "actors/messages.hpp"
#include "tidings/erasure.hpp"
#include "tidings/event_store.hpp"

#include <chrono>
#include <deque>
#include <functional>
#include <unordered_map>
#include <vector>

namespace tidings {

/// Publishes that will be committed together: decides what is a repeat, what is stored, at which
/// level, and what each publisher is told. Used on the writer's thread only.
class commit_group {
public:
  struct limits {
    size_t events_max;
    size_t bytes_max;
    milliseconds idempotency_window;
  };

  /// @param store outlives the group
  /// @param gate what the cluster allows; outlives the group; nullptr: the node is alone
  commit_group(event_store& store, limits bounds, const cluster_gate* gate = nullptr);

  /// Takes over a request. Repeats of keys, also of those in this group, are recognised here.
  void add(publish_ptr x, int64_t now_ms);

  /// Takes over records of another node.
  /// @param cfg for the retention of their topics
  void add(replica_work_ptr x, const config& cfg, int64_t now_ms);

  /// Takes over events of another node that are delivered and not stored.
  void add(const std::vector<record>& xs);

  bool empty() const noexcept {
    return entries_.empty() && requests_.empty() && works_.empty() && refused_.empty();
  }

  /// Whether it should be committed before more is added.
  bool full() const noexcept;

  /// Whether its commit only copies a little into the kernel's memory.
  bool is_quick() const noexcept {
    return !sync_ && entries_.size() <= quick_events && bytes_ <= quick_bytes;
  }

  struct outcome {
    batch_ptr batch;                   ///< to deliver; nullptr: nothing
    std::vector<publish_ptr> answered; ///< all requests of the group
    size_t stored = 0;                 ///< events of these requests that are in the log now
    bool synced = false;
    bool has_ephemeral = false; ///< events of this node in the batch that are not stored
    std::vector<uint64_t> done; ///< tickets of works whose records are stored now
    std::vector<commit_report::refusal> refused;
    status broken; ///< the store failed: it must not be used any more
  };

  /// Writes the group, and leaves it empty.
  outcome commit();

private:
  static constexpr size_t quick_events = 64;
  static constexpr size_t quick_bytes = 64 * 1024;

  /// An item that is waiting for the outcome of an entry.
  struct waiting {
    publish_item* item;
    size_t entry;
    bool duplicate;
  };

  void refuse_what_cannot_be(publish_item& x) const;
  void leave_out_erased(publish_item& x) const;
  bool follow_import(const publish_request& x);
  void list_keys();
  bool check_key(publish_item& x, int64_t now_ms);
  failure conflict() const;
  void enlist(publish_item& x, int64_t now_ms);
  void settle_repeat(publish_item& x, const status& broken);
  std::chrono::steady_clock::time_point oldest_request() const;
  void refuse_works();
  void refuse_all(const failure& why);
  void refuse_unless(const failure& why, const std::function<bool(const log_entry&)>& stays);

  event_store& store_;
  const erasure_keeper* erasures_ = dynamic_cast<const erasure_keeper*>(&store_);
  limits limits_;
  const cluster_gate* gate_;
  std::vector<publish_ptr> requests_;
  std::vector<log_entry> entries_;
  std::vector<waiting> waiting_;
  std::unordered_map<std::string_view, size_t> keys_; // of entries; in `requests_`, or:
  std::deque<std::string> copied_keys_;
  bool has_unlisted_keys_ = false;
  std::unordered_map<std::string, std::string> imported_up_to_; // the last of these, by node
  std::vector<replica_work_ptr> works_;
  int64_t now_ms_ = 0;
  std::vector<commit_report::refusal> refused_;
  size_t bytes_ = 0;
  bool sync_ = false;
};

} // namespace tidings

#pragma once

#include "tidings/clock.hpp"
#include "tidings/erasure.hpp"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <map>
#include <set>
#include <shared_mutex>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace tidings::storage {

/// How erasures name a topic, and an idempotency key: nobody can read it back.
std::string hash_of_topic(std::string_view topic);
std::string hash_of_key(std::string_view key);

/// What has been erased, and how far this node is with it. Thread-safe.
class erasure_book {
public:
  static constexpr size_t entries_max = 100'000;

  /// A record that may have been erased.
  struct subject {
    std::span<const std::string_view> topics;
    std::string_view key; ///< its idempotency key; empty: none
    event_id id;
    int64_t time_ms = 0;
  };

  /// What is to go of it. Bits stand for its topics.
  struct verdict {
    uint32_t taken = 0;    ///< these do not hold it any more
    uint32_t nameless = 0; ///< those of them whose names go, too
  };

  /// Takes over what a record in erasure_topic says.
  /// @param arrived_ms when it came to this log: however far a clock elsewhere is ahead, nothing is
  /// erased that comes later
  void learn(const record& x, int64_t arrived_ms);

  /// Forgets erasures that are not kept any longer.
  void forget(int64_t past_ms);

  bool is_full() const;

  bool knows(const event_id& erasure) const;

  bool is_empty() const noexcept {
    return newest_ms_.load(std::memory_order_relaxed) == 0;
  }

  verdict judge(const subject& x) const;

  /// Up to when a user has been erased; 0: not at all.
  int64_t user_erased_ms(std::string_view user) const;

  /// What is published here from now on must not look older than this to other members, whose
  /// clocks may be ahead by a little.
  int64_t least_time_ms(int64_t now_ms) const noexcept {
    return std::min(ordered_ms_.load(std::memory_order_relaxed),
                    now_ms + guarded_clock::tolerance_ms);
  }

  // -- what this node does about them, in this order

  /// How many there had been when the log last held nothing of them. A read asks for this before it
  /// takes its view of the store: what it then sees may be from before a search that ends
  /// meanwhile.
  uint64_t settled() const noexcept {
    return settled_.load(std::memory_order_acquire);
  }

  /// Whether such a read can meet what nobody must be shown.
  /// @param settled what it was told
  bool is_hiding(uint64_t settled) const noexcept {
    return ordered_.load(std::memory_order_acquire) != settled;
  }

  /// Those that the log has yet to be searched for.
  std::vector<event_id> waiting() const;

  /// What some of them are about.
  std::vector<erasure> orders(const std::vector<event_id>& erasures) const;

  /// Nothing of them is in the log any more, but in files there is.
  void set_swept(const std::vector<event_id>& erasures);

  /// Those of which only files hold something; none before one of them has waited for so long.
  std::vector<event_id> swept(int64_t now_ms, int64_t wait_ms) const;

  /// No file holds anything of them, now or since an earlier run.
  void set_clean(const std::vector<event_id>& erasures);

  /// Those of them that a node has not said this of.
  std::vector<event_id> unconfirmed(uint64_t by) const;

  /// How many should have been clean by now.
  uint64_t overdue(int64_t now_ms) const;

  /// See erasure_keeper::erasures.
  std::vector<erasure_progress> list() const;

private:
  enum class stage : uint8_t { waiting, swept, clean };

  struct entry {
    std::optional<erasure> order; ///< unset: who is done with it is known, and not yet what it is
    int64_t ordered_ms = 0;       ///< by the clock of who took it
    int64_t expires_at_ms = 0;
    stage reached = stage::waiting;
    std::map<uint64_t, int64_t> done;
  };

  /// What a name stands for.
  struct bound {
    int64_t at_ms = 0;
    int64_t imports_ms = 0; ///< the same of what another broker had: a topic may be filled again
    cursor before;
    bool hides_name = false;
  };

  using name = std::pair<uint64_t, origin_position>; // of a record

  static name name_of(const event_id& x) {
    return {x.node, x.at};
  }

  static event_id id_of(const name& x) {
    return {x.first, x.second};
  }

  static bool covers(const bound& x, const subject& what);

  void index(const erasure& x, int64_t ordered_ms);
  void settle();
  void set(const std::vector<event_id>& erasures, stage to);
  std::vector<event_id> at(stage x) const;

  mutable std::shared_mutex mutex_;
  std::map<name, entry> all_;
  std::unordered_map<std::string, bound> names_; // by hash
  std::set<name> events_;
  cursor before_; // of all of them: what comes now is behind it, and looked at no further
  std::atomic<int64_t> newest_ms_{0};  // the same of what is not known: older than this
  std::atomic<int64_t> ordered_ms_{0}; // the newest
  std::atomic<uint64_t> ordered_{0};   // how many there have been in this run
  std::atomic<uint64_t> settled_{0};   // of them, when none was waiting
};

} // namespace tidings::storage

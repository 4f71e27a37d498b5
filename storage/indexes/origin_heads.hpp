#pragma once

#include "storage/log/record_codec.hpp"
#include "tidings/event_store.hpp"
#include "tidings/retirement.hpp"

#include <array>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <shared_mutex>
#include <unordered_map>
#include <vector>

namespace tidings::storage {

/// What entries and cursors do not name, because the round says it.
struct implied_heads {
  uint64_t round = 0;
  std::vector<std::optional<origin_position>> last; ///< by slot

  /// Whether a node that stands there has to be named.
  bool names(slot_number slot, const origin_position& at) const noexcept {
    return slot < last.size() && last[slot] ? at != *last[slot] : at.sequence != 0;
  }
};

/// The nodes whose records are in the log, and how far these are there. Entries name a node by its
/// slot; 0 is this node. Thread-safe; one thread writes.
class origin_heads {
public:
  /// @param own short form of this node
  explicit origin_heads(uint64_t own) : own_(own), heads_{{own, {}, 0}}, slots_{{own, 0}} {
    // nop
  }

  uint64_t own() const noexcept {
    return own_;
  }

  /// Gives the next slot to a node.
  void add(uint64_t node);

  /// How many slots are taken.
  slot_number size() const;

  std::optional<slot_number> slot_of(uint64_t node) const;
  uint64_t node_of(slot_number slot) const;

  log_head head(slot_number slot) const;

  /// The heads of all nodes, by slot.
  std::vector<log_head> by_slot() const;

  void move(slot_number slot, origin_position at, uint64_t chain);

  /// Of the nodes that there are records of.
  std::vector<log_head> all() const;

  /// Where who has read everything stands.
  struct end_of_log {
    lsn position{};
    cursor at;
  };

  /// Both at one moment: what is committed meanwhile is behind both.
  end_of_log end() const;

  /// The heads of all nodes, and where the log ends with them.
  void move_all(const std::vector<log_head>& to, lsn end);

  /// Where the log ends with the present heads.
  void set_end(lsn x);

  // -- retired nodes ------------------------------------------------------------------------------

  std::shared_ptr<const retirements> retired() const;

  void retire(std::shared_ptr<const retirements> x);

  /// The round that the newest entry names, at a start.
  void begin_with(uint64_t round);

  /// What the next entry leaves out.
  std::shared_ptr<const implied_heads> implied() const;

private:
  void advance();
  std::shared_ptr<const implied_heads> implied_by(uint64_t round) const;
  size_t count_named(const implied_heads& x) const;

  const uint64_t own_;
  mutable std::shared_mutex mutex_;
  std::vector<log_head> heads_;
  std::unordered_map<uint64_t, slot_number> slots_;
  lsn end_{};
  std::shared_ptr<const retirements> retired_ = std::make_shared<const retirements>();
  std::shared_ptr<const implied_heads> implied_ = std::make_shared<const implied_heads>();
};

} // namespace tidings::storage

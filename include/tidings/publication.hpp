#pragma once

#include "tidings/cursor.hpp"
#include "tidings/durability.hpp"
#include "tidings/event.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace tidings {

/// What a publisher asked for: an event and how it is to be treated.
struct publication {
  event content;

  /// Repeats under the same key are answered with the first result; empty: none. Already scoped, so
  /// that keys of different kinds cannot meet.
  std::string key;
  uint64_t fingerprint = 0; ///< hash of topics, type and data: tells a repeat from a conflict

  /// The times of an event that another broker has accepted: it keeps them, whatever its ttl.
  struct history {
    int64_t time_ms = 0;
    int64_t expires_at_ms = 0; ///< 0: never
  };
  std::optional<history> imported;

  std::optional<std::chrono::milliseconds> ttl; ///< zero: for ever; unset: the topic's default
  std::optional<durability> level;              ///< unset: the topic's level
};

/// What the keys of events begin with that come from another broker.
inline constexpr std::string_view imported_keys = "x:";

/// The key of such an event, by its id there. Keys of one node's events are in the order of these,
/// so that the store can see at once that it has none of many.
std::string key_of_imported(const event_id& id);

/// The beginning of such a key that all events of its node share.
std::string_view node_of_imported(std::string_view key) noexcept;

} // namespace tidings

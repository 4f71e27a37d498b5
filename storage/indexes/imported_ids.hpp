#pragma once

#include "storage/database.hpp"
#include "tidings/event_store.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace tidings::storage {

// The keys of imported events lead from their ids on another broker to their positions here.

/// Where a reader goes on whose cursor is of the broker that events were imported from: behind the
/// last that it covers.
/// @returns nullopt if there is no such place, or nobody can tell any more
std::optional<resolved_cursor> resolve_imported(const database& db, const cursor& x,
                                                int64_t now_ms);

/// Finds the nodes whose events are imported in another order than they had: no place in the log
/// parts what their readers have seen from the rest. The mark of such a node is a key that ends
/// with it.
class import_order {
public:
  explicit import_order(const database& db) : db_(db) {
    // nop
  }

  /// Begins a batch.
  void begin();

  /// Takes note of a key, and says whether it is behind all others of its node.
  bool goes_on_with(std::string_view key);

private:
  struct greatest_key {
    std::string key;
    bool is_of_batch = false; // else it may have been forgotten since
  };

  std::string read_greatest(std::string_view node) const;

  const database& db_;
  std::map<std::string, greatest_key, std::less<>> greatest_; // by node
};

} // namespace tidings::storage

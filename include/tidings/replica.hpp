#pragma once

#include "tidings/position.hpp"

#include <cstdint>
#include <string>

namespace tidings {

/// How far a log holds the records of one node.
struct log_head {
  uint64_t node = 0;
  origin_position at; ///< of the last record; everything before it is there, or known to be gone

  /// Hash over that record and all before it of the same incarnation. 0: not known, because that
  /// record is gone.
  uint64_t chain = 0;

  bool operator==(const log_head&) const = default;
};

/// A record as nodes send it to each other. `bytes` are the same on every node.
struct replica {
  origin_position at;

  /// Of the first record of an incarnation: the last one of the node before it. Else (0, 0).
  origin_position follows;

  uint64_t chain = 0;

  /// Empty: the record has expired, and only its place is left. The place of the first record of an
  /// incarnation is never forgotten, because it tells who has more than its node went on from.
  std::string bytes;

  bool operator==(const replica&) const = default;
};

} // namespace tidings

#pragma once

#include "storage/database.hpp"
#include "storage/indexes/origin_heads.hpp"
#include "tidings/cursor.hpp"

#include <cstdint>
#include <string>
#include <utility>

namespace tidings::storage {

// An iterator of the database goes through all files at once, and stops as soon as one of them has
// something damaged at or near its place. An entry that is asked for by itself can still be read,
// unless its own bytes are lost.

/// Where the log goes on behind entries whose bytes the disk has changed.
struct end_of_damage {
  lsn next{};    ///< the first that can be read; if there is none, behind the end of the log
  cursor before; ///< where who has read everything before it stands
  int64_t arrived_ms = 0; ///< when that entry came
};

/// @param damaged a place whose entry cannot be read
result<end_of_damage> find_end_of_damage(const database& db, const origin_heads& heads,
                                         lsn damaged);

/// The newest entry at or below a place that can be read, and what it says.
/// @returns position 0 if there is none
std::pair<lsn, std::string> newest_readable(const database& db, lsn from);

/// Where the log of a store that has just been opened ends: the bounds of its files say so,
/// whatever can be read of them.
lsn end_of_log(const database& db);

} // namespace tidings::storage

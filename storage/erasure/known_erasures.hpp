#pragma once

#include "storage/database.hpp"
#include "storage/indexes/origin_heads.hpp"
#include "tidings/result.hpp"

#include <cstdint>

namespace tidings::storage {

/// Takes over from the log what has been erased before this run, and how far that is. Fails if it
/// cannot be read: what has been erased must not come back by a restart.
/// @param past_ms guarded_clock::delete_now_ms: what has expired by then is forgotten
status load_erasures(database& db, const origin_heads& heads, int64_t past_ms);

} // namespace tidings::storage

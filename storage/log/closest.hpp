#pragma once

#include <algorithm>
#include <cstdint>

namespace tidings::storage {

/// Looks for the closest entry that can be read, `distance` away in one direction.
/// @param read whether there is one at a distance, which is kept as the last that was read
/// @returns `limit` if there is none before it
template <class F>
uint64_t closest(uint64_t limit, F read) {
  // A block is lost as a whole, and holds no more entries than that: up to there none is passed
  // by. More is lost with a whole file; then the steps grow, and the edge lies within the last one.
  constexpr uint64_t entries_of_a_block = 1024;
  uint64_t lost = 0;
  uint64_t there = 1;
  for (uint64_t step = 1; there < limit && !read(there);) {
    lost = there;
    there += std::min(step, limit - there);
    if (there >= entries_of_a_block)
      step *= 2;
  }
  while (there - lost > 1) {
    auto middle = lost + (there - lost) / 2;
    (read(middle) ? there : lost) = middle;
  }
  return there;
}

} // namespace tidings::storage

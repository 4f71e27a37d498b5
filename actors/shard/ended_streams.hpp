#pragma once

#include "actors/connection/stream_record.hpp"

#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>

namespace tidings {

/// The last streams of this node that ended, on whichever shard. Thread-safe.
class ended_streams {
public:
  /// Up to where nobody can say any more what became of events.
  struct horizon {
    lsn position{};      ///< no stream that is forgotten has come further
    int64_t time_ms = 0; ///< when the last of them ended
  };

  ended_streams() = default;

  /// @param start what this run of the broker knows nothing of
  explicit ended_streams(horizon start) : forgotten_(start) {
    // nop
  }

  /// @param kept as many of the newest stay; one that asked for very many topics takes the room of
  ///   several
  void add(stream_record x, size_t kept);

  /// The newest first. Behind a stream that is forgotten there is nothing.
  connection_page list(const connection_query& x) const;

  horizon forgotten() const;

private:
  struct entry {
    std::shared_ptr<const stream_record> what;
    size_t weight;
  };

  mutable std::mutex mutex_;
  std::deque<entry> entries_; // the oldest first
  size_t weight_ = 0;         // of all entries
  horizon forgotten_;
};

} // namespace tidings

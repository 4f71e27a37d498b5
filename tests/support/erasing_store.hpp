#pragma once

#include "support/fake_store.hpp"
#include "tidings/erasure.hpp"

#include <string>
#include <vector>

namespace tidings {

/// A store that notes what is to be erased, and has erased what the test says.
struct erasing_store : fake_store, erasure_keeper {
  result<erasure> make_erasure(erasure_kind what, const std::vector<std::string>& topics,
                               lsn event) const override {
    erasure x;
    x.what = what;
    x.names = topics;
    x.event = id_at(event);
    return x;
  }

  std::vector<erasure_progress> erasures() const override {
    return {};
  }

  std::vector<event_id> erased() const override {
    return {};
  }

  uint32_t erased_topics(const event&, std::string_view, int64_t time_ms) const override {
    return time_ms < erased_ms ? gone : 0;
  }

  uint32_t gone = 0;     ///< of events that are older
  int64_t erased_ms = 0; ///< than this
};

} // namespace tidings

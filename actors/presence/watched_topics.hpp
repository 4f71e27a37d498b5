#pragma once

#include "tidings/subscription.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <unordered_map>

namespace tidings {

/// The topics whose listeners a shard has to tell of.
class watched_topics {
public:
  void watch(const std::string& topic, uint64_t number) {
    numbers_[topic] = number;
  }

  void unwatch(const std::string& topic) {
    numbers_.erase(topic);
  }

  /// Calls `f` with those that somebody listens to: who names a topic does, who follows a pattern
  /// does not.
  template <class F>
  void for_each_of(const subscription& who, F f) const {
    if (numbers_.empty())
      return;
    for (auto& topic : who.topics())
      if (auto i = numbers_.find(topic); i != numbers_.end())
        f(i->first, i->second);
  }

private:
  std::unordered_map<std::string, uint64_t> numbers_;
};

} // namespace tidings

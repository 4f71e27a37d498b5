#include "storage/upkeep/retention_sweep.hpp"

#include "logging/logger.hpp"
#include "storage/keys.hpp"
#include "storage/meta_names.hpp"
#include "storage/rocksdb_failure.hpp"

#include <chrono>
#include <memory>

namespace tidings::storage {

namespace {

using steady = std::chrono::steady_clock;

/// Publishes wait for so long.
constexpr auto time_max = std::chrono::milliseconds{2};

} // namespace

result<bool> retention_sweep::go_on(const retention_rule& bound_of, uint64_t mark) {
  if (mark_ != mark) {
    auto reached = db_.get_number(meta::retention);
    if (!reached)
      return reached.error();
    mark_ = mark;
    topic_.reset();
    if (*reached == mark)
      return false;
    topic_.emplace();
  }
  for (auto end = steady::now() + time_max; topic_ && steady::now() < end;) {
    auto bound = topic_->empty() ? topic_retention{} : bound_of(*topic_);
    if (bound.bounded()) {
      auto done = writer_.trim(*topic_, bound);
      if (!done && done.error().code != errc::storage_corrupt)
        return done.error();
      if (!done)
        logger::warn("a topic stays as it is, because its index is damaged topic=\"{}\"", *topic_);
      else if (!*done)
        continue;
    }
    if (auto failed = advance())
      return *failed;
    if (!topic_)
      if (auto failed = db_.put_number(meta::retention, mark))
        return *failed;
  }
  return topic_.has_value();
}

status retention_sweep::advance() {
  std::unique_ptr<rocksdb::Iterator> at{db_.raw().NewIterator({}, db_.at(family::topic))};
  auto behind = *topic_ + '\x01'; // the separator is less
  at->Seek(behind);
  auto key = at->Valid() ? parse_topic_key(view(at->key())) : std::nullopt;
  if (!at->status().ok() && !at->status().IsCorruption())
    return to_failure("cannot read the topic index", at->status());
  if (key)
    topic_.emplace(key->topic);
  else
    topic_.reset();
  return std::nullopt;
}

} // namespace tidings::storage

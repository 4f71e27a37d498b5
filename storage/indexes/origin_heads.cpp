#include "storage/indexes/origin_heads.hpp"

#include <utility>

namespace tidings::storage {

void origin_heads::add(uint64_t node) {
  std::unique_lock guard{mutex_};
  slots_.emplace(node, static_cast<slot_number>(heads_.size()));
  heads_.push_back({node, {}, 0});
}

slot_number origin_heads::size() const {
  std::shared_lock guard{mutex_};
  return static_cast<slot_number>(heads_.size());
}

std::optional<slot_number> origin_heads::slot_of(uint64_t node) const {
  std::shared_lock guard{mutex_};
  auto i = slots_.find(node);
  return i == slots_.end() ? std::nullopt : std::optional{i->second};
}

uint64_t origin_heads::node_of(slot_number slot) const {
  std::shared_lock guard{mutex_};
  return slot < heads_.size() ? heads_[slot].node : 0;
}

log_head origin_heads::head(slot_number slot) const {
  std::shared_lock guard{mutex_};
  return heads_[slot];
}

std::vector<log_head> origin_heads::by_slot() const {
  std::shared_lock guard{mutex_};
  return heads_;
}

void origin_heads::move(slot_number slot, origin_position at, uint64_t chain) {
  std::unique_lock guard{mutex_};
  heads_[slot].at = at;
  heads_[slot].chain = chain;
}

std::vector<log_head> origin_heads::all() const {
  std::shared_lock guard{mutex_};
  std::vector<log_head> found;
  for (auto& x : heads_)
    if (x.at.sequence != 0)
      found.push_back(x);
  return found;
}

origin_heads::end_of_log origin_heads::end() const {
  std::shared_lock guard{mutex_};
  end_of_log x{end_, {}};
  if (implied_->round != 0)
    x.at.set(retirements::round_component, {implied_->round, 0});
  for (slot_number i = 0; i < heads_.size(); ++i)
    if (implied_->names(i, heads_[i].at))
      x.at.set(heads_[i].node, heads_[i].at);
  if (x.at.empty())
    x.at = cursor{own_, {}};
  return x;
}

void origin_heads::move_all(const std::vector<log_head>& to, lsn end) {
  std::unique_lock guard{mutex_};
  for (size_t i = 0; i < heads_.size() && i < to.size(); ++i) {
    heads_[i].at = to[i].at;
    heads_[i].chain = to[i].chain;
  }
  end_ = end;
  advance();
}

void origin_heads::set_end(lsn x) {
  std::unique_lock guard{mutex_};
  end_ = x;
  advance();
}

std::shared_ptr<const retirements> origin_heads::retired() const {
  std::shared_lock guard{mutex_};
  return retired_;
}

void origin_heads::retire(std::shared_ptr<const retirements> x) {
  std::unique_lock guard{mutex_};
  retired_ = std::move(x);
  advance();
}

void origin_heads::begin_with(uint64_t round) {
  std::unique_lock guard{mutex_};
  implied_ = implied_by(round);
}

std::shared_ptr<const implied_heads> origin_heads::implied() const {
  std::shared_lock guard{mutex_};
  return implied_;
}

/// A round is named once the log holds all that it speaks of.
void origin_heads::advance() {
  auto head = [this](uint64_t node) {
    auto i = slots_.find(node);
    return i == slots_.end() ? origin_position{} : heads_[i->second].at;
  };
  while (implied_->round < retired_->used() && retired_->is_complete(implied_->round, head)) {
    auto next = implied_by(implied_->round + 1);
    if (count_named(*next) + 1 > cursor::components_max)
      return; // nodes of that round write again
    implied_ = std::move(next);
  }
}

std::shared_ptr<const implied_heads> origin_heads::implied_by(uint64_t round) const {
  auto x = std::make_shared<implied_heads>();
  x->round = round;
  for (auto& head : heads_)
    x->last.push_back(retired_->last_of(head.node, round));
  return x;
}

size_t origin_heads::count_named(const implied_heads& x) const {
  size_t n = 0;
  for (slot_number i = 0; i < heads_.size(); ++i)
    n += i == 0 || x.names(i, heads_[i].at) ? 1 : 0;
  return n;
}

} // namespace tidings::storage

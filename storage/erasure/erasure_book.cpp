#include "storage/erasure/erasure_book.hpp"

#include "logging/logger.hpp"
#include "tidings/mailbox.hpp"
#include "tidings/text.hpp"

#include <openssl/sha.h>

#include <algorithm>
#include <mutex>
#include <utility>

namespace tidings::storage {

namespace {

constexpr size_t hash_bytes = 16;

std::string hash_of(char kind, std::string_view name) {
  auto text = kind + std::string{name};
  unsigned char digest[SHA256_DIGEST_LENGTH];
  SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest);
  return to_hex({reinterpret_cast<const char*>(digest), hash_bytes});
}

} // namespace

std::string hash_of_topic(std::string_view topic) {
  return hash_of('t', topic);
}

std::string hash_of_key(std::string_view key) {
  return hash_of('k', key);
}

// -- what is known -------------------------------------------------------------------------------

void erasure_book::learn(const record& x, int64_t arrived_ms) {
  auto& content = x.content;
  event_id id{x.node, x.origin};
  if (auto order = parse_erasure(content.type, content.data)) {
    std::unique_lock guard{mutex_};
    auto& to = all_[name_of(id)];
    to.expires_at_ms = content.expires_at_ms;
    to.ordered_ms = std::exchange(order->at_ms, std::min(order->at_ms, arrived_ms));
    index(*order, to.ordered_ms);
    to.order = std::move(order);
    ++ordered_;
    settle();
  } else if (auto done = parse_confirmation(content.type, content.data)) {
    std::unique_lock guard{mutex_};
    for (auto& erasure : *done) {
      auto& to = all_[name_of(erasure)];
      to.expires_at_ms = std::max(to.expires_at_ms, content.expires_at_ms);
      to.done.emplace(x.node, x.time_ms);
    }
  } else {
    logger::error("an erasure cannot be read event={}", id.to_string(true));
  }
}

void erasure_book::index(const erasure& x, int64_t ordered_ms) {
  if (x.event)
    events_.insert(name_of(*x.event));
  for (auto& hash : x.names) {
    auto& to = names_[hash];
    to.at_ms = std::max(to.at_ms, x.at_ms);
    if (x.what != erasure_kind::topic)
      to.imports_ms = std::max(to.imports_ms, x.at_ms);
    to.before.merge(x.before);
    to.hides_name = to.hides_name || x.what == erasure_kind::user;
  }
  before_.merge(x.before);
  newest_ms_ = std::max(newest_ms_.load(), x.at_ms);
  ordered_ms_ = std::max(ordered_ms_.load(), ordered_ms);
}

void erasure_book::settle() {
  if (std::none_of(all_.begin(), all_.end(),
                   [](auto& x) { return x.second.order && x.second.reached == stage::waiting; }))
    settled_ = ordered_.load();
}

void erasure_book::forget(int64_t past_ms) {
  auto is_past = [past_ms](auto& x) {
    return x.second.expires_at_ms != 0 && x.second.expires_at_ms <= past_ms;
  };
  std::unique_lock guard{mutex_};
  if (std::erase_if(all_, is_past) == 0)
    return;
  names_.clear();
  events_.clear();
  before_ = {};
  newest_ms_ = ordered_ms_ = 0;
  for (auto& [id, x] : all_)
    if (x.order)
      index(*x.order, x.ordered_ms);
  settle();
}

bool erasure_book::is_full() const {
  std::shared_lock guard{mutex_};
  return all_.size() >= entries_max;
}

bool erasure_book::knows(const event_id& erasure) const {
  std::shared_lock guard{mutex_};
  return all_.contains(name_of(erasure));
}

// -- what it means for a record ------------------------------------------------------------------

bool erasure_book::covers(const bound& x, const subject& what) {
  auto is_imported = what.key.starts_with(imported_keys);
  return what.time_ms < (is_imported ? x.imports_ms : x.at_ms)
         || (what.id.at.sequence != 0 && x.before.covers(what.id.node, what.id.at));
}

erasure_book::verdict erasure_book::judge(const subject& x) const {
  verdict found;
  if (is_empty())
    return found;
  std::shared_lock guard{mutex_};
  if (x.time_ms >= newest_ms_ && !before_.covers(x.id.node, x.id.at))
    return found;
  auto is_covered = [&](const std::string& hash) {
    auto i = names_.find(hash);
    return i != names_.end() && covers(i->second, x) ? &i->second : nullptr;
  };
  if (events_.contains(name_of(x.id)) || (!x.key.empty() && is_covered(hash_of_key(x.key)))) {
    found.taken = static_cast<uint32_t>((uint64_t{1} << x.topics.size()) - 1);
    return found;
  }
  for (size_t i = 0; i < x.topics.size(); ++i)
    if (auto by = is_covered(hash_of_topic(x.topics[i]))) {
      found.taken |= uint32_t{1} << i;
      found.nameless |= by->hides_name ? uint32_t{1} << i : 0;
    }
  return found;
}

int64_t erasure_book::user_erased_ms(std::string_view user) const {
  std::shared_lock guard{mutex_};
  auto i = names_.find(hash_of_topic(user_topic(user)));
  return i != names_.end() && i->second.hides_name ? i->second.at_ms : 0;
}

// -- how far this node is ------------------------------------------------------------------------

std::vector<event_id> erasure_book::at(stage x) const {
  std::vector<event_id> found;
  std::shared_lock guard{mutex_};
  for (auto& [id, one] : all_)
    if (one.order && one.reached == x)
      found.push_back(id_of(id));
  return found;
}

void erasure_book::set(const std::vector<event_id>& erasures, stage to) {
  std::unique_lock guard{mutex_};
  for (auto& id : erasures)
    if (auto i = all_.find(name_of(id)); i != all_.end())
      i->second.reached = to;
  settle();
}

std::vector<event_id> erasure_book::waiting() const {
  return at(stage::waiting);
}

std::vector<erasure> erasure_book::orders(const std::vector<event_id>& erasures) const {
  std::vector<erasure> found;
  std::shared_lock guard{mutex_};
  for (auto& id : erasures)
    if (auto i = all_.find(name_of(id)); i != all_.end() && i->second.order)
      found.push_back(*i->second.order);
  return found;
}

void erasure_book::set_swept(const std::vector<event_id>& erasures) {
  set(erasures, stage::swept);
}

std::vector<event_id> erasure_book::swept(int64_t now_ms, int64_t wait_ms) const {
  auto found = at(stage::swept);
  std::shared_lock guard{mutex_};
  auto has_waited = std::any_of(found.begin(), found.end(), [&](auto& id) {
    auto i = all_.find(name_of(id));
    return i != all_.end() && i->second.order && i->second.order->at_ms + wait_ms <= now_ms;
  });
  return has_waited ? found : std::vector<event_id>{};
}

void erasure_book::set_clean(const std::vector<event_id>& erasures) {
  set(erasures, stage::clean);
}

std::vector<event_id> erasure_book::unconfirmed(uint64_t by) const {
  auto found = at(stage::clean);
  std::shared_lock guard{mutex_};
  std::erase_if(found, [&](auto& id) {
    auto i = all_.find(name_of(id));
    return i == all_.end() || i->second.done.contains(by);
  });
  return found;
}

uint64_t erasure_book::overdue(int64_t now_ms) const {
  std::shared_lock guard{mutex_};
  return static_cast<uint64_t>(std::count_if(all_.begin(), all_.end(), [now_ms](auto& x) {
    auto& one = x.second;
    return one.order && one.reached != stage::clean && one.order->due_ms < now_ms;
  }));
}

std::vector<erasure_progress> erasure_book::list() const {
  std::vector<erasure_progress> found;
  {
    std::shared_lock guard{mutex_};
    for (auto& [id, x] : all_)
      if (x.order)
        found.push_back({id_of(id),
                         x.order->what,
                         x.order->at_ms,
                         x.order->due_ms,
                         {x.done.begin(), x.done.end()}});
  }
  std::stable_sort(found.begin(), found.end(), [](auto& x, auto& y) { return x.at_ms < y.at_ms; });
  return found;
}

} // namespace tidings::storage

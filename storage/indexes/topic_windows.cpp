#include "storage/indexes/topic_windows.hpp"

#include "storage/indexes/index_walk.hpp"
#include "storage/keys.hpp"

#include <xxhash.h>

#include <limits>

namespace tidings::storage {

namespace {

constexpr lsn newest{std::numeric_limits<uint64_t>::max() - 1};
constexpr auto older = index_walk::direction::older;
constexpr auto newer = index_walk::direction::newer;
constexpr size_t window_weight = 16; // of an empty one, in entries

/// Whether an entry is a live item of this mailbox's own: a user also has entries of items that
/// went to everyone.
bool counts(const mailbox_entry& x, std::string_view user, int64_t now_ms) {
  auto is_expired = x.expires_at_ms != 0 && x.expires_at_ms <= now_ms;
  return x.shared == (user == all_users) && !is_expired;
}

uint64_t count_key(std::string_view topic) {
  return XXH3_64bits(topic.data(), topic.size());
}

constexpr uint64_t uncounted = std::numeric_limits<uint64_t>::max();

/// By the sizes alone: a search might have to pass millions of deleted entries.
bool has_no_mailboxes(const database& db) {
  using of = rocksdb::DB::Properties;
  auto is_zero = [&](const std::string& property) {
    uint64_t n = 0;
    return db.raw().GetIntProperty(db.at(family::mailbox), property, &n) && n == 0;
  };
  // In the order in which entries move.
  return is_zero(of::kNumEntriesActiveMemTable) && is_zero(of::kNumEntriesImmMemTables)
         && is_zero(of::kLiveSstFilesSize);
}

} // namespace

topic_windows::topic_windows(const database& db) : db_(db), counts_all_(has_no_mailboxes(db)) {
  // nop
}

result<topic_windows::window*> topic_windows::find(std::string_view topic,
                                                   const topic_retention& bound, int64_t now_ms) {
  auto i = by_topic_.find(topic);
  if (i != by_topic_.end()) {
    auto& known = *i->second;
    windows_.splice(windows_.end(), windows_, i->second);
    if ((known.bound == bound && !known.stale) || known.in_batch) {
      count(known);
      return &known;
    }
  }
  forget(topic);
  windows_.push_back({std::string{topic}, bound, {}, {}, {}, false, false, false, 0});
  auto& fresh = windows_.back();
  if (auto failed = fill(fresh, now_ms)) {
    windows_.pop_back();
    return *failed;
  }
  add_counted(fresh);
  by_topic_.emplace(fresh.topic, std::prev(windows_.end()));
  count(fresh);
  return &fresh;
}

result<bool> topic_windows::count_item(std::string_view topic, const retention_window::entry& item,
                                       uint64_t items_max, int64_t now_ms) {
  auto half = items_max / 2; // with that much room it is not read again soon
  if (half == 0 || by_topic_.contains(topic))
    return false;
  auto key = count_key(topic);
  auto i = counts_all_ ? counts_.try_emplace(key, 0).first : counts_.find(key);
  if (i == counts_.end() || i->second >= items_max) { // some may have left meanwhile
    window x{std::string{topic}, {.items_max = half}};
    if (auto failed = fill_with_items(x, now_ms))
      return *failed;
    add_counted(x);
    if (x.held.events() > half)
      return false;
    i = counts_.insert_or_assign(key, x.held.events()).first;
  }
  ++i->second;
  counted_.emplace_back(key, item);
  return true;
}

void topic_windows::add_counted(window& x) const {
  auto key = count_key(x.topic);
  for (auto& [of, item] : counted_)
    if (of == key)
      x.held.add_newest(item);
}

topic_windows::window* topic_windows::peek(std::string_view topic) {
  auto i = by_topic_.find(topic);
  return i == by_topic_.end() ? nullptr : &*i->second;
}

void topic_windows::forget(std::string_view topic) {
  if (topic == everyone_topic || user_of_topic(topic))
    counts_.insert_or_assign(count_key(topic), uncounted);
  auto i = by_topic_.find(topic);
  if (i == by_topic_.end())
    return;
  auto window = i->second;
  if (window->in_batch) {
    window->stale = true;
    return;
  }
  weight_ -= window->counted;
  by_topic_.erase(i);
  windows_.erase(window);
}

status topic_windows::fill(window& x, int64_t now_ms) const {
  if (auto failed = read_floor(x))
    return failed;
  return x.bound.items_max != 0 ? fill_with_items(x, now_ms) : fill_with_events(x, now_ms);
}

status topic_windows::read_floor(window& x) const {
  std::string key;
  encode_topic_key(key, x.topic, lsn{});
  auto value = db_.find(family::topic, key);
  if (!value)
    return value.error();
  if (!*value)
    return std::nullopt;
  auto floor = parse_topic_floor(**value);
  if (!floor)
    return unreadable_index("topic");
  x.gone = x.evicted = *floor;
  return std::nullopt;
}

status topic_windows::fill_with_events(window& x, int64_t now_ms) const {
  index_walk at{db_, family::topic, encode_topic_key, x.topic, newest, older};
  for (; at.valid(); at.advance()) {
    auto where = parse_topic_key(at.key());
    if (!where)
      return unreadable_index("topic");
    if (where->position <= x.gone)
      break;
    auto entry = parse_topic_entry(at.value());
    if (!entry)
      return unreadable_index("topic");
    if (entry->released || (entry->expires_at_ms != 0 && entry->expires_at_ms <= now_ms))
      continue;
    if (x.held.exceeds(x.bound)) {
      x.has_backlog = true;
      break;
    }
    x.held.add_oldest({where->position, entry->expires_at_ms, entry->bytes});
  }
  if (auto failed = at.failed())
    return *failed;
  return std::nullopt;
}

/// The topic index does not know what an item is: the mailbox does, and what has left that does not
/// count.
status topic_windows::fill_with_items(window& x, int64_t now_ms) const {
  auto user = mailbox_of_topic(x.topic);
  index_walk at{db_, family::mailbox, encode_mailbox_key, user, newest, older};
  for (; at.valid(); at.advance()) {
    auto where = parse_mailbox_key(at.key());
    if (!where)
      return unreadable_index("mailbox");
    if (where->user != user)
      break;
    auto entry = parse_mailbox_entry(where->item, at.value());
    if (!entry)
      return unreadable_index("mailbox");
    if (!counts(*entry, user, now_ms))
      continue;
    if (x.held.exceeds(x.bound)) {
      x.has_backlog = true;
      break;
    }
    x.held.add_oldest({where->item, entry->expires_at_ms, 0});
  }
  if (auto failed = at.failed())
    return *failed;
  return std::nullopt;
}

result<std::vector<lsn>> topic_windows::backlog(window& x, size_t limit, int64_t now_ms) const {
  return x.bound.items_max != 0 ? backlog_of_items(x, limit, now_ms) : backlog_of_events(x, limit);
}

result<std::vector<lsn>> topic_windows::backlog_of_items(window& x, size_t limit,
                                                         int64_t now_ms) const {
  std::vector<lsn> found;
  auto user = mailbox_of_topic(x.topic);
  index_walk at{db_, family::mailbox, encode_mailbox_key, user, next(x.evicted), newer};
  x.has_backlog = false;
  for (; at.valid(); at.advance()) {
    auto where = parse_mailbox_key(at.key());
    if (!where)
      return unreadable_index("mailbox");
    if (where->user != user || where->item >= x.held.oldest())
      break;
    auto entry = parse_mailbox_entry(where->item, at.value());
    if (!entry)
      return unreadable_index("mailbox");
    if (!counts(*entry, user, now_ms))
      continue;
    if (found.size() == limit) {
      x.has_backlog = true;
      break;
    }
    found.push_back(where->item);
  }
  if (auto failed = at.failed())
    return *failed;
  return found;
}

result<std::vector<lsn>> topic_windows::backlog_of_events(window& x, size_t limit) const {
  std::vector<lsn> found;
  index_walk at{db_, family::topic, encode_topic_key, x.topic, next(x.evicted), newer};
  x.has_backlog = false;
  for (; at.valid(); at.advance()) {
    auto where = parse_topic_key(at.key());
    if (!where)
      return unreadable_index("topic");
    if (where->topic != x.topic || where->position >= x.held.oldest())
      break;
    auto entry = parse_topic_entry(at.value());
    if (!entry)
      return unreadable_index("topic");
    if (entry->released)
      continue;
    if (found.size() == limit) {
      x.has_backlog = true;
      break;
    }
    found.push_back(where->position);
  }
  if (auto failed = at.failed())
    return *failed;
  return found;
}

void topic_windows::count(window& x) {
  weight_ -= x.counted;
  x.counted = x.held.events() + window_weight;
  weight_ += x.counted;
}

void topic_windows::shrink() {
  counted_.clear();
  if (counts_.size() > counts_max) {
    counts_.clear();
    counts_all_ = false;
  }
  while (weight_ > entries_max && windows_.size() > 1) {
    auto& x = windows_.front();
    weight_ -= x.counted;
    by_topic_.erase(x.topic);
    windows_.pop_front();
  }
}

} // namespace tidings::storage

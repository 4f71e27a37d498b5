#include "storage/mailbox/mailbox_index.hpp"

#include "storage/indexes/index_walk.hpp"
#include "storage/indexes/topic_merge.hpp"
#include "storage/keys.hpp"
#include "storage/log/record_codec.hpp"
#include "storage/rocksdb_failure.hpp"
#include "storage/upkeep/forgetting.hpp"

#include <rocksdb/snapshot.h>

#include <algorithm>
#include <memory>
#include <string>

namespace tidings::storage {

namespace {

/// The entries under one user, newest first.
class mailbox_walk {
public:
  mailbox_walk(const database& db, const rocksdb::Snapshot* moment, std::string_view user,
               lsn last) {
    encode_mailbox_key(first_, user, lsn{});
    encode_mailbox_key(end_, user, next(last));
    lower_ = first_;
    upper_ = end_;
    rocksdb::ReadOptions options;
    options.snapshot = moment;
    options.iterate_lower_bound = &lower_;
    options.iterate_upper_bound = &upper_;
    at_.reset(db.raw().NewIterator(options, db.at(family::mailbox)));
    at_->SeekToLast();
    look();
  }

  mailbox_walk(const mailbox_walk&) = delete;
  mailbox_walk& operator=(const mailbox_walk&) = delete;

  bool valid() const {
    return at_->Valid();
  }

  /// 0 for a key that is none of ours.
  lsn item() const noexcept {
    return item_;
  }

  std::optional<mailbox_entry> entry() const {
    return item_ == lsn{} ? std::nullopt : parse_mailbox_entry(item_, view(at_->value()));
  }

  void advance() {
    at_->Prev();
    look();
  }

  rocksdb::Status status() const {
    return at_->status();
  }

private:
  void look() {
    auto key = at_->Valid() ? parse_mailbox_key(view(at_->key())) : std::nullopt;
    item_ = key ? key->item : lsn{};
  }

  std::string first_;
  std::string end_;
  rocksdb::Slice lower_;
  rocksdb::Slice upper_;
  std::unique_ptr<rocksdb::Iterator> at_;
  lsn item_{};
};

/// A mailbox of which the disk has lost a part: item by item, where the topics say that there are
/// some. What cannot be read is as the log has it, which is unread.
class damaged_mailbox {
public:
  damaged_mailbox(const database& db, std::string_view user, int64_t now_ms, int64_t keep_read_ms)
    : db_(db), user_(user), now_ms_(now_ms), keep_read_ms_(keep_read_ms) {
    // nop
  }

  /// Newest first.
  result<std::vector<mailbox_entry>> list(size_t limit, lsn last) const {
    constexpr size_t events_max = 100'000; // the topics have others, too
    std::vector<mailbox_entry> found;
    std::vector<std::string> topics{user_topic(user_), std::string{everyone_topic}};
    topic_merge items{db_, topics, lsn{}, last, true};
    for (size_t i = 0; items.valid() && found.size() < limit && i < events_max; ++i) {
      auto entry = find(items.position());
      if (!entry)
        return entry.error();
      if (*entry && is_listed(**entry, now_ms_, keep_read_ms_))
        found.push_back(std::move(**entry));
      items.advance();
    }
    if (auto failed = items.failed(); failed && failed->code != errc::storage_corrupt)
      return *failed;
    return found;
  }

private:
  using answer = std::optional<mailbox_entry>;

  result<answer> find(lsn item) const {
    auto own = read(user_, item);
    if (!own || (*own && !(*own)->shared))
      return own;
    auto shared = read(all_users, item);
    return shared && *shared && *own ? own : shared;
  }

  result<answer> read(std::string_view user, lsn item) const {
    std::string key;
    encode_mailbox_key(key, user, item);
    auto value = db_.get(family::mailbox, key);
    if (value && *value) {
      auto entry = parse_mailbox_entry(item, **value);
      return entry ? result<answer>{std::move(entry)} : unreadable_index("mailbox");
    }
    if (value)
      return answer{};
    if (value.error().code != errc::storage_corrupt)
      return value.error();
    return read_log(user, item);
  }

  result<answer> read_log(std::string_view user, lsn item) const {
    auto value = db_.find(family::log, log_key{item}.view());
    if (!value)
      return value.error();
    decoded_entry x;
    if (!*value || !decode_entry(**value, x) || !x.has_mail)
      return answer{};
    auto topics = x.topic_span();
    mailbox_entry entry;
    entry.item = item;
    entry.level = x.mail.level;
    entry.shared = std::find(topics.begin(), topics.end(), everyone_topic) != topics.end();
    entry.created_ms = x.time_ms;
    entry.expires_at_ms = x.expires_at_ms;
    entry.type = x.type;
    return entry.shared == (user == all_users) ? answer{std::move(entry)} : answer{};
  }

  const database& db_;
  std::string_view user_;
  int64_t now_ms_;
  int64_t keep_read_ms_;
};

} // namespace

result<std::vector<mailbox_entry>> mailbox_index::list(std::string_view user, size_t limit,
                                                       int64_t now_ms, lsn last) const {
  rocksdb::ManagedSnapshot moment{&db_.raw()};
  mailbox_walk own{db_, moment.snapshot(), user, last};
  mailbox_walk shared{db_, moment.snapshot(), all_users, last};
  std::vector<mailbox_entry> found;
  while (found.size() < limit && (own.valid() || shared.valid())) {
    auto is_own = own.valid() && (!shared.valid() || own.item() >= shared.item());
    auto is_shared = shared.valid() && (!own.valid() || shared.item() >= own.item());
    auto entry = (is_own ? own : shared).entry();
    if (!entry)
      return unreadable_index("mailbox");
    // What a user did with an item that retention has taken from everyone is left behind alone.
    auto is_left_behind = entry->shared && !is_shared;
    if (!is_left_behind && is_listed(*entry, now_ms, keep_read_ms_))
      found.push_back(std::move(*entry));
    if (is_own)
      own.advance();
    if (is_shared)
      shared.advance();
  }
  auto is_whole = true;
  for (auto* walk : {&own, &shared}) {
    if (auto failed = db_.walked(walk->status()))
      return *failed;
    is_whole = is_whole && walk->status().ok();
  }
  if (!is_whole) {
    auto rest = damaged_mailbox{db_, user, now_ms, keep_read_ms_}.list(limit, last);
    if (!rest)
      return rest;
    found = std::move(*rest);
  }
  std::reverse(found.begin(), found.end());
  return found;
}

result<mailbox_marks> mailbox_index::marks(std::string_view user, lsn item, size_t limit) const {
  constexpr size_t entries_max = 100'000; // most may be unread
  std::string from;
  encode_mailbox_key(from, user, next(item));
  std::unique_ptr<rocksdb::Iterator> at{db_.raw().NewIterator({}, db_.at(family::mailbox))};
  mailbox_marks out;
  at->Seek(from);
  for (size_t i = 0; at->Valid() && i < entries_max && out.found.size() < limit; at->Next(), ++i) {
    auto key = parse_mailbox_key(view(at->key()));
    auto entry = key ? parse_mailbox_entry(key->item, view(at->value())) : std::nullopt;
    if (!entry)
      return unreadable_index("mailbox");
    out.user = key->user;
    out.item = key->item;
    if (key->user != all_users && entry->state != item_state::unread)
      out.found.push_back({out.user, std::move(*entry)});
  }
  if (auto failed = db_.walked(at->status()))
    return *failed;
  out.end_reached = !at->Valid();
  return out;
}

result<bool> mailbox_index::is_done(std::string_view user, lsn item, bool shared, int64_t now_ms,
                                    const rocksdb::Snapshot* moment) const {
  std::string key;
  encode_mailbox_key(key, user, item);
  rocksdb::ReadOptions options;
  options.snapshot = moment;
  rocksdb::PinnableSlice value;
  auto x = db_.raw().Get(options, db_.at(family::mailbox), key, &value);
  if (x.IsNotFound())
    return !shared;
  if (!x.ok()) {
    auto failed = db_.walked(x);
    return failed ? result<bool>{*failed} : false; // rather shown again than never
  }
  auto entry = parse_mailbox_entry(item, view(value));
  if (!entry)
    return unreadable_index("mailbox");
  return !is_listed(*entry, now_ms, keep_read_ms_);
}

} // namespace tidings::storage

#include "storage/indexes/topic_listing.hpp"

#include "storage/keys.hpp"
#include "storage/log/record_codec.hpp"
#include "storage/rocksdb_failure.hpp"

#include <algorithm>
#include <memory>
#include <string>

namespace tidings::storage {

namespace {

/// What one call may look at beyond a first glance at each topic.
constexpr uint64_t entries_per_call = 2 * topic_entries_counted_max;
constexpr uint64_t entries_at_least = 1'000;

class listing {
public:
  listing(const database& db, const mailbox_index& mailboxes, int64_t now_ms, lsn last)
    : db_(db),
      mailboxes_(mailboxes),
      at_(db.raw().NewIterator({}, db.at(family::topic))),
      now_ms_(now_ms),
      last_(last) {
    // nop
  }

  result<std::vector<topic_summary>> run(std::string_view after, std::string_view prefix,
                                         size_t limit) {
    std::vector<topic_summary> found;
    if (after < prefix)
      at_->Seek(slice(prefix));
    else
      skip(after); // also what concerns everyone, which is no topic
    if (!at_->Valid() && is_damage(at_->status()))
      pass_damage(std::max(after, prefix));
    while (at_->Valid() && found.size() < limit) {
      auto key = parse_topic_key(view(at_->key()));
      if (!key)
        return failure{errc::storage_corrupt, "a key of the topic index cannot be read"};
      if (key->topic.substr(0, prefix.size()) != prefix)
        break;
      topic_summary x;
      x.topic = key->topic;
      if (auto failed = count(x))
        return *failed;
      if (!at_->Valid() && is_damage(at_->status()))
        pass_damage(x.topic);
      if (x.events != 0)
        found.push_back(std::move(x));
    }
    if (!at_->status().ok())
      return to_failure("cannot read the topic index", at_->status());
    return found;
  }

private:
  /// Moves to the topic behind this one.
  void skip(std::string_view topic) {
    key_.assign(topic);
    key_.push_back('\x01'); // behind the separator, before everything that a topic may hold
    at_->Seek(key_);
  }

  /// Moves on to topics that can be read, by names that differ earlier and earlier. It may leave
  /// out some that could be.
  void pass_damage(std::string_view topic) {
    db_.damage().report(at_->status().ToString());
    skip(topic);
    for (key_.assign(topic); !at_->status().ok() && !key_.empty(); key_.pop_back()) {
      ++key_.back(); // no name has the highest byte
      at_->Seek(key_);
    }
  }

  static failure unreadable() {
    return {errc::storage_corrupt, "an entry of the topic index cannot be read"};
  }

  status count(topic_summary& x) {
    auto user = user_of_topic(x.topic);
    auto bound = std::min(topic_entries_counted_max, std::max(budget_, entries_at_least));
    uint64_t looked_at = 0;
    for (; at_->Valid(); at_->Next(), ++looked_at) {
      auto key = parse_topic_key(view(at_->key()));
      if (!key)
        return unreadable();
      if (key->topic != x.topic)
        break;
      if (looked_at == bound) {
        x.truncated = true;
        break;
      }
      if (key->position == lsn{} || key->position > last_)
        continue;
      auto entry = parse_topic_entry(view(at_->value()));
      if (!entry)
        return unreadable();
      if (entry->released)
        continue;
      if (entry->expires_at_ms != 0 && entry->expires_at_ms <= now_ms_)
        continue;
      if (user) {
        auto is_done = is_done_item(*user, key->position);
        if (!is_done)
          return is_done.error();
        if (*is_done)
          continue;
      }
      ++x.events;
      x.bytes += entry->bytes;
      x.last = key->position;
    }
    budget_ -= std::min(budget_, looked_at);
    if (x.truncated)
      find_last(x);
    return std::nullopt;
  }

  /// Whether it is an item that the user has dismissed, or read for long.
  result<bool> is_done_item(std::string_view user, lsn position) {
    auto is_done = mailboxes_.is_done(user, position, false, now_ms_, nullptr);
    if (!is_done || !*is_done)
      return is_done;
    // Nor is there an entry of what is no item, or went to everyone.
    auto value = db_.find(family::log, log_key{position}.view());
    if (!value)
      return value.error();
    if (!*value || !decode_entry(**value, entry_) || !entry_.has_mail)
      return false;
    auto topics = entry_.topic_span();
    if (std::find(topics.begin(), topics.end(), everyone_topic) == topics.end())
      return true;
    return mailboxes_.is_done(user, position, true, now_ms_, nullptr);
  }

  /// Leaves the iterator behind the topic.
  void find_last(topic_summary& x) {
    encode_topic_key(key_, x.topic, last_);
    at_->SeekForPrev(key_);
    if (at_->Valid())
      if (auto key = parse_topic_key(view(at_->key())); key && key->topic == x.topic)
        x.last = std::max(x.last, key->position);
    skip(x.topic);
  }

  const database& db_;
  const mailbox_index& mailboxes_;
  std::unique_ptr<rocksdb::Iterator> at_;
  int64_t now_ms_;
  lsn last_;
  uint64_t budget_ = entries_per_call;
  std::string key_;
  decoded_entry entry_;
};

} // namespace

result<std::vector<topic_summary>> list_topics(const database& db, const mailbox_index& mailboxes,
                                               std::string_view after, std::string_view prefix,
                                               size_t limit, int64_t now_ms, lsn last) {
  return listing{db, mailboxes, now_ms, last}.run(after, prefix, limit);
}

} // namespace tidings::storage

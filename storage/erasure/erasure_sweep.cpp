#include "storage/erasure/erasure_sweep.hpp"

#include "logging/logger.hpp"
#include "storage/keys.hpp"
#include "storage/rocksdb_failure.hpp"
#include "storage/write_batch.hpp"

#include <chrono>
#include <memory>
#include <utility>

namespace tidings::storage {

namespace {

using steady = std::chrono::steady_clock;

/// Publishes wait for so long.
constexpr auto turn_max = std::chrono::milliseconds{4};

/// Entries in one write.
constexpr size_t places_max = 64;

} // namespace

result<bool> erasure_sweep::go_on(lsn witnessed) {
  for (auto end = steady::now() + turn_max; steady::now() < end;) {
    if (part_ == part::nothing) {
      auto waiting = db_.erased().waiting();
      if (waiting == erasures_) // none, or what damage keeps it from
        return false;
      begin(std::move(waiting));
    }
    if (auto failed = step(witnessed))
      return *failed;
  }
  return true;
}

void erasure_sweep::begin(std::vector<event_id> erasures) {
  erasures_ = std::move(erasures);
  events_.clear();
  names_.clear();
  for (auto& x : db_.erased().orders(erasures_)) {
    if (x.event)
      events_.push_back(*x.event);
    names_.insert(x.names.begin(), x.names.end());
  }
  met_damage_ = false;
  part_ = part::events;
}

status erasure_sweep::step(lsn witnessed) {
  switch (part_) {
    case part::nothing:
      break;
    case part::events:
      return step_through_events(witnessed);
    case part::topics:
      return step_through_topic(witnessed);
    case part::mailboxes:
      return step_through_mailbox();
  }
  return std::nullopt;
}

status erasure_sweep::step_through_events(lsn witnessed) {
  if (events_.empty()) {
    part_ = part::topics;
    name_.clear();
    return next_name(family::topic);
  }
  auto place = index_.find(events_.back());
  events_.pop_back();
  if (!place)
    return place.error();
  return *place ? erase({**place}, witnessed) : std::nullopt;
}

status erasure_sweep::step_through_topic(lsn witnessed) {
  if (!names_.contains(hash_of_topic(name_)))
    return next_name(family::topic);
  std::vector<lsn> places;
  std::string key;
  encode_topic_key(key, name_, next(reached_));
  std::unique_ptr<rocksdb::Iterator> at{db_.raw().NewIterator({}, db_.at(family::topic))};
  for (at->Seek(key); at->Valid() && places.size() < places_max; at->Next()) {
    auto where = parse_topic_key(view(at->key()));
    if (!where || where->topic != name_)
      break;
    places.push_back(where->position);
  }
  if (auto failed = note_end(at->status()))
    return failed;
  if (places.empty()) {
    auto failed = erase_floor();
    return failed ? failed : next_name(family::topic);
  }
  reached_ = places.back();
  return erase(places, witnessed);
}

status erasure_sweep::erase_floor() {
  auto user = user_of_topic(name_);
  if (!user || db_.erased().user_erased_ms(*user) == 0)
    return std::nullopt;
  std::string key;
  encode_topic_key(key, name_, lsn{});
  write_batch batch{db_};
  batch.erase(family::topic, key);
  return db_.write(batch, false);
}

/// What a user did with items of everyone's: own items go with their records.
status erasure_sweep::step_through_mailbox() {
  auto erased_ms = db_.erased().user_erased_ms(name_);
  if (erased_ms == 0 || !names_.contains(hash_of_topic(user_topic(name_))))
    return next_name(family::mailbox);
  write_batch batch{db_};
  std::string key;
  encode_mailbox_key(key, name_, next(reached_));
  std::unique_ptr<rocksdb::Iterator> at{db_.raw().NewIterator({}, db_.at(family::mailbox))};
  size_t looked_at = 0;
  for (at->Seek(key); at->Valid() && looked_at < places_max; at->Next(), ++looked_at) {
    auto where = parse_mailbox_key(view(at->key()));
    if (!where || where->user != name_)
      break;
    reached_ = where->item;
    auto entry = parse_mailbox_entry(where->item, view(at->value()));
    if (entry && entry->shared && entry->changed_ms <= erased_ms)
      batch.erase(family::mailbox, view(at->key()));
  }
  if (auto failed = note_end(at->status()))
    return failed;
  if (looked_at == 0)
    return next_name(family::mailbox);
  return batch.empty() ? std::nullopt : db_.write(batch, false);
}

status erasure_sweep::next_name(family of) {
  std::unique_ptr<rocksdb::Iterator> at{db_.raw().NewIterator({}, db_.at(of))};
  at->Seek(name_ + '\x01'); // the separator is less
  if (auto failed = note_end(at->status()))
    return failed;
  reached_ = {};
  if (at->Valid()) {
    auto key = view(at->key());
    name_ = key.substr(0, key.find('\0'));
    return std::nullopt;
  }
  if (of == family::mailbox)
    return finish();
  part_ = part::mailboxes;
  name_.clear();
  return next_name(family::mailbox);
}

status erasure_sweep::finish() {
  part_ = part::nothing;
  if (auto failed = writer_.erase_kept())
    return failed;
  if (!met_damage_)
    db_.erased().set_swept(std::exchange(erasures_, {}));
  return std::nullopt;
}

status erasure_sweep::erase(const std::vector<lsn>& places, lsn witnessed) {
  auto failed = writer_.erase(places, witnessed);
  if (!failed || failed->code != errc::storage_corrupt)
    return failed;
  met_damage_ = true;
  logger::warn("something that has been erased stays on the disk, because it is damaged err=\"{}\"",
               failed->detail);
  return std::nullopt;
}

status erasure_sweep::note_end(const rocksdb::Status& x) {
  met_damage_ = met_damage_ || !x.ok();
  return db_.walked(x);
}

} // namespace tidings::storage

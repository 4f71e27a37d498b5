// What a node's newest records become after its disk was set back and it went on without them: a
// member that still has them publishes them again in its own name, and what its own log holds of
// them is taken away.

#include "storage/keys.hpp"
#include "storage/log/entry_presenter.hpp"
#include "storage/log/log_writer.hpp"
#include "storage/log/record_codec.hpp"
#include "storage/meta_names.hpp"
#include "storage/rocksdb_failure.hpp"
#include "tidings/bytes.hpp"

#include <algorithm>
#include <memory>

namespace tidings::storage {

result<std::vector<record>> log_writer::reoriginate(uint64_t node, origin_position after,
                                                    origin_position up_to) {
  auto slot = heads_.slot_of(node);
  auto is_own = slot == slot_number{0};
  if (!slot || heads_.head(*slot).at != up_to || (is_own && sequence_ != 0))
    return failure{errc::invalid_parameter, "nothing of that node is here"};
  begin();
  mailboxes_.begin(true);
  std::vector<record> again;
  decoded_entry old;
  auto now = clock_.read_now_ms();
  retention_.begin(now, clock_.delete_now_ms());
  auto first = index_.first_after(node, after);
  if (!first)
    return first.error();
  auto held = last_held(*slot, after, *first);
  if (!held)
    return held.error();
  if (auto failed = move_back(*slot, *held)) // before the copies, which say how far all nodes are
    return *db_.give_up(*failed);
  std::unique_ptr<rocksdb::Iterator> at{db_.raw().NewIterator({}, db_.at(family::log))};
  log_key begin_of_tail{first->value_or(next(end_.position))};
  for (at->Seek(slice(begin_of_tail.view())); at->Valid(); at->Next()) {
    auto place = parse_log_key(view(at->key()));
    record_head whose;
    if (!place || !decode_head(view(at->value()), whose))
      return *db_.give_up({errc::storage_corrupt, "a log entry cannot be read"});
    if (whose.slot != *slot)
      continue;
    if (!decode_entry(view(at->value()), old))
      return *db_.give_up(unreadable_entry(*place));
    if (old.origin <= *held)
      continue;
    if (is_taken_away(old)) // its place names what goes now
      take_away(*place, old, *held);
    else if (auto failed = reoriginate_one(*place, old, *held, now, again))
      return *db_.give_up(*failed);
  }
  if (!at->status().ok())
    return *db_.give_up(to_failure("cannot read the log", at->status()));
  if (end_.slot == *slot)
    end_.origin = *held; // its place says so
  else if (again.empty())
    if (auto failed = correct_newest(*slot, *held))
      return *db_.give_up(*failed);
  begins_run_ = true;
  if (auto failed = retention_.finish(batch_))
    return *db_.give_up(*failed);
  if (auto failed = commit(true))
    return *failed;
  dismiss_admitted();
  return again;
}

result<origin_position> log_writer::last_held(slot_number slot, origin_position upto,
                                              std::optional<lsn> tail) const {
  if (!tail)
    return upto;
  auto before = lsn{to_integer(*tail) - 1};
  if (before == lsn{})
    return origin_position{};
  auto value = db_.get(family::log, log_key{before}.view());
  if (!value)
    return value.error();
  decoded_entry x;
  if (!*value)
    return upto; // forgotten
  if (!decode_entry(**value, x))
    return unreadable_entry(before);
  if (x.slot == slot)
    return x.origin;
  for (auto& other : x.other_span())
    if (other.slot == slot)
      return other.at;
  return heads_.retired()->last_of(heads_.node_of(slot), x.round).value_or(origin_position{});
}

status log_writer::reoriginate_one(lsn at, const decoded_entry& x, origin_position after,
                                   int64_t now_ms, std::vector<record>& again) {
  auto is_gone =
    x.form != entry_form::record || (x.expires_at_ms != 0 && x.expires_at_ms <= now_ms);
  status failed;
  if (is_gone) {
    failed = mailboxes_.take_item(batch_, at, to_event(x));
  } else if (x.slot == 0) {
    failed = set_aside(at, x);
  } else {
    log_entry copy;
    failed = put_copy(copy, x, now_ms);
    if (!failed)
      failed = mailboxes_.move_item(batch_, at, copy.content);
    again.push_back(std::move(copy.content));
  }
  if (!failed)
    take_away(at, x, after);
  return failed;
}

status log_writer::correct_newest(slot_number slot, origin_position to) {
  log_key key{end_.position};
  auto value = db_.get(family::log, key.view());
  if (!value)
    return value.error();
  decoded_entry x;
  if (!*value || !decode_entry(**value, x) || x.body.empty())
    return std::nullopt; // nothing there says anything of other nodes
  std::vector<slot_position> others;
  for (auto& other : x.other_span())
    if (other.slot != slot)
      others.push_back(other);
  auto last = heads_.retired()->last_of(heads_.node_of(slot), x.round);
  if (last ? to != *last : to.sequence != 0)
    others.insert(std::find_if(others.begin(), others.end(),
                               [slot](const slot_position& other) { return other.slot > slot; }),
                  {slot, to});
  std::string corrected;
  auto place = place_of(x);
  place.others = others;
  encode_place(corrected, place);
  corrected += x.body;
  set_released(corrected, x.released);
  batch_.put(family::log, key.view(), corrected);
  return std::nullopt;
}

status log_writer::move_back(slot_number slot, origin_position to) {
  moved_[slot] = {heads_.node_of(slot), to, 0};
  auto last = index_.find({moved_[slot].node, to});
  if (!last)
    return last.error();
  if (!*last)
    return std::nullopt;
  auto value = db_.get(family::log, log_key{**last}.view());
  if (!value)
    return value.error();
  record_head head;
  if (*value && decode_head(**value, head))
    moved_[slot].chain = head.chain;
  return std::nullopt;
}

void log_writer::take_away(lsn at, const decoded_entry& x, origin_position after) {
  for (auto topic : x.topic_span()) {
    retention_.forget(topic);
    encode_topic_key(key_, topic, at);
    batch_.erase(family::topic, key_);
  }
  auto nothing = x;
  nothing.origin = after;
  nothing.follows = {};
  nothing.topic_count = 0;
  std::string stub;
  encode_stub(stub, entry_form::evicted, x.arrived_ms, nothing);
  batch_.put(family::log, log_key{at}.view(), stub);
  batch_.erase(family::origin, encode_origin_key({heads_.node_of(x.slot), x.origin, {}}));
}

status log_writer::set_aside(lsn at, const decoded_entry& x) {
  record copy;
  copy.node = heads_.own();
  copy.origin = x.origin;
  copy.time_ms = x.time_ms;
  copy.content = to_event(x);
  value_.clear();
  append_body(value_, copy, {{}, x.key, x.fingerprint}, 0);
  std::string key{meta::set_aside};
  append_u64(key, x.origin.incarnation);
  append_u64(key, x.origin.sequence);
  batch_.put(family::meta, key, value_);
  return mailboxes_.take_item(batch_, at, copy.content);
}

result<std::vector<record>> log_writer::append_set_aside() {
  begin();
  mailboxes_.begin(true);
  std::vector<record> again;
  decoded_entry old;
  auto now = clock_.read_now_ms();
  retention_.begin(now, clock_.delete_now_ms());
  std::unique_ptr<rocksdb::Iterator> at{db_.raw().NewIterator({}, db_.at(family::meta))};
  for (at->Seek(slice(meta::set_aside));
       at->Valid() && at->key().starts_with(slice(meta::set_aside)); at->Next()) {
    if (!decode_body(view(at->value()), old))
      return *db_.give_up({errc::storage_corrupt, "a record that was set aside cannot be read"});
    batch_.erase(family::meta, view(at->key()));
    auto left = left_of(old, heads_.own());
    if (left && !decode_body(*left, old))
      return *db_.give_up({errc::internal_error, "what is left of a record cannot be read"});
    if (old.form != entry_form::record || (old.expires_at_ms != 0 && old.expires_at_ms <= now))
      continue;
    log_entry copy;
    if (auto failed = put_copy(copy, old, now))
      return *db_.give_up(*failed);
    for (auto topic : old.topic_span())
      retention_.forget(topic);
    again.push_back(std::move(copy.content));
  }
  if (!at->status().ok())
    return *db_.give_up(to_failure("cannot read what was set aside", at->status()));
  if (auto failed = retention_.finish(batch_))
    return *db_.give_up(*failed);
  if (auto failed = batch_.empty() ? db_.sync() : commit(true))
    return *failed;
  return again;
}

status log_writer::put_copy(log_entry& copy, const decoded_entry& x, int64_t now_ms) {
  copy.content.content = to_event(x);
  copy.content.time_ms = x.time_ms; // what is erased of that time takes it along
  auto known =
    look_up(x, {0, {settings_.incarnation, sequence_ + 1}}, slot_position{x.slot, x.origin});
  if (!known)
    return known.error();
  encode_own(copy.content, x.key, x.fingerprint, now_ms, *known);
  return put(copy, x.key, x.fingerprint, *known);
}

} // namespace tidings::storage

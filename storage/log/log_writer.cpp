#include "storage/log/log_writer.hpp"

#include "storage/keys.hpp"
#include "storage/log/entry_presenter.hpp"
#include "storage/log/erased_record.hpp"
#include "storage/log/record_codec.hpp"
#include "storage/meta_names.hpp"
#include "storage/rocksdb_failure.hpp"
#include "tidings/bytes.hpp"
#include "tidings/publication.hpp"

#include <algorithm>
#include <memory>

namespace tidings::storage {

log_writer::log_writer(database& db, origin_heads& heads, const origin_index& index,
                       const guarded_clock& clock, const settings& x, const log_end& end)
  : db_(db),
    heads_(heads),
    index_(index),
    clock_(clock),
    settings_(x),
    end_(end),
    last_(to_integer(end.position)),
    retention_(db),
    mailboxes_(db, heads, index) {
  heads_.set_end(end.position);
  dismiss_admitted();
}

void log_writer::dismiss_admitted() {
  admitted_ = heads_.by_slot();
}

status log_writer::append(std::span<log_entry> entries, bool sync) {
  for (auto& x : entries)
    if (x.content.content.topics.size() > record_topics_max)
      return failure{errc::invalid_event,
                     "an event can have at most " + std::to_string(record_topics_max) + " topics"};
  try {
    if (auto failed = build(entries))
      return db_.give_up(*failed); // positions were given out
  } catch (...) {
    (void)db_.give_up({errc::internal_error, "an append was broken off"});
    throw;
  }
  return batch_.empty() ? std::nullopt : commit(sync);
}

void log_writer::begin() {
  batch_.clear();
  keys_.begin();
  told_.clear();
  imports_.begin();
  moved_ = heads_.by_slot();
  implied_ = heads_.implied();
}

status log_writer::build(std::span<log_entry> entries) {
  auto now = clock_.read_now_ms();
  begin();
  retention_.begin(now, clock_.delete_now_ms());
  auto is_foreign = [](const log_entry& x) { return !x.body.empty(); };
  mailboxes_.begin(heads_.size() > 1 || std::any_of(entries.begin(), entries.end(), is_foreign));
  decoded_entry foreign;
  for (auto& x : entries) {
    auto& content = x.content;
    if (x.ttl_ms != 0)
      content.content.expires_at_ms = now + x.ttl_ms;
    if (auto failed = mailboxes_.put_changes(batch_, x.changes))
      return failed;
    if (!x.body.empty()) {
      auto slot = heads_.slot_of(content.node);
      if (!slot || !decode_body(x.body, foreign))
        return failure{errc::storage_corrupt, "an entry of another node was not admitted"};
      auto known = look_up(foreign, {*slot, content.origin}, std::nullopt);
      if (!known)
        return known.error();
      place(*slot, content.origin, now, *known);
      value_ += x.body;
      content.position = end_.position;
      end_.chain = content.chain;
      moved_[*slot] = {content.node, content.origin, content.chain};
      if (x.is_gone)
        put_gone(content.position, foreign);
      else if (auto failed = put(x, foreign.key, foreign.fingerprint, *known))
        return failed;
      if (known->shown != lsn{}) { // nothing to deliver
        content.content.topics.assign(1, std::string{hidden_topic});
        x.retention.clear();
      }
    } else if (content.content.ephemeral) {
      content.position = end_.position;
      if (content.node == 0)
        content.node = heads_.own();
      content.origin = end_.origin;
      content.chain = end_.chain;
      content.time_ms = std::max(now, end_.arrived_ms);
      continue;
    } else {
      encode_own(content, x.key, x.fingerprint, now);
      if (auto failed = put(x, x.key, x.fingerprint))
        return failed;
    }
    if (auto failed = mailboxes_.put_raises(batch_, x.raises))
      return failed;
    for (auto& [user, item] : mailboxes_.take_dismissed())
      retention_.dismissed(user, item);
    if (auto failed = retention_.add(x, value_))
      return failed;
  }
  return retention_.finish(batch_);
}

result<std::vector<log_entry>> log_writer::admit(uint64_t node,
                                                 std::span<const std::string> bodies) {
  std::vector<log_entry> entries;
  entries.reserve(bodies.size());
  auto known = heads_.slot_of(node);
  auto head = known ? admitted_[*known] : log_head{node, {}, 0};
  decoded_entry x;
  for (auto& body : bodies) {
    if (!decode_body(body, x))
      return failure{errc::storage_corrupt, "a record of another node cannot be read"};
    auto goes_on =
      x.origin.incarnation == head.at.incarnation && x.origin.sequence == head.at.sequence + 1;
    auto begins = x.origin.incarnation > head.at.incarnation && x.origin.sequence == 1;
    if (!goes_on && !begins)
      return failure{errc::invalid_parameter, "a record of another node does not come next"};
    auto previous = begins ? 0 : head.chain;
    auto can_be_checked = x.form == entry_form::record && x.chain != 0 && (begins || previous != 0);
    if (can_be_checked && chain_of(x, body, node, previous) != x.chain)
      return failure{errc::storage_corrupt,
                     "a record of another node does not follow from the one before it"};
    head = {node, x.origin, x.chain};
    auto& entry = entries.emplace_back();
    auto left = left_of(x, node);
    entry.body = left ? *left : body;
    if (left && !decode_body(entry.body, x))
      return failure{errc::internal_error, "what is left of a record cannot be read"};
    entry.content.node = node;
    entry.content.origin = x.origin;
    entry.content.time_ms = x.time_ms;
    entry.content.chain = x.chain;
    entry.is_gone = x.form != entry_form::record;
    if (!entry.is_gone)
      entry.content.content = to_event(x);
    else if (left)
      entry.content.content.topics.assign(1, std::string{hidden_topic});
    entry.key = x.key;
    entry.fingerprint = x.fingerprint;
  }
  auto slot = slot_of(node);
  if (!slot)
    return slot.error();
  admitted_[*slot] = head;
  return entries;
}

bool log_writer::has_room(uint64_t node) const {
  auto implied = heads_.implied();
  size_t named = implied->round == 0 ? 1 : 2; // this node, and the round
  for (slot_number i = 1; i < admitted_.size(); ++i) {
    if (!implied->names(i, admitted_[i].at))
      continue;
    if (admitted_[i].node == node)
      return true;
    ++named;
  }
  return node == heads_.own() || named < cursor::components_max;
}

result<slot_number> log_writer::slot_of(uint64_t node) {
  if (!has_room(node))
    return failure{errc::invalid_parameter, "as many nodes write as a cursor can name"};
  if (auto known = heads_.slot_of(node))
    return *known;
  auto slot = heads_.size();
  // Durable before anything names it.
  if (auto failed = db_.put_number(std::string{meta::slot} + std::to_string(slot), node))
    return *failed;
  heads_.add(node);
  admitted_.push_back({node, {}, 0});
  moved_.push_back(admitted_.back());
  return slot;
}

status log_writer::retire(const retirements& x) {
  batch_.clear();
  batch_.put(family::meta, meta::retired, x.to_bytes());
  if (auto failed = db_.write(batch_, true))
    return failed;
  heads_.retire(std::make_shared<const retirements>(x));
  return std::nullopt;
}

status log_writer::append_loss() {
  begin();
  record x;
  auto now = clock_.read_now_ms();
  encode_own(x, {}, 0, now);
  decoded_entry place;
  if (!decode_entry(value_, place))
    return failure{errc::internal_error, "an entry that was just made cannot be read"};
  encode_stub(value_, entry_form::lost, now, place);
  place.expires_at_ms = now;
  put_gone(end_.position, place);
  return commit(true);
}

status log_writer::append_forgotten(const log_head& x) {
  auto slot = slot_of(x.node);
  if (!slot)
    return slot.error();
  if (x.at <= heads_.head(*slot).at)
    return db_.sync(); // it is known
  begin();
  auto now = clock_.read_now_ms();
  place(*slot, x.at, now);
  decoded_entry stub;
  stub.slot = *slot;
  stub.origin = x.at;
  stub.expires_at_ms = now;
  stub.chain = x.chain;
  stub.time_ms = stub.arrived_ms = end_.arrived_ms;
  stub.round = implied_->round;
  stub.other_count = collect_others(*slot, stub.others);
  encode_stub(value_, entry_form::expired, now, stub);
  end_.chain = x.chain;
  begins_run_ = true; // what follows in sequence does, but what came before does not
  moved_[*slot] = admitted_[*slot] = x;
  put_gone(end_.position, stub);
  return commit(true);
}

result<bool> log_writer::trim(const std::string& topic, const topic_retention& bound) {
  begin();
  retention_.begin(clock_.read_now_ms(), clock_.delete_now_ms());
  auto done = retention_.trim(topic, bound, batch_);
  if (done && !batch_.empty())
    if (auto failed = db_.write(batch_, false))
      return *failed;
  return done;
}

void log_writer::encode_own(record& x, std::string_view key, uint64_t fingerprint, int64_t now_ms,
                            const known_publish& known) {
  auto previous = sequence_ == 0 ? 0 : chain_;
  x.node = heads_.own();
  x.origin = {settings_.incarnation, ++sequence_};
  if (x.time_ms == 0)
    x.time_ms = std::max({now_ms, end_.arrived_ms, db_.erased().least_time_ms(now_ms)});
  place(0, x.origin, now_ms, known);
  x.position = end_.position;
  append_body(value_, x, {moved_[0].at, key, fingerprint}, previous);
  end_.chain = chain_ = x.chain;
  moved_[0] = {x.node, x.origin, x.chain};
}

void log_writer::place(slot_number slot, origin_position at, int64_t now_ms,
                       const known_publish& known) {
  auto goes_on = !begins_run_ && end_.slot == slot && end_.origin.incarnation == at.incarnation
                 && end_.origin.sequence + 1 == at.sequence;
  begins_run_ = false;
  end_.position = next(end_.position);
  end_.slot = slot;
  end_.origin = at;
  end_.arrived_ms = std::max(now_ms, end_.arrived_ms);
  if (!goes_on) {
    origin_run run{heads_.node_of(slot), at, end_.position};
    batch_.put(family::origin, encode_origin_key(run), encode_origin_value(run));
  }
  std::array<slot_position, others_max> others;
  auto n = collect_others(slot, others);
  entry_place entry{slot, end_.arrived_ms, {others.data(), n}, implied_->round};
  entry.twins = known.twins;
  entry.is_hidden = known.shown != lsn{};
  encode_place(value_, entry);
}

size_t log_writer::collect_others(slot_number than,
                                  std::array<slot_position, others_max>& out) const {
  size_t n = 0;
  for (slot_number i = 0; i < moved_.size() && n < out.size(); ++i)
    if (i != than && implied_->names(i, moved_[i].at))
      out[n++] = {i, moved_[i].at};
  return n;
}

status log_writer::put(const log_entry& x, std::string_view key, uint64_t fingerprint,
                       const known_publish& known) {
  auto& content = x.content.content;
  auto position = x.content.position;
  batch_.put(family::log, log_key{position}.view(), value_);
  if (known.shown != lsn{})
    return mailboxes_.put_hidden(batch_, x.content, known.shown);
  if (is_about_erasures(content))
    told_.push_back(x.content);
  std::string entry;
  encode_topic_entry(entry, {content.expires_at_ms, payload_bytes(content)});
  for (auto& topic : content.topics) {
    encode_topic_key(key_, topic, position);
    batch_.put(family::topic, key_, entry);
  }
  if (auto failed = mailboxes_.put_item(batch_, x.content))
    return failed;
  if (key.empty() || known.keeps_answer)
    return std::nullopt;
  auto is_imported = key.starts_with(imported_keys); // its time may be long ago
  auto begin_ms = x.body.empty() || is_imported ? end_.arrived_ms : x.content.time_ms;
  idempotency_entry made{begin_ms + settings_.idempotency_window_ms,
                         heads_.slot_of(x.content.node).value_or(0),
                         position,
                         x.content.origin,
                         x.content.time_ms,
                         fingerprint};
  if (is_imported && imports_.goes_on_with(key))
    return keys_.put_last(key, made);
  if (is_imported)
    if (auto failed = keys_.put(node_of_imported(key), made)) // the mark lasts as long
      return failed;
  return keys_.put(key, made);
}

/// Used by two nodes: who asks here goes on getting the answer given here, and who reads here gets
/// that record only.
result<known_publish> log_writer::look_up(const decoded_entry& x, slot_position at,
                                          std::optional<slot_position> before) {
  known_publish found;
  if (before)
    found.twins.assign(x.twin_span().begin(), x.twin_span().end());
  if (!x.has_key)
    return found;
  auto known = keys_.find(x.key);
  if (!known)
    return known.error();
  auto& first = *known;
  auto is_itself = first && before && first->slot == before->slot && first->origin == before->at;
  if (!first || is_itself || first->expires_at_ms <= x.time_ms)
    return found;
  auto value = retention_.current(first->position);
  if (!value)
    return value.error();
  decoded_entry shown;
  shown.is_chained = false;
  if (*value && !decode_entry(**value, shown))
    return unreadable_entry(first->position);
  if (*value && is_taken_away(shown))
    return found;
  found.keeps_answer = true;
  auto is_later_use = x.time_ms + settings_.idempotency_window_ms <= first->time_ms;
  if (first->fingerprint != x.fingerprint || is_later_use)
    return found;
  found.shown = first->position;
  found.twins.assign(1, {first->slot, first->origin});
  if (!shown.is_chained || shown.twin_count == twins_max)
    return found; // forgotten, or nothing can be added
  std::vector<slot_position> twins{shown.twin_span().begin(), shown.twin_span().end()};
  twins.push_back(at);
  auto place = place_of(shown);
  place.twins = twins;
  std::string named;
  encode_place(named, place);
  set_released(named, shown.released);
  named += shown.body;
  **value = std::move(named);
  return found;
}

void log_writer::put_gone(lsn at, const decoded_entry& x) {
  batch_.put(family::log, log_key{at}.view(), value_);
  std::string entry;
  encode_topic_entry(entry, {x.expires_at_ms, 0});
  auto list = [&](std::string_view topic) {
    encode_topic_key(key_, topic, at);
    batch_.put(family::topic, key_, entry);
  };
  for (auto topic : x.topic_span())
    list(topic);
  if (x.topic_count == 0)
    list(everyone); // of all topics: in the index under the name that no topic has
}

status log_writer::commit(bool sync) {
  keys_.finish();
  if (auto failed = db_.write(batch_, sync))
    return failed;
  heads_.move_all(moved_, end_.position);
  admitted_[0] = std::max(admitted_[0], moved_[0], [](auto& x, auto& y) { return x.at < y.at; });
  mailboxes_.committed();
  for (auto& x : told_)
    db_.erased().learn(x, end_.arrived_ms);
  last_.store(to_integer(end_.position), std::memory_order_release);
  return std::nullopt;
}

} // namespace tidings::storage

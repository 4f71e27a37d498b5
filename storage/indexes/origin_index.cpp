#include "storage/indexes/origin_index.hpp"

#include "storage/indexes/index_walk.hpp"
#include "storage/keys.hpp"
#include "storage/log/entry_presenter.hpp"
#include "storage/log/log_damage.hpp"
#include "storage/rocksdb_failure.hpp"
#include "storage/write_batch.hpp"

#include <algorithm>
#include <memory>
#include <string>

namespace tidings::storage {

namespace {

/// A walk through the index.
class run_walk {
public:
  explicit run_walk(const database& db) : at_(db.raw().NewIterator({}, db.at(family::origin))) {
    // nop
  }

  /// The last entry at or before a position.
  std::optional<origin_run> at_or_before(uint64_t node, origin_position at) {
    at_->SeekForPrev(encode_origin_key({node, at, {}}));
    return current(node);
  }

  /// The first entry at or behind a position.
  std::optional<origin_run> at_or_after(uint64_t node, origin_position at) {
    at_->Seek(encode_origin_key({node, at, {}}));
    return current(node);
  }

  status failed() const {
    if (!at_->status().ok())
      return to_failure("cannot read the origin index", at_->status());
    return unreadable_ ? status{unreadable_index("origin")} : std::nullopt;
  }

private:
  std::optional<origin_run> current(uint64_t node) {
    if (!at_->Valid())
      return std::nullopt;
    auto run = parse_origin(view(at_->key()), view(at_->value()));
    unreadable_ = unreadable_ || !run;
    return run && run->node == node ? run : std::nullopt;
  }

  std::unique_ptr<rocksdb::Iterator> at_;
  bool unreadable_ = false;
};

} // namespace

result<bool> origin_index::holds(lsn place, const event_id& x) const {
  auto value = db_.get(family::log, log_key{place}.view());
  if (!value && value.error().code == errc::storage_corrupt) {
    // As far as anybody can tell; who reads on from there is told what is damaged.
    if (heads_.size() != 1)
      return x.at <= heads_.head(heads_.slot_of(x.node).value_or(0)).at;
    auto own = own_at(place);
    return own ? result<bool>{*own && **own == x} : own.error();
  }
  if (!value)
    return value.error();
  if (!*value)
    return place <= forgotten_.persisted(); // nobody can tell any more
  decoded_entry entry;
  if (!decode_entry(**value, entry))
    return unreadable_entry(place);
  return entry.origin == x.at && heads_.node_of(entry.slot) == x.node && !is_taken_away(entry);
}

result<std::optional<lsn>> origin_index::find(const event_id& x) const {
  using answer = std::optional<lsn>;
  run_walk walk{db_};
  auto run = walk.at_or_before(x.node, x.at);
  if (auto failed = walk.failed())
    return *failed;
  if (!run || run->from.incarnation != x.at.incarnation)
    return answer{};
  lsn place{to_integer(run->position) + (x.at.sequence - run->from.sequence)};
  auto there = holds(place, x);
  if (!there)
    return there.error();
  return *there ? answer{place} : answer{};
}

result<std::optional<lsn>> origin_index::find_shown(const event_id& x) const {
  auto place = find(x);
  if (!place || !*place || heads_.size() == 1)
    return place;
  auto value = db_.find(family::log, log_key{**place}.view());
  if (!value)
    return value.error();
  decoded_entry entry;
  if (!*value || !decode_entry(**value, entry) || !entry.is_hidden || entry.twin_count == 0)
    return place;
  auto& shown = entry.twins.front();
  return find({heads_.node_of(shown.slot), shown.at});
}

result<std::optional<lsn>> origin_index::first_after(uint64_t node, origin_position at) const {
  using answer = std::optional<lsn>;
  auto wanted = at;
  if (++wanted.sequence == 0)
    ++wanted.incarnation;
  auto exact = find({node, wanted});
  if (!exact)
    return exact.error();
  if (*exact && **exact > forgotten_.persisted())
    return exact;
  run_walk walk{db_};
  auto run = walk.at_or_after(node, wanted);
  if (auto failed = walk.failed())
    return *failed;
  if (!*exact)
    return run ? answer{run->position} : answer{};
  // Whether it was there nobody can tell any more; but the next that is says what it follows.
  if (run) {
    auto value = db_.find(family::log, log_key{run->position}.view());
    if (!value)
      return value.error();
    decoded_entry entry;
    if (*value && decode_entry(**value, entry) && entry.follows == at && at.sequence != 0)
      return answer{run->position};
  }
  return exact;
}

result<cursor> origin_index::cursor_at(lsn x) const {
  auto end = heads_.end();
  if (x >= end.position)
    return end.at;
  if (x == lsn{})
    return cursor{heads_.own(), {}};
  std::unique_ptr<rocksdb::Iterator> at{db_.raw().NewIterator({}, db_.at(family::log))};
  log_key key{x};
  at->Seek(slice(key.view()));
  if (is_damage(at->status()))
    return cursor_at_damage(x);
  if (!at->Valid()) {
    if (!at->status().ok())
      return to_failure("cannot read the log", at->status());
    return end.at;
  }
  auto place = parse_log_key(view(at->key())).value_or(lsn{});
  decoded_entry entry;
  if (!decode_entry(view(at->value()), entry))
    return unreadable_entry(place);
  // If that one is forgotten: just before the first that is not.
  return place == x ? to_cursor(entry, heads_) : to_cursor_before(entry, heads_);
}

result<cursor> origin_index::cursor_at_damage(lsn x) const {
  auto value = db_.get(family::log, log_key{x}.view());
  decoded_entry entry;
  if (value && *value && decode_entry(**value, entry))
    return to_cursor(entry, heads_);
  if (heads_.size() == 1) {
    auto own = own_at(x);
    if (!own)
      return own.error();
    if (*own)
      return cursor{(*own)->node, (*own)->at};
  }
  auto damage = find_end_of_damage(db_, heads_, x);
  return damage ? result<cursor>{std::move(damage->before)} : damage.error();
}

result<std::optional<event_id>> origin_index::own_at(lsn x) const {
  using answer = std::optional<event_id>;
  run_walk walk{db_};
  std::optional<origin_run> last;
  auto from = origin_position{};
  for (auto run = walk.at_or_after(heads_.own(), from); run && run->position <= x;
       run = walk.at_or_after(heads_.own(), from)) {
    from = {run->from.incarnation, run->from.sequence + 1};
    last = run;
  }
  if (auto failed = walk.failed())
    return *failed;
  if (!last)
    return answer{};
  auto sequence = last->from.sequence + to_integer(x) - to_integer(last->position);
  return answer{{heads_.own(), {last->from.incarnation, sequence}}};
}

result<resolved_cursor> origin_index::resolve(const cursor& x, uint64_t current, lsn last) const {
  auto heads = heads_.all();
  auto retired = heads_.retired(); // what the cursor leaves out
  auto is_known = [&](const log_head& head) { return x.find(head.node).has_value(); };
  auto is_other = [&](const log_head& head) { return head.node != heads_.own(); };
  auto known = x.find(heads_.own()).has_value() || std::any_of(heads.begin(), heads.end(), is_known)
               || (retirements::round_of(x) != 0 && !retired->rounds().empty())
               // A new member has yet to receive what the reader has seen.
               || (is_member_ && std::none_of(heads.begin(), heads.end(), is_other));
  auto own = retired->find(x, heads_.own());
  auto own_head = heads_.head(0).at;
  // A sequence that this very process has not given out is no id of ours.
  auto is_invented = own.incarnation > current
                     || (own.incarnation == current && own.sequence != 0
                         && (own_head.incarnation != current || own.sequence > own_head.sequence));
  if (!known || is_invented)
    return resolved_cursor{last, gap_reason::unknown_cursor, false};
  resolved_cursor found;
  found.after = last;
  if (own.sequence != 0 && own > own_head)
    found.gap = gap_reason::lost;
  for (auto& head : heads) {
    auto wanted = retired->find(x, head.node);
    if (wanted >= head.at) {
      found.overlaps = found.overlaps || wanted > head.at;
      continue;
    }
    auto next_one = first_after(head.node, wanted);
    if (!next_one)
      return next_one.error();
    auto before = *next_one ? lsn{to_integer(**next_one) - 1} : last;
    if (wanted.sequence != 0) {
      auto there = find({head.node, wanted});
      if (!there)
        return there.error();
      auto next_id = *next_one ? id_at(**next_one) : result<std::optional<event_id>>{std::nullopt};
      if (!next_id)
        return next_id.error();
      // Where a part has been forgotten on the way between nodes, its place says so itself.
      auto is_passed_over = *next_id && (*next_id)->at.incarnation == wanted.incarnation;
      if (!*there && !is_passed_over)
        found.gap = gap_reason::lost;
    }
    found.after = std::min(found.after, before);
  }
  auto names_others = std::any_of(x.components().begin(), x.components().end(),
                                  [&](auto& part) { return part.node != heads_.own(); });
  found.overlaps = found.overlaps || heads.size() > 1 || names_others;
  if (found.after < forgotten_.persisted())
    found.gap = gap_reason::expired;
  return found;
}

result<std::optional<event_id>> origin_index::id_at(lsn x) const {
  using answer = std::optional<event_id>;
  auto value = db_.get(family::log, log_key{x}.view());
  if (!value && value.error().code == errc::storage_corrupt)
    return heads_.size() == 1 ? own_at(x) : answer{};
  if (!value)
    return value.error();
  if (!*value)
    return answer{};
  decoded_entry entry;
  if (!decode_entry(**value, entry))
    return unreadable_entry(x);
  if (is_taken_away(entry))
    return answer{};
  return answer{{heads_.node_of(entry.slot), entry.origin}};
}

result<bool> origin_index::holds_any(uint64_t node, lsn from, lsn end) const {
  auto slot = heads_.slot_of(node);
  std::unique_ptr<rocksdb::Iterator> at{db_.raw().NewIterator({}, db_.at(family::log))};
  log_key key{from};
  for (at->Seek(slice(key.view())); at->Valid(); at->Next()) {
    auto place = parse_log_key(view(at->key())).value_or(end);
    if (place >= end)
      break;
    record_head head;
    if (!decode_head(view(at->value()), head))
      return unreadable_entry(place);
    if (head.slot == slot)
      return true;
  }
  if (is_damage(at->status()))
    return true; // nobody can tell
  if (!at->status().ok())
    return to_failure("cannot read the log", at->status());
  return false;
}

status origin_index::forget() {
  auto floor = forgotten_.persisted();
  if (floor == lsn{})
    return std::nullopt;
  write_batch batch{db_};
  std::unique_ptr<rocksdb::Iterator> at{db_.raw().NewIterator({}, db_.at(family::origin))};
  std::optional<origin_run> before;
  for (at->SeekToFirst(); at->Valid(); at->Next()) {
    auto run = parse_origin(view(at->key()), view(at->value()));
    if (!run)
      return unreadable_index("origin");
    auto leads_on = before && before->from.sequence == 1; // to what is never forgotten
    if (before && !leads_on && before->node == run->node && run->position <= floor) {
      auto leads_to_some = holds_any(before->node, before->position, run->position);
      if (!leads_to_some)
        return leads_to_some.error();
      if (!*leads_to_some)
        batch.erase(family::origin, encode_origin_key(*before));
    }
    before = run;
  }
  if (!at->status().ok())
    return to_failure("cannot read the origin index", at->status());
  if (batch.empty())
    return std::nullopt;
  // Not by the log's writer: nothing that it writes depends on it.
  rocksdb::WriteOptions options;
  if (auto s = db_.raw().Write(options, &batch.finish()); !s.ok())
    return to_failure("cannot shorten the origin index", s);
  return std::nullopt;
}

} // namespace tidings::storage

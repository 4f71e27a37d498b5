#include "storage/log/store_reader.hpp"

#include "storage/indexes/topic_merge.hpp"
#include "storage/keys.hpp"
#include "storage/log/entry_presenter.hpp"
#include "storage/log/erased_record.hpp"
#include "storage/log/log_damage.hpp"
#include "storage/mailbox/dismissals.hpp"
#include "storage/rocksdb_failure.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <vector>

namespace tidings::storage {

namespace {

/// How many records are in memory at once when they are read by position.
constexpr size_t records_at_once = 32;

/// The bounds of a walk through the log, where the iterator can point to them.
class log_bounds {
public:
  log_bounds(lsn after, lsn until)
    : options_(passing_by(after, until)),
      first_(next(after)),
      end_(next(until)),
      lower_(slice(first_.view())),
      upper_(slice(end_.view())) {
    // nop
  }

  log_bounds(const log_bounds&) = delete;
  log_bounds& operator=(const log_bounds&) = delete;

  rocksdb::ReadOptions options(const rocksdb::Snapshot* moment) const {
    auto x = options_;
    x.snapshot = moment;
    x.iterate_lower_bound = &lower_;
    x.iterate_upper_bound = &upper_;
    return x;
  }

private:
  rocksdb::ReadOptions options_;
  log_key first_;
  log_key end_;
  rocksdb::Slice lower_;
  rocksdb::Slice upper_;
};

/// Positions `(after, until]` of the log, in either direction.
class log_walk {
public:
  log_walk(const database& db, const read_request& what, const rocksdb::Snapshot* moment)
    : bounds_(what.after, what.until),
      reverse_(what.reverse),
      at_(db.raw().NewIterator(bounds_.options(moment), db.at(family::log))) {
    // nop
  }

  void begin() {
    if (reverse_)
      at_->SeekToLast();
    else
      at_->SeekToFirst();
  }

  /// Moves to a position further on. Near ones are reached by steps, which are cheaper.
  /// @returns whether there is an entry at just this position
  bool move_to(lsn x) {
    constexpr uint64_t near = 16;
    if (at_->Valid()) {
      auto here = to_integer(position());
      auto there = to_integer(x);
      auto distance = reverse_ ? here - there : there - here;
      for (uint64_t i = 0; i < distance && distance <= near && at_->Valid() && is_before(x); ++i)
        advance();
    }
    if (!at_->Valid() || is_before(x)) {
      log_key key{x};
      if (reverse_)
        at_->SeekForPrev(slice(key.view()));
      else
        at_->Seek(slice(key.view()));
    }
    return at_->Valid() && position() == x;
  }

  bool valid() const {
    return at_->Valid();
  }

  void advance() {
    if (reverse_)
      at_->Prev();
    else
      at_->Next();
  }

  /// 0 for a key that is none of ours.
  lsn position() const {
    return parse_log_key(view(at_->key())).value_or(lsn{});
  }

  std::string_view value() const {
    return view(at_->value());
  }

  rocksdb::Status status() const {
    return at_->status();
  }

private:
  bool is_before(lsn x) const {
    return reverse_ ? position() > x : position() < x;
  }

  log_bounds bounds_;
  bool reverse_;
  std::unique_ptr<rocksdb::Iterator> at_;
};

/// Everything of the request has been shown.
read_outcome at_end(const read_request& what) {
  return {what.reverse ? next(what.after) : what.until, true};
}

/// Everything before (in the direction of the read) a position has been shown.
read_outcome stopped_at(const read_request& what, lsn x) {
  return {what.reverse ? next(x) : lsn{to_integer(x) - 1}, false};
}

/// Whether the topic index is likely to be cheaper than looking at every position.
bool prefers_topics(const read_request& what) {
  if (!what.who->is_exact())
    return false;
  constexpr uint64_t positions_per_topic = 64;
  constexpr uint64_t positions_at_least = 256;
  auto distance = to_integer(what.until) - to_integer(what.after);
  return distance > positions_at_least + positions_per_topic * what.who->topics().size();
}

} // namespace

result<read_outcome> store_reader::read(const read_request& what, record_visitor& to, lsn last,
                                        path by) const {
  auto bounded = what;
  bounded.until = std::min(what.until, last);
  if (bounded.until <= what.after)
    return read_outcome{what.reverse ? next(what.after) : what.after, true};
  if (by == path::topics || (by == path::automatic && prefers_topics(bounded))) {
    auto answer = walk_topics(bounded, to);
    if (!answer)
      return answer.error();
    if (*answer)
      return **answer;
  }
  return scan(bounded, to);
}

result<read_outcome> store_reader::scan(const read_request& what, record_visitor& to) const {
  auto settled = db_.erased().settled();
  dismissals hidden{db_, mailboxes_, what};
  entry_presenter presenter{what,   heads_, db_.erased(), settled, forgotten_.persisted(),
                            hidden, to};
  log_walk walk{db_, what, hidden.moment()};
  walk.begin();
  auto reached = what.reverse ? next(what.until) : what.after;
  auto is_next = [&](lsn x) {
    return x == (what.reverse ? lsn{to_integer(reached) - 1} : next(reached));
  };
  for (size_t looked_at = 0; walk.valid(); walk.advance(), ++looked_at) {
    auto position = walk.position();
    if (!is_next(position) && has_lost_some(reached, position))
      break;
    if (looked_at == what.scan_max)
      return stopped_at(what, position);
    auto seen = presenter.show(position, walk.value());
    if (seen == entry_presenter::outcome::failed)
      return presenter.why();
    if (seen == entry_presenter::outcome::stop)
      return stopped_at(what, position);
    reached = position;
  }
  auto x = walk.status();
  if (x.ok() && !walk.valid()
      && !has_lost_some(reached, what.reverse ? what.after : next(what.until)))
    return at_end(what);
  if (!x.ok() && !is_damage(x))
    return to_failure("cannot read the log", x);
  return read_one_by_one(what, what.reverse ? lsn{to_integer(reached) - 1} : next(reached),
                         presenter, to);
}

result<read_outcome> store_reader::read_one_by_one(const read_request& what, lsn from,
                                                   entry_presenter& presenter,
                                                   record_visitor& to) const {
  constexpr int positions_max = 1024; // then the walk is tried again
  auto position = from;
  for (int i = 0; i < positions_max; ++i) {
    if (position > what.until || position <= what.after)
      return at_end(what);
    auto value = db_.get(family::log, log_key{position}.view());
    if (!value && value.error().code != errc::storage_corrupt)
      return value.error();
    auto is_lost = !value || (!*value && position > forgotten_.persisted());
    if (value && *value) {
      auto seen = presenter.show(position, **value);
      if (seen == entry_presenter::outcome::failed)
        return presenter.why();
      if (seen == entry_presenter::outcome::stop)
        return stopped_at(what, position);
    }
    if (is_lost && !what.reverse) {
      auto behind = tell_damage(position, to);
      if (!behind)
        return behind.error();
      position = *behind;
    } else {
      position = what.reverse ? lsn{to_integer(position) - 1} : next(position);
    }
  }
  return position > what.until || position <= what.after ? at_end(what)
                                                         : stopped_at(what, position);
}

bool store_reader::has_lost_some(lsn one, lsn other) const {
  auto [below, above] = std::minmax(one, other);
  return next(std::max(below, forgotten_.persisted())) < above;
}

result<lsn> store_reader::tell_damage(lsn damaged, record_visitor& to) const {
  auto end = find_end_of_damage(db_, heads_, damaged);
  if (!end)
    return end.error();
  db_.damage().report("the log cannot be read right before position "
                      + std::to_string(to_integer(end->next)) + ", readers are told of a gap");
  to.on_missing({lsn{to_integer(end->next) - 1}, &end->before, gap_reason::lost, {}});
  return end->next;
}

result<std::optional<read_outcome>> store_reader::walk_topics(const read_request& what,
                                                              record_visitor& to) const {
  using answer = std::optional<read_outcome>;
  auto settled = db_.erased().settled();
  // The index first: what the log then shows is at least as new, and knows what went meanwhile.
  topic_merge merge{db_, what.who->topics(), what.after, what.until, what.reverse};
  if (auto failed = merge.failed())
    return failed->code == errc::storage_corrupt ? result<answer>{answer{}} : *failed;
  if (!merge.can_answer())
    return answer{};
  dismissals hidden{db_, mailboxes_, what};
  entry_presenter presenter{what,   heads_, db_.erased(), settled, forgotten_.persisted(),
                            hidden, to};
  log_walk walk{db_, what, hidden.moment()};
  // Where the index is damaged the walk ends behind what was shown. If that is nothing, the log
  // itself is asked.
  auto reached = answer{};
  auto lost_before = lsn{};
  for (size_t looked_at = 0; merge.valid(); merge.advance(), ++looked_at) {
    auto position = merge.position();
    if (auto failed = merge.failed())
      return failed->code == errc::storage_corrupt ? result<answer>{reached} : *failed;
    if (looked_at == what.scan_max)
      return answer{stopped_at(what, position)};
    if (position < lost_before)
      continue;
    auto is_there = walk.move_to(position);
    std::optional<std::string> alone; // what was asked for by itself
    if (!is_there && (walk.status().ok() || is_damage(walk.status()))) {
      auto value = db_.get(family::log, log_key{position}.view());
      if (!value && value.error().code != errc::storage_corrupt)
        return value.error();
      if (value && !*value && position <= forgotten_.persisted())
        continue; // the log has forgotten it, the index has not yet
      if (!value || !*value) {
        auto behind = what.reverse ? result<lsn>{lsn{}} : tell_damage(position, to);
        if (!behind)
          return behind.error();
        lost_before = *behind;
        continue;
      }
      alone = std::move(*value);
    } else if (!is_there) {
      break;
    }
    auto seen = presenter.show(position, alone ? std::string_view{*alone} : walk.value());
    if (seen == entry_presenter::outcome::failed)
      return presenter.why();
    if (seen == entry_presenter::outcome::stop)
      return answer{stopped_at(what, position)};
    reached = read_outcome{position, false};
  }
  if (auto failed = merge.failed())
    return failed->code == errc::storage_corrupt ? result<answer>{reached} : *failed;
  if (auto x = walk.status(); !x.ok() && !is_damage(x))
    return to_failure("cannot read the log", x);
  return answer{at_end(what)};
}

status store_reader::read_records(std::span<const lsn> positions, int64_t now_ms,
                                  record_visitor& to, lsn last) const {
  auto settled = db_.erased().settled();
  std::vector<log_key> keys;
  std::vector<rocksdb::Slice> slices;
  std::array<rocksdb::PinnableSlice, records_at_once> values;
  std::array<rocksdb::Status, records_at_once> found;
  decoded_entry entry;
  while (!positions.empty()) {
    auto piece = positions.first(std::min(positions.size(), records_at_once));
    positions = positions.subspan(piece.size());
    keys.clear();
    slices.clear();
    for (auto& x : values)
      x.Reset();
    keys.reserve(piece.size()); // the slices point into them
    for (auto position : piece)
      slices.push_back(slice(keys.emplace_back(position).view()));
    db_.raw().MultiGet({}, db_.at(family::log), slices.size(), slices.data(), values.data(),
                       found.data());
    for (size_t i = 0; i < piece.size(); ++i) {
      if (found[i].IsNotFound() || is_damage(found[i]) || piece[i] > last)
        continue; // one that is damaged must not hide the others
      if (!found[i].ok())
        return to_failure("cannot read the log", found[i]);
      if (!decode_entry(view(values[i]), entry))
        return unreadable_entry(piece[i]);
      auto is_there = entry.form == entry_form::record && !entry.is_hidden
                      && (entry.expires_at_ms == 0 || entry.expires_at_ms > now_ms);
      if (!is_there || is_being_erased(entry, settled))
        continue;
      auto at = to_cursor(entry, heads_);
      if (!to.on_record(to_view(piece[i], entry, at, heads_.node_of(entry.slot))))
        return std::nullopt;
    }
  }
  return std::nullopt;
}

/// Whether no topic will hold it any more, as soon as the log has been searched.
bool store_reader::is_being_erased(const decoded_entry& x, uint64_t settled) const {
  auto& erased = db_.erased();
  return erased.is_hiding(settled)
         && (x.released | erased_part(erased, x, heads_.node_of(x.slot)).taken) == all_topics(x);
}

result<lsn> store_reader::before_time(int64_t unix_ms, lsn last) const {
  std::unique_ptr<rocksdb::Iterator> at{db_.raw().NewIterator({}, db_.at(family::log))};
  auto before = lsn{};    // known to be older, or nothing
  auto candidates = last; // nothing above is older
  while (before < candidates) {
    auto distance = to_integer(candidates) - to_integer(before);
    auto middle = lsn{to_integer(before) + (distance + 1) / 2};
    log_key key{middle};
    at->Seek(slice(key.view()));
    if (is_damage(at->status())) {
      auto behind = find_end_of_damage(db_, heads_, lsn{to_integer(middle) - 1});
      if (!behind)
        return behind.error();
      if (behind->next <= candidates && behind->arrived_ms < unix_ms)
        before = behind->next;
      else
        candidates = lsn{to_integer(middle) - 1};
      continue;
    }
    if (!at->Valid()) {
      if (!at->status().ok())
        return to_failure("cannot read the log", at->status());
      candidates = lsn{to_integer(middle) - 1}; // the newest entries are never forgotten
      continue;
    }
    auto position = parse_log_key(view(at->key())).value_or(lsn{});
    record_head head;
    if (!decode_head(view(at->value()), head))
      return unreadable_entry(position);
    if (position <= candidates && head.arrived_ms < unix_ms)
      before = position;
    else
      candidates = lsn{to_integer(middle) - 1};
  }
  return before;
}

lsn store_reader::first(lsn last) const {
  std::unique_ptr<rocksdb::Iterator> at{db_.raw().NewIterator({}, db_.at(family::log))};
  at->SeekToFirst();
  if (at->Valid())
    return parse_log_key(view(at->key())).value_or(next(last));
  return next(last);
}

} // namespace tidings::storage

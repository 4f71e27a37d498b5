#include "storage/indexes/index_walk.hpp"

#include "storage/keys.hpp"
#include "storage/log/closest.hpp"
#include "storage/rocksdb_failure.hpp"

#include <limits>

namespace tidings::storage {

namespace {

constexpr lsn highest{std::numeric_limits<uint64_t>::max()};

} // namespace

index_walk::index_walk(const database& db, family of,
                       void (*encode)(std::string&, std::string_view, lsn), std::string_view name,
                       lsn from, direction to)
  : db_(db), encode_(encode), name_(name), to_(to), reached_(from) {
  encode(first_, name, lsn{});
  encode(last_, name, highest);
  lower_ = first_;
  upper_ = last_;
  rocksdb::ReadOptions options;
  options.iterate_lower_bound = &lower_;
  options.iterate_upper_bound = &upper_;
  at_.reset(db.raw().NewIterator(options, db.at(of)));
  seek(from);
  pass_damage();
}

void index_walk::advance() {
  constexpr size_t position_bytes = 8; // at the end of each key
  reached_ = lsn{parse_number(key().substr(key().size() - position_bytes)).value_or(0)};
  if (to_ == direction::older)
    at_->Prev();
  else
    at_->Next();
  pass_damage();
}

void index_walk::seek(lsn x) {
  encode_(key_, name_, x);
  if (to_ == direction::older)
    at_->SeekForPrev(key_);
  else
    at_->Seek(key_);
}

void index_walk::pass_damage() {
  if (at_->Valid() || at_->status().ok() || !is_damage(at_->status()))
    return;
  db_.damage().report(at_->status().ToString());
  auto from = to_integer(reached_);
  auto is_older = to_ == direction::older;
  auto go = [&](uint64_t distance) {
    seek(lsn{is_older ? from - distance : from + distance});
    return at_->status().ok();
  };
  auto limit = is_older ? from : to_integer(highest) - from;
  auto there = closest(limit, go);
  ended_ = there >= limit || !go(there);
}

status index_walk::failed() const {
  if (ended_ || at_->status().ok())
    return std::nullopt;
  return to_failure("cannot read an index", at_->status());
}

} // namespace tidings::storage

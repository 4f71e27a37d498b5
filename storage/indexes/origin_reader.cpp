// The records of one node in their own order, as other nodes fetch them.

#include "storage/indexes/origin_index.hpp"
#include "storage/keys.hpp"
#include "storage/log/entry_presenter.hpp"
#include "storage/log/erased_record.hpp"
#include "storage/log/record_codec.hpp"
#include "storage/rocksdb_failure.hpp"

#include <memory>
#include <string>

namespace tidings::storage {

namespace {

/// What travels of an entry; entries of old versions are put into the form of today, unchained.
std::string travelling_body(const decoded_entry& x, uint64_t node) {
  if (!x.body.empty())
    return std::string{x.body};
  if (x.form == entry_form::record)
    return body_without(x, node, 0);
  std::string bytes;
  encode_stub(bytes, x.form, x.expires_at_ms, x);
  decoded_entry stub;
  if (!decode_entry(bytes, stub))
    return {};
  std::string body{stub.body};
  set_unchained(body);
  return body;
}

} // namespace

result<origin_chunk> origin_index::read(uint64_t node, origin_position after, origin_position up_to,
                                        size_t bytes_max, lsn last) const {
  /// How many records of other nodes are passed by before the index is asked again.
  constexpr size_t strangers_max = 64;
  origin_chunk chunk;
  auto slot = heads_.slot_of(node);
  auto head = slot ? heads_.head(*slot) : log_head{};
  auto reached = after;
  size_t bytes = 0;
  decoded_entry entry;
  auto ended = false;
  while (!ended && reached < head.at) {
    auto from = first_after(node, reached);
    if (!from)
      return from.error();
    if (!*from || **from > last)
      break;
    std::unique_ptr<rocksdb::Iterator> at{db_.raw().NewIterator({}, db_.at(family::log))};
    log_key key{**from};
    size_t strangers = 0;
    auto moved = false;
    for (at->Seek(slice(key.view())); at->Valid() && (strangers < strangers_max || !moved);
         at->Next()) {
      auto place = parse_log_key(view(at->key())).value_or(next(last));
      if (place > last) {
        ended = true;
        break;
      }
      record_head whose;
      if (!decode_head(view(at->value()), whose))
        return unreadable_entry(place);
      if (whose.slot != *slot) {
        ++strangers;
        continue;
      }
      if (!decode_entry(view(at->value()), entry))
        return unreadable_entry(place);
      if (entry.origin <= reached || is_taken_away(entry))
        continue;
      if (entry.origin > up_to)
        return chunk;
      auto follows = entry.origin.sequence == 1
                       ? entry.follows
                       : origin_position{entry.origin.incarnation, entry.origin.sequence - 1};
      if (entry.origin.sequence == 1 && (!entry.is_chained || entry.chain == 0))
        follows = reached; // the versions before did not say
      // If it follows on less, who asks has a tail that the node went on without.
      if (follows > reached) {
        if (!chunk.records.empty())
          return chunk; // what was before it is told of next time
        chunk.forgotten = log_head{node, follows, 0};
      }
      auto body = travelling_body(entry, node);
      if (bytes != 0 && bytes + body.size() > bytes_max)
        return chunk;
      bytes += body.size();
      strangers = 0;
      moved = true;
      reached = entry.origin;
      chunk.records.push_back({entry.origin,
                               entry.origin.sequence == 1 ? follows : origin_position{},
                               entry.is_chained ? entry.chain : 0, std::move(body)});
    }
    if (!at->status().ok()) {
      if (chunk.records.empty())
        return to_failure("cannot read the log", at->status());
      return chunk; // next time it is the first, and said
    }
    ended = ended || !at->Valid();
  }
  chunk.end_reached = true;
  if (reached >= head.at || head.at > up_to)
    return chunk;
  auto newest = find({node, head.at});
  if (!newest)
    return newest.error();
  if (!*newest || **newest > forgotten_.persisted())
    return chunk; // it has only just come
  if (chunk.records.empty() && !chunk.forgotten)
    chunk.forgotten = head;
  else
    chunk.end_reached = false; // it is told of next time
  return chunk;
}

} // namespace tidings::storage

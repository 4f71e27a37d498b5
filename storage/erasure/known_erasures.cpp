#include "storage/erasure/known_erasures.hpp"

#include "storage/indexes/index_walk.hpp"
#include "storage/keys.hpp"
#include "storage/log/entry_presenter.hpp"
#include "storage/log/record_codec.hpp"
#include "storage/meta_names.hpp"
#include "storage/write_batch.hpp"

#include <memory>
#include <vector>

namespace tidings::storage {

namespace {

status load_records(const database& db, const origin_heads& heads, int64_t past_ms) {
  index_walk at{
    db, family::topic, encode_topic_key, erasure_topic, lsn{}, index_walk::direction::newer};
  for (; at.valid(); at.advance()) {
    auto where = parse_topic_key(at.key());
    if (!where)
      return unreadable_index("topic");
    auto value = db.find(family::log, log_key{where->position}.view());
    if (!value)
      return value.error();
    decoded_entry x;
    if (!*value || !decode_entry(**value, x) || x.form != entry_form::record || x.is_hidden
        || (x.expires_at_ms != 0 && x.expires_at_ms <= past_ms))
      continue;
    record copy;
    copy.node = heads.node_of(x.slot);
    copy.origin = x.origin;
    copy.time_ms = x.time_ms;
    copy.content = to_event(x);
    db.erased().learn(copy, x.arrived_ms);
  }
  return at.failed();
}

} // namespace

status load_erasures(database& db, const origin_heads& heads, int64_t past_ms) {
  if (auto failed = load_records(db, heads, past_ms))
    return failed;
  std::vector<event_id> clean;
  write_batch forgotten{db};
  std::unique_ptr<rocksdb::Iterator> at{db.raw().NewIterator({}, db.at(family::meta))};
  for (at->Seek(slice(meta::clean)); at->Valid() && at->key().starts_with(slice(meta::clean));
       at->Next())
    if (auto id = parse_named(meta::clean, view(at->key())); id && db.erased().knows(*id))
      clean.push_back(*id);
    else
      forgotten.erase(family::meta, view(at->key()));
  if (auto failed = db.walked(at->status()))
    return failed;
  db.erased().set_clean(clean);
  return forgotten.empty() ? std::nullopt : db.write(forgotten, false);
}

} // namespace tidings::storage

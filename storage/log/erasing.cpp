// How something goes that an administrator wants to be gone: its place stays, so that the records
// behind it can be checked, and what readers may be told of.

#include "storage/keys.hpp"
#include "storage/log/entry_presenter.hpp"
#include "storage/log/erased_record.hpp"
#include "storage/log/log_writer.hpp"
#include "storage/meta_names.hpp"
#include "tidings/bytes.hpp"

#include <memory>
#include <set>

namespace tidings::storage {

std::optional<std::string> log_writer::left_of(const decoded_entry& x, uint64_t node) const {
  auto gone = erased_part(db_.erased(), x, node);
  auto is_record = x.form == entry_form::record;
  if (gone.taken == 0 || (!is_record && gone.nameless == 0))
    return std::nullopt;
  if (is_record && gone.taken != all_topics(x))
    return body_without(x, node, gone.taken);
  std::string value;
  encode_erased(value, x, gone.nameless, clock_.read_now_ms());
  decoded_entry stub;
  return decode_entry(value, stub) ? std::optional{std::string{stub.body}} : std::nullopt;
}

status log_writer::erase(std::span<const lsn> places, lsn witnessed) {
  begin();
  std::vector<lsn> left{places.begin(), places.end()};
  std::set<lsn> seen;
  decoded_entry x;
  while (!left.empty()) {
    auto at = left.back();
    left.pop_back();
    if (!seen.insert(at).second)
      continue;
    auto value = db_.find(family::log, log_key{at}.view());
    if (!value)
      return value.error();
    if (!*value)
      continue; // forgotten, or damaged
    if (!decode_entry(**value, x))
      return unreadable_entry(at);
    for (auto& twin : x.twin_span()) {
      auto place = index_.find({heads_.node_of(twin.slot), twin.at});
      if (!place)
        return place.error();
      if (*place)
        left.push_back(**place);
    }
    if (auto failed = erase_entry(at, x, **value, at == witnessed || at == end_.position))
      return failed;
  }
  keys_.finish();
  return batch_.empty() ? std::nullopt : db_.write(batch_, false);
}

status log_writer::erase_entry(lsn at, const decoded_entry& x, const std::string& value,
                               bool is_witnessed) {
  auto gone = erased_part(db_.erased(), x, heads_.node_of(x.slot));
  auto is_record = x.form == entry_form::record;
  if (gone.taken == 0 || (!is_record && gone.nameless == 0))
    return std::nullopt;
  auto released = x.released | gone.taken;
  if (is_record && released == x.released && gone.nameless == 0)
    return std::nullopt; // done
  auto is_whole = !is_record || released == all_topics(x);
  if (!is_whole && is_witnessed)
    gone.nameless = 0; // the next start wants to find it as it was
  auto now = clock_.read_now_ms();
  std::string mark;
  encode_topic_entry(mark, {is_whole && is_record ? now : x.expires_at_ms, 0, true});
  for (size_t i = 0; i < x.topic_count; ++i) {
    auto topic = x.topics[i];
    auto is_nameless = ((gone.nameless >> i) & 1) != 0;
    auto changes = is_record ? is_whole || ((gone.taken >> i) & 1) != 0 : is_nameless;
    retention_.forget(topic);
    if (x.is_hidden || !changes) // what is hidden is in no index
      continue;
    encode_topic_key(key_, topic, at);
    if (is_nameless)
      batch_.erase(family::topic, key_);
    else
      batch_.put(family::topic, key_, mark);
    if (auto user = user_released(x, topic)) {
      encode_mailbox_key(key_, *user, at);
      batch_.erase(family::mailbox, key_);
    }
  }
  if (is_whole) {
    if (x.has_key)
      if (auto failed = keys_.erase(x.key, at))
        return failed;
    encode_erased(value_, x, gone.nameless, now);
  } else if (gone.nameless != 0) {
    uint32_t still = 0; // of the topics that stay, those that had let go of it
    size_t kept = 0;
    for (size_t i = 0; i < x.topic_count; ++i)
      if (((gone.nameless >> i) & 1) == 0)
        still |= ((released >> i) & 1) << kept++;
    encode_place(value_, place_of(x));
    set_released(value_, still);
    value_ += body_without(x, heads_.node_of(x.slot), gone.nameless);
  } else {
    value_ = value;
    set_released(value_, released);
  }
  batch_.put(family::log, log_key{at}.view(), value_);
  return std::nullopt;
}

status log_writer::erase_kept() {
  begin();
  std::unique_ptr<rocksdb::Iterator> at{db_.raw().NewIterator({}, db_.at(family::meta))};
  decoded_entry x;
  for (at->Seek(slice(meta::set_aside));
       at->Valid() && at->key().starts_with(slice(meta::set_aside)); at->Next())
    if (decode_body(view(at->value()), x))
      if (auto left = left_of(x, heads_.own())) {
        if (decode_body(*left, x) && x.form == entry_form::record)
          batch_.put(family::meta, view(at->key()), *left);
        else
          batch_.erase(family::meta, view(at->key()));
      }
  constexpr size_t item_bytes = 24; // the name of the item
  for (at->Seek(slice(meta::early)); at->Valid() && at->key().starts_with(slice(meta::early));
       at->Next()) {
    auto name = view(at->key()).substr(meta::early.size());
    auto erased_ms =
      name.size() > item_bytes ? db_.erased().user_erased_ms(name.substr(item_bytes)) : int64_t{0};
    byte_reader in{view(at->value())};
    in.u8();
    auto told_ms = static_cast<int64_t>(in.u64());
    if (erased_ms != 0 && in.done() && told_ms <= erased_ms)
      batch_.erase(family::meta, view(at->key()));
  }
  if (auto failed = db_.walked(at->status()))
    return failed;
  return batch_.empty() ? std::nullopt : db_.write(batch_, false);
}

} // namespace tidings::storage

#include "storage/write_batch.hpp"

#include <algorithm>

namespace tidings::storage {

void write_batch::put(family of, std::string_view key, std::string_view value) {
  add(of, key, value);
}

void write_batch::erase(family of, std::string_view key) {
  add(of, key, std::nullopt);
}

void write_batch::clear() {
  ready_.Clear();
  waiting_.clear();
  bytes_.clear();
}

rocksdb::WriteBatch& write_batch::finish() {
  auto is_before = [this](const change& x, const change& y) {
    return x.of != y.of ? x.of < y.of : bytes(x.key, x.value) < bytes(y.key, y.value);
  };
  if (!std::is_sorted(waiting_.begin(), waiting_.end(), is_before))
    std::stable_sort(waiting_.begin(), waiting_.end(), is_before);
  for (auto& x : waiting_)
    pass_on(x.of, bytes(x.key, x.value),
            x.erases ? std::nullopt : std::optional{bytes(x.value, x.end)});
  waiting_.clear();
  bytes_.clear();
  return ready_;
}

void write_batch::add(family of, std::string_view key, std::optional<std::string_view> value) {
  if (of != family::topic && of != family::mailbox)
    return pass_on(of, key, value);
  auto begin = bytes_.size();
  bytes_ += key;
  if (value)
    bytes_ += *value;
  waiting_.push_back({begin, begin + key.size(), bytes_.size(), of, !value});
}

void write_batch::pass_on(family of, std::string_view key, std::optional<std::string_view> value) {
  if (value)
    ready_.Put(db_.at(of), slice(key), slice(*value));
  else
    ready_.Delete(db_.at(of), slice(key));
}

} // namespace tidings::storage

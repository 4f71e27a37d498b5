#include "storage/log/log_damage.hpp"

#include "storage/keys.hpp"
#include "storage/log/closest.hpp"
#include "storage/log/entry_presenter.hpp"

#include <algorithm>
#include <memory>

namespace tidings::storage {

result<end_of_damage> find_end_of_damage(const database& db, const origin_heads& heads,
                                         lsn damaged) {
  auto end = heads.end();
  if (damaged >= end.position)
    return end_of_damage{next(end.position), end.at, 0};
  auto limit = to_integer(end.position) + 1 - to_integer(damaged);
  result<std::optional<std::string>> value{std::optional<std::string>{}};
  auto is_there = [&](uint64_t distance) {
    value = db.get(family::log, log_key{lsn{to_integer(damaged) + distance}}.view());
    return value && *value;
  };
  auto there = closest(limit, is_there);
  if (there == limit)
    return end_of_damage{next(end.position), end.at, 0};
  lsn position{to_integer(damaged) + there};
  decoded_entry entry;
  if (!is_there(there) || !decode_entry(**value, entry))
    return unreadable_entry(position);
  return end_of_damage{position, to_cursor_before(entry, heads), entry.arrived_ms};
}

std::pair<lsn, std::string> newest_readable(const database& db, lsn from) {
  result<std::optional<std::string>> value{std::optional<std::string>{}};
  auto is_there = [&](uint64_t distance) {
    value = db.get(family::log, log_key{lsn{to_integer(from) + 1 - distance}}.view());
    return value && *value;
  };
  auto limit = to_integer(from) + 1;
  auto there = closest(limit, is_there);
  if (there == limit || !is_there(there))
    return {};
  return {lsn{to_integer(from) + 1 - there}, std::move(**value)};
}

lsn end_of_log(const database& db) {
  rocksdb::ColumnFamilyMetaData files;
  db.raw().GetColumnFamilyMetaData(db.at(family::log), &files);
  auto end = lsn{};
  for (auto& level : files.levels)
    for (auto& file : level.files)
      end = std::max(end, parse_log_key(file.largestkey).value_or(lsn{}));
  // What is only in memory, when the store is not opened but looked at.
  std::unique_ptr<rocksdb::Iterator> at{db.raw().NewIterator({}, db.at(family::log))};
  at->SeekToLast();
  return at->Valid() ? std::max(end, parse_log_key(view(at->key())).value_or(lsn{})) : end;
}

} // namespace tidings::storage

#include "storage/indexes/imported_ids.hpp"

#include "storage/keys.hpp"
#include "tidings/publication.hpp"

#include <algorithm>
#include <memory>

namespace tidings::storage {

namespace {

/// Bounds the work for one cursor.
constexpr size_t imported_nodes_max = 256;

/// A walk through the keys of imported events.
class imported_walk {
public:
  explicit imported_walk(const database& db) : at_(db.raw().NewIterator({}, db.at(family::key))) {
    // nop
  }

  /// Whether there is a key of the same node at or before this one.
  bool to_last_up_to(std::string_view x) {
    at_->SeekForPrev(slice(x));
    return is_at(node_of_imported(x));
  }

  /// Whether there is a key that begins so at or behind this one.
  bool to_first_from(std::string_view x, std::string_view prefix) {
    at_->Seek(slice(x));
    return is_at(prefix);
  }

  std::string_view key() const {
    return view(at_->key());
  }

  /// One that cannot be read has expired.
  idempotency_entry entry() const {
    return parse_idempotency(view(at_->value())).value_or(idempotency_entry{});
  }

  bool has_failed() const noexcept {
    return has_failed_;
  }

private:
  bool is_at(std::string_view prefix) {
    has_failed_ = has_failed_ || !at_->status().ok();
    return at_->Valid() && key().starts_with(prefix);
  }

  std::unique_ptr<rocksdb::Iterator> at_;
  bool has_failed_ = false;
};

} // namespace

std::optional<resolved_cursor> resolve_imported(const database& db, const cursor& x,
                                                int64_t now_ms) {
  std::map<std::string, std::string> seen_up_to; // key, by node
  for (auto& part : x.components()) {
    auto key = key_of_imported({part.node, part.at});
    seen_up_to.emplace(node_of_imported(key), key);
  }
  imported_walk walk{db};
  std::optional<lsn> last_seen;
  lsn first_unseen{UINT64_MAX};
  auto is_known = false;
  std::string from{imported_keys};
  for (size_t nodes = 0; walk.to_first_from(from, imported_keys); ++nodes) {
    if (nodes == imported_nodes_max)
      return std::nullopt;
    std::string node{node_of_imported(walk.key())};
    from = node + '\xff';
    auto nearest = walk.entry();
    auto seen = seen_up_to.find(node);
    if (seen == seen_up_to.end()) {
      first_unseen = std::min(first_unseen, nearest.position);
      continue;
    }
    if (walk.key() == node) // the mark of import_order
      return std::nullopt;
    if (walk.to_last_up_to(seen->second)) {
      nearest = walk.entry();
      last_seen = std::max(last_seen.value_or(lsn{}), nearest.position);
    }
    if (nearest.expires_at_ms <= now_ms) // so its neighbours may be gone
      return std::nullopt;
    if (walk.to_first_from(seen->second + '\0', node))
      first_unseen = std::min(first_unseen, walk.entry().position);
    is_known = true;
  }
  if (!is_known || walk.has_failed())
    return std::nullopt;
  auto after = last_seen.value_or(lsn{to_integer(first_unseen) - 1});
  // Each member of a cluster has an order of its own, and the reader may have been at another.
  return resolved_cursor{after, after < first_unseen ? gap_reason::imported : gap_reason::lost};
}

void import_order::add(rocksdb::WriteBatch& to, std::string_view key, std::string_view entry) {
  auto node = node_of_imported(key);
  auto i = greatest_.find(node);
  if (i == greatest_.end()) {
    imported_walk walk{db_};
    auto behind_all = std::string{node} + '\xff';
    std::string greatest{walk.to_last_up_to(behind_all) ? walk.key() : node};
    i = greatest_.emplace(node, walk.has_failed() ? behind_all : greatest).first;
  }
  if (key > i->second)
    i->second = key;
  else
    to.Put(db_.at(family::key), slice(node), slice(entry));
}

} // namespace tidings::storage

#include "storage/indexes/imported_ids.hpp"

#include "storage/indexes/key_index.hpp"
#include "tidings/publication.hpp"

#include <algorithm>

namespace tidings::storage {

namespace {

/// Bounds the work for one cursor.
constexpr size_t imported_nodes_max = 256;

} // namespace

std::optional<resolved_cursor> resolve_imported(const database& db, const cursor& x,
                                                int64_t now_ms) {
  std::map<std::string, std::string> seen_up_to; // key, by node
  for (auto& part : x.components()) {
    auto key = key_of_imported({part.node, part.at});
    seen_up_to.emplace(node_of_imported(key), key);
  }
  key_walk walk{db, imported_keys, imported_keys};
  std::optional<lsn> last_seen;
  lsn first_unseen{UINT64_MAX};
  auto is_known = false;
  std::string from{imported_keys};
  for (size_t nodes = 0; walk.to_first_from(from); ++nodes) {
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
    if (walk.to_last_up_to(seen->second) && walk.key().starts_with(node)) {
      nearest = walk.entry();
      last_seen = std::max(last_seen.value_or(lsn{}), nearest.position);
    }
    if (nearest.expires_at_ms <= now_ms) // so its neighbours may be gone
      return std::nullopt;
    if (walk.to_first_behind(seen->second) && walk.key().starts_with(node))
      first_unseen = std::min(first_unseen, walk.entry().position);
    is_known = true;
  }
  if (!is_known || walk.has_failed())
    return std::nullopt;
  auto after = last_seen.value_or(lsn{to_integer(first_unseen) - 1});
  // Each member of a cluster has an order of its own, and the reader may have been at another.
  return resolved_cursor{after, after < first_unseen ? gap_reason::imported : gap_reason::lost};
}

void import_order::begin() {
  std::erase_if(greatest_, [](auto& node) { return !node.second.is_of_batch; });
  for (auto& [node, x] : greatest_)
    x.is_of_batch = false;
}

bool import_order::goes_on_with(std::string_view key) {
  auto node = node_of_imported(key);
  auto i = greatest_.find(node);
  if (i == greatest_.end() || (!i->second.is_of_batch && key <= i->second.key))
    i = greatest_.insert_or_assign(std::string{node}, greatest_key{read_greatest(node)}).first;
  i->second.is_of_batch = true;
  auto goes_on = key > i->second.key;
  if (goes_on)
    i->second.key = key;
  return goes_on;
}

std::string import_order::read_greatest(std::string_view node) const {
  key_walk walk{db_, node, node};
  auto behind_all = std::string{node} + '\xff';
  std::string greatest{walk.to_last_up_to(behind_all) ? walk.key() : node};
  return walk.has_failed() ? behind_all : greatest;
}

} // namespace tidings::storage

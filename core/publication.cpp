#include "tidings/publication.hpp"

#include "tidings/text.hpp"

#include <algorithm>

namespace tidings {

namespace {

/// Behind the number of its digits, so that texts sort like the numbers.
void append_sortable(std::string& out, uint64_t x) {
  auto digits = to_hex(x);
  auto zeros = std::min(digits.find_first_not_of('0'), digits.size() - 1);
  out += static_cast<char>('a' + (digits.size() - zeros));
  out.append(digits, zeros);
}

} // namespace

std::string key_of_imported(const event_id& id) {
  std::string key{imported_keys};
  key += to_hex(id.node);
  append_sortable(key, id.at.incarnation);
  append_sortable(key, id.at.sequence);
  return key;
}

std::string_view node_of_imported(std::string_view key) noexcept {
  return key.substr(0, imported_keys.size() + 2 * sizeof(event_id::node));
}

} // namespace tidings

#include "tidings/publication.hpp"

#include "tidings/text.hpp"

#include <array>
#include <charconv>

namespace tidings {

namespace {

/// Behind the number of its digits, so that texts sort like the numbers.
void append_sortable(std::string& out, uint64_t x) {
  std::array<char, 2 * sizeof x> digits{};
  auto count = std::to_chars(digits.begin(), digits.end(), x, 16).ptr - digits.data();
  out += static_cast<char>('a' + count);
  out.append(digits.data(), static_cast<size_t>(count));
}

} // namespace

std::string key_of_imported(const event_id& id) {
  std::string key;
  key.reserve(47); // enough as a rule
  key += imported_keys;
  key += to_hex(id.node);
  append_sortable(key, id.at.incarnation);
  append_sortable(key, id.at.sequence);
  return key;
}

std::string_view node_of_imported(std::string_view key) noexcept {
  return key.substr(0, imported_keys.size() + 2 * sizeof(event_id::node));
}

} // namespace tidings

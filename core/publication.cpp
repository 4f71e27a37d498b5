#include "tidings/publication.hpp"

#include "tidings/text.hpp"

#include <algorithm>
#include <array>
#include <bit>

namespace tidings {

namespace {

constexpr size_t digits_max = 16;

/// Behind the number of its digits, so that texts sort like the numbers.
char* put_sortable(char* to, uint64_t x) {
  auto count = digits_max - static_cast<size_t>(std::countl_zero(x | 1)) / 4;
  *to = static_cast<char>('a' + count);
  return put_hex(to + 1, x, count);
}

} // namespace

std::string key_of_imported(const event_id& id) {
  std::array<char, imported_keys.size() + 3 * (1 + digits_max)> key{};
  auto end = std::copy(imported_keys.begin(), imported_keys.end(), key.data());
  end = put_hex(end, id.node, digits_max);
  end = put_sortable(put_sortable(end, id.at.incarnation), id.at.sequence);
  return {key.data(), end};
}

std::string_view node_of_imported(std::string_view key) noexcept {
  return key.substr(0, imported_keys.size() + 2 * sizeof(event_id::node));
}

} // namespace tidings

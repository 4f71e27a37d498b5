#include "tidings/publication.hpp"

#include <algorithm>
#include <array>
#include <bit>

namespace tidings {

namespace {

constexpr int digits_max = 16;

char* put_digits(char* to, uint64_t x, int count) {
  for (auto i = count; i-- != 0; x >>= 4)
    to[i] = "0123456789abcdef"[x & 15];
  return to + count;
}

/// Behind the number of its digits, so that texts sort like the numbers.
char* put_sortable(char* to, uint64_t x) {
  auto count = digits_max - std::countl_zero(x | 1) / 4;
  *to = static_cast<char>('a' + count);
  return put_digits(to + 1, x, count);
}

} // namespace

std::string key_of_imported(const event_id& id) {
  std::array<char, imported_keys.size() + size_t{3} * (1 + digits_max)> key{};
  auto end = std::copy(imported_keys.begin(), imported_keys.end(), key.data());
  end = put_digits(end, id.node, digits_max);
  end = put_sortable(put_sortable(end, id.at.incarnation), id.at.sequence);
  return {key.data(), end};
}

std::string_view node_of_imported(std::string_view key) noexcept {
  return key.substr(0, imported_keys.size() + 2 * sizeof(event_id::node));
}

} // namespace tidings

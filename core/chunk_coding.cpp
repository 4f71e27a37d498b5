#include "tidings/chunk_coding.hpp"

#include <charconv>

namespace tidings::chunk_coding {

namespace {

constexpr std::string_view unknown_size = "00000000\r\n";

} // namespace

void append_head(std::string& out, size_t size) {
  char digits[16];
  auto end = std::to_chars(digits, digits + sizeof digits, size, 16).ptr;
  out.append(digits, end);
  out += end_of_chunk;
}

size_t begin(std::string& out) {
  out += unknown_size;
  return out.size();
}

void end(std::string& out, size_t begun) {
  auto head = begun - unknown_size.size();
  if (out.size() == begun) {
    out.resize(head);
    return;
  }
  std::string known;
  append_head(known, out.size() - begun);
  out.replace(begun - known.size(), known.size(), known); // zeros in front of a size mean nothing
  out += end_of_chunk;
}

} // namespace tidings::chunk_coding

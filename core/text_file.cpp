#include "tidings/text_file.hpp"

#include "tidings/text.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <memory>
#include <system_error>

namespace tidings {

namespace {

constexpr size_t bytes_max = 1024 * 1024;

failure unreadable_file(std::string why) {
  return {errc::invalid_configuration, "cannot be read: " + std::move(why)};
}

failure unreadable_file(int error) {
  return unreadable_file(std::generic_category().message(error));
}

constexpr std::string_view marks[] = {"\xff\xfe", "\xfe\xff"}; // of UTF-16

/// Whether the bytes are ASCII characters of two bytes each, at their begin, in one order or the
/// other.
bool is_utf16(std::string_view x) {
  auto zeros = [x](size_t first) {
    return x.size() >= 4 && x[first] == '\0' && x[first + 2] == '\0' && x[1 - first] != '\0'
           && x[3 - first] != '\0';
  };
  return zeros(0) || zeros(1);
}

/// Text as it was saved, or bytes as they are: a random secret may begin like a mark.
result<std::string> decode_file(std::string bytes) {
  std::string_view x = bytes;
  if (std::find(std::begin(marks), std::end(marks), x.substr(0, 2)) != std::end(marks))
    return is_utf16(x.substr(2)) ? decode_text(std::move(bytes)) : std::move(bytes);
  if (is_utf16(x))
    return failure{errc::invalid_configuration, "is text in UTF-16: save it as UTF-8"};
  return is_utf8(x) ? decode_text(std::move(bytes)) : std::move(bytes);
}

} // namespace

result<std::string> read_text_file(const std::string& path) {
  auto close = [](std::FILE* x) { std::fclose(x); };
  std::unique_ptr<std::FILE, decltype(close)> file{std::fopen(path.c_str(), "rb"), close};
  if (!file)
    return unreadable_file(errno);
  std::string content;
  char piece[4096];
  size_t read = 0;
  while (content.size() <= bytes_max && (read = std::fread(piece, 1, sizeof piece, file.get())) > 0)
    content.append(piece, read);
  if (std::ferror(file.get()))
    return unreadable_file(errno);
  if (content.size() > bytes_max)
    return unreadable_file("it is larger than 1MiB");
  return decode_file(std::move(content));
}

} // namespace tidings

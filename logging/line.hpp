#pragma once

#include <array>
#include <cstddef>
#include <fmt/format.h>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace tidings::logger {

/// A value in a line, behind its key: `key=value` or `key="value"`. Places are those in the text.
struct field {
  size_t key;
  size_t key_size;
  size_t value;
  size_t value_size;
  bool is_quoted;
  bool is_literal; ///< a number or a boolean

  size_t end() const noexcept {
    return value + value_size + (is_quoted ? 1 : 0);
  }
};

/// A line of the log, or a part of one. What is a field is said by the format that it was made by,
/// never by a text that was put in.
struct line {
  std::string text;
  std::vector<field> fields{}; ///< in order
};

/// What a line has to know of a value beside its text.
struct argument {
  bool is_literal;
  const line* part; ///< nullptr: it is a value
};

template <class T>
argument describe(const T& x) noexcept {
  if constexpr (std::is_same_v<T, line>)
    return {false, &x};
  else
    return {std::is_integral_v<T> && !std::is_same_v<T, char>, nullptr};
}

/// @param about what each of the values is
line build(std::string_view format, fmt::format_args values, std::span<const argument> about);

/// Makes a line by a format of fmt, with placeholders in the order of the values. A value may be a
/// line itself, whose fields are then fields of the whole.
template <class... Ts>
line compose(fmt::format_string<Ts...> format, const Ts&... values) {
  const std::array<argument, sizeof...(Ts)> about{describe(values)...};
  fmt::string_view text = format;
  return build({text.data(), text.size()}, fmt::make_format_args(values...), about);
}

/// Appends the members of a JSON object: `"message":"…"`, and one for each field at the line's end.
void append_members(std::string& out, const line& x);

} // namespace tidings::logger

template <>
struct fmt::formatter<tidings::logger::line> : fmt::formatter<fmt::string_view> {
  template <class Context>
  auto format(const tidings::logger::line& x, Context& c) const {
    return fmt::formatter<fmt::string_view>::format(x.text, c);
  }
};

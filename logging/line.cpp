#include "logging/line.hpp"

#include "tidings/text.hpp"

#include <algorithm>
#include <optional>

namespace tidings::logger {

namespace {

constexpr std::string_view key_characters =
  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";

/// The field whose value comes next, if there is one.
/// @param begin where in the text the last piece of the format begins
/// @param rest what follows the value in the format
std::optional<field> field_at_end(std::string_view text, size_t begin, std::string_view rest) {
  auto piece = text.substr(begin);
  auto is_quoted = piece.ends_with('"');
  if (is_quoted)
    piece.remove_suffix(1);
  auto is_whole = is_quoted ? rest.starts_with('"') : rest.empty() || rest.front() == ' ';
  if (!piece.ends_with('=') || !is_whole)
    return std::nullopt;
  piece.remove_suffix(1);
  auto key = piece.find_last_not_of(key_characters) + 1; // behind npos comes 0
  auto is_apart = key == 0 ? begin == 0 : piece[key - 1] == ' ';
  if (key == piece.size() || !is_apart)
    return std::nullopt;
  return field{begin + key, piece.size() - key, text.size(), 0, is_quoted, false};
}

/// Texts of users have quotes and backslashes escaped for the sake of the line.
std::string without_escapes(std::string_view x) {
  std::string out;
  for (size_t i = 0; i < x.size(); ++i) {
    if (x[i] == '\\' && i + 1 < x.size() && (x[i + 1] == '"' || x[i + 1] == '\\'))
      ++i;
    out += x[i];
  }
  return out;
}

void append_string(std::string& out, std::string_view x) {
  append_json_string(out, is_utf8(x) ? x : for_log(x));
}

} // namespace

line build(std::string_view format, fmt::format_args values, std::span<const argument> about) {
  line out;
  auto& text = out.text;
  size_t piece = 0; // where in the text the last piece of the format begins
  for (size_t next = 0; !format.empty();) {
    auto brace = std::min(format.find_first_of("{}"), format.size());
    text += format.substr(0, brace);
    format.remove_prefix(brace);
    if (format.empty())
      break;
    if (format[1] == format[0]) { // stands for itself
      text += format[0];
      format.remove_prefix(2);
      continue;
    }
    auto end = format.find('}');
    auto how = format.substr(1, end - 1);
    format.remove_prefix(end + 1);
    auto& x = about[next];
    auto found = field_at_end(text, piece, format);
    auto begin = text.size();
    text += fmt::vformat(fmt::format("{{{}{}}}", next++, how), values);
    piece = text.size();
    if (x.part) {
      for (auto part : x.part->fields) {
        part.key += begin;
        part.value += begin;
        out.fields.push_back(part);
      }
    } else if (found) {
      found->value_size = text.size() - begin;
      found->is_literal = x.is_literal && how.empty() && !found->is_quoted;
      out.fields.push_back(*found);
    }
  }
  return out;
}

void append_members(std::string& out, const line& x) {
  auto text = std::string_view{x.text};
  auto rest = text.size(); // what is before it is the message
  auto first = x.fields.end();
  while (first != x.fields.begin() && std::prev(first)->end() == rest) {
    --first;
    rest = first->key;
    if (rest != 0 && text[rest - 1] == ' ')
      --rest;
  }
  out += "\"message\":";
  append_string(out, text.substr(0, rest));
  for (; first != x.fields.end(); ++first) {
    out += ",\"";
    out += text.substr(first->key, first->key_size);
    out += "\":";
    auto value = text.substr(first->value, first->value_size);
    if (first->is_literal)
      out += value;
    else
      append_string(out, first->is_quoted ? without_escapes(value) : std::string{value});
  }
}

} // namespace tidings::logger

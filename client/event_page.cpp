#include "client/event_page.hpp"

#include "tidings/json_text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace tidings::client {

namespace {

/// The end of a string that begins at a quote.
size_t end_of_string(std::string_view text, size_t begin) {
  for (auto end = text.find('"', begin + 1); end != text.npos; end = text.find('"', end + 1)) {
    auto escapes = end;
    while (text[escapes - 1] == '\\')
      --escapes;
    if ((end - escapes) % 2 == 0)
      return end;
  }
  return text.size();
}

} // namespace

result<event_page> event_page::parse(std::string_view text) {
  constexpr std::string_view head = "{\"events\":[";
  const failure strange{errc::invalid_json, "the broker gives a strange answer"};
  if (!text.starts_with(head))
    return strange;
  event_page page;
  page.lines.reserve(text.size());
  auto at = head.size();
  auto begin = at; // of an event
  for (auto depth = 0; at < text.size() && (depth != 0 || text[at] != ']'); ++at) {
    switch (text[at]) {
      case '"':
        at = end_of_string(text, at);
        break;
      case '{':
      case '[':
        if (depth++ == 0)
          begin = at;
        break;
      case '}':
      case ']':
        if (--depth != 0)
          break;
        page.lines.append(text.substr(begin, at + 1 - begin)) += '\n';
        ++page.count;
        break;
      default:
        break;
    }
  }
  auto rest = nlohmann::json::parse('{' + std::string{text.substr(std::min(at + 2, text.size()))},
                                    nullptr, false);
  if (!rest.is_object() || !rest.contains("next") || !rest.contains("more"))
    return strange;
  page.next = text_of(rest, "next");
  page.more = rest["more"].is_boolean() && rest["more"].get<bool>();
  if (auto gap = rest.find("gap"); gap != rest.end() && gap->is_object())
    page.gap = text_of(*gap, "reason");
  return page;
}

} // namespace tidings::client

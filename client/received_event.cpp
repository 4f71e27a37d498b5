#include "client/received_event.hpp"

#include "client/printable.hpp"
#include "tidings/json_text.hpp"
#include "tidings/text.hpp"

#include <nlohmann/json.hpp>

#include <string_view>

namespace tidings::client {

using nlohmann::json;

std::optional<received_event> received_event::parse(const std::string& envelope) {
  // The data is the last member. It is taken as it stands: numbers and the order of names count.
  // Inside a text these quotes would be escaped.
  constexpr std::string_view name = ",\"data\":";
  auto begin = envelope.find(name);
  if (begin == envelope.npos || envelope.back() != '}')
    return std::nullopt;
  auto head = json::parse(envelope.substr(0, begin) + '}', nullptr, false);
  if (!head.is_object() || !head.contains("topic"))
    return std::nullopt;
  received_event x{text_of(head, "id"),   text_of(head, "topic"), text_of(head, "type"),
                   text_of(head, "time"), text_of(head, "title"), {}};
  begin += name.size();
  x.data = envelope.substr(begin, envelope.size() - 1 - begin);
  if (x.data.starts_with('"')) {
    auto text = json::parse(x.data, nullptr, false);
    if (!text.is_string())
      return std::nullopt;
    x.data = text.get<std::string>();
  }
  if (text_of(head, "encoding") == "base64")
    x.data = from_base64(x.data).value_or(x.data);
  return x;
}

std::string to_line(const received_event& x) {
  auto line = x.time + "  " + printable(x.topic) + "  " + printable(x.type) + "  ";
  if (!x.title.empty())
    line += printable(x.title) + (x.data.empty() ? "" : "  ");
  return line + printable(x.data);
}

} // namespace tidings::client

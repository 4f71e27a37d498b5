#include "client/listing.hpp"

#include "client/table.hpp"
#include "tidings/json_text.hpp"

#include <ostream>

namespace tidings::client {

namespace {

using nlohmann::ordered_json;

/// The place behind a page; empty: it was the last.
std::string place_behind(const ordered_json& page, const std::string& entries) {
  if (page.value("more", false) && !page.at(entries).empty())
    return text_of(page.at(entries).back(), "id");
  return text_of(page, "next");
}

} // namespace

std::string to_cell(const ordered_json& x) {
  if (x.is_null())
    return "-";
  if (x.is_string())
    return x.get<std::string>();
  if (!x.is_array())
    return x.dump();
  std::string all;
  for (auto& one : x)
    all += (all.empty() ? "" : ",") + to_cell(one);
  return all;
}

result<ordered_json> ask_for_object(http_client& http, http_request x) {
  auto answer = http.ask(std::move(x));
  if (!answer)
    return answer.error();
  auto page = ordered_json::parse(answer->body, nullptr, false);
  if (answer->status >= 300 || !page.is_object())
    return refusal_of(http.url(), *answer);
  return page;
}

status print(const listing& x, http_client& http, bool as_json, std::ostream& out) {
  std::vector<std::string> head;
  for (auto& column : x.columns)
    head.push_back(column.title);
  table rows{std::move(head)};
  auto target = x.target;
  for (;;) {
    auto page = ask_for_object(http, {.target = target});
    if (!page)
      return page.error();
    for (auto& entry : page->value(x.entries, ordered_json::array())) {
      if (as_json) {
        out << entry.dump() << '\n';
        continue;
      }
      std::vector<std::string> row;
      for (auto& column : x.columns)
        row.push_back(to_cell(entry.value(column.member, ordered_json{})));
      rows.add(std::move(row));
    }
    if (!as_json)
      rows.print(out);
    auto place = place_behind(*page, x.entries);
    if (x.next.empty() || place.empty() || !out)
      return std::nullopt;
    target = x.target + '&' + x.next + '=' + percent_encode(place);
  }
}

} // namespace tidings::client

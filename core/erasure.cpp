#include "tidings/erasure.hpp"

#include <nlohmann/json.hpp>

#include <iterator>

namespace tidings {

namespace {

using nlohmann::json;

constexpr std::string_view order_type = "tidings.erasure";
constexpr std::string_view done_type = "tidings.erasure-done";

constexpr erasure_kind kinds[] = {erasure_kind::event, erasure_kind::topic, erasure_kind::user};

publication make_notice(std::string_view type, const json& data, std::chrono::milliseconds memory) {
  publication x;
  x.content.topics = {std::string{erasure_topic}};
  x.content.type = type;
  x.content.kind = data_kind::json;
  x.content.data = data.dump();
  x.ttl = memory;
  x.level = durability::fsync;
  return x;
}

/// The object that an event of such a type holds; null: it holds none.
json read(std::string_view wanted, std::string_view type, std::string_view data) {
  auto x = type == wanted ? json::parse(data, nullptr, false) : json{};
  return x.is_object() ? x : json{};
}

std::vector<std::string> texts(const json& x, const char* name) {
  std::vector<std::string> all;
  if (auto i = x.find(name); i != x.end() && i->is_array())
    for (auto& one : *i)
      if (one.is_string())
        all.push_back(one.get<std::string>());
  return all;
}

std::string text(const json& x, const char* name) {
  auto i = x.find(name);
  return i != x.end() && i->is_string() ? i->get<std::string>() : std::string{};
}

int64_t number_member(const json& x, const char* name) {
  auto i = x.find(name);
  return i != x.end() && i->is_number_integer() ? i->get<int64_t>() : 0;
}

} // namespace

const char* to_string(erasure_kind x) noexcept {
  switch (x) {
    case erasure_kind::event:
      return "event";
    case erasure_kind::topic:
      return "topic";
    case erasure_kind::user:
      return "user";
  }
  return "unknown";
}

publication to_publication(const erasure& x, std::chrono::milliseconds memory) {
  json data{{"what", to_string(x.what)},
            {"names", x.names},
            {"before", x.before.to_string()},
            {"at-ms", x.at_ms},
            {"due-ms", x.due_ms}};
  if (x.event)
    data["event"] = x.event->to_string(true);
  return make_notice(order_type, data, memory);
}

publication to_publication(const std::vector<event_id>& done, std::chrono::milliseconds memory) {
  auto ids = json::array();
  for (auto& x : done)
    ids.push_back(x.to_string(true));
  return make_notice(done_type, json{{"erasures", std::move(ids)}}, memory);
}

std::optional<erasure> parse_erasure(std::string_view type, std::string_view data) {
  auto order = read(order_type, type, data);
  auto kind = std::find_if(std::begin(kinds), std::end(kinds),
                           [what = text(order, "what")](auto x) { return what == to_string(x); });
  auto before = cursor::parse(text(order, "before"));
  if (kind == std::end(kinds) || !before)
    return std::nullopt;
  erasure x;
  x.what = *kind;
  x.names = texts(order, "names");
  x.event = event_id::parse(text(order, "event"));
  x.before = std::move(*before);
  x.at_ms = number_member(order, "at-ms");
  x.due_ms = number_member(order, "due-ms");
  return x;
}

std::optional<std::vector<event_id>> parse_confirmation(std::string_view type,
                                                        std::string_view data) {
  auto message = read(done_type, type, data);
  if (message.is_null())
    return std::nullopt;
  std::vector<event_id> done;
  for (auto& name : texts(message, "erasures"))
    if (auto id = event_id::parse(name))
      done.push_back(*id);
  return done;
}

} // namespace tidings

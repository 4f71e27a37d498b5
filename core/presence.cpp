#include "tidings/presence.hpp"

#include "tidings/text.hpp"

namespace tidings {

namespace {

std::string begin_with(std::string_view topic) {
  std::string json = "{\"topic\":";
  append_json_string(json, topic);
  return json;
}

void append_counts(std::string& out, uint64_t total, uint64_t others, uint64_t state) {
  out += ",\"total\":" + std::to_string(total) + ",\"others\":" + std::to_string(others)
         + ",\"state\":\"" + to_hex(state) + '"';
}

} // namespace

std::string_view topic_of_presence(std::string_view name) noexcept {
  return name.starts_with(presence_prefix) ? name.substr(presence_prefix.size())
                                           : std::string_view{};
}

void append_users(std::string& out, const std::vector<present_user>& xs) {
  out += '[';
  for (auto& x : xs) {
    out += &x == &xs.front() ? "{\"user\":" : ",{\"user\":";
    append_json_string(out, x.user);
    if (!x.data.empty())
      out += ",\"data\":" + x.data;
    out += '}';
  }
  out += ']';
}

std::string to_json(const presence_page& x, std::string_view topic) {
  auto json = begin_with(topic) + ",\"users\":";
  append_users(json, x.users);
  json += ",\"more\":";
  json += x.more ? "true" : "false";
  append_counts(json, x.total, x.others, x.state);
  json += ",\"complete\":";
  json += x.complete ? "true" : "false";
  return json + '}';
}

std::string to_json(const presence_change& x, std::string_view topic) {
  auto json = begin_with(topic) + ",\"joined\":";
  append_users(json, x.joined);
  json += ",\"left\":[";
  for (auto& user : x.left) {
    json += &user == &x.left.front() ? "" : ",";
    append_json_string(json, user);
  }
  json += ']';
  append_counts(json, x.total, x.others, x.state);
  return json + ",\"before\":\"" + to_hex(x.before) + "\"}";
}

} // namespace tidings

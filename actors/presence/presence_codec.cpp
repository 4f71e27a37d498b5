#include "actors/presence/presence_codec.hpp"

#include <nlohmann/json.hpp>

namespace tidings {

namespace {

using nlohmann::json;

struct writer {
  json operator()(const presence_wish& x) const {
    return {{"want", x.topic}, {"number", x.number}};
  }

  json operator()(const presence_report& x) const {
    auto here = json::array();
    for (auto& who : x.what.here)
      here.push_back({who.user, who.data, who.issued_ms});
    return {{"tell", x.topic},     {"number", x.number},      {"here", std::move(here)},
            {"gone", x.what.gone}, {"others", x.what.others}, {"whole", x.what.whole}};
  }
};

/// Throws json::exception.
presence_piece to_piece(const json& x) {
  presence_piece y;
  for (auto& who : x.at("here"))
    y.here.push_back(
      {who.at(0).get<std::string>(), who.at(1).get<std::string>(), who.at(2).get<int64_t>()});
  y.gone = x.at("gone").get<std::vector<std::string>>();
  y.others = x.at("others").get<uint64_t>();
  y.whole = x.at("whole").get<bool>();
  return y;
}

} // namespace

std::string encode_talk(const presence_talk& x) {
  return std::visit(writer{}, x).dump();
}

std::optional<presence_talk> decode_talk(std::string_view body) {
  try {
    auto x = json::parse(body);
    auto number = x.at("number").get<uint64_t>();
    if (auto topic = x.find("want"); topic != x.end())
      return presence_wish{topic->get<std::string>(), number};
    return presence_report{x.at("tell").get<std::string>(), number, to_piece(x)};
  } catch (const json::exception&) {
    return std::nullopt;
  }
}

} // namespace tidings

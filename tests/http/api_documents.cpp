#define CAF_SUITE api_documents

#include "actors/views/delivery.hpp"
#include "actors/views/node_numbers.hpp"
#include "http/problem.hpp"
#include "http/route_pattern.hpp"
#include "support/source_path.hpp"

#include <caf/test/dsl.hpp>
#include <nlohmann/json.hpp>

#include <fstream>
#include <map>
#include <set>
#include <string>

namespace {

using namespace tidings;
using namespace tidings::http;
using nlohmann::json;

// What the broker says of itself in web/openapi.json and web/asyncapi.json is what it knows, and
// the other way round. scripts/api-documents writes them.

json read(const std::string& name) {
  std::ifstream in{source_path("web/" + name)};
  return json::parse(in);
}

const json& openapi() {
  static const json document = read("openapi.json");
  return document;
}

const json& shape(const std::string& name) {
  return openapi().at("components").at("schemas").at(name);
}

using names = std::set<std::string>;

/// The values of a field that is one of several words.
names words_of(const json& field) {
  return field.at("enum").get<names>();
}

names words_of(const std::string& of, const std::string& field) {
  return words_of(shape(of).at("properties").at(field));
}

/// All that `to_string` has a name for.
template <class T>
names all_names(int first = 0) {
  names xs;
  for (int i = first;; ++i) {
    std::string name = to_string(static_cast<T>(i));
    if (name == "unknown")
      return xs;
    xs.insert(std::move(name));
  }
}

/// The same up to the last one, for who knows no other end.
template <class T>
names names_until(T last) {
  names xs;
  for (int i = 0; i <= static_cast<int>(last); ++i)
    xs.insert(to_string(static_cast<T>(i)));
  return xs;
}

CAF_TEST(every route is described) {
  names known;
  for (auto& x : route_patterns())
    if (x.text != "other" && x.text != "/{file}") // of pages, and these documents
      known.emplace(x.text);
  names described;
  for (auto& [path, _] : openapi().at("paths").items())
    described.insert(path);
  for (auto file : {"/openapi.json", "/asyncapi.json"})
    CAF_CHECK_EQUAL(described.erase(file), 1u);
  CAF_CHECK_EQUAL(described, known);
}

CAF_TEST(every code of an error is described) {
  std::map<std::string, unsigned> known;
  std::map<std::string, std::string> titles;
  for (int i = 1; std::string{to_string(static_cast<errc>(i))} != "unknown"; ++i) {
    auto code = static_cast<errc>(i);
    if (code == errc::invalid_configuration) // never reaches a client
      continue;
    known[to_string(code)] = status_of(code);
    titles[to_string(code)] = title_of(code);
  }
  auto described = shape("ErrorCode").at("x-status").get<std::map<std::string, unsigned>>();
  CAF_CHECK_EQUAL(described, known);
  CAF_CHECK_EQUAL(words_of(shape("ErrorCode")).size(), known.size());
  for (auto& [code, example] : openapi().at("components").at("examples").items()) {
    auto title = example.at("value").at("title").get<std::string>();
    CAF_CHECK_EQUAL(title, titles[code]);
  }
}

CAF_TEST(every reason of a gap and of an end is described) {
  CAF_CHECK_EQUAL(words_of("Gap", "reason"), all_names<gap_reason>());
  auto ends = all_names<end_reason>();
  CAF_CHECK_EQUAL(words_of("Connection", "reason"), ends);
  for (auto reason : {end_reason::client_gone, end_reason::connection_lost}) // nobody can be told
    ends.erase(to_string(reason));
  auto events = read("asyncapi.json");
  auto& closing = events.at("components").at("schemas").at("Closing");
  CAF_CHECK_EQUAL(words_of(closing.at("properties").at("reason")), ends);
}

CAF_TEST(every other word is described) {
  CAF_CHECK_EQUAL(words_of(shape("Level")), all_names<durability>());
  CAF_CHECK_EQUAL(words_of(shape("Priority")), names_until(priority::critical));
  CAF_CHECK_EQUAL(words_of(shape("ItemState")), names_until(item_state::archived));
  CAF_CHECK_EQUAL(words_of("Delivery", "outcome"), names_until(delivery_outcome::delivered));
  CAF_CHECK_EQUAL(words_of(shape("MemberStates").at("additionalProperties")),
                  all_names<member_state>());
}

CAF_TEST(every figure is described) {
  names known{"version", "uptime_seconds"};
  auto numbers = read_numbers(statistics{}, store_statistics{});
  for (auto* list : {&numbers.counts, &numbers.sizes})
    for (auto& [name, _] : *list)
      known.insert(name);
  names described;
  for (auto& [name, _] : shape("Figures").at("properties").items())
    described.insert(name);
  for (auto name : {"members", "parts"}) // of a cluster
    described.erase(name);
  CAF_CHECK_EQUAL(described, known);
}

} // namespace

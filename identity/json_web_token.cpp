#include "identity/json_web_token.hpp"

#include "identity/refusals.hpp"
#include "identity/strict_json.hpp"
#include "tidings/mailbox.hpp"
#include "tidings/text.hpp"

#include <algorithm>
#include <cmath>
#include <sstream>

namespace tidings {

namespace {

using namespace std::literals;
using nlohmann::json;

// Times that a claim may name, in seconds: the years 0 to 9999 and nothing that overflows.
constexpr double seconds_max = 253'402'300'799.0;

constexpr size_t text_bytes_max = 512; // of `iss`, `aud`, `jti`, `kid`
constexpr size_t audiences_max = 100;
constexpr size_t shown_bytes_max = 1024;

/// The member, or nullptr.
const json* find(const json& x, const char* name) {
  auto i = x.find(name);
  return i == x.end() ? nullptr : &*i;
}

// -- header --------------------------------------------------------------------------------------

/// Whether a token of this type is meant for us, and nothing else that the same key may have
/// signed. Many issuers name no type.
bool is_access_token(const json& type) {
  if (!type.is_string())
    return false;
  auto x = to_lower(type.get_ref<const std::string&>());
  constexpr std::string_view prefix = "application/";
  if (x.starts_with(prefix))
    x.erase(0, prefix.size());
  return x == "jwt" || x == "at+jwt";
}

status read_header(const json& x, json_web_token& to) {
  auto algorithm = find(x, "alg");
  if (algorithm == nullptr || !algorithm->is_string())
    return unauthorized("its header has no alg");
  auto known = parse_token_algorithm(algorithm->get_ref<const std::string&>());
  if (!known)
    return unauthorized("its alg is none of HS256, RS256, ES256 and EdDSA");
  to.algorithm = *known;
  if (find(x, "crit") != nullptr)
    return unauthorized("its header has crit, and no extension is understood here");
  if (find(x, "cty") != nullptr || find(x, "enc") != nullptr || find(x, "zip") != nullptr)
    return unauthorized("it is nested, encrypted or compressed");
  auto type = find(x, "typ");
  if (type != nullptr && !is_access_token(*type))
    return unauthorized("its typ is neither JWT nor at+jwt");
  if (auto id = find(x, "kid")) {
    if (!id->is_string() || id->get_ref<const std::string&>().size() > text_bytes_max)
      return unauthorized("its kid is not a text of at most 512 bytes");
    to.key_id = id->get<std::string>();
  }
  return std::nullopt;
}

// -- claims --------------------------------------------------------------------------------------

status read_text_claim(const json& x, const char* name, std::string& to) {
  auto value = find(x, name);
  if (value == nullptr)
    return std::nullopt;
  if (!value->is_string())
    return unauthorized("its "s + name + " is not a text");
  auto& text = value->get_ref<const std::string&>();
  if (text.empty() || text.size() > text_bytes_max)
    return unauthorized("its "s + name + " does not have 1 to 512 bytes");
  to = text;
  return std::nullopt;
}

status read_user(const json& x, std::string& to) {
  auto value = find(x, "sub");
  if (value == nullptr)
    return std::nullopt;
  if (value->is_string())
    to = value->get<std::string>();
  else if (value->is_number_integer())
    to = value->dump();
  else
    return unauthorized("its sub is neither a text nor a whole number");
  if (auto why = validate_user(to))
    return unauthorized("its sub cannot be a user: " + why->detail);
  return std::nullopt;
}

status read_audience(const json& x, std::vector<std::string>& to) {
  auto value = find(x, "aud");
  if (value == nullptr)
    return std::nullopt;
  auto good = [](const json& item) {
    return item.is_string() && !item.get_ref<const std::string&>().empty()
           && item.get_ref<const std::string&>().size() <= text_bytes_max;
  };
  if (good(*value)) {
    to.push_back(value->get<std::string>());
    return std::nullopt;
  }
  if (!value->is_array() || value->size() > audiences_max
      || !std::all_of(value->begin(), value->end(), good))
    return unauthorized("its aud is neither a text nor a list of texts");
  to = value->get<std::vector<std::string>>();
  return std::nullopt;
}

status read_time(const json& x, const char* name, std::optional<int64_t>& to) {
  auto value = find(x, name);
  if (value == nullptr)
    return std::nullopt;
  if (!value->is_number())
    return unauthorized("its "s + name + " is not a number");
  auto seconds = value->get<double>();
  if (!std::isfinite(seconds) || seconds < 0 || seconds > seconds_max)
    return unauthorized("its "s + name + " is no time in the years 1970 to 9999");
  to = value->is_number_integer() ? value->get<int64_t>() * 1000
                                  : static_cast<int64_t>(seconds * 1000);
  return std::nullopt;
}

status read_rights(const json& x, const char* name, topic_rights& to) {
  auto value = find(x, name);
  if (value == nullptr)
    return std::nullopt;
  auto claim = "its tidings."s + name;
  if (!value->is_array()
      || !std::all_of(value->begin(), value->end(), [](auto& item) { return item.is_string(); }))
    return unauthorized(claim + " is not a list of texts");
  if (value->size() > token_patterns_max)
    return unauthorized(claim + " has more than " + std::to_string(token_patterns_max)
                        + " patterns");
  auto rights = topic_rights::parse(value->get<std::vector<std::string>>());
  if (!rights)
    return unauthorized(claim + " holds no pattern: " + rights.error().detail);
  to = *std::move(rights);
  return std::nullopt;
}

/// Whether this tells that a session is over, rather than that one is there. Issuers sign such
/// tokens with the same key, mostly without a type of their own.
bool is_logout_token(const json& x) {
  auto events = find(x, "events");
  return events != nullptr && events->is_object()
         && events->contains("http://schemas.openid.net/event/backchannel-logout");
}

status read_switch(const json& x, const char* name, bool& to) {
  auto value = find(x, name);
  if (value == nullptr)
    return std::nullopt;
  if (!value->is_boolean())
    return unauthorized("its tidings."s + name + " is neither true nor false");
  to = value->get<bool>();
  return std::nullopt;
}

status read_tidings(const json& x, token_claims& to) {
  auto value = find(x, "tidings");
  if (value == nullptr)
    return std::nullopt;
  if (!value->is_object())
    return unauthorized("its tidings is not an object");
  for (auto& [name, _] : value->items())
    if (name != "publish" && name != "subscribe" && name != "admin" && name != "metrics")
      return unauthorized("its tidings has a member beside publish, subscribe, admin and metrics");
  if (auto why = read_rights(*value, "publish", to.publish))
    return why;
  if (auto why = read_rights(*value, "subscribe", to.subscribe))
    return why;
  if (auto why = read_switch(*value, "admin", to.admin))
    return why;
  return read_switch(*value, "metrics", to.metrics);
}

/// What a path leads to: names with dots between them. A name may hold dots itself, as that of a
/// URL does. nullptr: nothing.
const json* follow_path(const json& x, std::string_view path) {
  if (!x.is_object())
    return nullptr;
  if (auto whole = x.find(std::string{path}); whole != x.end())
    return &*whole;
  for (auto dot = path.find('.'); dot != path.npos; dot = path.find('.', dot + 1))
    if (auto outer = x.find(std::string{path.substr(0, dot)}); outer != x.end())
      if (auto* found = follow_path(*outer, path.substr(dot + 1)))
        return found;
  return nullptr;
}

/// The texts of a list, or the words of a text. Anything else names no role.
std::vector<std::string> read_roles(const json* from) {
  std::vector<std::string> roles;
  if (from != nullptr && from->is_array())
    for (auto& item : *from)
      if (item.is_string())
        roles.push_back(item.get<std::string>());
  if (from != nullptr && from->is_string()) {
    std::istringstream words{from->get<std::string>()};
    for (std::string word; words >> word;)
      roles.push_back(word);
  }
  return roles;
}

} // namespace

result<json_web_token> json_web_token::parse(std::string_view text) {
  if (text.size() > token_bytes_max)
    return unauthorized("it has more than 8 KiB");
  auto first = text.find('.');
  auto second = first == text.npos ? text.npos : text.find('.', first + 1);
  if (second == text.npos || text.find('.', second + 1) != text.npos)
    return unauthorized("it does not have three parts");
  json_web_token x;
  x.signed_text = text.substr(0, second);
  auto header = from_base64url(text.substr(0, first));
  auto claims = from_base64url(text.substr(first + 1, second - first - 1));
  auto signature = from_base64url(text.substr(second + 1));
  if (!header || !claims || !signature)
    return unauthorized("it is not strict base64url without padding");
  x.claims = *std::move(claims);
  x.signature = *std::move(signature);
  auto json = parse_strict_object(*header, errc::unauthorized, "its header");
  if (!json)
    return json.error();
  if (auto why = read_header(*json, x))
    return *why;
  return x;
}

result<token_claims> token_claims::parse(std::string_view text, std::string_view rights_claim,
                                         std::string_view shown_claim) {
  auto json = parse_strict_object(text, errc::unauthorized, "its body");
  if (!json)
    return json.error();
  token_claims x;
  if (is_logout_token(*json))
    return unauthorized("it is a logout token");
  std::optional<int64_t> expires;
  // The first that is wrong is told.
  status why = read_time(*json, "exp", expires);
  if (!why)
    why = read_time(*json, "nbf", x.not_before_ms);
  if (!why)
    why = read_time(*json, "iat", x.issued_at_ms);
  if (!why)
    why = read_text_claim(*json, "iss", x.issuer);
  if (!why)
    why = read_text_claim(*json, "jti", x.id);
  if (!why)
    why = read_user(*json, x.user);
  if (!why)
    why = read_audience(*json, x.audience);
  if (!why)
    why = read_tidings(*json, x);
  if (why)
    return *why;
  if (!expires)
    return unauthorized("it has no exp");
  x.expires_at_ms = *expires;
  if (!rights_claim.empty() && find(*json, "tidings") == nullptr)
    x.roles = read_roles(follow_path(*json, rights_claim));
  if (auto* shown = shown_claim.empty() ? nullptr : follow_path(*json, shown_claim))
    if (auto text = shown->dump(); text.size() <= shown_bytes_max)
      x.shown = std::move(text);
  return x;
}

} // namespace tidings

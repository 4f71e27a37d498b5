#include "http/client_address.hpp"

#include "tidings/address_block.hpp"
#include "tidings/text.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <netinet/in.h>
#include <vector>

namespace tidings::http {

namespace {

/// The pieces between separators that are not within quotes.
std::vector<std::string_view> split(std::string_view x, char separator) {
  std::vector<std::string_view> out;
  auto quoted = false;
  size_t begin = 0;
  for (size_t i = 0; i < x.size(); ++i) {
    if (x[i] == '\\' && quoted)
      ++i;
    else if (x[i] == '"')
      quoted = !quoted;
    else if (x[i] == separator && !quoted) {
      out.push_back(trim(x.substr(begin, i - begin)));
      begin = i + 1;
    }
  }
  out.push_back(trim(x.substr(begin)));
  return out;
}

/// The node behind `for=` in an element of `Forwarded`; empty if there is none.
std::string_view node_of(std::string_view element) {
  for (auto pair : split(element, ';')) {
    if (pair.size() < 4 || (pair[0] | 0x20) != 'f' || (pair[1] | 0x20) != 'o'
        || (pair[2] | 0x20) != 'r' || pair[3] != '=')
      continue;
    auto node = pair.substr(4);
    if (node.size() >= 2 && node.front() == '"' && node.back() == '"')
      node = node.substr(1, node.size() - 2);
    return node;
  }
  return {};
}

std::string address_text(const ip_address& x) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  if (x.is_v4())
    inet_ntop(AF_INET, x.bytes.data() + 12, text.data(), text.size());
  else
    inet_ntop(AF_INET6, x.bytes.data(), text.data(), text.size());
  return text.data();
}

} // namespace

std::optional<std::string> address_in(std::string_view node) {
  if (node.starts_with('[')) {
    auto end = node.find(']');
    if (end == node.npos || (end + 1 != node.size() && node[end + 1] != ':'))
      return std::nullopt;
    node = node.substr(1, end - 1);
  } else if (std::count(node.begin(), node.end(), ':') == 1) { // more are an IPv6 address
    node = node.substr(0, node.find(':'));
  }
  auto address = ip_address::parse(node);
  if (!address)
    return std::nullopt;
  return address_text(*address);
}

std::string client_address(const authenticator& by, const request& x, std::string_view peer) {
  std::string client{peer};
  if (!by.trusts(peer))
    return client;
  auto list = x.all_of("X-Forwarded-For");
  auto standard = list.empty();
  if (standard)
    list = x.all_of(bhttp::field::forwarded);
  auto hops = split(list, ',');
  for (auto i = hops.rbegin(); i != hops.rend(); ++i) {
    auto address = address_in(standard ? node_of(*i) : *i);
    if (!address)
      break; // whoever is hidden here comes from the hop that said so
    client = *std::move(address);
    if (!by.trusts(client))
      break;
  }
  return client;
}

bool is_handed_on(const request& x) {
  using enum bhttp::field;
  auto& xs = *x.fields;
  return xs.count(via) != 0 || xs.count(forwarded) != 0 || xs.count("X-Forwarded-For") != 0
         || xs.count("X-Forwarded-Proto") != 0 || xs.count("X-Forwarded-Host") != 0
         || xs.count("X-Real-IP") != 0;
}

} // namespace tidings::http

#include "client/broker_access.hpp"

#include "client/profile.hpp"
#include "tidings/config.hpp"
#include "tidings/text.hpp"

#include <cstdlib>
#include <initializer_list>

namespace tidings::client {

namespace {

constexpr auto default_profile = "default";

std::string first_of(std::initializer_list<std::string> said) {
  for (auto& x : said)
    if (!x.empty())
      return x;
  return {};
}

failure bad_access(std::string why) {
  return {errc::invalid_configuration, std::move(why)};
}

} // namespace

result<std::string> normalize_url(const std::string& text) {
  auto url = std::string{trim(text)};
  if (url.find("://") == url.npos)
    url.insert(0, "http://");
  auto host = url.find("://") + 3;
  auto scheme = to_lower(url.substr(0, host));
  if (scheme != "http://" && scheme != "https://")
    return bad_access("the URL must begin with http:// or https://, not " + for_log(scheme));
  url.replace(0, host, scheme);
  while (url.size() > scheme.size() && url.back() == '/')
    url.pop_back();
  if (url.size() == scheme.size() || !is_utf8(url) || !is_single_line(url)
      || url.find_first_of(" ?#") != url.npos)
    return bad_access(in_quotes(text)
                      + " is not the URL of a broker, such as http://127.0.0.1:7300");
  if (url.substr(0, url.find('/', scheme.size())).find('@') != url.npos)
    return bad_access("the URL must not hold a password: use --token or TIDINGS_TOKEN");
  return url;
}

std::string profile_folder() {
  if (auto* folder = std::getenv("XDG_CONFIG_HOME"); folder && *folder)
    return std::string{folder} + "/tidings";
  auto* home = std::getenv("HOME");
  return home && *home ? std::string{home} + "/.config/tidings" : std::string{};
}

result<broker_access> find_broker(const access_wish& said, const access_wish& environment,
                                  const std::string& folder) {
  broker_access named;
  broker_access usual;
  if (!said.profile.empty()) {
    auto x = read_profile(folder, said.profile);
    if (!x)
      return x.error();
    named = *std::move(x);
  } else if (said.url.empty() && environment.url.empty() && has_profile(folder, default_profile)) {
    auto x = read_profile(folder, default_profile);
    if (!x)
      return x.error();
    usual = *std::move(x);
  }
  auto url = normalize_url(first_of(
    {said.url, named.url, environment.url, usual.url, "http://" + server_config{}.listen}));
  if (!url)
    return url.error();
  auto token =
    std::string{trim(first_of({said.token, named.token, environment.token, usual.token}))};
  if (!is_utf8(token) || !is_single_line(token))
    return bad_access("the token must be one line");
  return broker_access{*std::move(url), std::move(token),
                       first_of({said.authority, named.authority, usual.authority})};
}

} // namespace tidings::client

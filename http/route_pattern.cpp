#include "http/route_pattern.hpp"

#include "http/web_files.hpp"

#include <algorithm>

namespace tidings::http {

namespace {

using enum profile_kind;

/// The most frequent ones first, those of a profile side by side, and what ends with a name behind
/// what goes on after it.
constexpr route_pattern patterns[] = {
  {"/topics/{topic}"},
  {"/events"},
  {"/users/{user}/stream"},
  {"/users/{user}/mailbox"},
  {"/users/{user}/mailbox/{action}"},
  {"/users/{user}", {}, true},
  {"/"},
  {"/healthz"},
  {"/readyz"},
  {"/metrics"},
  {"/stats"},
  {"/connections"},
  {"/presence"},
  {"/connections/{id}"},
  {"/topics"},
  {"/mailboxes"},
  {"/events/{id}/why"},
  {"/import"},
  {"/backups"},
  {"/backups/{id}/{file}"},
  {"/backups/{id}"},
  {"/revocations"},
  {"/erasures"},
  {"/cluster"},
  {"/cluster/members"},
  {"/cluster/members/{name}"},
  {"/cluster/drain"},
  {"/sse/{event_type}", notifications},
  {"/notifications/poll", notifications},
  {"/notifications/send", notifications},
  {"/notifications/clear", notifications},
  {"/notifications/dismiss", notifications},
  {"/generate_notification", notifications},
  {"/ssetest", notifications},
  {"/api/sse/stream", broadcast},
  {"/events/stream", dashboard},
  {"/events/{id}", {}, true},
  {"/{file}"}, // those of web/ alone
  {"other"},
};

/// A name in braces stands for all up to the next slash; at the end for the rest.
bool fits(std::string_view path, std::string_view pattern) {
  auto name = std::min(pattern.find('{'), pattern.size());
  if (name == pattern.size())
    return path == pattern;
  if (!path.starts_with(pattern.substr(0, name)))
    return false;
  path.remove_prefix(name);
  auto behind = pattern.substr(pattern.find('}') + 1);
  return behind.empty() || fits(path.substr(std::min(path.find('/'), path.size())), behind);
}

/// Whether the path has a name in the place of the last one of the pattern, and nothing behind it.
bool ends_with_name(std::string_view path, std::string_view pattern) {
  auto slash = pattern.rfind('/');
  return path.rfind('/') == slash && path.size() > slash + 1;
}

} // namespace

std::span<const route_pattern> route_patterns() noexcept {
  return patterns;
}

size_t find_route_pattern(std::string_view raw_path, const config& cfg) {
  std::optional<profile_settings> how; // of the profile that is looked at
  size_t i = 0;
  for (; i + 2 < std::size(patterns); ++i) {
    auto& x = patterns[i];
    if (!x.of) {
      if (fits(raw_path, x.text) && (!x.ends || ends_with_name(raw_path, x.text)))
        return i;
      continue;
    }
    if (patterns[i - 1].of != x.of)
      how = settings_of(cfg, *x.of);
    if (how->enabled && raw_path.starts_with(how->mount)
        && fits(raw_path.substr(how->mount.size()), x.text))
      return i;
  }
  return find_web_file(raw_path) ? i : i + 1;
}

} // namespace tidings::http

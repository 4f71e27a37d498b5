#include "http/accept.hpp"
#include "http/cors.hpp"
#include "http/exchange.hpp"
#include "http/gate.hpp"
#include "http/handlers/backups.hpp"
#include "http/handlers/cluster.hpp"
#include "http/handlers/connections.hpp"
#include "http/handlers/delivery.hpp"
#include "http/handlers/erasures.hpp"
#include "http/handlers/mailbox.hpp"
#include "http/handlers/operations.hpp"
#include "http/handlers/presence.hpp"
#include "http/handlers/revoke.hpp"
#include "http/handlers/stats.hpp"
#include "http/handlers/subscribe.hpp"
#include "http/handlers/web.hpp"
#include "http/profiles/profiles.hpp"
#include "http/publish/ndjson_upload.hpp"
#include "http/publish/routes.hpp"
#include "http/refusal.hpp"

#include <array>

namespace tidings::http {

namespace {

using maker = std::shared_ptr<exchange> (*)();

/// Paths that answer to GET alone.
struct page_route {
  std::string_view path;
  maker make;
  status (*check)(const caller_ptr&) = check_admin; ///< of operators; nullptr: it is for anybody
};

constexpr std::array<page_route, 11> pages{{
  {"/", make_front_page, nullptr},
  {"/healthz", make_healthz, nullptr},
  {"/readyz", make_readyz, nullptr},
  {"/presence", make_list_presence, nullptr},
  {"/metrics", make_metrics, check_metrics},
  {"/stats", make_stats},
  {"/connections", make_list_connections},
  {"/topics", make_list_topics},
  {"/mailboxes", make_list_marks},
  {"/cluster", make_cluster},
  {"/erasures", make_list_erasures},
}};

bool is_read(const request& x) {
  return x.method == bhttp::verb::get || x.method == bhttp::verb::head;
}

std::shared_ptr<exchange> answer_preflight() {
  return make_answer([](request_context& c, const request& x) {
    if (x.field(bhttp::field::origin).empty()) {
      response plain;
      plain.status = 204;
      plain.headers.emplace_back("Allow", "GET, HEAD, POST, DELETE, OPTIONS");
      return plain;
    }
    return preflight(allowed_origins(x, c.settings()), x.field(bhttp::field::origin),
                     x.field(bhttp::field::access_control_request_headers));
  });
}

/// What a browser shows at `/`: the console, or how to begin to whom that is not for.
std::shared_ptr<exchange> route_front_page(const request& x, bool is_for_clients) {
  auto first_steps = find_web_file("/welcome");
  return first_steps && (is_for_clients || check_admin(x.who)) ? make_send_file(*first_steps)
                                                               : make_lead_to("console");
}

/// `/users/{user}/…`
std::shared_ptr<exchange> route_user(const request& x) {
  auto rest = x.raw_path.substr(std::string_view{"/users/"}.size());
  auto what = rest.substr(std::min(rest.find('/'), rest.size()));
  if (what == "/stream")
    return is_read(x) ? make_subscribe() : make_method_refusal("GET");
  if (what == "/mailbox") {
    if (is_read(x))
      return make_read_mailbox();
    return x.method == bhttp::verb::post ? make_send_item() : make_method_refusal("GET, POST");
  }
  constexpr auto prefix = std::string_view{"/mailbox/"};
  if (what.starts_with(prefix))
    if (auto change = make_change_mailbox(what.substr(prefix.size())))
      return x.method == bhttp::verb::post ? change : make_method_refusal("POST");
  return make_refusal({errc::not_found, "there is nothing at this path"});
}

/// Erases a topic or a user: nullptr, the path is of neither.
std::shared_ptr<exchange> route_erasure(const request& x) {
  constexpr auto users = std::string_view{"/users/"};
  if (x.method != bhttp::verb::delete_)
    return nullptr;
  if (x.raw_path.starts_with("/topics/"))
    return make_erase_topic();
  if (x.raw_path.starts_with(users) && x.raw_path.find('/', users.size()) == x.raw_path.npos)
    return make_erase_user();
  return nullptr;
}

/// What else is for administrators: nullptr, nothing of it is at this path.
std::shared_ptr<exchange> route_administration(const request& x) {
  auto is = [&](bhttp::verb method) { return x.method == method; };
  if (x.raw_path.starts_with("/connections/"))
    return is(bhttp::verb::delete_) ? make_close_connection() : make_method_refusal("DELETE");
  if (x.raw_path.starts_with("/events/") && x.raw_path.ends_with("/why"))
    return is_read(x) ? make_explain_delivery() : make_method_refusal("GET");
  if (x.raw_path == "/revocations") {
    if (is_read(x))
      return make_list_revocations();
    return is(bhttp::verb::post) ? make_revoke() : make_method_refusal("GET, POST");
  }
  if (x.raw_path == "/cluster/members")
    return is(bhttp::verb::post) ? make_add_member() : make_method_refusal("POST");
  if (x.raw_path.starts_with("/cluster/members/"))
    return is(bhttp::verb::delete_) ? make_remove_member() : make_method_refusal("DELETE");
  if (x.raw_path == "/cluster/drain") {
    if (is(bhttp::verb::post))
      return make_drain();
    return is(bhttp::verb::delete_) ? make_undrain() : make_method_refusal("POST, DELETE");
  }
  if (x.raw_path == "/import")
    return is(bhttp::verb::post) ? make_import() : make_method_refusal("POST");
  if (x.raw_path == "/backups")
    return is(bhttp::verb::post) ? make_hold_backup() : make_method_refusal("POST");
  constexpr auto backups = std::string_view{"/backups/"};
  if (x.raw_path.starts_with(backups)) {
    if (x.raw_path.find('/', backups.size()) != x.raw_path.npos) // a file of one
      return is_read(x) ? make_read_backup() : make_method_refusal("GET");
    return is(bhttp::verb::delete_) ? make_end_backup() : make_method_refusal("DELETE");
  }
  return nullptr;
}

} // namespace

std::shared_ptr<exchange> route(const request& x, const config& cfg) {
  auto nothing = [] { return make_refusal({errc::not_found, "there is nothing at this path"}); };
  // Where operators have an address of their own, their routes are nowhere else.
  auto is_for_clients = !cfg.server.operators_listen.empty() && x.by == door::clients;
  if (x.method == bhttp::verb::options)
    return answer_preflight();
  if (auto file = find_web_file(x.raw_path)) { // first: nobody was asked who they are
    if (is_for_clients && x.raw_path.starts_with("/console"))
      return nothing();
    return is_read(x) ? make_send_file(*file) : make_method_refusal("GET");
  }
  if (!is_read(x) && is_unwilled(x, cfg.server.cors_origins))
    return make_refusal({errc::forbidden, "pages of this origin may not publish here; list it in "
                                          "server.cors-origins if they should"});
  if (x.raw_path == "/" && is_read(x) && wants_page(x.all_of(bhttp::field::accept)))
    return route_front_page(x, is_for_clients);
  for (auto& page : pages)
    if (x.raw_path == page.path) {
      if (page.check && is_for_clients)
        return nothing();
      if (page.check)
        if (auto why = page.check(x.who))
          return make_refusal(*why);
      return is_read(x) ? page.make() : make_method_refusal("GET");
    }
  auto for_administrators = [&](std::shared_ptr<exchange> found) {
    auto why = check_admin(x.who);
    return why ? make_refusal(*why) : found;
  };
  if (auto found = route_erasure(x); found && !is_for_clients)
    return for_administrators(std::move(found));
  if (x.raw_path == "/events" || x.raw_path.starts_with("/topics/")) {
    if (is_read(x))
      return make_subscribe();
    if (x.method != bhttp::verb::post)
      return make_method_refusal(x.raw_path == "/events" ? "GET, POST" : "GET, POST, DELETE");
    return x.raw_path == "/events" ? make_publish_events(x) : make_publish_to_topic();
  }
  if (x.raw_path.starts_with("/users/"))
    return route_user(x);
  if (auto found = route_administration(x); found && !is_for_clients)
    return for_administrators(std::move(found));
  if (auto found = route_profile(x, cfg))
    return found;
  // A profile may have paths there.
  if (x.raw_path.starts_with("/events/") && x.method == bhttp::verb::delete_ && !is_for_clients)
    return for_administrators(make_erase_event());
  return nothing();
}

} // namespace tidings::http

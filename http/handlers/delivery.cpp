#include "http/handlers/delivery.hpp"

#include "http/handlers/asking.hpp"
#include "http/handlers/connections.hpp"
#include "http/handlers/views.hpp"
#include "http/problem.hpp"
#include "tidings/cursor.hpp"
#include "tidings/mailbox.hpp"
#include "tidings/text.hpp"
#include "tidings/units.hpp"

namespace tidings::http {

namespace {

result<delivery_query> parse_question(const request& x) {
  if (auto why = x.query.check_names({"of"}))
    return *why;
  delivery_query y;
  y.user = x.query.first("of").value_or("");
  if (y.user.empty())
    return failure{errc::invalid_parameter, "of: the user whom the question is about"};
  if (auto why = validate_user(y.user))
    return *why;
  auto id = x.raw_path.substr(std::string_view{"/events/"}.size());
  y.event = id.substr(0, id.rfind('/'));
  if (!event_id::parse(y.event) && !cursor::parse(y.event))
    return failure{errc::invalid_parameter, "the path names no event: its id is that in the answer "
                                            "to its publish, or with which a stream sent it"};
  return y;
}

void append_trace(std::string& out, const event_trace& x) {
  out += "{\"id\":";
  append_json_string(out, x.id);
  if (x.time_ms != 0)
    out += ",\"time\":\"" + format_rfc3339(x.time_ms) + '"';
  out += ",\"topics\":[";
  for (auto& topic : x.topics) {
    if (out.back() != '[')
      out += ',';
    append_json_string(out, topic);
  }
  out += ']';
  if (x.gone)
    out += ",\"gone\":\"" + std::string{to_string(*x.gone)} + '"';
  if (x.gone_ms != 0)
    out += ",\"gone_at\":\"" + format_rfc3339(x.gone_ms) + '"';
  out += '}';
}

class delivery_explaining : public asking {
public:
  void begin(request_context& c, request& x) override {
    auto what = parse_question(x);
    if (!what)
      return c.respond(problem(what.error()));
    ask(c, std::move(*what));
  }

private:
  void ask(request_context& c, delivery_query x) {
    view_request what;
    what.what = x;
    c.local_shard().others().look(
      std::move(what), later(c, [this, x](request_context& to, result<view_parts> parts) {
        if (!parts)
          return to.respond(problem(parts.error()));
        // The id that a stream of a cluster had means an event to its own member alone.
        auto name = event_id::parse(x.event) ? std::string{} : name_of_event(*parts);
        if (!name.empty())
          return ask(to, {std::move(name), x.user});
        to.respond(render(*parts, x.user));
      }));
  }

  /// Members may have different events at the same place: rather that of one that the user was on.
  static std::string name_of_event(const view_parts& parts) {
    std::string name;
    for (auto& part : parts) {
      if (part.state != member_state::ok)
        continue;
      auto& x = std::get<delivery_report>(part.answer);
      if (!x.event.id.empty() && (name.empty() || x.stream))
        name = x.event.id;
    }
    return name;
  }

  static response render(const view_parts& parts, const std::string& user) {
    std::vector<delivery_part> reports;
    for (auto& x : parts)
      reports.push_back({x.member, x.state == member_state::ok
                                     ? std::optional{std::get<delivery_report>(x.answer)}
                                     : std::nullopt});
    auto found = conclude(reports);
    auto& evidence = found.evidence;
    std::string out = "{\"outcome\":\"";
    out += to_string(found.outcome);
    out += "\",\"detail\":";
    append_json_string(out, found.sentence);
    out += ",\"user\":";
    append_json_string(out, user);
    out += ",\"event\":";
    if (evidence.event.id.empty())
      out += "null";
    else
      append_trace(out, evidence.event);
    out += ",\"stream\":";
    if (evidence.stream)
      append_connection(out, found.member, *evidence.stream);
    else
      out += "null";
    if (found.outcome == delivery_outcome::waiting)
      out += ",\"behind\":" + std::to_string(evidence.behind);
    append_members(out, parts);
    return json_response(out + "}\n");
  }
};

} // namespace

std::shared_ptr<exchange> make_explain_delivery() {
  return std::make_shared<delivery_explaining>();
}

} // namespace tidings::http

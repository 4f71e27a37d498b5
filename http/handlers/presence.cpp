#include "http/handlers/presence.hpp"

#include "http/gate.hpp"
#include "http/handlers/asking.hpp"
#include "http/handlers/views.hpp"
#include "http/problem.hpp"
#include "tidings/text.hpp"

namespace tidings::http {

namespace {

result<presence_query> parse_query(const request& x) {
  if (auto why = x.query.check_names({"topic", "after", "limit"}))
    return *why;
  presence_query y;
  y.topic = x.query.first("topic").value_or("");
  if (auto why = validate_topic(y.topic))
    return *why;
  if (!may_see_listeners(x.who, y.topic))
    return lacking(x.who, "you may not see who listens to '" + for_log(y.topic) + "'");
  y.after = x.query.first("after").value_or("");
  auto limit = parse_list_limit(x, 0);
  if (!limit)
    return limit.error();
  y.limit = *limit;
  return y;
}

class presence_listing : public asking {
public:
  void begin(request_context& c, request& x) override {
    auto what = parse_query(x);
    if (!what)
      return c.respond(problem(what.error()));
    auto show = [topic = what->topic](request_context& to, const result<presence_page>& found) {
      to.respond(found ? json_response(to_json(*found, topic) + '\n') : problem(found.error()));
    };
    c.local_shard().others().list_presence(*std::move(what), later(c, std::move(show)));
  }
};

} // namespace

std::shared_ptr<exchange> make_list_presence() {
  return std::make_shared<presence_listing>();
}

} // namespace tidings::http

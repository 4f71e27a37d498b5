#include "http/handlers/erasures.hpp"

#include "http/gate.hpp"
#include "http/problem.hpp"
#include "http/publish/submission.hpp"
#include "http/refusal.hpp"
#include "http/target.hpp"
#include "logging/logger.hpp"
#include "tidings/text.hpp"
#include "tidings/units.hpp"

#include <algorithm>

namespace tidings::http {

namespace {

/// What a path names.
result<std::string> name_in(const request& x, erasure_kind what) {
  if (what == erasure_kind::user)
    return user_of_path(x);
  if (what == erasure_kind::event)
    return std::string{x.raw_path.substr(std::string_view{"/events/"}.size())};
  auto topic = topic_of_path(x.raw_path);
  if (topic)
    if (auto why = validate_topic(*topic))
      return *why;
  return topic;
}

/// The members that an answer has about every erasure, without braces.
void append_erasure(std::string& out, const event_id& id, bool is_member, erasure_kind what,
                    int64_t at_ms, int64_t due_ms) {
  out += "\"id\":\"" + id.to_string(is_member) + "\",\"what\":\"" + to_string(what)
         + "\",\"time\":\"" + format_rfc3339(at_ms) + "\",\"until\":\"" + format_rfc3339(due_ms)
         + '"';
}

/// Stores the order for all members, and tells open streams.
class erasing : public awaiting_publish {
public:
  explicit erasing(erasure_kind what) {
    order_.what = what;
  }

  void begin(request_context& c, request& x) override {
    if (auto why = x.query.check_names({}))
      return c.respond(problem(*why));
    auto name = name_in(x, order_.what);
    if (!name)
      return c.respond(problem(name.error()));
    order_.name = std::move(*name);
    by_ = x.who ? x.who->user : "";
    c.local_shard().others().plan_erasure(
      order_,
      [this, me = shared_from_this(), weak = c.weak_from_this()](result<erasure_plan> plan) {
        if (auto alive = weak.lock())
          take(*alive, std::move(plan));
      });
  }

private:
  void take(request_context& c, result<erasure_plan> plan) {
    if (!plan)
      return c.respond(problem(plan.error()));
    plan_ = std::move(*plan);
    std::vector<publication> xs;
    xs.push_back(to_publication(plan_.what, c.settings().storage.erasure_memory));
    xs.back().level = level_of_topics(c.settings()); // no member may be the only one that knows
    send(c, std::move(xs), false);
  }

  response outcome(request_context& c, const publish_request& x) override {
    auto& stored = x.items.front().outcome;
    if (stored.refused)
      return refused(*stored.refused);
    event_id id{stored.node, stored.origin};
    auto is_member = c.local_shard().is_member();
    logger::info("erased what={} id={} by=\"{}\"", to_string(order_.what), id.to_string(is_member),
                 for_log(by_));
    if (!plan_.topics.empty())
      c.broker().tell(notice());
    std::string out = "{";
    append_erasure(out, id, is_member, order_.what, stored.time_ms, plan_.what.due_ms);
    return json_response(out + "}\n");
  }

  response refused(const failure& why) override {
    return problem(why);
  }

  response late() override {
    return problem({errc::indeterminate, "the order is not stored yet; repeat it to be sure"});
  }

  /// What pages can act on.
  event notice() const {
    event x;
    x.topics = plan_.topics;
    x.type = erased_event;
    x.kind = data_kind::json;
    x.data = std::string{"{\""} + to_string(order_.what) + "\":";
    append_json_string(x.data, order_.what == erasure_kind::event ? plan_.event : order_.name);
    x.data += '}';
    return x;
  }

  erasure_order order_;
  erasure_plan plan_;
  std::string by_;
};

/// Who has to be done, by name; alone: one without a name.
std::vector<std::pair<std::string, uint64_t>> members_of(const broker_context& broker) {
  std::vector<std::pair<std::string, uint64_t>> found;
  auto view = broker.cluster ? broker.cluster->get() : cluster_view{};
  for (auto& x : view.members)
    found.emplace_back(x.name, x.node);
  return found;
}

void append_time(std::string& out, int64_t unix_ms) {
  out += unix_ms == 0 ? "null" : '"' + format_rfc3339(unix_ms) + '"';
}

/// @param members who has to be done
void append_progress(std::string& out, const erasure_progress& x,
                     const std::vector<std::pair<std::string, uint64_t>>& members) {
  auto when = [&](uint64_t node) {
    auto i =
      std::find_if(x.done.begin(), x.done.end(), [node](auto& one) { return one.first == node; });
    return i == x.done.end() ? int64_t{0} : i->second;
  };
  auto all_ms = members.empty() && !x.done.empty() ? x.done.back().second : int64_t{0};
  auto is_missing = false;
  std::string parts;
  for (auto& [name, node] : members) {
    auto time_ms = when(node);
    is_missing = is_missing || time_ms == 0;
    all_ms = std::max(all_ms, time_ms);
    parts += parts.empty() ? "" : ",";
    append_json_string(parts, name);
    parts += ':';
    append_time(parts, time_ms);
  }
  out += ",\"done\":";
  append_time(out, is_missing ? 0 : all_ms);
  if (!members.empty())
    out += ",\"members\":{" + parts + '}';
}

} // namespace

std::shared_ptr<exchange> make_erase_event() {
  return std::make_shared<erasing>(erasure_kind::event);
}

std::shared_ptr<exchange> make_erase_topic() {
  return std::make_shared<erasing>(erasure_kind::topic);
}

std::shared_ptr<exchange> make_erase_user() {
  return std::make_shared<erasing>(erasure_kind::user);
}

std::shared_ptr<exchange> make_list_erasures() {
  return make_answer([](request_context& c, const request&) {
    auto members = members_of(c.broker());
    std::string out = "{\"erasures\":[";
    for (auto& x : c.broker().erasures->erasures()) {
      out += out.back() == '[' ? "{" : ",{";
      append_erasure(out, x.id, c.local_shard().is_member(), x.what, x.at_ms, x.due_ms);
      append_progress(out, x, members);
      out += '}';
    }
    return json_response(out + "]}\n");
  });
}

} // namespace tidings::http

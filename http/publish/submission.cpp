#include "http/publish/submission.hpp"

#include "http/gate.hpp"
#include "http/problem.hpp"
#include "http/publish/admission.hpp"
#include "http/publish/outcome.hpp"

namespace tidings::http {

void publish_exchange::begin(request_context& c, request& x) {
  if (auto why = check_rate(c, x.who))
    return c.respond(problem(*why));
  auto parsed = parse(c, x);
  if (std::holds_alternative<response>(parsed))
    return c.respond(std::get<response>(parsed));
  auto& xs = std::get<std::vector<publication>>(parsed);
  if (xs.empty())
    return c.respond(problem({errc::invalid_event, "the array holds no event"}));
  if (auto refused = check(c, x.who, xs))
    return c.respond(*refused);
  scope_keys(x.who, xs);
  send(c, std::move(xs), array_);
}

response publish_exchange::outcome(request_context& c, const publish_request& x) {
  auto& home = c.local_shard();
  count_outcomes(home.stats(), x);
  return array_ ? render_outcomes(x, home.is_member())
                : render_outcome(x.items.front(), home.is_member());
}

response publish_exchange::refused(const failure& why) {
  return problem(why);
}

response publish_exchange::late() {
  return problem({errc::indeterminate, "the event was accepted but is not stored yet; a repeat "
                                       "with the same Idempotency-Key is safe"});
}

publish_exchange::parsed_request publish_exchange::one(result<publication> x) {
  if (!x)
    return problem(x.error());
  std::vector<publication> xs;
  xs.push_back(std::move(*x));
  return xs;
}

/// What to answer if the caller may not publish all of this, or some of it is not as it must be.
std::optional<response> publish_exchange::check(request_context& c, const caller_ptr& who,
                                                const std::vector<publication>& xs) const {
  std::vector<item_failure> errors;
  for (size_t i = 0; i < xs.size() && errors.size() < item_failures_max; ++i) {
    auto why = check_publish(who, xs[i].content);
    if (!why)
      why = check_schema(c, xs[i].content, checked_member());
    if (why)
      errors.push_back({i, std::move(*why)});
  }
  if (errors.empty())
    return std::nullopt;
  return array_ ? batch_problem(errors) : problem(errors.front().why);
}

void awaiting_publish::send(request_context& c, std::vector<publication> xs, bool atomic) {
  context_ = c.weak_from_this();
  auto me = std::static_pointer_cast<awaiting_publish>(shared_from_this());
  if (auto why = submit(c, std::move(xs), atomic, me, 0))
    return c.respond(refused(*why));
  c.home().set_deadline(c, c.settings().limits.publish_timeout);
}

void awaiting_publish::on_published(const publish_ptr& x) {
  auto c = context_.lock();
  if (!c || std::exchange(answered_, true))
    return;
  c->home().clear_deadline(*c);
  c->respond(outcome(*c, *x));
}

void awaiting_publish::on_deadline(request_context& c) {
  if (!std::exchange(answered_, true))
    c.respond(late());
}

status submit(request_context& c, std::vector<publication> xs, bool atomic,
              std::weak_ptr<publish_listener> listener, uint64_t ticket) {
  if (auto why = check_takes_work(c))
    return why;
  auto& home = c.local_shard();
  auto bytes = uint64_t{0};
  for (auto& x : xs) {
    bytes += x.content.data.size() + x.content.type.size() + x.content.id.size() + x.key.size()
             + bytes_around_event
             + (x.content.mail ? x.content.mail->title.size() + x.content.mail->message.size() : 0);
    for (auto& topic : x.content.topics)
      bytes += 2 * topic.size(); // also on its route
  }
  auto& limits = home.settings().limits;
  if (value(home.stats().publish_bytes) + bytes > limits.publish_bytes)
    return failure{errc::overloaded, "too much is waiting to be stored; try again in a moment"};
  auto request = std::make_shared<publish_request>();
  request->atomic = atomic;
  request->shard = home.index();
  request->listener = std::move(listener);
  request->ticket = ticket;
  request->since = std::chrono::steady_clock::now();
  request->budget = publish_budget{home.shared_stats(), bytes};
  request->items.reserve(xs.size());
  for (auto& x : xs) {
    auto& item = request->items.emplace_back();
    if (x.content.mail && !x.ttl)
      x.ttl = home.settings().mailbox.ttl;
    item.topic = x.content.topics.front();
    item.what = std::move(x);
  }
  home.others().publish(std::move(request));
  return std::nullopt;
}

void count_outcomes(statistics& stats, const publish_request& x) {
  auto accepted = uint64_t{0};
  auto refused = uint64_t{0};
  auto duplicates = uint64_t{0};
  for (auto& item : x.items)
    ++(item.outcome.refused ? refused : item.outcome.duplicate ? duplicates : accepted);
  add(stats.published, accepted);
  if (refused != 0)
    add(stats.refused, refused);
  if (duplicates != 0)
    add(stats.duplicates, duplicates);
}

} // namespace tidings::http

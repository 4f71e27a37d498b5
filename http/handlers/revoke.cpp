#include "http/handlers/revoke.hpp"

#include "http/problem.hpp"
#include "http/publish/submission.hpp"
#include "http/refusal.hpp"
#include "http/request_text.hpp"
#include "http/revocation_request.hpp"
#include "logging/logger.hpp"
#include "tidings/text.hpp"

namespace tidings::http {

namespace {

/// Revokes at once, and answers when the store will remember it.
class revoking : public awaiting_publish {
public:
  void begin(request_context& c, request& x) override {
    if (auto why = read_text(x))
      return c.respond(problem(*why));
    auto now_ms = c.local_shard().clock().wall_ms();
    // Compared with the time that the issuer's clock shows: ours may not have followed a step back.
    auto asked = parse_revocation_request(x.body, system_clock_source().wall_ms());
    if (!asked)
      return c.respond(problem(asked.error()));
    auto entry = c.broker().revoked->revoke(*std::move(asked), now_ms, c.broker().past_ms());
    if (!entry)
      return c.respond(problem(entry.error()));
    made_ = *std::move(entry);
    logger::info("revoked user=\"{}\" jti=\"{}\" by=\"{}\"", for_log(made_.user),
                 for_log(made_.token_id), x.who ? for_log(x.who->user) : "");
    c.local_shard().others().dismiss(std::make_shared<const std::function<bool(const caller&)>>(
      [all = c.broker().revoked](const caller& who) { return !all->is_revoked(who); }));
    std::vector<publication> xs;
    xs.push_back(to_publication(made_, now_ms));
    send(c, std::move(xs), false);
  }

private:
  response outcome(request_context&, const publish_request& x) override {
    if (auto& why = x.items.front().outcome.refused)
      return refused(*why);
    std::string out;
    append_revocation(out, made_);
    return json_response(out + '\n', 201);
  }

  response refused(const failure& why) override {
    return problem(
      {why.code, "revoked until the broker stops, but not kept beyond: repeat it. " + why.detail});
  }

  response late() override {
    return refused({errc::indeterminate, "it is not stored yet"});
  }

  static publication to_publication(const revocation& x, int64_t now_ms) {
    publication y;
    y.content.topics = {std::string{revocation_topic}};
    y.content.type = "tidings.revocation";
    y.content.kind = data_kind::json;
    y.content.data = to_json_line(x);
    y.ttl = milliseconds{std::max<int64_t>(x.dies_at_ms - now_ms, 1)};
    y.level = durability::fsync;
    return y;
  }

  revocation made_;
};

} // namespace

std::shared_ptr<exchange> make_revoke() {
  return std::make_shared<revoking>();
}

std::shared_ptr<exchange> make_list_revocations() {
  return make_answer([](request_context& c, const request&) {
    std::string out = "{\"revocations\":[";
    for (auto& x : c.broker().revoked->list(c.local_shard().clock().wall_ms())) {
      if (out.back() != '[')
        out += ',';
      append_revocation(out, x);
    }
    return json_response(out + "]}\n");
  });
}

} // namespace tidings::http

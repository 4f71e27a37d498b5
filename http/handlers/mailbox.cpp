#include "http/handlers/mailbox.hpp"

#include "actors/mailbox/mailbox_reader.hpp"
#include "http/gate.hpp"
#include "http/handlers/asking.hpp"
#include "http/handlers/views.hpp"
#include "http/mailbox_parameters.hpp"
#include "http/problem.hpp"
#include "http/publish/admission.hpp"
#include "tidings/units.hpp"

#include <algorithm>

namespace tidings::http {

namespace {

/// The user of the path, if the caller may open that mailbox.
result<std::string> opened_mailbox(const request& x) {
  auto user = user_of_path(x);
  if (user && !may_open(x.who, *user))
    return lacking(x.who, "this is another user's mailbox");
  return user;
}

class mailbox_reading : public asking {
public:
  void begin(request_context& c, request& x) override {
    auto user = opened_mailbox(x);
    if (!user)
      return c.respond(problem(user.error()));
    auto query = parse_mailbox_query(x, c.settings().mailbox);
    if (!query)
      return c.respond(problem(query.error()));
    query->user = std::move(*user);
    c.local_shard().others().read_mailbox(
      std::move(*query), later(c, [](request_context& to, result<mailbox_page> page) {
        if (!page)
          return to.respond(problem(page.error()));
        to.respond(json_response(std::move(page->text) + '\n'));
      }));
  }
};

class mailbox_changing : public asking {
public:
  explicit mailbox_changing(mailbox_action what) : what_(what) {
    // nop
  }

  void begin(request_context& c, request& x) override {
    auto user = opened_mailbox(x);
    if (!user)
      return c.respond(problem(user.error()));
    if (auto why = check_takes_work(c))
      return c.respond(problem(*why));
    auto order = parse_mailbox_order(what_, x, c.settings().limits);
    if (!order)
      return c.respond(problem(order.error()));
    order->user = std::move(*user);
    c.local_shard().others().change_mailbox(
      std::move(*order), later(c, [](request_context& to, result<mailbox_outcome> outcome) {
        to.respond(outcome ? json_response(render(*outcome)) : problem(outcome.error()));
      }));
  }

private:
  static std::string render(const mailbox_outcome& x) {
    std::string out = "{\"changed\":";
    append_ids(out, x.changed);
    out += ",\"counts\":";
    append_counts(out, x.counts);
    out += "}\n";
    return out;
  }

  mailbox_action what_;
};

class marks_listing : public asking {
public:
  void begin(request_context& c, request& x) override {
    if (auto why = x.query.check_names({"after", "limit"}))
      return c.respond(problem(*why));
    auto limit = parse_list_limit(x, 1);
    if (!limit)
      return c.respond(problem(limit.error()));
    marks_query query;
    query.limit = *limit;
    if (auto after = x.query.first("after")) {
      auto comma = std::min(after->rfind(','), after->size()); // no user has one
      auto item = parse_unsigned(after->substr(std::min(comma + 1, after->size())));
      if (!item)
        return c.respond(problem(bad_parameter("after must be the next of another page")));
      query.user = after->substr(0, comma);
      query.item = lsn{*item};
    }
    c.local_shard().others().read_marks(
      std::move(query), later(c, [](request_context& to, const result<mailbox_page>& page) {
        to.respond(page ? json_response(page->text + '\n') : problem(page.error()));
      }));
  }
};

} // namespace

std::shared_ptr<exchange> make_list_marks() {
  return std::make_shared<marks_listing>();
}

std::shared_ptr<exchange> make_read_mailbox() {
  return std::make_shared<mailbox_reading>();
}

std::shared_ptr<exchange> make_change_mailbox(std::string_view action) {
  auto what = parse_mailbox_action(action);
  return what ? std::make_shared<mailbox_changing>(*what) : nullptr;
}

} // namespace tidings::http

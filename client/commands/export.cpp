#include "client/commands/command.hpp"
#include "client/event_page.hpp"
#include "client/event_progress.hpp"
#include "client/event_source.hpp"
#include "client/listing.hpp"
#include "client/patient_post.hpp"
#include "client/stop_request.hpp"
#include "tidings/mailbox.hpp"
#include "tidings/topic.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <iostream>
#include <system_error>

namespace tidings::client {

namespace {

class export_command : public command {
public:
  explicit export_command(CLI::App& under)
    : command(under, "export", "Write what is there, an event a line, and end",
              R"x(  tidings export > events.ndjson
  tidings export orders 'order:*' > orders.ndjson
  tidings export --since "$(tail -n1 orders.ndjson | jq -r .id)" orders 'order:*' >> orders.ndjson
)x") {
    app().add_option("topic", what_.topics, "topics and patterns; none: everything");
    app()
      .add_option("--since", since_, "where to begin: an id, a time, or 10m ago")
      ->default_str("earliest");
  }

private:
  int run(const broker_access& broker) override {
    const stop_request stop;
    http_client http{broker, &stop};
    auto why = write_events(http);
    progress_.end();
    if (!why)
      why = write_marks(http);
    if (!why && std::fflush(stdout) != 0)
      why = unwritten();
    return why ? complain(*why) : 0;
  }

  status write_events(http_client& http) {
    std::string limit = "&limit=1000";
    for (;;) {
      auto target =
        "/events?only_holders=true&since=" + percent_encode(since_) + limit + what_.to_query();
      auto answer = ask_patiently(http, {.target = target, .fields = {"Accept: application/json"}});
      if (!answer && !limit.empty() && answer.error().code == errc::invalid_request) {
        limit.clear(); // the broker may have a lower limits.page-records
        continue;
      }
      if (!answer)
        return answer.error();
      auto page = event_page::parse(answer->body);
      if (!page)
        return page.error();
      if (page->gap == "lost" || page->gap == "unknown_cursor")
        std::cerr << "tidings: events are missing here (" << page->gap << ")\n";
      if (!write(page->lines))
        return unwritten();
      count_ += page->count;
      progress_.show(count_);
      since_ = page->next;
      if (!page->more)
        return std::nullopt;
    }
  }

  /// What users have done with the items that were asked for.
  status write_marks(http_client& http) {
    std::vector<topic_pattern> asked;
    for (auto& x : what_.topics)
      if (auto pattern = topic_pattern::parse(x))
        asked.push_back(std::move(*pattern));
    auto is_asked = [&](const std::string& topic) {
      return std::any_of(asked.begin(), asked.end(), [&](auto& x) { return x.matches(topic); });
    };
    auto is_of_users = [](auto& x) { return x.text().starts_with(user_topic("")); };
    auto all = asked.empty() || is_asked(std::string{everyone_topic});
    if (!all && std::none_of(asked.begin(), asked.end(), is_of_users))
      return std::nullopt; // there are none, and it would need more rights
    std::string target = "/mailboxes?limit=1000";
    for (;;) {
      auto page = ask_for_object(http, {.target = target});
      if (!page)
        return page.error();
      std::string lines;
      for (auto& x : page->at("changes"))
        if (all || is_asked(user_topic(x.at("user").get<std::string>())))
          lines += x.dump() + '\n';
      if (!write(lines))
        return unwritten();
      if (page->at("next").is_null())
        return std::nullopt;
      target = "/mailboxes?limit=1000&after=" + percent_encode(page->at("next").get<std::string>());
    }
  }

  static bool write(const std::string& text) {
    return std::fwrite(text.data(), 1, text.size(), stdout) == text.size();
  }

  static failure unwritten() {
    return {errc::internal_error,
            "the output cannot be written: " + std::generic_category().message(errno)};
  }

  selection what_;
  std::string since_ = "earliest";
  uint64_t count_ = 0;
  event_progress progress_{"exported"};
};

} // namespace

command_ptr make_export_command(CLI::App& under) {
  return std::make_unique<export_command>(under);
}

} // namespace tidings::client

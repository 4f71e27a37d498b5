#include "client/commands/command.hpp"
#include "client/listing.hpp"
#include "client/table.hpp"
#include "tidings/config_loader.hpp"
#include "tidings/json_text.hpp"
#include "tidings/topic_rules.hpp"

#include <algorithm>
#include <iostream>
#include <vector>

namespace tidings::client {

namespace {

using nlohmann::ordered_json;

uint64_t beyond(uint64_t there, uint64_t bound) {
  return bound == 0 ? 0 : there - std::min(there, bound);
}

class topics_command : public command {
public:
  explicit topics_command(CLI::App& under)
    : command(under, "topics", "List the topics that hold events", R"(  tidings topics
  tidings topics order: --json
  tidings topics --would-expire --config new.toml     # before a broker is started with it
)") {
    app().add_option("prefix", prefix_, "only topics that begin so");
    auto* file = app().add_option("--config", file_, "TOML file with settings");
    app()
      .add_flag("--would-expire", would_expire_,
                "only what the rules of the configuration would not keep")
      ->needs(file);
    app().add_flag("--json", json_, "a JSON object for each, one a line");
  }

private:
  int run(const broker_access& broker) override {
    http_client http{broker};
    auto why = would_expire_ ? print_excess(http) : print(topics(), http, json_, std::cout);
    return why ? complain(*why) : 0;
  }

  listing topics() const {
    return {"/topics?limit=1000&prefix=" + percent_encode(prefix_),
            "topics",
            {{"topic", "topic"}, {"events", "events"}, {"bytes", "bytes"}, {"last event", "last"}},
            "after"};
  }

  /// What a topic has beyond the bounds that a broker would have with this configuration.
  status print_excess(http_client& http) const {
    auto cfg = load_config({.file = file_});
    if (!cfg)
      return cfg.error();
    table rows{
      std::vector<std::string>{"topic", "events", "bytes", "events too many", "bytes too many"}};
    auto first = topics().target;
    for (auto target = first; !target.empty();) {
      auto page = ask_for_object(http, {.target = target});
      if (!page)
        return page.error();
      for (auto& entry : page->value("topics", ordered_json::array()))
        add_excess(rows, entry, *cfg);
      auto next = text_of(*page, "next");
      target = next.empty() ? "" : first + "&after=" + percent_encode(next);
    }
    if (!json_)
      rows.print(std::cout);
    return std::nullopt;
  }

  void add_excess(table& rows, ordered_json& entry, const config& cfg) const {
    auto topic = text_of(entry, "topic");
    auto events = entry.value("events", uint64_t{0});
    auto bytes = entry.value("bytes", uint64_t{0});
    auto kept = retention_of(topic, cfg);
    auto events_beyond = beyond(events, kept.items_max != 0 ? kept.items_max : kept.events_max);
    auto bytes_beyond = beyond(bytes, kept.bytes_max);
    if (events_beyond == 0 && bytes_beyond == 0)
      return;
    entry["events_too_many"] = events_beyond;
    entry["bytes_too_many"] = bytes_beyond;
    if (json_)
      std::cout << entry.dump() << '\n';
    else
      rows.add({topic, std::to_string(events), std::to_string(bytes), std::to_string(events_beyond),
                std::to_string(bytes_beyond)});
  }

  std::string prefix_;
  std::string file_;
  bool would_expire_ = false;
  bool json_ = false;
};

} // namespace

command_ptr make_topics_command(CLI::App& under) {
  return std::make_unique<topics_command>(under);
}

} // namespace tidings::client

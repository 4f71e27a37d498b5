#include "client/commands/command.hpp"
#include "client/listing.hpp"
#include "tidings/json_text.hpp"

#include <iostream>

namespace tidings::client {

namespace {

class erase_command : public command {
public:
  explicit erase_command(CLI::App& under)
    : command(under, "erase", "Erase an event, a topic, or all that is about a user, for good",
              R"(  tidings erase --user 42
  tidings erase --topic order:17
  tidings erase --event c1.AAAAAAAAAAkBBQE
  tidings erase --list                            # what is done, and what is still in files
)") {
    auto* user = app().add_option("--user", user_, "what was sent to this user, and what they did");
    auto* topic = app().add_option("--topic", topic_, "what this topic holds")->excludes(user);
    auto* event =
      app().add_option("--event", event_, "one event, by its id")->excludes(user)->excludes(topic);
    app()
      .add_flag("--list", list_, "list what has been erased instead")
      ->excludes(user)
      ->excludes(topic)
      ->excludes(event);
    app().add_flag("--json", json_, "answer in JSON");
  }

private:
  int run(const broker_access& broker) override {
    http_client http{broker};
    auto why = list_ ? print(erasures(), http, json_, std::cout) : erase(http);
    return why ? complain(*why) : 0;
  }

  static listing erasures() {
    return {"/erasures",
            "erasures",
            {{"what", "what"},
             {"time", "time"},
             {"until", "until"},
             {"done", "done"},
             {"members", "members"},
             {"id", "id"}},
            {}};
  }

  status erase(http_client& http) const {
    auto target = !user_.empty()    ? "/users/" + percent_encode(user_)
                  : !topic_.empty() ? "/topics/" + percent_encode(topic_)
                                    : "/events/" + percent_encode(event_);
    if (user_.empty() && topic_.empty() && event_.empty())
      return failure{errc::invalid_configuration, "name a --user, a --topic or an --event"};
    auto order = ask_for_object(http, {.target = target, .method = "DELETE"});
    if (!order)
      return order.error();
    if (json_)
      std::cout << order->dump() << '\n';
    else
      std::cout << "erased; no file holds it any more from " << text_of(*order, "until") << " on\n";
    return std::nullopt;
  }

  std::string user_;
  std::string topic_;
  std::string event_;
  bool list_ = false;
  bool json_ = false;
};

} // namespace

command_ptr make_erase_command(CLI::App& under) {
  return std::make_unique<erase_command>(under);
}

} // namespace tidings::client

#include "client/commands/command.hpp"
#include "client/listing.hpp"
#include "client/printable.hpp"
#include "client/table.hpp"
#include "tidings/json_text.hpp"

#include <iostream>

namespace tidings::client {

namespace {

using nlohmann::ordered_json;

class why_command : public command {
public:
  explicit why_command(CLI::App& under)
    : command(under, "why", "Say why a user got an event, or did not",
              R"(  tidings why --user 42 --event c1.AAAAAAAAAAkBBQE
  tidings why --user 42 --event c1.AAAAAAAAAAkBBQE | head -1     # one word for scripts
)") {
    app().add_option("--user", user_, "whom it is about")->required();
    app().add_option("--event", event_, "the event's id")->required();
    app().add_flag("--json", json_, "answer in JSON");
  }

private:
  int run(const broker_access& broker) override {
    http_client http{broker};
    auto found = ask_for_object(
      http, {.target = "/events/" + percent_encode(event_) + "/why?of=" + percent_encode(user_)});
    if (!found)
      return complain(found.error());
    if (json_)
      std::cout << found->dump() << '\n';
    else
      print(*found);
    return 0;
  }

  /// The word, the sentence, and below them what they follow from.
  static void print(const ordered_json& x) {
    std::cout << printable(text_of(x, "outcome")) << '\n'
              << printable(text_of(x, "detail")) << "\n\n";
    table rows{std::vector<std::string>{"user", text_of(x, "user")}};
    for (std::string part : {"event", "stream"})
      if (auto found = x.find(part); found != x.end())
        for (auto& [name, value] : found->items())
          rows.add({part + ' ' + name, to_cell(value)});
    if (x.contains("behind"))
      rows.add({"behind", to_cell(x["behind"])});
    rows.print(std::cout);
  }

  std::string user_;
  std::string event_;
  bool json_ = false;
};

} // namespace

command_ptr make_why_command(CLI::App& under) {
  return std::make_unique<why_command>(under);
}

} // namespace tidings::client

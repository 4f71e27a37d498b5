#include "client/commands/list_command.hpp"

namespace tidings::client {

namespace {

class connections_command : public list_command {
public:
  explicit connections_command(CLI::App& under)
    : list_command(under, "connections", "List the open streams", R"(  tidings connections
  tidings connections --topic order:17
  tidings connections --user 42 --json
  tidings connections --user 42 --ended           # why they are gone
)") {
    app().add_option("--topic", topic_, "only streams that get what is published to it");
    app().add_option("--user", user_, "only streams of this user");
    app().add_flag("--ended", ended_, "the last streams that ended, the newest first");
  }

private:
  listing what() const override {
    std::string target = "/connections?limit=1000";
    if (!topic_.empty())
      target += "&topic=" + percent_encode(topic_);
    if (!user_.empty())
      target += "&of=" + percent_encode(user_);
    std::vector<listing::column> columns{
      {"id", "id"},       {"address", "address"}, {"user", "user"},       {"state", "state"},
      {"since", "since"}, {"events", "events"},   {"dropped", "dropped"}, {"topics", "topics"}};
    if (ended_) {
      target += "&state=ended";
      columns[3] = {"reason", "reason"};
      columns.insert(columns.begin() + 4, listing::column{"ended", "ended"});
    }
    return {std::move(target), "connections", std::move(columns), "after"};
  }

  std::string topic_;
  std::string user_;
  bool ended_ = false;
};

} // namespace

command_ptr make_connections_command(CLI::App& under) {
  return std::make_unique<connections_command>(under);
}

} // namespace tidings::client

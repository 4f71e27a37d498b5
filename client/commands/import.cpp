#include "client/commands/command.hpp"
#include "client/event_progress.hpp"
#include "client/line_reader.hpp"
#include "client/line_upload.hpp"
#include "client/patient_post.hpp"
#include "tidings/json_text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iostream>
#include <map>
#include <string_view>
#include <unistd.h>
#include <utility>
#include <vector>

namespace tidings::client {

namespace {

using nlohmann::json;

/// Of an event with all that is around it: the data may be escaped.
constexpr size_t line_bytes_max = 128 * 1024 * 1024;

/// The last part of the path that brings items into a state; empty: there is none.
std::string action_of(const std::string& state) {
  if (state == "archived")
    return "archive";
  if (state == "dismissed")
    return "dismiss";
  return state == "seen" || state == "read" ? state : "";
}

/// By its first member, whichever a tool has put there: events have none of these.
bool is_about_item(std::string_view line) {
  auto name = line.substr(std::min(line.find('"'), line.size()));
  return name.starts_with("\"user\"") || name.starts_with("\"item\"")
         || name.starts_with("\"state\"");
}

class import_command : public command {
public:
  explicit import_command(CLI::App& under)
    : command(under, "import", "Take over what tidings export has written",
              R"(  tidings import --url https://new.example.com < events.ndjson
  tidings export --url https://old.example.com | tidings import
)") {
    // nop
  }

private:
  int run(const broker_access& broker) override {
    http_client http{broker};
    line_upload upload{http, "/import", tell_refused_line};
    auto why = take_lines(http, upload);
    progress_.end();
    if (why)
      return complain(*why);
    std::cerr << "tidings: imported: " << upload.published() << ", expired: " << upload.expired()
              << ", refused: " << upload.refused() << '\n';
    return upload.refused() == 0 ? 0 : exit_failure;
  }

  status take_lines(http_client& http, line_upload& upload) {
    line_reader input{STDIN_FILENO, line_bytes_max};
    for (uint64_t number = 1;; ++number) {
      auto line = input.next();
      if (!line)
        return line.error();
      auto is_mark = *line && is_about_item(**line);
      if (*line && !is_mark && !(*line)->empty())
        upload.add(number, **line);
      if (!*line || is_mark || upload.is_full()) {
        if (auto why = *line && !is_mark ? upload.begin_send() : upload.send())
          return why;
        progress_.show(upload.published());
      }
      if (is_mark)
        if (auto why = take_mark(http, upload, number, **line))
          return why;
      if (!*line)
        return set_marks(http);
    }
  }

  /// Gathers what one user has done by action: states alternate from item to item.
  status take_mark(http_client& http, line_upload& upload, uint64_t number,
                   const std::string& line) {
    constexpr size_t items_max = 200;
    auto said = json::parse(line, nullptr, false);
    auto user = text_of(said, "user");
    auto action = action_of(text_of(said, "state"));
    if (user.empty() || action.empty()) {
      upload.refuse(number, "this is nothing that tidings export writes");
      return std::nullopt;
    }
    if (user != user_ || marks_[action].size() == items_max) {
      if (auto why = set_marks(http))
        return why;
      user_ = std::move(user);
    }
    marks_[action].push_back(text_of(said, "item"));
    return std::nullopt;
  }

  status set_marks(http_client& http) {
    for (auto& [action, items] : std::exchange(marks_, {})) {
      auto answer =
        ask_patiently(http, {.target = "/users/" + percent_encode(user_) + "/mailbox/" + action,
                             .fields = {"Content-Type: application/json"},
                             .body = json{{"ids", items}}.dump()});
      if (!answer)
        return answer.error();
    }
    return std::nullopt;
  }

  std::string user_;
  std::map<std::string, std::vector<std::string>> marks_; // unsent items of `user_`, by action
  event_progress progress_{"imported"};
};

} // namespace

command_ptr make_import_command(CLI::App& under) {
  return std::make_unique<import_command>(under);
}

} // namespace tidings::client

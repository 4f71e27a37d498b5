#include "client/commands/command.hpp"
#include "client/event_progress.hpp"
#include "client/event_writer.hpp"
#include "client/line_reader.hpp"
#include "client/line_upload.hpp"
#include "client/patient_post.hpp"
#include "tidings/json_text.hpp"
#include "tidings/text.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <iostream>
#include <random>
#include <unistd.h>

namespace tidings::client {

namespace {

using nlohmann::json;

std::string random_key() {
  std::random_device source;
  auto half = [&source] { return uint64_t{source()} << 32 | source(); };
  return "tidings-" + to_hex(half()) + to_hex(half());
}

class publish_command : public command {
public:
  explicit publish_command(CLI::App& under)
    : command(under, "publish", "Publish an event, or many", R"(  tidings publish orders 'good news'
  tidings publish order:17 --type paid --json '{"total":12}'
  tidings publish logs --lines < access.log
  tidings publish '' --user 42 'Build done'       # to a mailbox alone
)") {
    auto& x = app();
    x.add_option("topic", form_.topic, "where to; may be '' if there is a --user")->required();
    data_option_ =
      x.add_option("data", data_, "what to; without it the standard input, less its last line end");
    x.add_flag("--lines", lines_, "publish each line of the standard input as an event")
      ->excludes(data_option_);
    x.add_option("--type", form_.type, "the event's type");
    x.add_option("--id", form_.id, "your own id: the topic takes it once");
    x.add_option("--ttl", form_.ttl, "how long the event is kept, such as 1h");
    x.add_option("--key", key_, "idempotency key: a repeat with the same key publishes nothing");
    x.add_flag("--json", form_.is_json, "the data is JSON, not text");
    x.add_option("--user", form_.users, "put it into this user's mailbox too; can be repeated")
      ->allow_extra_args(false);
  }

private:
  int run(const broker_access& broker) override {
    for (auto* x : {&form_.topic, &form_.type, &form_.id, &form_.ttl, &key_})
      if (!is_utf8(*x))
        return complain({errc::invalid_configuration, in_quotes(*x) + " is not UTF-8"});
    if (lines_ && !form_.id.empty())
      return complain({errc::invalid_configuration, "--id is for one event, not for --lines"});
    http_client http{broker};
    auto why = lines_ ? publish_lines(http) : publish_one(http);
    return why ? complain(*why) : refused_ == 0 ? 0 : exit_failure;
  }

  status publish_one(http_client& http) {
    if (data_option_->empty()) {
      if (::isatty(STDIN_FILENO) != 0)
        std::cerr << "tidings: type the data; Ctrl-D ends it\n";
      auto text = read_all(STDIN_FILENO, data_bytes_max);
      if (!text)
        return text.error();
      data_ = *std::move(text);
      if (data_.ends_with('\n'))
        data_.pop_back();
    }
    // An id does the same as a key.
    auto key = key_.empty() && form_.id.empty() ? random_key() : key_;
    auto event = event_writer{form_}.write(data_, key);
    if (!event)
      return event.error();
    auto answer = post_events(http, *event, "application/json");
    if (!answer)
      return answer.error();
    auto said = json::parse(answer->body, nullptr, false);
    if (auto id = text_of(said, "id"); !id.empty())
      std::cout << id << '\n';
    return std::nullopt;
  }

  status publish_lines(http_client& http) {
    event_progress progress{"published"};
    line_reader input{STDIN_FILENO, data_bytes_max};
    const event_writer writer{form_};
    auto key = key_.empty() ? random_key() : key_;
    line_upload upload{http, "/events", tell_refused_line};
    for (uint64_t number = 1;; ++number) {
      auto line = input.next();
      if (!line)
        return line.error();
      if (*line) {
        auto event = writer.write(**line, key + '-' + std::to_string(number));
        if (event)
          upload.add(number, *event);
        else
          upload.refuse(number, event.error().detail);
      }
      if (*line && !upload.is_full() && !input.would_wait())
        continue;
      if (auto why = upload.send())
        return why;
      progress.show(upload.published());
      if (!*line)
        break;
    }
    progress.end();
    refused_ = upload.refused();
    if (refused_ != 0)
      std::cerr << "tidings: refused lines: " << refused_ << ", published: " << upload.published()
                << '\n';
    return std::nullopt;
  }

  event_form form_;
  CLI::Option* data_option_ = nullptr;
  std::string data_;
  std::string key_;
  bool lines_ = false;
  uint64_t refused_ = 0;
};

} // namespace

command_ptr make_publish_command(CLI::App& under) {
  return std::make_unique<publish_command>(under);
}

} // namespace tidings::client

#include "client/commands/command.hpp"
#include "client/event_command.hpp"
#include "client/event_source.hpp"
#include "client/listing.hpp"
#include "client/received_event.hpp"
#include "client/state_file.hpp"
#include "client/stop_request.hpp"
#include "tidings/cursor.hpp"
#include "tidings/json_text.hpp"
#include "tidings/units.hpp"

#include <nlohmann/json.hpp>

#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <iostream>
#include <optional>
#include <system_error>

namespace tidings::client {

namespace {

using nlohmann::json;

void tell(const std::string& text) {
  std::cerr << "tidings: " << text << '\n';
}

class subscribe_command : public command {
public:
  explicit subscribe_command(CLI::App& under)
    : command(under, "subscribe", "Print events as they come, or run a command for each",
              R"(  tidings subscribe orders 'order:*'
  tidings subscribe orders --since 1h --until-now --format json
  tidings subscribe orders --count 1 --format data
  tidings subscribe orders --state orders.state --exec ./handle-order
)") {
    auto& x = app();
    x.add_option("topic", what_.topics, "topics and patterns; none: everything");
    x.add_option("--type", what_.types, "only events of this type; can be repeated")
      ->allow_extra_args(false);
    x.add_option("--since", since_, "where to begin: an id, earliest, a time, or 10m ago");
    x.add_option("--count", count_, "end after so many events")->check([](const std::string& text) {
      return parse_unsigned(text).value_or(0) == 0 ? "must be a number from 1" : "";
    });
    x.add_flag("--until-now", until_now_, "end when all is told that is there at the start");
    x.add_option("--format", format_, "text, json: an object a line, or data alone")
      ->check(CLI::IsMember({"text", "json", "data"}))
      ->default_str("text");
    x.add_option("--exec", exec_, "run this for each event, with the data on its standard input");
    x.add_option("--state", state_path_, "go on where the last run with this file ended");
  }

private:
  int run(const broker_access& broker) override {
    std::optional<state_file> state;
    event_source::start from{since_, {}};
    if (!state_path_.empty()) {
      state.emplace(state_path_);
      auto position = state->load();
      if (!position)
        return complain(position.error());
      from.position = *std::move(position);
    }
    stop_request stop;
    http_client http{broker, &stop};
    if (until_now_) {
      if (auto why = find_last(http))
        return complain(*why);
      from.heartbeat = std::chrono::seconds{1};
      if (from.since.empty())
        from.since = "earliest";
    }
    event_source source{broker, what_, std::move(from), stop, tell};
    auto why = follow(source, http, state ? &*state : nullptr);
    auto flushed = flush();
    // Also after a failure: what came before it is done.
    auto saved = state && !flushed ? state->save(done_) : status{};
    for (auto& x : {why, flushed, saved})
      if (x)
        return x->detail.empty() ? exit_failure : complain(*x);
    return 0;
  }

  /// Handles events until it is enough.
  status follow(event_source& source, http_client& http, state_file* state) {
    for (;;) {
      auto next = source.next();
      if (!next)
        return next.error();
      if (!*next)
        return std::nullopt;
      auto& x = **next;
      if (auto why = handle(x))
        return why;
      done_ = x.id;
      if (!exec_.empty() || !source.has_more()) {
        if (auto why = flush())
          return why;
        if (auto why = state ? state->save(done_) : std::nullopt)
          return why;
      }
      if (count_ != 0 && handled_ == count_)
        return std::nullopt;
      if (!until_now_ || !is_ready_)
        continue;
      if (!x.data) // it is quiet: the last event may have expired meanwhile
        if (auto why = find_last(http))
          return why;
      if (has_told_last())
        return std::nullopt;
    }
  }

  /// Looks for the newest event that is there.
  status find_last(http_client& http) {
    last_.reset();
    std::string until;
    for (auto more = true; more && !last_;) {
      auto page =
        ask_for_object(http, {.target = "/events?reverse=true&limit=1" + until + what_.to_query(),
                              .fields = {"Accept: application/json"}});
      if (!page)
        return page.error();
      for (auto& event : page->at("events"))
        last_ = event_id::parse(event.at("id").get<std::string>());
      more = page->at("more").get<bool>();
      until = "&until=" + page->at("next").get<std::string>();
    }
    return std::nullopt;
  }

  bool has_told_last() const {
    auto here = cursor::parse(done_);
    return !last_ || (here && here->covers(last_->node, last_->at));
  }

  status handle(const stream_event& x) {
    if (!x.data)
      return std::nullopt;
    if (x.type.starts_with("tidings."))
      return take_control(x);
    auto event = received_event::parse(*x.data);
    if (!event)
      return std::nullopt; // a broker may greet in the manner of another one
    ++handled_;
    if (!exec_.empty()) {
      auto why = run_command(exec_, *event);
      if (why)
        why->detail += " at the event " + event->id + " of " + event->topic;
      return why;
    }
    auto line = format_ == "json" ? *x.data : format_ == "data" ? event->data : to_line(*event);
    line += '\n';
    return std::fwrite(line.data(), 1, line.size(), stdout) == line.size() ? std::nullopt
                                                                           : unwritten();
  }

  /// What the broker says about the stream itself.
  status take_control(const stream_event& x) {
    auto said = json::parse(*x.data);
    auto reason = text_of(said, "reason"); // trouble that is over has none
    if (x.type == "tidings.ready")
      is_ready_ = said.value("recovered", true); // else a gap comes first
    if (x.type == "tidings.gap") {
      is_ready_ = true;
      tell(reason == "imported" ? "going on with the events that this broker has imported"
                                : "events are missing here (" + reason + "): " + *x.data);
    }
    if (x.type == "tidings.trouble")
      tell(reason.empty()
             ? "the broker has all events again"
             : "events may be late: the broker lacks those of other members (" + reason + ')');
    if (x.type == "tidings.closing" && reason == "replaced")
      return failure{errc::rate_limited, "a newer stream of this user or address has taken the "
                                         "place of this one"};
    return std::nullopt;
  }

  static status flush() {
    return std::fflush(stdout) == 0 && std::ferror(stdout) == 0 ? std::nullopt : unwritten();
  }

  /// Who closes a pipe has read enough, and needs no message.
  static status unwritten() {
    return failure{errc::internal_error,
                   errno == EPIPE
                     ? ""
                     : "the output cannot be written: " + std::generic_category().message(errno)};
  }

  selection what_;
  std::string since_;
  uint64_t count_ = 0;
  bool until_now_ = false;
  std::string format_ = "text";
  std::string exec_;
  std::string state_path_;

  std::string done_;             // position behind what was handled last
  std::optional<event_id> last_; // with --until-now
  bool is_ready_ = false;        // whether what is missing at the start has been told
  uint64_t handled_ = 0;
};

} // namespace

command_ptr make_subscribe_command(CLI::App& under) {
  return std::make_unique<subscribe_command>(under);
}

} // namespace tidings::client

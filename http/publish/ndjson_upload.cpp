#include "http/publish/ndjson_upload.hpp"

#include "http/gate.hpp"
#include "http/problem.hpp"
#include "http/publish/admission.hpp"
#include "http/publish/event_reader.hpp"
#include "http/publish/outcome.hpp"
#include "http/publish/submission.hpp"
#include "tidings/text.hpp"

#include <algorithm>
#include <deque>
#include <utility>

namespace tidings::http {

namespace {

/// Publishes line by line while the request comes in, and answers line by line. One group is on its
/// way at a time, so that order is kept, and the next is read meanwhile. The groups of an
/// import into a node that is alone cannot overtake each other, so several smaller ones go at once.
///
/// A client that reads only when it has sent everything would wait for us, and we for it. When it
/// has taken nothing for a while, what is refused is still told line by line, and the rest summed
/// up. An import is answered in that way from the start.
class ndjson_upload : public exchange, public publish_listener {
public:
  explicit ndjson_upload(bool imports) : imports_(imports) {
    // nop
  }

  bool streams() const override {
    return true;
  }

  void begin(request_context& c, request& x) override {
    context_ = c.weak_from_this();
    who_ = x.who;
    overlaps_ = imports_ && !c.local_shard().is_member();
    if (auto why = x.query.check_names({}))
      return c.respond(problem(*why));
    if (auto why = check_rate(c, who_))
      return c.respond(problem(*why));
    c.begin_streaming("application/x-ndjson");
  }

  bool on_body(request_context& c, std::string_view piece, bool last) override {
    decoder_.decode(input_, piece, last);
    complete_ = last;
    take_and_send(c);
    finish(c);
    return wants_more(c);
  }

  void on_published(const publish_ptr& x) override {
    auto c = context_.lock();
    auto group = std::ranges::find(sent_, x->ticket, &sent_group::ticket);
    if (!c || group == sent_.end()) // a late outcome is nobody's any more
      return;
    count_outcomes(c->local_shard().stats(), *x);
    group->outcome = x;
    group->is_settled = true;
    tell_settled(*c);
    go_on(*c);
  }

  void on_room(request_context& c) override {
    if (in_flight())
      await_outcome(c);
    else
      go_on(c);
  }

  void on_deadline(request_context& c) override {
    if (!in_flight()) {
      if (!c.paused())
        return;
      if (!std::exchange(summing_, true) && !imports_)
        listed_ = lines_.empty() ? index_ : lines_.front().index;
      return go_on(c);
    }
    auto& oldest = sent_.front();
    if (auto left = oldest.at_ms + c.settings().limits.publish_timeout.count() - now(c); left > 0)
      return c.home().set_deadline(c, milliseconds{left});
    oldest.refuse_rest(
      failure{errc::indeterminate, "the event was accepted but is not stored yet"});
    tell_settled(c);
    go_on(c);
  }

private:
  /// What an input line has become: a refusal, or the next publication of its group.
  struct line_result {
    uint64_t index;
    std::optional<failure> refused;
  };

  struct sent_group {
    uint64_t ticket;
    int64_t at_ms;
    std::vector<line_result> lines;
    publish_ptr outcome; // of the lines that are not refused
    bool is_settled = false;

    void refuse_rest(const status& why) {
      for (auto& line : lines)
        if (!line.refused)
          line.refused = why;
      is_settled = true;
    }
  };

  static constexpr size_t overlapping_groups = 3;
  static constexpr size_t group_bytes_max = 512 * 1024;
  static constexpr size_t group_lines_max = 4096;
  static constexpr size_t unsent_bytes_max = 1024 * 1024;
  static constexpr size_t unsent_refusals_max = 2 * unsent_bytes_max; // from then on counted

  static int64_t now(request_context& c) {
    return c.local_shard().clock().steady_ms();
  }

  void tell_refusal(request_context& c, std::string& out, const failure& why, uint64_t index) {
    ++refused_;
    if (summing_ && c.unsent() + out.size() >= unsent_refusals_max)
      ++refused_unlisted_;
    else
      append_refusal_line(out, why, index);
  }

  /// Whether each line that is stored gets an answer of its own.
  bool tells_stored() const {
    return !imports_ && !summing_;
  }

  bool has_room(request_context& c) const {
    return summing_ || c.unsent() < unsent_bytes_max;
  }

  /// It has to fit into `limits.publish-bytes` beside the one before it.
  bool group_full(request_context& c) const {
    return lines_.size() >= group_lines_max || group_bytes_ >= group_bytes_max / (overlaps_ ? 2 : 1)
           || group_bytes_ + group_.size() * bytes_around_event
                > c.settings().limits.publish_bytes / 4;
  }

  bool in_flight() const {
    return !sent_.empty();
  }

  /// Not where it could be refused for what those before it take of `limits.publish-bytes`.
  bool may_overlap(request_context& c) const {
    return overlaps_ && sent_.size() < overlapping_groups && (group_full(c) || complete_)
           && value(c.local_shard().stats().publish_bytes) < c.settings().limits.publish_bytes / 8;
  }

  bool wants_more(request_context& c) const {
    return !group_full(c) && has_room(c);
  }

  /// Until a group is on its way or the client has to read first: of lines that are all refused
  /// nobody calls back.
  void take_and_send(request_context& c) {
    size_t before = 0;
    do {
      before = input_.size();
      take_lines(c);
      send(c);
    } while (!in_flight() && lines_.empty() && input_.size() < before);
  }

  void take_lines(request_context& c) {
    auto& limits = c.settings().limits;
    // The data may be escaped, and stands beside the other members.
    auto line_max = 2 * limits.event_bytes + 16 * 1024;
    auto now_ms = c.local_shard().clock().wall_ms();
    size_t begin = 0;
    while (!group_full(c)) {
      auto end = input_.find('\n', begin);
      if (end == input_.npos) {
        if (complete_ && begin < input_.size()) {
          end = input_.size();
        } else {
          if (input_.size() - begin > line_max) {
            if (!std::exchange(skipping_, true))
              lines_.push_back(
                {index_++, failure{errc::payload_too_large, "the line is too long"}});
            begin = input_.size();
          }
          break;
        }
      }
      auto line = std::string_view{input_}.substr(begin, end - begin);
      begin = std::min(end + 1, input_.size());
      if (std::exchange(skipping_, false))
        continue; // the rest of one that was too long
      take_line(c, line, now_ms);
    }
    input_.erase(0, begin);
  }

  void take_line(request_context& c, std::string_view line, int64_t now_ms) {
    if (line.find_first_not_of(" \t\r") == line.npos)
      return;
    auto parsed = imports_ ? parse_exported(line, c.settings().limits, now_ms) : parse_own(c, line);
    if (parsed) {
      lines_.push_back({index_++, std::nullopt});
      group_bytes_ += line.size();
      group_.push_back(std::move(*parsed));
    } else {
      lines_.push_back({index_++, parsed.error()});
    }
  }

  result<publication> parse_own(request_context& c, std::string_view line) const {
    auto parsed = parse_object(line, c.settings().limits);
    if (parsed)
      if (auto why = check_publish(who_, parsed->content))
        return *std::move(why);
    if (parsed)
      if (auto why = check_schema(c, parsed->content))
        return *std::move(why);
    return parsed;
  }

  void send(request_context& c) {
    if ((in_flight() && !may_overlap(c)) || lines_.empty() || !has_room(c))
      return;
    sent_.push_back({++ticket_, now(c), std::exchange(lines_, {})});
    group_bytes_ = 0;
    auto group = std::exchange(group_, {});
    if (!complete_)
      group_.reserve(group.size());
    status why;
    if (!group.empty()) {
      why = publish(c, std::move(group));
      if (!why)
        return await_outcome(c);
    }
    add(c.local_shard().stats().refused, sent_.back().lines.size());
    sent_.back().refuse_rest(why);
    tell_settled(c);
  }

  status publish(request_context& c, std::vector<publication> group) {
    auto now_ms = c.local_shard().clock().wall_ms();
    if (auto why = check_still_good(*c.broker().gate.load(), who_, now_ms))
      return why;  // an upload may go on for days
    if (!imports_) // whoever repeats an import
      scope_keys(who_, group);
    auto me = std::static_pointer_cast<ndjson_upload>(shared_from_this());
    return submit(c, std::move(group), false, me, ticket_);
  }

  /// While nothing is read the only deadline is that of the store, or that of a client that does
  /// not take its answer.
  void await_outcome(request_context& c) const {
    if ((complete_ && c.unsent() == 0) || (c.paused() && (summing_ || c.unsent() == 0)))
      c.home().set_deadline(c, c.settings().limits.publish_timeout);
  }

  /// In the order of the lines.
  void tell_settled(request_context& c) {
    std::string out;
    for (; in_flight() && sent_.front().is_settled; sent_.pop_front())
      tell(c, out, sent_.front());
    c.write_piece(out);
  }

  void tell(request_context& c, std::string& out, const sent_group& x) {
    out.reserve(tells_stored() ? x.lines.size() * 160 : 0);
    size_t next_item = 0;
    for (auto& line : x.lines) {
      if (line.refused) {
        tell_refusal(c, out, *line.refused, line.index);
      } else if (auto& item = x.outcome->items[next_item++]; item.outcome.refused) {
        tell_refusal(c, out, *item.outcome.refused, line.index);
      } else {
        ++(item.outcome.duplicate ? duplicates_ : stored_);
        if (tells_stored())
          append_outcome_line(out, item, c.local_shard().is_member(), line.index);
      }
    }
  }

  void go_on(request_context& c) {
    if (in_flight())
      await_outcome(c);
    take_and_send(c);
    finish(c);
    if (!finished_ && wants_more(c))
      c.resume_body();
  }

  void finish(request_context& c) {
    if (finished_ || !complete_ || in_flight() || !lines_.empty() || !input_.empty())
      return;
    finished_ = true;
    if (!tells_stored())
      c.write_piece(summary());
    c.end_streaming();
  }

  std::string summary() const {
    return "{\"summary\":{\"lines\":" + std::to_string(index_) + ",\"stored\":"
           + std::to_string(stored_) + ",\"duplicates\":" + std::to_string(duplicates_)
           + ",\"refused\":" + std::to_string(refused_) + ",\"listed\":" + std::to_string(listed_)
           + ",\"refused_unlisted\":" + std::to_string(refused_unlisted_) + "}}\n";
  }

  const bool imports_;
  std::weak_ptr<request_context> context_;
  caller_ptr who_;
  text_decoder decoder_;
  std::string input_;              // received and not yet split into lines
  std::vector<line_result> lines_; // of the group in the making
  std::vector<publication> group_;
  std::deque<sent_group> sent_; // and not yet told of
  size_t group_bytes_ = 0;
  uint64_t index_ = 0;
  uint64_t ticket_ = 0;
  uint64_t stored_ = 0;
  uint64_t duplicates_ = 0;
  uint64_t refused_ = 0;
  uint64_t refused_unlisted_ = 0;
  uint64_t listed_ = 0; // lines whose results are all told; of those after them, refusals alone
  bool summing_ = false;
  bool overlaps_ = false;
  bool complete_ = false;
  bool skipping_ = false;
  bool finished_ = false;
};

} // namespace

std::shared_ptr<exchange> make_ndjson_upload() {
  return std::make_shared<ndjson_upload>(false);
}

std::shared_ptr<exchange> make_import() {
  return std::make_shared<ndjson_upload>(true);
}

} // namespace tidings::http

#include "actors/views/delivery.hpp"

#include "tidings/connection_name.hpp"
#include "tidings/units.hpp"

#include <algorithm>

namespace tidings {

namespace {

delivery_outcome outcome_of(gap_reason gone) noexcept {
  return gone == gap_reason::evicted ? delivery_outcome::evicted : delivery_outcome::expired;
}

/// Whether a stream that went by found the event there.
bool was_there_for(const event_trace& x, const connection_info& stream) noexcept {
  return !x.gone || stream.since_ms <= x.time_ms || stream.since_ms < x.gone_ms;
}

/// Why nobody can be sure that the user did not get it; empty: everything is known.
std::string doubt(const std::vector<delivery_part>& parts) {
  auto is_known = std::any_of(parts.begin(), parts.end(),
                              [](auto& x) { return x.report && !x.report->event.id.empty(); });
  for (auto& x : parts) {
    if (!x.report)
      return "member " + x.member + " did not answer";
    if (is_known && x.report->event.id.empty())
      return "member " + x.member + " does not have the event, or not any more";
    if (!x.report->is_certain)
      return "streams that ended until " + format_rfc3339(x.report->forgotten_ms) + " are forgotten"
             + (x.member.empty() ? "" : " on member " + x.member);
  }
  return {};
}

/// `Stream 0000000100000007`, with its end.
std::string name_stream(const delivery_conclusion& x) {
  auto& stream = *x.evidence.stream;
  auto text = "Stream " + connection_name{x.member, stream.id}.to_string();
  if (stream.ended_ms != 0)
    text += " (ended " + format_rfc3339(stream.ended_ms) + ", " + stream.reason + ")";
  return text;
}

std::string say(const delivery_conclusion& x, const std::string& doubts) {
  auto& event = x.evidence.event;
  auto gone_at = event.gone_ms == 0 ? "" : " at " + format_rfc3339(event.gone_ms);
  switch (x.outcome) {
    case delivery_outcome::no_such_event:
      return "The broker does not know such an event, or not any more.";
    case delivery_outcome::not_subscribed:
      return x.evidence.stream ? "No stream of the user asked for its topics and type."
                               : "The user had no stream.";
    case delivery_outcome::not_permitted:
      return name_stream(x) + " asked for it by a pattern, but the user may not read its topics.";
    case delivery_outcome::began_later:
      return name_stream(x) + " began behind it, and did not ask for what was before.";
    case delivery_outcome::stream_ended:
      return name_stream(x) + " was over before it came, and nobody came back for it.";
    case delivery_outcome::expired:
      return "It expired" + gone_at + ", before " + name_stream(x) + " could send it.";
    case delivery_outcome::evicted:
      return "Newer events took its place in the topic" + gone_at + ", before " + name_stream(x)
             + " could send it.";
    case delivery_outcome::unknown:
      return doubts.empty() ? name_stream(x) + " went by it, but left out some events, maybe this."
                            : "Nobody can say any more: " + doubts + '.';
    case delivery_outcome::waiting:
      return name_stream(x) + " has not come so far: it is " + std::to_string(x.evidence.behind)
             + " positions of the log behind.";
    case delivery_outcome::delivered:
      break;
  }
  auto& reason = x.evidence.stream->reason;
  auto is_broken = reason == to_string(end_reason::connection_lost)
                   || reason == to_string(end_reason::slow_reader);
  return name_stream(x) + " has sent it"
         + (is_broken ? "; what was sent last before such an end may not have arrived." : ".");
}

} // namespace

const char* to_string(delivery_outcome x) noexcept {
  switch (x) {
    case delivery_outcome::no_such_event:
      return "no_such_event";
    case delivery_outcome::not_subscribed:
      return "not_subscribed";
    case delivery_outcome::not_permitted:
      return "not_permitted";
    case delivery_outcome::began_later:
      return "began_later";
    case delivery_outcome::stream_ended:
      return "stream_ended";
    case delivery_outcome::expired:
      return "expired";
    case delivery_outcome::evicted:
      return "evicted";
    case delivery_outcome::unknown:
      return "unknown";
    case delivery_outcome::waiting:
      return "waiting";
    case delivery_outcome::delivered:
      return "delivered";
  }
  return "unknown";
}

std::optional<delivery_outcome> parse_delivery_outcome(std::string_view text) noexcept {
  for (auto i = 0; i <= static_cast<int>(delivery_outcome::delivered); ++i)
    if (auto x = static_cast<delivery_outcome>(i); text == to_string(x))
      return x;
  return std::nullopt;
}

delivery_outcome judge(const event_trace& x, const connection_info& stream) {
  auto& who = *stream.who;
  if (!who.matches_any(x.topics))
    return std::any_of(x.topics.begin(), x.topics.end(), [&](auto& y) { return who.asks_for(y); })
             ? delivery_outcome::not_permitted
             : delivery_outcome::not_subscribed;
  if (!x.gone && !who.admits({x.type}))
    return delivery_outcome::not_subscribed;
  if (x.position > stream.position) {
    if (stream.ended_ms != 0)
      return delivery_outcome::stream_ended;
    return x.gone ? outcome_of(*x.gone) : delivery_outcome::waiting;
  }
  if (!was_there_for(x, stream))
    return outcome_of(*x.gone);
  if (x.position <= stream.began)
    return delivery_outcome::began_later;
  // Neither what a slow reader was spared is known one by one, nor the type of what is gone.
  auto is_sure = stream.dropped == 0 && (!x.gone || who.types().empty());
  return is_sure ? delivery_outcome::delivered : delivery_outcome::unknown;
}

delivery_report report_delivery(event_trace x, const connection_list& streams,
                                const ended_streams::horizon& forgotten) {
  delivery_report out;
  out.forgotten_ms = forgotten.time_ms;
  if (!x.id.empty()) {
    out.outcome = delivery_outcome::not_subscribed;
    for (auto& stream : streams)
      if (auto one = judge(x, stream); one > out.outcome || !out.stream) {
        out.outcome = one;
        out.stream = stream;
      }
    if (out.outcome == delivery_outcome::waiting)
      out.behind = to_integer(x.position) - to_integer(out.stream->position);
    out.is_certain = out.outcome >= delivery_outcome::waiting || x.position > forgotten.position;
  }
  out.event = std::move(x);
  return out;
}

delivery_conclusion conclude(const std::vector<delivery_part>& parts) {
  const delivery_part* best = nullptr;
  for (auto& x : parts)
    if (x.report
        && (!best || x.report->outcome > best->report->outcome
            || (x.report->outcome == best->report->outcome && !best->report->stream)))
      best = &x;
  delivery_conclusion out;
  out.outcome = best->report->outcome;
  out.member = best->member;
  out.evidence = *best->report;
  std::string doubts;
  if (out.outcome < delivery_outcome::waiting) {
    doubts = doubt(parts);
    if (!doubts.empty())
      out.outcome = delivery_outcome::unknown;
  }
  out.sentence = say(out, doubts);
  return out;
}

} // namespace tidings

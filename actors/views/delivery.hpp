#pragma once

#include "actors/messages.hpp"
#include "actors/shard/ended_streams.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// Why a user got an event, or did not: decided from what is known of the event and of the user's
// streams.

namespace tidings {

/// An event as a node has it.
struct event_trace {
  std::string id; ///< its name on every member; empty: the node does not know it, or not any more
  lsn position{}; ///< only on its own node
  int64_t time_ms = 0; ///< when it was published: Unix time
  std::vector<std::string> topics;
  std::string type;               ///< only if it is there
  std::optional<gap_reason> gone; ///< expired or evicted; nullopt: it is there
  int64_t gone_ms = 0;            ///< when: Unix time; 0: not known
};

/// What became of an event for a user. Of several streams the one counts whose word comes last.
enum class delivery_outcome : uint8_t {
  no_such_event,
  not_subscribed, ///< no stream asked for it
  not_permitted,  ///< a stream asked for it by a pattern, and the user may not read its topics
  began_later,    ///< a stream began behind it and did not ask for what was before
  stream_ended,   ///< before the event came
  expired,        ///< before the user came
  evicted,        ///< the same
  unknown,        ///< nobody can say any more
  waiting,        ///< a stream has not come so far yet
  delivered,
};

/// As in answers over HTTP.
const char* to_string(delivery_outcome x) noexcept;

std::optional<delivery_outcome> parse_delivery_outcome(std::string_view text) noexcept;

/// What one stream of the user says.
delivery_outcome judge(const event_trace& x, const connection_info& stream);

/// What a node knows.
struct delivery_report {
  event_trace event;
  delivery_outcome outcome = delivery_outcome::no_such_event;
  std::optional<connection_info> stream; ///< that says so; nullopt: the user had none
  uint64_t behind = 0;                   ///< how far a waiting one is, in positions of the log
  int64_t forgotten_ms = 0;              ///< streams that ended until then are not known any more
  bool is_certain = true;                ///< false: one of those may have sent it
};

/// @param streams of the user, those that are over by time, the newest first
delivery_report report_delivery(event_trace x, const connection_list& streams,
                                const ended_streams::horizon& forgotten);

/// What a member answered, if it did.
struct delivery_part {
  std::string member; ///< empty: the node is alone
  std::optional<delivery_report> report;
};

struct delivery_conclusion {
  delivery_outcome outcome = delivery_outcome::no_such_event;
  std::string sentence; ///< says it to people
  std::string member;   ///< that has the stream
  delivery_report evidence;
};

/// @param parts of all members; at least one has a report
delivery_conclusion conclude(const std::vector<delivery_part>& parts);

} // namespace tidings

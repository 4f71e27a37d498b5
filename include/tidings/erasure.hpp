#pragma once

#include "tidings/cursor.hpp"
#include "tidings/event.hpp"
#include "tidings/publication.hpp"
#include "tidings/result.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace tidings {

/// What is to be gone for good: from every answer at once, and in time from every disk.
enum class erasure_kind : uint8_t {
  event, ///< one event
  topic, ///< what a topic holds
  user,  ///< what was sent to a user and what the user did with it; and nothing names the user then
};

/// `event`, `topic` or `user`.
const char* to_string(erasure_kind x) noexcept;

/// An erasure as all members keep it: it is about what there was at a moment, and also about what a
/// member brings later that had been away. It has hashes in place of names, so that the list of
/// what is gone does not say what that was.
struct erasure {
  erasure_kind what = erasure_kind::event;
  std::vector<std::string> names; ///< of topics; of an event the name of its idempotency key
  std::optional<event_id> event;
  cursor before;      ///< what the member had that took the order
  int64_t at_ms = 0;  ///< what it did not have counts if it is older than this
  int64_t due_ms = 0; ///< when no file of a member that is there holds it any more

  bool operator==(const erasure&) const = default;
};

/// Where erasures are kept, and who is done with them: a topic of the broker's own.
inline constexpr std::string_view erasure_topic = "$erasures";

/// Event name of what open streams are told: `{"event":…}`, `{"topic":…}` or `{"user":…}`.
inline constexpr std::string_view erased_event = "tidings.erased";

/// Whether an event is an erasure, or says that a member is done with some.
inline bool is_about_erasures(const event& x) noexcept {
  return x.topics.size() == 1 && x.topics.front() == erasure_topic;
}

/// Whether something has been erased: what is in memory may have it still.
inline bool has_erasure(std::span<const record> xs) noexcept {
  return std::any_of(xs.begin(), xs.end(), [](auto& x) { return is_about_erasures(x.content); });
}

/// The event that orders an erasure.
/// @param memory how long it is kept: no member may have been away for longer that comes back
publication to_publication(const erasure& x, std::chrono::milliseconds memory);

/// The event by which a member says that no file of its own holds any more what these are about.
publication to_publication(const std::vector<event_id>& done, std::chrono::milliseconds memory);

/// What such events say; nullopt: the event is the other one, or none of ours.
std::optional<erasure> parse_erasure(std::string_view type, std::string_view data);
std::optional<std::vector<event_id>> parse_confirmation(std::string_view type,
                                                        std::string_view data);

/// What an administrator asks for.
struct erasure_order {
  erasure_kind what = erasure_kind::event;
  std::string name; ///< of the topic or user; the event's id
};

/// What is to be done about it.
struct erasure_plan {
  erasure what;
  std::string event;               ///< its id, as envelopes have it; empty: it is not about one
  std::vector<std::string> topics; ///< whose streams are to be told
};

/// How far an erasure is.
struct erasure_progress {
  event_id id;
  erasure_kind what = erasure_kind::event;
  int64_t at_ms = 0;
  int64_t due_ms = 0;
  std::vector<std::pair<uint64_t, int64_t>> done; ///< nodes, and when they said so
};

/// A store that can erase.
class erasure_keeper {
public:
  virtual ~erasure_keeper() = default;

  /// Any thread that may wait for the disk. Fails with errc::overloaded if too many are kept.
  /// @param topics whose events are meant; not of one event
  /// @param event its place; 0: none is meant
  virtual result<erasure> make_erasure(erasure_kind what, const std::vector<std::string>& topics,
                                       lsn event) const = 0;

  /// What is known of all of them, the oldest first. Any thread.
  virtual std::vector<erasure_progress> erasures() const = 0;

  /// Those that this node is done with and has not said so. Any thread.
  virtual std::vector<event_id> erased() const = 0;

  /// For each topic of an event from elsewhere: a bit, set if it was erased there. Any thread.
  virtual uint32_t erased_topics(const event& x, std::string_view key, int64_t time_ms) const = 0;
};

} // namespace tidings

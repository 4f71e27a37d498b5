#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

// Who listens to a topic, as values that any protocol can show.

namespace tidings {

/// A user who listens to a topic, with however many streams.
struct present_user {
  std::string user;
  std::string data;      ///< JSON: what their token shows of them; empty: nothing
  int64_t issued_ms = 0; ///< of that token: the newest one counts

  bool operator==(const present_user&) const = default;
};

/// Who listens to a topic: some of the users, by name.
struct presence_page {
  std::vector<present_user> users;
  bool more = false;
  uint64_t total = 0;   ///< all users
  uint64_t others = 0;  ///< streams of those who are no users
  uint64_t state = 0;   ///< stands for all users and their data, on every member alike
  bool complete = true; ///< every member has said who is there
};

/// What has changed in that.
struct presence_change {
  std::vector<present_user> joined; ///< also those whose data is another now
  std::vector<std::string> left;
  uint64_t total = 0;
  uint64_t others = 0;
  uint64_t before = 0; ///< the state that this continues
  uint64_t state = 0;
};

/// Begins the broker's own topics that hold such changes, before the name of the topic they are
/// about.
inline constexpr std::string_view presence_prefix = "$presence/";

/// The topic that such a topic is about; empty: it is none.
std::string_view topic_of_presence(std::string_view name) noexcept;

// As answers and events show them.

void append_users(std::string& out, const std::vector<present_user>& xs);

std::string to_json(const presence_page& x, std::string_view topic);

std::string to_json(const presence_change& x, std::string_view topic);

} // namespace tidings

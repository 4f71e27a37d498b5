#pragma once

#include "actors/runtime/local_message.hpp"
#include "tidings/presence.hpp"

#include <cstdint>
#include <string>
#include <vector>

// What actors say about who listens. Nobody says anything about topics of which nobody asks.

namespace tidings {

/// To a shard: tell who listens to a topic from now on, or no more.
struct presence_watch {
  std::string topic;
  uint64_t number = 0; ///< of this watch: comes back with what is told
  bool on = true;
};

/// From a shard: the streams of a topic when the watch began, by their users.
struct presence_roll {
  std::string topic;
  uint64_t number = 0;
  std::vector<present_user> streams;
};

/// From a shard: one more stream, or one less.
struct presence_step {
  std::string topic;
  uint64_t number = 0;
  present_user who;
  bool opened = true;
};

/// From a shard: streams want to be told of changes in a topic's listeners, or no more.
struct presence_interest {
  std::string topic;
  bool on = true;
};

struct presence_query {
  std::string topic;
  std::string after; ///< a user: lists those behind it
  size_t limit = 100;
};

/// A link to another member has come, or gone.
struct member_link {
  uint64_t link = 0;
  bool up = true;
};

/// What members say to each other about it, as it travels; see presence_codec.
struct presence_word {
  uint64_t link = 0; ///< with the other end
  std::string body;
  bool wants_answer = false;
};

} // namespace tidings

TIDINGS_LOCAL_TYPE(tidings::presence_watch)
TIDINGS_LOCAL_TYPE(tidings::presence_roll)
TIDINGS_LOCAL_TYPE(tidings::presence_step)
TIDINGS_LOCAL_TYPE(tidings::presence_interest)
TIDINGS_LOCAL_TYPE(tidings::presence_query)
TIDINGS_LOCAL_TYPE(tidings::presence_page)
TIDINGS_LOCAL_TYPE(tidings::member_link)
TIDINGS_LOCAL_TYPE(tidings::presence_word)

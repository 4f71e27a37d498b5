#pragma once

#include "actors/presence/roster.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

// What members say to each other about listeners, as JSON.

namespace tidings {

/// Tell me who listens to a topic through you, until told otherwise or the link is gone.
struct presence_wish {
  std::string topic;
  uint64_t number = 0; ///< of this wish: comes back with each piece; 0: no more
};

/// A piece of that. It is answered, so that the next one does not come too soon.
struct presence_report {
  std::string topic;
  uint64_t number = 0;
  presence_piece what;
};

using presence_talk = std::variant<presence_wish, presence_report>;

std::string encode_talk(const presence_talk& x);

/// nullopt: of a version to come.
std::optional<presence_talk> decode_talk(std::string_view body);

/// The answer to a report that nobody wants any more; all others are empty.
inline constexpr std::string_view unwanted_report = "unwanted";

} // namespace tidings

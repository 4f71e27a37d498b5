#pragma once

#include "actors/presence/roster.hpp"
#include "tidings/presence.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

namespace tidings {

/// Who listens to one topic on all nodes, put together from what each of them tells.
class presence_room {
public:
  void hear(uint64_t source, const presence_piece& x);

  /// Takes back all that a source has said.
  void forget(uint64_t source);

  /// What has changed since the last call, a piece of it; nullopt: nothing more.
  std::optional<presence_change> take_change();

  /// As of the changes that have been taken.
  /// @param after a user: those behind it
  presence_page list(std::string_view after, size_t limit) const;

private:
  /// What one source says of a user.
  struct statement {
    uint64_t source = 0;
    present_user who;
  };

  struct person {
    std::vector<statement> said;
    std::optional<std::string> shown; // data that was told of them; nullopt: they were not there
  };

  void drop(person& x, const std::string& user, uint64_t source);

  std::map<std::string, person, std::less<>> people_;
  std::unordered_set<std::string> changed_;
  std::map<uint64_t, uint64_t> others_; // by source
  uint64_t total_ = 0;                  // of those that are shown
  uint64_t shown_others_ = 0;
  uint64_t state_ = 0;
};

} // namespace tidings

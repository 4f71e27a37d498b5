#pragma once

#include "tidings/presence.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

namespace tidings {

/// About how much is told at once.
inline constexpr size_t presence_piece_bytes = 64 * 1024;

/// What a node tells of the listeners that it has. Later pieces replace what earlier ones said.
struct presence_piece {
  std::vector<present_user> here;
  std::vector<std::string> gone;
  uint64_t others = 0;
  bool whole = false; ///< everybody has been named

  bool operator==(const presence_piece&) const = default;
};

/// Those who listen to one topic through this node, and what each reader has yet to be told of
/// them. A reader that is slow is told less often, never more at once.
class presence_roster {
public:
  /// Somebody has one more stream; without a name: somebody who is no user.
  void enter(const present_user& who);

  /// One of them has ended. A user without any still counts until then, for they may come back.
  void leave(const std::string& user, int64_t counts_until_ms);

  void expire(int64_t now_ms);

  /// All who were there at the beginning have entered.
  void open() {
    open_ = true;
  }

  /// Begins to tell a reader, or begins anew.
  void add_reader(uint64_t id);

  void remove_reader(uint64_t id) {
    readers_.erase(id);
  }

  bool has_readers() const noexcept {
    return !readers_.empty();
  }

  /// Whether the last piece for a reader could not hold all.
  bool is_behind(uint64_t reader) const {
    auto i = readers_.find(reader);
    return i != readers_.end() && i->second.is_behind;
  }

  /// What is next for a reader; nullopt: nothing, or there is no such reader.
  std::optional<presence_piece> take(uint64_t reader);

private:
  struct entry {
    present_user who;
    uint32_t streams = 0;
    int64_t counts_until_ms = 0; // without streams
  };

  struct reader {
    std::unordered_set<std::string> due; // users
    uint64_t others = 0;
    bool knows_all = false;
    bool is_behind = false;
  };

  void note(const std::string& user);

  std::unordered_map<std::string, entry> users_;
  std::deque<std::pair<int64_t, std::string>> leaving_;
  std::map<uint64_t, reader> readers_;
  uint64_t others_ = 0;
  bool open_ = false;
};

} // namespace tidings

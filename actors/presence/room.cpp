#include "actors/presence/room.hpp"

#include <xxhash.h>

#include <algorithm>
#include <numeric>
#include <tuple>

namespace tidings {

namespace {

/// The state is all marks in one: in any order they give the same.
uint64_t mark_of(const std::string& user, const std::string& data) {
  auto text = user + '\n' + data; // no user holds a line break
  return XXH3_64bits(text.data(), text.size());
}

} // namespace

void presence_room::hear(uint64_t source, const presence_piece& x) {
  others_[source] = x.others;
  for (auto& who : x.here) {
    auto& said = people_[who.user].said;
    auto i =
      std::find_if(said.begin(), said.end(), [source](auto& one) { return one.source == source; });
    if (i == said.end())
      said.push_back({source, who});
    else
      i->who = who;
    changed_.insert(who.user);
  }
  for (auto& user : x.gone)
    if (auto i = people_.find(user); i != people_.end())
      drop(i->second, user, source);
}

void presence_room::forget(uint64_t source) {
  others_.erase(source);
  for (auto& [user, x] : people_)
    drop(x, user, source);
}

void presence_room::drop(person& x, const std::string& user, uint64_t source) {
  if (std::erase_if(x.said, [source](auto& one) { return one.source == source; }) != 0)
    changed_.insert(user);
}

std::optional<presence_change> presence_room::take_change() {
  presence_change x;
  x.before = state_;
  for (size_t bytes = 0; !changed_.empty() && bytes < presence_piece_bytes;) {
    auto user = std::move(changed_.extract(changed_.begin()).value());
    auto& who = people_[user];
    // Members hear of it in any order, and are to choose the same.
    auto newest = std::max_element(who.said.begin(), who.said.end(), [](auto& a, auto& b) {
      return std::tie(a.who.issued_ms, a.who.data) < std::tie(b.who.issued_ms, b.who.data);
    });
    auto is_here = newest != who.said.end();
    if (is_here && who.shown == newest->who.data)
      continue;
    bytes += user.size() + (is_here ? newest->who.data.size() : 0);
    if (who.shown) {
      state_ ^= mark_of(user, *who.shown);
      --total_;
    }
    if (is_here) {
      who.shown = newest->who.data;
      state_ ^= mark_of(user, *who.shown);
      ++total_;
      x.joined.push_back(newest->who);
      continue;
    }
    if (who.shown)
      x.left.push_back(user);
    people_.erase(user);
  }
  x.others = std::accumulate(others_.begin(), others_.end(), uint64_t{0},
                             [](uint64_t sum, auto& one) { return sum + one.second; });
  if (x.joined.empty() && x.left.empty() && x.others == shown_others_)
    return std::nullopt;
  shown_others_ = x.others;
  x.total = total_;
  x.state = state_;
  return x;
}

presence_page presence_room::list(std::string_view after, size_t limit) const {
  presence_page x;
  x.total = total_;
  x.others = shown_others_;
  x.state = state_;
  for (auto i = people_.upper_bound(after); i != people_.end(); ++i) {
    auto& [user, who] = *i;
    if (!who.shown)
      continue;
    x.more = x.users.size() == limit;
    if (x.more)
      break;
    x.users.push_back({user, *who.shown});
  }
  return x;
}

} // namespace tidings

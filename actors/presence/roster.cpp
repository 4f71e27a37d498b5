#include "actors/presence/roster.hpp"

#include <algorithm>

namespace tidings {

void presence_roster::enter(const present_user& who) {
  if (who.user.empty()) {
    ++others_;
    return;
  }
  auto [i, is_new] = users_.try_emplace(who.user, entry{who});
  auto& known = i->second;
  ++known.streams;
  auto says_more = who.issued_ms >= known.who.issued_ms && who != known.who;
  if (says_more)
    known.who = who;
  if (is_new || says_more)
    note(who.user);
}

void presence_roster::leave(const std::string& user, int64_t counts_until_ms) {
  if (user.empty()) {
    others_ -= others_ == 0 ? 0 : 1;
    return;
  }
  auto i = users_.find(user);
  if (i == users_.end() || i->second.streams == 0 || --i->second.streams != 0)
    return;
  i->second.counts_until_ms = counts_until_ms;
  leaving_.emplace_back(counts_until_ms, user);
}

void presence_roster::expire(int64_t now_ms) {
  for (; !leaving_.empty() && leaving_.front().first <= now_ms; leaving_.pop_front()) {
    auto& user = leaving_.front().second;
    auto i = users_.find(user);
    if (i == users_.end() || i->second.streams != 0 || i->second.counts_until_ms > now_ms)
      continue; // they have come back
    users_.erase(i);
    note(user);
  }
}

void presence_roster::note(const std::string& user) {
  for (auto& [id, x] : readers_)
    x.due.insert(user);
}

void presence_roster::add_reader(uint64_t id) {
  auto& x = readers_[id] = {};
  for (auto& [user, known] : users_)
    x.due.insert(user);
}

std::optional<presence_piece> presence_roster::take(uint64_t id) {
  auto found = readers_.find(id);
  if (found == readers_.end())
    return std::nullopt;
  auto& to = found->second;
  if (to.due.empty() && to.others == others_ && (to.knows_all || !open_))
    return std::nullopt;
  presence_piece x;
  for (size_t bytes = 0; !to.due.empty() && bytes < presence_piece_bytes;) {
    auto user = std::move(to.due.extract(to.due.begin()).value());
    auto known = users_.find(user);
    bytes += user.size() + (known == users_.end() ? 0 : known->second.who.data.size());
    if (known == users_.end())
      x.gone.push_back(std::move(user));
    else
      x.here.push_back(known->second.who);
  }
  to.is_behind = !to.due.empty();
  to.knows_all = to.knows_all || (open_ && !to.is_behind);
  x.others = to.others = others_;
  x.whole = to.knows_all;
  return x;
}

} // namespace tidings

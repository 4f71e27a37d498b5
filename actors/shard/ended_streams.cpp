#include "actors/shard/ended_streams.hpp"

#include <algorithm>

namespace tidings {

namespace {

/// Of topics and rights: as much as one entry may hold.
constexpr size_t bytes_per_entry = 1024;

bool is_meant(const stream_record& x, const connection_query& what) {
  return (what.user.empty() || what.user == x.user)
         && (what.topic.empty() || x.who->matches(what.topic));
}

} // namespace

void ended_streams::add(stream_record x, size_t kept) {
  auto weight = 1 + x.who->key().size() / bytes_per_entry;
  auto what = std::make_shared<const stream_record>(std::move(x));
  std::lock_guard guard{mutex_};
  entries_.push_back({std::move(what), weight});
  weight_ += weight;
  while (weight_ > kept) {
    auto& oldest = entries_.front();
    forgotten_.position = std::max(forgotten_.position, oldest.what->position);
    forgotten_.time_ms = std::max(forgotten_.time_ms, oldest.what->ended_ms);
    weight_ -= oldest.weight;
    entries_.pop_front();
  }
}

connection_page ended_streams::list(const connection_query& x) const {
  std::deque<entry> all;
  {
    std::lock_guard guard{mutex_}; // shards wait for it: not while topics are compared
    all = entries_;
  }
  connection_page out;
  auto is_behind = x.after == 0;
  for (auto i = all.rbegin(); i != all.rend(); ++i) {
    auto& one = *i->what;
    if (is_meant(one, x)) {
      ++out.total;
      if (is_behind && out.found.size() < x.limit)
        out.found.push_back(to_info(one));
      else
        out.more = out.more || is_behind;
    }
    is_behind = is_behind || one.id == x.after;
  }
  return out;
}

ended_streams::horizon ended_streams::forgotten() const {
  std::lock_guard guard{mutex_};
  return forgotten_;
}

} // namespace tidings

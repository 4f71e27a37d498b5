#include "storage/mailbox/dismissals.hpp"

#include <algorithm>

namespace tidings::storage {

dismissals::dismissals(const database& db, const mailbox_index& from, const read_request& what)
  : who_(*what.who), from_(from), user_(what.hide_dismissed_of), now_ms_(what.now_ms) {
  if (!user_.empty())
    topic_ = user_topic(user_);
  auto is_of_user = [](const std::string& x) { return user_of_topic(x).has_value(); };
  if (!user_.empty() || !who_.is_exact()
      || std::any_of(who_.topics().begin(), who_.topics().end(), is_of_user))
    moment_.emplace(&db.raw());
}

const rocksdb::Snapshot* dismissals::moment() {
  return moment_ ? moment_->snapshot() : nullptr;
}

result<bool> dismissals::hide(lsn position, const decoded_entry& x) {
  if (!x.has_mail || !moment_)
    return false;
  auto by_reader = is_done_by_reader(position, x);
  if (!by_reader || *by_reader)
    return by_reader;
  auto topics = x.topic_span();
  auto shared = std::find(topics.begin(), topics.end(), everyone_topic) != topics.end();
  for (size_t i = 0; i < topics.size(); ++i) {
    if ((x.released >> i) & 1 || !who_.matches(topics[i]))
      continue;
    auto user = topics[i] == topic_ ? std::nullopt : user_of_topic(topics[i]);
    if (!user)
      return false;
    auto is_done = from_.is_done(*user, position, shared, now_ms_, moment());
    if (!is_done || !*is_done)
      return is_done;
  }
  return true;
}

status dismissals::leave_out_done(lsn position, decoded_entry& x) {
  auto topics = x.topic_span();
  if (!moment_ || std::find(topics.begin(), topics.end(), everyone_topic) != topics.end())
    return std::nullopt; // marks say it of each user
  size_t kept = 0;
  for (auto topic : topics) {
    if (auto user = user_of_topic(topic)) {
      auto is_done = from_.is_done(*user, position, false, now_ms_, moment());
      if (!is_done)
        return is_done.error();
      if (*is_done)
        continue;
    }
    x.topics[kept++] = topic;
  }
  x.topic_count = kept;
  return std::nullopt;
}

result<bool> dismissals::is_done_by_reader(lsn position, const decoded_entry& x) {
  if (user_.empty())
    return false;
  auto topics = x.topic_span();
  auto shared = std::find(topics.begin(), topics.end(), everyone_topic) != topics.end();
  if (!shared) {
    auto own = std::find(topics.begin(), topics.end(), topic_);
    auto is_released = [&] { return (x.released >> (own - topics.begin())) & 1; };
    if (own == topics.end() || is_released())
      return false; // of others
  }
  return from_.is_done(user_, position, shared, now_ms_, moment());
}

} // namespace tidings::storage

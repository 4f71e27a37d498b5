#include "server/key_keeper.hpp"

#include "logging/logger.hpp"
#include "server/key_download.hpp"
#include "tidings/clock.hpp"
#include "tidings/text.hpp"

#include <algorithm>
#include <pthread.h>
#include <utility>

namespace tidings {

key_keeper::key_keeper(std::shared_ptr<statistics> stats, std::function<void()> on_change)
  : stats_(std::move(stats)), on_change_(std::move(on_change)) {
  // nop
}

key_keeper::~key_keeper() {
  stop();
}

void key_keeper::follow(const auth_config& x) {
  std::lock_guard guard{mutex_};
  interval_ = x.keys_interval;
  retry_interval_ = x.keys_retry_interval;
  timeout_ = x.keys_timeout;
  auto before = std::exchange(providers_, {});
  for (auto& key : x.keys) {
    if (key.url.empty())
      continue;
    auto same = std::find_if(before.begin(), before.end(), [&](auto& y) { return y->from == key; });
    auto one = same != before.end() ? *same : std::make_shared<provider>();
    if (same == before.end()) {
      one->from = key;
      one->fetched_s = system_clock_source().wall_ms() / 1000;
    }
    one->due = {};
    providers_.push_back(std::move(one));
  }
  note_age();
  if (!providers_.empty() && !thread_.joinable())
    thread_ = std::thread{[this] {
      pthread_setname_np(pthread_self(), "keys");
      run();
    }};
  wake_.notify_one();
}

published_keys key_keeper::known() const {
  std::lock_guard guard{mutex_};
  published_keys all;
  for (auto& x : providers_)
    all[x->from.id] = x->keys;
  return all;
}

void key_keeper::stop() {
  std::unique_lock lock{mutex_};
  stopping_ = true;
  auto waiting = std::exchange(waiting_, {});
  lock.unlock();
  for (auto& then : waiting)
    then();
  wake_.notify_one();
  if (thread_.joinable())
    thread_.join();
}

bool key_keeper::await(uint64_t version, uint64_t& round, std::function<void()> then) {
  std::unique_lock lock{mutex_};
  if (stopping_ || providers_.empty())
    return false;
  if (version != version_) { // they have come meanwhile
    lock.unlock();
    then();
    return true;
  }
  if (round == 0)
    round = rounds_begun_ + 1; // one that is under way may have asked too early
  if (round <= rounds_ended_)
    return false;
  waiting_.push_back(std::move(then));
  is_asked_ = true;
  wake_.notify_one();
  return true;
}

bool key_keeper::is_complete() const {
  std::lock_guard guard{mutex_};
  return std::all_of(providers_.begin(), providers_.end(), [](auto& x) { return x->has_answered; });
}

void key_keeper::run() {
  std::unique_lock lock{mutex_};
  while (!stopping_) {
    auto now = clock::now();
    auto asks_all = is_asked_ && now >= begun_at_ + retry_interval_;
    std::vector<std::shared_ptr<provider>> due;
    for (auto& x : providers_)
      if (asks_all || x->due <= now)
        due.push_back(x);
    if (due.empty() && !asks_all) {
      rest(lock);
      continue;
    }
    if (asks_all) {
      ++rounds_begun_;
      begun_at_ = now;
    }
    auto timeout = timeout_;
    lock.unlock();
    auto has_changed = false;
    for (auto& x : due)
      has_changed = renew(*x, timeout) || has_changed;
    if (has_changed)
      on_change_();
    lock.lock();
    if (asks_all)
      ++rounds_ended_;
    ++version_;
    note_age();
    is_asked_ = false; // who still misses a key asks again
    auto waiting = std::exchange(waiting_, {});
    lock.unlock();
    for (auto& then : waiting)
      then();
    lock.lock();
  }
}

void key_keeper::rest(std::unique_lock<std::mutex>& lock) {
  auto next = is_asked_ ? begun_at_ + retry_interval_ : clock::time_point::max();
  for (auto& x : providers_)
    next = std::min(next, x->due);
  if (next == clock::time_point::max())
    wake_.wait(lock);
  else
    wake_.wait_until(lock, next);
}

bool key_keeper::renew(provider& x, milliseconds timeout) {
  auto got = download_keys(x.from, timeout, stopping_);
  std::lock_guard guard{mutex_};
  if (stopping_)
    return false;
  auto now = clock::now();
  x.has_answered = static_cast<bool>(got);
  if (!got) {
    x.due = now + retry_interval_;
    add(stats_->key_fetches_failed);
    if (!std::exchange(x.is_missed, true))
      logger::warn("an identity provider does not give its keys, {} key={} detail=\"{}\"",
                   x.keys.empty() ? "nobody can sign in there" : "those from before stay in effect",
                   for_log(x.from.id), got.error().detail);
    return false;
  }
  x.due = now + renewal_after(got->cache_control, interval_);
  x.fetched_s = system_clock_source().wall_ms() / 1000;
  auto has_changed = x.content != got->content;
  if (std::exchange(x.is_missed, false) || has_changed)
    logger::info("an identity provider has given its keys key={} count={}", for_log(x.from.id),
                 got->keys.size());
  if (!has_changed)
    return false;
  x.content = std::move(got->content);
  x.keys = std::move(got->keys);
  return true;
}

void key_keeper::note_age() {
  int64_t oldest = 0;
  for (auto& x : providers_)
    oldest = oldest == 0 ? x->fetched_s : std::min(oldest, x->fetched_s);
  stats_->keys_fetched = static_cast<uint64_t>(oldest);
}

} // namespace tidings

#include "logging/logger.hpp"
#include "server/running_broker.hpp"

#include <thread>

namespace tidings {

namespace {

using time_point = std::chrono::steady_clock::time_point;

caf::timespan remaining(time_point deadline) {
  auto left = deadline - std::chrono::steady_clock::now();
  return std::max<caf::timespan>(left, std::chrono::seconds{1});
}

template <class F>
void wait(time_point deadline, F done, const char* what) {
  while (!done()) {
    if (std::chrono::steady_clock::now() > deadline) {
      logger::warn("shutdown goes on without waiting longer for {}", what);
      return;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds{5});
  }
}

} // namespace

void running_broker::stop() {
  if (stopped_)
    return;
  stopped_ = true;
  if (!system_)
    return;
  keys_->stop();
  // What a part that failed had taken is not answered any more.
  auto patience = lost_part_ ? milliseconds{0} : settings()->server.drain_timeout;
  auto deadline = std::chrono::steady_clock::now() + patience;
  if (serving_) {
    context_.draining = true;
    boost::asio::post(workers_.front()->context(), [this] { listener_->close(); });
    for (auto& x : workers_)
      boost::asio::post(x->context(), [w = x.get()] {
        for (auto& x : w->connections())
          x->drain();
      });
    wait(
      deadline, [this] { return value(stats_->publish_bytes) == 0; }, "publishes");
  }
  {
    caf::scoped_actor self{*system_};
    self->request(storage_, remaining(deadline), sync_atom_v)
      .receive([](bool) {},
               [&](const caf::error& err) {
                 logger::error("the last commit failed err=\"{}\"", system_->render(err));
               });
    if (serving_)
      for (auto& x : shards_)
        self->request(x, remaining(deadline), drain_atom_v, true)
          .receive([](uint64_t n) { logger::info("streams ended count={}", n); },
                   [&](const caf::error& err) {
                     logger::warn("streams did not end err=\"{}\"", system_->render(err));
                   });
  }
  if (serving_)
    wait(
      deadline, [this] { return value(stats_->connections_open) == 0; }, "connections");
  // Who did not come to an end in time is cut off: threads end only when no session is left.
  for (auto& x : workers_)
    boost::asio::post(x->context(), [w = x.get()] {
      for (auto& x : w->connections())
        x->abort();
    });
  for (auto& x : shards_)
    caf::anon_send_exit(x, caf::exit_reason::user_shutdown);
  caf::anon_send_exit(distributor_, caf::exit_reason::user_shutdown);
  caf::anon_send_exit(mailroom_, caf::exit_reason::user_shutdown);
  caf::anon_send_exit(views_, caf::exit_reason::user_shutdown);
  caf::anon_send_exit(backups_, caf::exit_reason::user_shutdown);
  caf::anon_send_exit(presence_, caf::exit_reason::user_shutdown);
  for (auto* x : {&replicator_, &life_check_})
    if (*x)
      caf::anon_send_exit(std::exchange(*x, nullptr), caf::exit_reason::user_shutdown);
  caf::anon_send_exit(storage_, caf::exit_reason::user_shutdown);
  for (auto& x : readers_)
    caf::anon_send_exit(x, caf::exit_reason::user_shutdown);
  shards_.clear();
  readers_.clear();
  {
    std::lock_guard guard{config_mutex_};
    distributor_ = nullptr;
    storage_ = nullptr;
  }
  mailroom_ = nullptr;
  views_ = nullptr;
  backups_ = nullptr;
  presence_ = nullptr;
  if (!serving_)
    for (auto& x : workers_)
      x->start(); // pinned actors end on their own threads
  system_->await_all_actors_done();
  for (auto& x : workers_)
    x->stop();
  listener_.reset();
  workers_.clear();
  routing_.reset();
  writing_.reset();
  system_.reset();
  store_.reset();
}

} // namespace tidings

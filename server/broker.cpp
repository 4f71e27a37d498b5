#include "server/broker.hpp"

#include "server/life_check.hpp"
#include "server/running_broker.hpp"

namespace tidings {

result<std::unique_ptr<broker>> broker::start(config cfg,
                                              std::function<void(const failure&)> on_broken) {
  auto x = std::make_unique<running_broker>(std::move(cfg), std::move(on_broken));
  if (auto why = x->open()) {
    x->stop();
    return *why;
  }
  return std::unique_ptr<broker>{std::move(x)};
}

std::string running_broker::url() const {
  return (started_with_->tls.enabled() ? "https://" : "http://") + listener_->address();
}

bool running_broker::is_open() const {
  return context_.gate.load()->is_open();
}

void running_broker::watch(std::chrono::nanoseconds interval, std::function<void()> on_alive) {
  life_check_ =
    spawn_life_check(*system_, distributor_, storage_, static_cast<uint32_t>(shards_.size()),
                     interval, std::move(on_alive));
}

void running_broker::give_up(const failure& why) {
  if (!broken_.exchange(true))
    on_broken_(why);
}

std::string running_broker::not_ready() const {
  if (context_.draining || context_.resting)
    return "draining";
  if (cluster_gate_ && !cluster_gate_->joined)
    return "joining";
  if (std::string why = trouble_.load(); !why.empty())
    return why;
  if (broken_)
    return "storage_failed";
  if (store_->check_space(false))
    return "storage_full";
  return {};
}

} // namespace tidings

#include "http/tls_context.hpp"
#include "logging/logger.hpp"
#include "logging/output.hpp"
#include "server/kept_revocations.hpp"
#include "server/running_broker.hpp"
#include "server/start_files.hpp"
#include "tidings/config_loader.hpp"

namespace tidings {

status running_broker::reload(result<config> cfg) {
  auto why = cfg ? take_over(std::move(*cfg)) : status{cfg.error()};
  add(why ? stats_->reloads_failed : stats_->reloads);
  return why;
}

status running_broker::take_over(config cfg) {
  auto restart = needs_restart(*started_with_, cfg);
  std::shared_ptr<http::tls_context> tls;
  if (cfg.tls.enabled() && started_with_->tls.enabled()) {
    auto fresh = http::tls_context::make(cfg.tls);
    if (!fresh)
      return fresh.error();
    tls = *fresh;
  }
  auto gate = authenticator::make(cfg.auth, revoked_);
  if (!gate)
    return gate.error();
  auto schemas = schema_set::load(cfg.schema);
  if (!schemas)
    return schemas.error();
  for (auto& key : restart)
    logger::warn("configuration changed but needs a restart key={}", key);
  configure_logging(cfg.log);
  if (tls)
    listener_->set_tls(tls);
  context_.schemas = std::move(*schemas); // before the shards hear that there are some
  auto settings = go_by(std::move(cfg));
  for (auto& x : shards_)
    caf::anon_send(x, settings);
  caf::anon_send(mailroom_, settings);
  caf::anon_send(presence_, settings);
  if ((*gate)->is_open() && !context_.gate.load()->is_open())
    logger::warn("nobody has to sign in any more: the configuration names no way to");
  revoked_->set_lifetime(token_life_max(settings->auth));
  {
    std::lock_guard guard{gate_mutex_};
    keys_->follow(settings->auth);
    go_by(**gate);
  }
  return std::nullopt;
}

void running_broker::take_over_keys() {
  std::lock_guard guard{gate_mutex_};
  go_by(*context_.gate.load());
}

void running_broker::go_by(const authenticator& x) {
  auto gate = x.with(keys_->known());
  context_.gate = gate;
  dismiss_who_may_not_stay(std::move(gate), shards_);
}

config_ptr running_broker::settings() {
  std::lock_guard guard{config_mutex_};
  return config_;
}

config_ptr running_broker::go_by(config x) {
  std::lock_guard guard{config_mutex_};
  return put_in_effect(std::move(x));
}

config_ptr running_broker::go_by(const membership& x) {
  std::lock_guard guard{config_mutex_};
  members_ = x;
  return put_in_effect(*config_);
}

config_ptr running_broker::put_in_effect(config x) {
  x.cluster.members = to_texts(members_);
  config_ = std::make_shared<config>(std::move(x));
  // Here, so that nobody goes back to an older list.
  if (distributor_)
    caf::anon_send(distributor_, config_);
  if (storage_)
    caf::anon_send(storage_, config_);
  return config_;
}

void running_broker::dismiss_who_may_not_stay(std::shared_ptr<const authenticator> gate,
                                              const std::vector<shard_actor>& shards) const {
  auto judge = std::make_shared<const std::function<bool(const caller&)>>(
    [this, gate = std::move(gate)](const caller& x) {
      return gate->is_still_good(x, clock_.wall_ms());
    });
  for (auto& x : shards)
    caf::anon_send(x, caller_judge{judge});
}

void running_broker::take_over(const record& x, const std::vector<shard_actor>& shards) {
  if (!apply_revocation(x, *revoked_, store_->clock().delete_now_ms()))
    return;
  dismiss_who_may_not_stay(context_.gate.load(), shards);
}

} // namespace tidings

#pragma once

#include "actors/cluster/cluster_board.hpp"
#include "actors/runtime/indispensable.hpp"
#include "actors/runtime/serial_unit.hpp"
#include "actors/shard/ended_streams.hpp"
#include "actors/views/views_actor.hpp"
#include "http/broker_context.hpp"
#include "http/io/worker.hpp"
#include "http/listener.hpp"
#include "server/broker.hpp"
#include "server/key_keeper.hpp"
#include "storage/rocksdb_event_store.hpp"
#include "tidings/membership.hpp"

#include <caf/all.hpp>

#include <atomic>
#include <mutex>

namespace tidings {

struct system_config : caf::actor_system_config, failure_listener {
  system_config();
};

/// What a broker is made of. Its life stands in `broker_start`, `broker_reload` and `broker_stop`.
class running_broker : public broker {
public:
  running_broker(config cfg, std::function<void(const failure&)> on_broken);

  ~running_broker() override {
    stop();
  }

  status open();

  std::string url() const override;
  bool is_open() const override;
  status reload(result<config> cfg) override;
  void watch(std::chrono::nanoseconds interval, std::function<void()> on_alive) override;
  void stop() override;

private:
  // -- starting -----------------------------------------------------------------------------------

  status take_over_members();

  /// As configured, or as many as the store leaves of the process's descriptors.
  uint32_t connections_max(uint64_t descriptors) const;

  void start_actors();

  status start_cluster(std::string secret);

  /// Tells the shards whom they may talk to.
  void introduce_shards(cluster_keeper keeper);

  views_environment make_views_environment() const;

  std::vector<http::worker*> worker_pointers();

  // -- what is in effect --------------------------------------------------------------------------

  status take_over(config cfg);

  config_ptr settings();

  /// Makes a configuration, with the members that count, the one in effect.
  config_ptr go_by(config x);

  /// The same with other members. On the replicator's thread.
  config_ptr go_by(const membership& x);

  /// The mutex is held.
  config_ptr put_in_effect(config x);

  /// Ends the streams of those whom the gate would not let in any more.
  void dismiss_who_may_not_stay(std::shared_ptr<const authenticator> gate,
                                const std::vector<shard_actor>& shards) const;

  /// Lets in those whose keys an identity provider has now, and nobody else. On any thread.
  void take_over_keys();

  /// Puts an authenticator in effect, with the keys of identity providers. gate_mutex_ is held.
  void go_by(const authenticator& x);

  /// Something of the broker's own that another member has accepted. On the storage thread, which
  /// may come here when a stop has begun.
  void take_over(const record& x, const std::vector<shard_actor>& shards);

  // -- state --------------------------------------------------------------------------------------

  /// On any thread: the broker cannot go on, and is to be stopped.
  void give_up(const failure& why);

  std::string not_ready() const;

  const forward_clock clock_{system_clock_source()};
  std::mutex config_mutex_; // of the two below
  std::shared_ptr<const config> config_;
  membership members_;                         // without a cluster: none
  std::shared_ptr<const config> started_with_; // what needs a restart stays as it was
  std::function<void(const failure&)> on_broken_;
  std::shared_ptr<statistics> stats_ = std::make_shared<statistics>();
  std::shared_ptr<ended_streams> ended_; // since the store is open
  std::shared_ptr<revocations> revoked_ =
    std::make_shared<revocations>(token_life_max(config_->auth));
  std::shared_ptr<storage::rocksdb_event_store> store_;
  http::broker_context context_;
  std::mutex gate_mutex_; // of who exchanges context_.gate
  std::shared_ptr<key_keeper> keys_ =
    std::make_shared<key_keeper>(stats_, [this] { take_over_keys(); });
  system_config actor_config_;
  std::optional<caf::actor_system> system_;
  std::optional<serial_unit> routing_; // the distributor and the topics
  std::optional<serial_unit> writing_; // the storage actor
  std::vector<std::unique_ptr<http::worker>> workers_;
  std::vector<shard_actor> shards_;
  std::vector<reader_actor> readers_;
  storage_actor storage_;
  distributor_actor distributor_;
  mailroom_actor mailroom_;
  views_actor views_;
  backup_actor backups_;
  presence_actor presence_;
  std::shared_ptr<cluster_gate> cluster_gate_; // nullptr: the node is alone
  std::shared_ptr<cluster_board> board_;       // the same
  caf::actor replicator_;
  caf::actor life_check_; // none: nobody wants to know
  std::optional<http::listener> listener_;
  std::atomic<bool> broken_{false};
  std::atomic<const char*> trouble_{""}; // with the exchange of records
  std::atomic<bool> lost_part_{false};
  bool serving_ = false;
  bool stopped_ = false;
};

} // namespace tidings

#include "actors/backup/backup_actor.hpp"
#include "actors/cluster/replicator_actor.hpp"
#include "actors/distributor/distributor_actor.hpp"
#include "actors/mailbox/mailroom_actor.hpp"
#include "actors/presence/presence_actor.hpp"
#include "actors/shard/shard_actor.hpp"
#include "actors/storage/reader_actor.hpp"
#include "actors/storage/storage_actor.hpp"
#include "actors/topic/topic_policy.hpp"
#include "actors/views/views_actor.hpp"
#include "http/metrics.hpp"
#include "http/session.hpp"
#include "logging/logger.hpp"
#include "server/kept_membership.hpp"
#include "server/kept_revocations.hpp"
#include "server/running_broker.hpp"
#include "server/service_manager.hpp"
#include "server/start_files.hpp"
#include "storage/upkeep/space_guard.hpp"
#include "tidings/descriptors.hpp"
#include "tidings/listen_address.hpp"
#include "tidings/processors.hpp"

#include <caf/io/middleman.hpp>

namespace tidings {

system_config::system_config() {
  add_message_types<caf::id_block::tidings>();
  // Idle workers of the default policy poll, and so take time from the I/O threads.
  set("scheduler.policy", caf::atom("sharing"));
  set("scheduler.max-threads", size_t{1}); // changes of mailboxes are rare and cheap
  set("scheduler.max-throughput", size_t{64});
}

namespace {

config with_membership(config x) {
  x.storage.is_member = x.cluster.enabled();
  return x;
}

/// Free bytes of the disk below which the store takes nothing; 0: the disk does not tell.
uint64_t reserve_bytes(const config& x) {
  auto space = storage::file_system_of(x.storage.directory)();
  return space ? storage::reserve_of(storage::fit_to_disk(x.storage, *space), *space) : 0;
}

} // namespace

running_broker::running_broker(config cfg, std::function<void(const failure&)> on_broken)
  : config_(std::make_shared<config>(with_membership(std::move(cfg)))),
    started_with_(config_),
    on_broken_(std::move(on_broken)) {
  actor_config_.on_part_failed = [this](const failure& why) {
    lost_part_ = true;
    give_up(why);
  };
  if (!config_->cluster.enabled())
    return;
  actor_config_.load<caf::io::middleman>();
  actor_config_.set("middleman.workers", size_t{0}); // they would serve CAF's own protocol
}

status running_broker::open() {
  auto files = read_start_files(*config_, revoked_);
  if (!files)
    return files.error();
  context_.gate = std::move(files->gate);
  context_.schemas = std::move(files->schemas);
  if (auto why = take_over_members())
    return why;
  auto descriptors = raise_descriptor_limit();
  auto store =
    storage::rocksdb_event_store::open(config_->storage, config_->mailbox, system_clock_source());
  if (!store)
    return store.error();
  store_ = std::move(*store);
  // Once a member, now alone: nobody else will give back what it would have waited for.
  if (!config_->cluster.enabled())
    if (auto again = store_->append_set_aside(); !again && again.error().code != errc::storage_full)
      return again.error();
  if (auto why = load_revocations(*store_, *revoked_, store_->clock().delete_now_ms()))
    return why;
  context_.revoked = revoked_;
  context_.past_ms = [this] { return store_->clock().delete_now_ms(); };
  context_.stats = stats_;
  context_.version = TIDINGS_VERSION;
  context_.started_ms = clock_.wall_ms();
  context_.connections_max = connections_max(descriptors);
  context_.erasures = store_;
  context_.tell = [this](event x) { caf::anon_send(storage_, make_delivery(std::move(x))); };
  context_.not_ready = [this] { return not_ready(); };
  context_.cluster = board_;
  context_.metrics = [this] {
    return http::render_metrics(*stats_, context_.requests, store_->statistics(),
                                reserve_bytes(*started_with_), board_.get(), not_ready(),
                                system_->registry().running(), context_.version);
  };
  start_actors();
  context_.keys = keys_;
  keys_->follow(config_->auth);
  if (config_->cluster.enabled())
    if (auto why = start_cluster(std::move(files->cluster_secret)))
      return why;
  listener_.emplace(worker_pointers(), context_);
  if (files->tls)
    listener_->set_tls(files->tls);
  if (auto why = listener_->open(config_->server, service_manager::sockets()))
    return why;
  for (auto& where : listener_->addresses()) {
    if (where != listener_->address())
      logger::info("listening too address={}", where);
    if (auto address = listen_address::parse(where);
        address && !address->loopback && context_.gate.load()->is_open())
      logger::warn("everyone who can reach {} may publish and read: nobody has to sign in", where);
  }
  listener_->start();
  for (auto& x : workers_)
    x->start();
  serving_ = true;
  return std::nullopt;
}

status running_broker::take_over_members() {
  if (!config_->cluster.enabled())
    return std::nullopt;
  auto list = load_membership(*config_);
  if (!list)
    return list.error();
  members_ = std::move(*list);
  go_by(*config_);
  return std::nullopt;
}

uint32_t running_broker::connections_max(uint64_t descriptors) const {
  auto room = share_descriptors(descriptors).connections_max;
  auto wanted = config_->limits.connections;
  if (wanted <= room)
    return wanted;
  logger::warn("limits.connections={} is more than the limit of open files allows: taking {}",
               wanted, room);
  return static_cast<uint32_t>(room);
}

void running_broker::start_actors() {
  system_.emplace(actor_config_);
  auto processors = usable_processors();
  auto threads = config_->server.io_threads;
  if (threads == 0)
    threads = processors;
  // A member's commits follow each other too closely: they wait for the disk.
  auto takes_help = !config_->cluster.enabled();
  routing_.emplace(*system_, "routing", takes_help);
  writing_.emplace(*system_, "writing", takes_help);
  auto head = store_->last();
  auto head_at = store_->cursor_at(head);
  ended_ = std::make_shared<ended_streams>(ended_streams::horizon{head, clock_.wall_ms()});
  for (uint32_t i = 0; i < threads; ++i) {
    auto w = std::make_unique<http::worker>(*system_, processors == 1);
    shard_environment env;
    env.index = i;
    env.cfg = config_;
    env.is_member = store_->is_member();
    env.member = config_->cluster.node;
    env.head = head;
    env.head_at = head_at;
    env.stats = stats_;
    env.ended = ended_;
    env.clock = &clock_;
    env.post = [home = w.get()](std::function<void()> f) { home->put_off(std::move(f)); };
    auto core = std::make_shared<shard>(std::move(env));
    w->set_shard(core);
    shards_.push_back(spawn_shard(*system_, w->unit(), std::move(core)));
    workers_.push_back(std::move(w));
  }
  storage_environment env;
  env.unit = &*writing_;
  env.store = store_;
  env.shards = shards_;
  env.stats = stats_;
  env.cfg = config_;
  if (config_->cluster.enabled()) {
    cluster_gate_ = std::make_shared<cluster_gate>();
    board_ = std::make_shared<cluster_board>();
    context_.cluster = board_;
    env.gate = cluster_gate_;
    env.on_received = [this, shards = shards_](const record& x) { take_over(x, shards); };
  }
  env.now_ms = [store = store_] { return store->clock().read_now_ms(); };
  env.trim = [store = store_](const config& cfg) {
    auto more = store->sweep_erased();
    if (!more || *more)
      return more;
    return store->trim([&](const std::string& topic) { return retention_of(topic, cfg); },
                       mark_of_retention(cfg));
  };
  env.erased = [store = store_, memory = config_->storage.erasure_memory] {
    auto done = store->erased();
    return done.empty() ? std::nullopt : std::optional{to_publication(done, memory)};
  };
  env.check = [store = store_] { return store->check_background(); };
  env.on_broken = [this](const failure& why) { give_up(why); };
  storage_ = spawn_storage(*system_, std::move(env));
  for (uint32_t i = 0; i < config_->storage.readers; ++i)
    readers_.push_back(
      spawn_reader(*system_, store_, [store = store_] { return store->clock().read_now_ms(); }));
  distributor_ =
    spawn_distributor(*system_, config_, storage_, shards_, stats_, clock_, &*routing_);
  mailbox_environment mail;
  mail.storage = storage_;
  mail.readers = readers_;
  mail.store = store_;
  mail.stats = stats_;
  mail.now_ms = [store = store_] { return store->clock().read_now_ms(); };
  mailroom_ = spawn_mailroom(*system_, config_, std::move(mail), clock_);
  views_ = spawn_views(*system_, make_views_environment());
  presence_ = spawn_presence(*system_, {config_, shards_, storage_, board_, &clock_});
  backups_ = spawn_backups(*system_, {store_, &store_->backups()}, config_->storage.backup_timeout);
  introduce_shards({});
}

status running_broker::start_cluster(std::string secret) {
  cluster_environment env;
  env.cfg = config_->cluster;
  env.members = members_;
  env.secret = std::move(secret);
  env.store = store_;
  env.storage = storage_;
  env.distributor = distributor_;
  env.views = views_;
  env.presence = presence_;
  env.shards = shards_;
  env.stats = stats_;
  env.publish_bytes_max = config_->limits.publish_bytes;
  env.gate = cluster_gate_;
  env.board = board_;
  env.clock = &clock_;
  env.on_broken = [this](const failure& why) { give_up(why); };
  env.keep = [directory = config_->storage.directory](const membership& x) {
    return keep_membership(directory, x);
  };
  env.on_members = [this](const membership& x) { go_by(x); };
  env.on_trouble = [this, shards = shards_](const char* why) {
    trouble_ = why;
    for (auto& x : shards)
      caf::anon_send(x, trouble_atom_v, std::string{why});
  };
  env.set_draining = [this](bool on) { context_.resting = on; };
  uint16_t port = 0;
  auto started = spawn_replicator(*system_, std::move(env), port);
  if (!started)
    return started.error();
  replicator_ = std::move(*started);
  introduce_shards(caf::actor_cast<cluster_keeper>(replicator_));
  logger::info("cluster port open port={}", port);
  return std::nullopt;
}

void running_broker::introduce_shards(cluster_keeper keeper) {
  auto peers = std::make_shared<shard_peers>(shard_peers{
    distributor_, readers_, shards_, mailroom_, views_, backups_, presence_, std::move(keeper)});
  for (auto& x : shards_)
    caf::anon_send(x, shard_peers_ptr{peers});
}

views_environment running_broker::make_views_environment() const {
  views_environment env;
  env.member = config_->cluster.node;
  env.version = context_.version;
  env.started_ms = context_.started_ms;
  env.timeout = config_->cluster.view_timeout;
  env.shards = shards_;
  env.store = store_;
  env.stats = stats_;
  env.ended = ended_;
  env.board = board_;
  env.clock = &clock_;
  return env;
}

std::vector<http::worker*> running_broker::worker_pointers() {
  std::vector<http::worker*> xs;
  for (auto& x : workers_)
    xs.push_back(x.get());
  return xs;
}

} // namespace tidings

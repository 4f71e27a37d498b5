#include "actors/shard/shard_actor.hpp"

#include "actors/caf_failure.hpp"
#include "actors/connection/connection_actor.hpp"
#include "actors/runtime/indispensable.hpp"
#include "actors/runtime/pinned.hpp"
#include "actors/runtime/serial_unit.hpp"
#include "actors/shard/stream_id.hpp"

#include <caf/all.hpp>

#include <chrono>

namespace tidings {

namespace {

constexpr auto peer_timeout = std::chrono::seconds{5};

class shard_shell : public pinned<shard_actor::base>, public shard::agent {
public:
  shard_shell(caf::actor_config& cfg, caf::execution_unit* unit, std::shared_ptr<shard> core)
    : pinned(cfg, unit), core_(std::move(core)) {
    // nop
  }

  const char* name() const override {
    return "tidings.shard";
  }

  ~shard_shell() override {
    core_->attach(nullptr);
  }

  behavior_type make_behavior() override {
    be_indispensable(this);
    return {
      [this](const commit_notice& x) { core_->on_commit(x); },
      [this](const shard_peers_ptr& x) {
        peers_ = x;
        core_->attach(this);
      },
      [this](const connection_query& x) { return core_->connections(x); },
      [this](caf::close_atom, uint64_t id, end_reason why) { return core_->close(id, why); },
      [this](drain_atom, bool on) { return on ? core_->drain() : core_->undrain(); },
      [this](const caller_judge& x) { core_->dismiss(*x); },
      [this](trouble_atom, const std::string& why) { core_->note_trouble(why); },
      [this](const config_ptr& x) { core_->configure(x); },
      [this](const presence_watch& x) {
        if (x.on)
          send(peers_->presence, core_->watch(x));
        else
          core_->unwatch(x);
      },
    };
  }

  /// After a failure it still passes on what the sessions ask for, until the broker has stopped.
  void on_exit() override {
    core_->drain();
    if (!is_in_order(fail_state()))
      return;
    core_->attach(nullptr);
    peers_.reset();
  }

  // -- shard::agent

  connection_actor spawn(uint64_t id, stream_request what,
                         std::shared_ptr<byte_sink> sink) override {
    return spawn_connection(system(), unit(), *core_, next_reader(), id, std::move(what),
                            std::move(sink));
  }

  void publish(publish_ptr x) override {
    constexpr size_t many = 64; // worth waking a thread for: this one reads the next meanwhile
    std::optional<lender::pause> no_time;
    if (x->items.size() > many)
      no_time.emplace();
    send(peers_->distributor, std::move(x));
  }

  void announce(const subscription_ptr& who, bool opened) override {
    if (opened)
      send(peers_->distributor, caf::subscribe_atom_v, who);
    else
      send(peers_->distributor, caf::unsubscribe_atom_v, who);
  }

  void read_page(page_request x, std::function<void(result<page>)> then) override {
    ask<page>(next_reader(), std::move(then), std::move(x));
  }

  void list_topics(topics_request x, std::function<void(result<topic_summaries>)> then) override {
    ask<topic_summaries>(next_reader(), std::move(then), std::move(x));
  }

  void read_mailbox(mailbox_query x, std::function<void(result<mailbox_page>)> then) override {
    ask<mailbox_page>(next_reader(), std::move(then), std::move(x));
  }

  void read_marks(marks_query x, std::function<void(result<mailbox_page>)> then) override {
    ask<mailbox_page>(next_reader(), std::move(then), std::move(x));
  }

  void plan_erasure(erasure_order x, std::function<void(result<erasure_plan>)> then) override {
    ask<erasure_plan>(next_reader(), std::move(then), std::move(x));
  }

  void change_mailbox(mailbox_order x, std::function<void(result<mailbox_outcome>)> then) override {
    ask<mailbox_outcome>(peers_->mailroom, std::move(then),
                         std::make_shared<const mailbox_order>(std::move(x)));
  }

  void look(view_request x, std::function<void(result<view_parts>)> then) override {
    ask<view_parts>(peers_->views, std::move(then), std::move(x));
  }

  void dismiss(caller_judge may_stay) override {
    for (auto& peer : peers_->shards)
      send(peer, may_stay);
  }

  void close_connection(uint64_t id, end_reason why, std::function<void(bool)> then) override {
    auto index = shard_of_stream(id);
    if (index >= peers_->shards.size()) {
      core_->post([then] { then(false); });
      return;
    }
    request(peers_->shards[index], peer_timeout, caf::close_atom_v, id, why)
      .then([then](bool closed) { then(closed); }, [then](const caf::error&) { then(false); });
  }

  void list_presence(presence_query x, std::function<void(result<presence_page>)> then) override {
    ask<presence_page>(peers_->presence, std::move(then), std::move(x));
  }

  void follow_presence(presence_interest x) override {
    send(peers_->presence, std::move(x));
  }

  void report_presence(presence_step x) override {
    send(peers_->presence, std::move(x));
  }

  void hold_backup(std::function<void(result<backup_listing>)> then) override {
    ask<backup_listing>(peers_->backups, std::move(then), caf::open_atom_v);
  }

  void read_backup(backup_piece x, std::function<void(result<std::string>)> then) override {
    ask<std::string>(peers_->backups, std::move(then), std::move(x));
  }

  void end_backup(uint64_t id, std::function<void(result<bool>)> then) override {
    ask<bool>(peers_->backups, std::move(then), caf::close_atom_v, id);
  }

  void change_members(cluster::change_request x,
                      std::function<void(result<cluster::change_outcome>)> then) override {
    ask<cluster::change_outcome>(peers_->keeper, std::move(then),
                                 std::make_shared<const cluster::change_request>(std::move(x)));
  }

  void drain_node(bool on, std::function<void(result<std::vector<std::string>>)> then) override {
    ask<std::vector<std::string>>(peers_->keeper, std::move(then), drain_atom_v, on);
  }

private:
  template <class Answer, class Actor, class... Question>
  void ask(const Actor& whom, std::function<void(result<Answer>)> then, Question... x) {
    request(whom, no_timeout, std::move(x)...)
      .then([then](Answer& answer) { then(std::move(answer)); },
            [then](const caf::error& err) { then(from_caf(err)); });
  }

  const reader_actor& next_reader() {
    return peers_->readers[next_reader_++ % peers_->readers.size()];
  }

  std::shared_ptr<shard> core_;
  shard_peers_ptr peers_;
  size_t next_reader_ = 0;
};

} // namespace

shard_actor spawn_shard(caf::actor_system& sys, caf::execution_unit* unit,
                        std::shared_ptr<shard> core) {
  return sys.spawn<shard_shell>(unit, std::move(core));
}

} // namespace tidings

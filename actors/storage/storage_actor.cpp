#include "actors/storage/storage_actor.hpp"

#include "actors/runtime/pinned.hpp"
#include "actors/storage/commit_group.hpp"
#include "tidings/retirement.hpp"
#include "tidings/topic.hpp"

#include <caf/all.hpp>

#include <algorithm>
#include <chrono>
#include <unordered_map>

namespace tidings {

namespace {

constexpr auto sync_interval = std::chrono::seconds{1};

/// Only what is on disk goes to other nodes, and it should not wait for long.
constexpr auto sync_interval_of_members = std::chrono::milliseconds{5};

/// A commit that takes longer met a disk that is busy: for a while no lender is to meet it, too.
constexpr auto slow_commit = std::chrono::milliseconds{20};
constexpr auto pause_after_slow_commit = std::chrono::seconds{5};

/// Between two pieces of work that publishes have to wait for.
constexpr auto trim_interval = std::chrono::milliseconds{20};

class storage_state {
public:
  static inline const char* name = "tidings.storage";

  explicit storage_state(storage_actor::pointer self) : self_(self) {
    // nop
  }

  storage_actor::behavior_type make_behavior(storage_environment env) {
    env_ = std::move(env);
    auto& cfg = env_.cfg->storage;
    group_.emplace(*env_.store,
                   commit_group::limits{cfg.group_events, cfg.group_bytes, cfg.idempotency_window},
                   env_.gate.get());
    self_->delayed_send(storage_actor{self_}, sync_interval, caf::tick_atom_v);
    trim_later(); // the configuration may have changed since the last stop
    return {
      [this](const publish_ptr& x) { gather(x); },
      [this](caf::put_atom, const publish_ptr& x) {
        auto promise = self_->make_response_promise<publish_ptr>();
        askers_.emplace(x.get(), promise);
        gather(x);
        return promise;
      },
      [this](commit_atom) {
        if (!is_quick() && !may_wait(commit_atom_v))
          return;
        commit();
        trim();
      },
      [this](caf::tick_atom) {
        if (!may_wait(caf::tick_atom_v))
          return;
        sync();
        check_store();
        confirm_erasures();
        self_->delayed_send(storage_actor{self_}, sync_interval, caf::tick_atom_v);
      },
      [this](caf::flush_atom) {
        if (dirty_ && may_wait(caf::flush_atom_v))
          sync();
      },
      [this](const replica_work_ptr& x) { gather(x); },
      [this](settled_atom, const publish_ptr& x) { answer(x); },
      [this](const delivery_ptr& x) {
        begin_group();
        group_->add(*x);
      },
      [this](const commit_listener& x) { listener_ = x; },
      [this](const config_ptr& x) {
        env_.cfg = x;
        trim_later();
      },
      [this](sync_atom) -> caf::result<bool> {
        if (!env_.unit->is_at_home()) {
          env_.unit->go_home();
          return self_->delegate(storage_actor{self_}, sync_atom_v);
        }
        commit();
        sync();
        return !broken_;
      },
    };
  }

private:
  /// Whether this thread may wait for the disk. If not, the message comes again on the one that
  /// may.
  template <class Message>
  bool may_wait(const Message& x) {
    if (env_.unit->is_at_home())
      return true;
    env_.unit->go_home();
    self_->send(storage_actor{self_}, x);
    return false;
  }

  /// Whether a commit now does not wait for the disk, as far as anybody can tell.
  bool is_quick() const {
    return group_->is_quick() && is_trimmed_ && std::chrono::steady_clock::now() >= quick_again_;
  }

  /// The commit that has been asked for comes a little later if this thread may not wait for it.
  void commit_if_full() {
    if (!group_->full())
      return;
    if (env_.unit->is_at_home())
      commit();
    else
      env_.unit->go_home();
  }

  /// The first of a group asks for its commit: whatever is in the mailbox before that rides along.
  void gather(const publish_ptr& x) {
    if (broken_) {
      for (auto& item : x->items)
        item.outcome.refused = broken_;
      answer(x);
      return;
    }
    begin_group();
    group_->add(x, env_.now_ms());
    commit_if_full();
  }

  void gather(const replica_work_ptr& x) {
    if (broken_)
      return;
    begin_group();
    auto is_about_retired = x->node == retirements::round_component && !x->bodies.empty();
    if (x->forgotten || x->reoriginate || x->set_aside || is_about_retired)
      commit(); // what came before it comes before it in the log
    if (is_about_retired) {
      retire(*x);
    } else if (x->forgotten) {
      note_forgotten(*x);
    } else if (x->reoriginate || x->set_aside) {
      publish_again(*x);
    } else {
      group_->add(x, *env_.cfg, env_.now_ms());
      commit_if_full();
    }
  }

  void retire(const replica_work& x) {
    auto keeper = dynamic_cast<retirement_keeper*>(env_.store.get());
    auto known = retirements::parse(x.bodies.front());
    settle(x, keeper && known ? keeper->retire(*known) : std::nullopt);
  }

  void begin_group() {
    if (group_->empty())
      self_->send(storage_actor{self_}, commit_atom_v);
  }

  void note_forgotten(const replica_work& x) {
    if (head_of(x.forgotten->node) != x.forgotten_after)
      return settle(x, failure{errc::invalid_parameter, "what goes before it was refused"});
    auto begin = env_.store->cursor_at(env_.store->last());
    auto failed = env_.store->append_forgotten(*x.forgotten);
    if (!failed) {
      std::vector<record> place(1); // without content, so that streams ask the log
      place[0].position = env_.store->last();
      place[0].node = x.forgotten->node;
      place[0].origin = x.forgotten->at;
      show(std::move(begin), std::move(place));
    }
    settle(x, failed);
  }

  origin_position head_of(uint64_t node) const {
    for (auto& x : env_.store->heads())
      if (x.node == node)
        return x.at;
    return {};
  }

  void show(cursor begin, std::vector<record> records) {
    auto batch = std::make_shared<committed_batch>(std::move(begin), env_.store->is_member(),
                                                   std::move(records));
    for (auto& shard : env_.shards)
      self_->send(shard, commit_notice{batch, {}});
  }

  void publish_again(const replica_work& x) {
    auto begin = env_.store->cursor_at(env_.store->last());
    auto again = x.set_aside
                   ? env_.store->append_set_aside()
                   : env_.store->reoriginate(x.node, x.reoriginate->first, x.reoriginate->second);
    if (again && env_.on_received)
      for (auto& x : *again)
        show_own_to_broker(x);
    if (again && !again->empty())
      show(std::move(begin), std::move(*again));
    settle(x, again ? status{} : status{again.error()});
  }

  /// Reports work that is a commit of its own. What the store refused is tried again later.
  void settle(const replica_work& x, const status& failed) {
    if (failed && failed->code != errc::storage_full && failed->code != errc::invalid_parameter)
      return give_up(*failed);
    commit_report report;
    if (failed) {
      report.refused.push_back({x.ticket, false});
    } else {
      report.done.push_back(x.ticket);
      is_unmarked_ = true;
    }
    tell(std::move(report), !failed);
  }

  /// @param synced whether everything in the log is on disk now
  void tell(commit_report x, bool synced) {
    if (synced) {
      x.synced = true;
      x.heads = env_.store->heads();
      dirty_ = false;
    }
    self_->send(listener_, std::make_shared<const commit_report>(std::move(x)));
  }

  void answer(const publish_ptr& x) {
    if (!answer_asker(x))
      self_->send(env_.shards[x->shard], commit_notice{nullptr, {x}});
  }

  /// Whether other nodes have to store it, too, before it is answered.
  bool awaits_quorum(const publish_request& x) const {
    return listener_ && std::any_of(x.items.begin(), x.items.end(), [](const publish_item& item) {
             return !item.outcome.refused && item.level == durability::quorum
                    && item.outcome.level == durability::fsync;
           });
  }

  /// Answers go last: who has one may open a stream on another shard at once, which should begin
  /// behind the event.
  void notify(commit_group::outcome& done) {
    auto is_import = std::any_of(done.answered.begin(), done.answered.end(),
                                 [](auto& x) { return x->is_import(); });
    std::vector<commit_notice> notices(env_.shards.size(), {done.batch, {}, is_import});
    std::vector<publish_ptr> of_others;
    for (auto& x : done.answered) {
      auto is_of_others = awaits_quorum(*x) || askers_.contains(x.get());
      auto& to = is_of_others ? of_others : notices[x->shard].answers;
      to.push_back(std::move(x));
    }
    for (size_t i = 0; i < notices.size(); ++i)
      if (done.batch && notices[i].answers.empty())
        self_->send(env_.shards[i], notices[i]);
    for (size_t i = 0; i < notices.size(); ++i)
      if (!notices[i].answers.empty())
        self_->send(env_.shards[i], std::move(notices[i]));
    for (auto& x : of_others)
      if (awaits_quorum(*x))
        self_->send(listener_, std::move(x));
      else
        answer_asker(x);
  }

  /// Durable first, answered and visible second.
  void commit() {
    if (group_->empty())
      return;
    auto begin = std::chrono::steady_clock::now();
    auto outcome = group_->commit();
    auto end = std::chrono::steady_clock::now();
    if (end - begin >= slow_commit)
      quick_again_ = end + pause_after_slow_commit;
    if (outcome.stored != 0)
      env_.stats->publish_store.add(end - begin, outcome.stored);
    add(env_.stats->commits);
    add(env_.stats->commit_microseconds,
        static_cast<uint64_t>(
          std::chrono::duration_cast<std::chrono::microseconds>(end - begin).count()));
    if (outcome.synced)
      add(env_.stats->synced_commits);
    dirty_ = dirty_ || outcome.batch;
    is_unmarked_ = is_unmarked_ || outcome.batch;
    if (!outcome.done.empty() && env_.on_received)
      show_received(*outcome.batch);
    notify(outcome);
    if (outcome.broken)
      give_up(*outcome.broken);
    else if (listener_)
      report(outcome);
    if (outcome.batch && has_erasure(outcome.batch->records()))
      trim_later();
    if (listener_ && outcome.has_ephemeral)
      self_->send(listener_, deliver_atom_v, outcome.batch);
  }

  void show_received(const committed_batch& batch) const {
    auto self = env_.store->node().short_form();
    for (auto& x : batch.records())
      if (x.node != self)
        show_own_to_broker(x);
  }

  /// What is the broker's own.
  void show_own_to_broker(const record& x) const {
    if (!x.content.topics.empty() && is_reserved_topic(x.content.topics.front()))
      env_.on_received(x);
  }

  /// What is not on disk yet is reported when it is.
  void report(commit_group::outcome& x) {
    if (x.synced || !x.refused.empty())
      tell({false, {}, std::move(x.done), std::move(x.refused)}, x.synced);
    if (dirty_ && !x.synced)
      self_->delayed_send(storage_actor{self_}, sync_interval_of_members, caf::flush_atom_v);
  }

  /// @returns whether the request came from an actor rather than from a shard's session
  bool answer_asker(const publish_ptr& x) {
    if (askers_.empty())
      return false;
    auto i = askers_.find(x.get());
    if (i == askers_.end())
      return false;
    i->second.deliver(x);
    askers_.erase(i);
    return true;
  }

  /// Until the log says it: an answer that nobody waits for may be a refusal.
  void confirm_erasures() {
    auto done = broken_ || !env_.erased ? std::nullopt : env_.erased();
    if (!done)
      return;
    auto request = std::make_shared<publish_request>();
    auto& item = request->items.emplace_back();
    item.ephemeral = false;
    item.level = durability::fsync;
    item.what = std::move(*done);
    gather(request);
  }

  void trim_later() {
    is_trimmed_ = !env_.trim;
    if (!is_trimmed_)
      self_->delayed_send(storage_actor{self_}, trim_interval, commit_atom_v);
  }

  /// A little at a time, also while many commits ask for it.
  void trim() {
    auto now = std::chrono::steady_clock::now();
    if (is_trimmed_ || broken_ || now < trim_again_)
      return;
    trim_again_ = now + trim_interval;
    auto more = env_.trim(*env_.cfg);
    if (!more)
      return give_up(more.error());
    if (*more)
      trim_later();
    else
      is_trimmed_ = true;
  }

  void sync() {
    if (broken_ || !(dirty_ || is_unmarked_))
      return;
    dirty_ = is_unmarked_ = false;
    if (auto why = env_.store->sync())
      return give_up(*why);
    if (listener_)
      tell({}, true);
  }

  void check_store() {
    if (auto why = broken_ || !env_.check ? std::nullopt : env_.check())
      give_up(*why);
  }

  void give_up(const failure& why) {
    if (broken_)
      return;
    broken_ = failure{errc::storage_unavailable, "the store failed and takes no more events"};
    if (env_.on_broken)
      env_.on_broken(why);
  }

  storage_actor::pointer self_;
  storage_environment env_;
  std::optional<commit_group> group_;
  commit_listener listener_; // none: the node is alone
  // Requests that came from actors, by the request: it is in the group for as long.
  std::unordered_map<const publish_request*, caf::typed_response_promise<publish_ptr>> askers_;
  status broken_;
  bool is_trimmed_ = true; // nothing is stored that the configuration would not keep, or is erased
  std::chrono::steady_clock::time_point trim_again_;
  std::chrono::steady_clock::time_point quick_again_;
  bool dirty_ = false;       // something was appended that is not on disk
  bool is_unmarked_ = false; // something was appended since the store noted how far it is
};

} // namespace

storage_actor spawn_storage(caf::actor_system& sys, storage_environment env) {
  auto* unit = env.unit;
  return spawn_pinned<storage_actor, storage_state>(sys, unit, std::move(env));
}

} // namespace tidings

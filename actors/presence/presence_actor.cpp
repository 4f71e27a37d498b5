#include "actors/presence/presence_actor.hpp"

#include "actors/caf_failure.hpp"
#include "actors/presence/presence_codec.hpp"
#include "actors/presence/room.hpp"
#include "actors/presence/roster.hpp"
#include "actors/runtime/indispensable.hpp"

#include <caf/all.hpp>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace tidings {

namespace {

/// Changes of this time are told together.
constexpr auto round_interval = std::chrono::milliseconds{100};

/// How long a topic is looked after when nobody asks any more: who turns pages does so again.
constexpr int64_t kept_after_question_ms = 10'000;

/// A link may be replaced by another one: what came over it counts until that has told the same.
constexpr int64_t kept_after_link_ms = 300;

/// Of events that no other member is to hear of: each tells its own streams.
constexpr uint64_t no_node = ~uint64_t{0};

/// This node as a source, and as a reader; links have other numbers.
constexpr uint64_t own = 0;

class presence_state {
public:
  static inline const char* name = "tidings.presence";

  explicit presence_state(presence_actor::pointer self) : self_(self) {
    // nop
  }

  presence_actor::behavior_type make_behavior(presence_environment env) {
    env_ = std::move(env);
    return {
      [this](const presence_query& x) { return answer(x); },
      [this](const presence_interest& x) { follow(x); },
      [this](const presence_roll& x) { call(x); },
      [this](const presence_step& x) { step(x); },
      [this](const presence_word& x) { return hear(x); },
      [this](const member_link& x) { x.up ? on_link_up(x.link) : on_link_down(x.link); },
      [this](const messenger& x) { others_ = x; },
      [this](const config_ptr& x) { env_.cfg = x; },
      [this](caf::tick_atom) { on_tick(); },
    };
  }

private:
  using page_promise = caf::typed_response_promise<presence_page>;

  /// Another member that is asked about a topic.
  struct source {
    int64_t awaited_until_ms = 0;
    bool whole = false;
    int64_t gone_ms = 0; // when its link went; 0: it is there
  };

  /// Another member that asks.
  struct feed {
    uint64_t number = 0;
    bool under_way = false; // a piece, not answered yet
  };

  struct question {
    presence_query what;
    page_promise asked_by;
  };

  struct topic {
    uint64_t number = 0; // of the watch in the shards
    size_t awaited_shards = 0;
    presence_roster here;
    std::map<uint64_t, feed> feeds; // by link

    // While somebody on this node asks:
    std::optional<presence_room> everywhere;
    std::map<uint64_t, source> sources; // by link
    uint64_t wish = 0;                  // its number
    bool is_known = false;              // what came since is a change
    uint32_t followers = 0;             // shards with streams that want to be told
    int64_t asked_ms = 0;
    std::vector<question> questions;
  };

  int64_t now() const {
    return env_.clock->steady_ms();
  }

  // -- who asks

  caf::result<presence_page> answer(const presence_query& x) {
    if (topics_.count(x.topic) == 0 && topics_.size() >= env_.cfg->limits.presence_topics)
      return to_caf({errc::overloaded, "it is asked who listens to too many topics at a time"});
    auto promise = self_->make_response_promise<presence_page>();
    auto& to = ask_everywhere(x.topic);
    to.questions.push_back({x, promise});
    move_on(x.topic, to);
    return promise;
  }

  void follow(const presence_interest& x) {
    if (x.on)
      ++ask_everywhere(x.topic).followers;
    else if (auto i = topics_.find(x.topic); i != topics_.end() && i->second.followers != 0)
      --i->second.followers;
  }

  topic& watch(const std::string& name) {
    auto [i, is_new] = topics_.try_emplace(name);
    auto& x = i->second;
    if (!is_new)
      return x;
    x.number = ++last_number_;
    x.awaited_shards = env_.shards.size();
    for (auto& shard : env_.shards)
      self_->send(shard, presence_watch{name, x.number, true});
    if (!std::exchange(is_ticking_, true))
      tick_later();
    return x;
  }

  topic& ask_everywhere(const std::string& name) {
    auto& x = watch(name);
    x.asked_ms = now();
    if (x.everywhere)
      return x;
    x.everywhere.emplace();
    x.wish = ++last_number_;
    x.here.add_reader(own);
    for (auto link : links_)
      ask(link, name, x);
    return x;
  }

  void stop_asking(const std::string& name, topic& x) {
    for (auto& [link, from] : x.sources)
      say(link, presence_wish{name, 0});
    x.sources.clear();
    x.everywhere.reset();
    x.here.remove_reader(own);
    x.is_known = false;
  }

  // -- streams of this node

  topic* find(const std::string& name, uint64_t number) {
    auto i = topics_.find(name);
    return i == topics_.end() || i->second.number != number ? nullptr : &i->second;
  }

  void call(const presence_roll& x) {
    auto* to = find(x.topic, x.number);
    if (!to)
      return;
    for (auto& who : x.streams)
      to->here.enter(who);
    if (--to->awaited_shards != 0)
      return;
    to->here.open();
    move_on(x.topic, *to);
  }

  /// What has changed is told with the next tick.
  void step(const presence_step& x) {
    auto* to = find(x.topic, x.number);
    if (!to)
      return;
    if (x.opened)
      to->here.enter(x.who);
    else
      to->here.leave(x.who.user, now() + env_.cfg->stream.presence_grace.count());
  }

  // -- other members

  void say(uint64_t link, const presence_talk& x) {
    caf::anon_send(others_, presence_word{link, encode_talk(x), false});
  }

  void ask(uint64_t link, const std::string& name, topic& about) {
    about.sources[link] = {now() + env_.cfg->cluster.view_timeout.count()};
    say(link, presence_wish{name, about.wish});
  }

  void on_link_up(uint64_t link) {
    links_.push_back(link);
    for (auto& [name, x] : topics_)
      if (x.everywhere)
        ask(link, name, x);
  }

  void on_link_down(uint64_t link) {
    std::erase(links_, link);
    for (auto& [name, x] : topics_) {
      x.here.remove_reader(link);
      x.feeds.erase(link);
      if (auto i = x.sources.find(link); i != x.sources.end())
        i->second.gone_ms = now();
    }
  }

  std::string hear(const presence_word& x) {
    auto what = decode_talk(x.body);
    if (!what || std::find(links_.begin(), links_.end(), x.link) == links_.end())
      return {};
    if (auto* wish = std::get_if<presence_wish>(&*what)) {
      heed(x.link, *wish);
      return {};
    }
    auto& report = std::get<presence_report>(*what);
    auto about = topics_.find(report.topic);
    if (about == topics_.end() || !about->second.everywhere || about->second.wish != report.number)
      return std::string{unwanted_report};
    about->second.everywhere->hear(x.link, report.what);
    auto had_all = std::exchange(about->second.sources[x.link].whole, report.what.whole);
    if (report.what.whole && !had_all)
      move_on(report.topic, about->second);
    return {};
  }

  void heed(uint64_t link, const presence_wish& x) {
    if (x.number == 0) {
      if (auto i = topics_.find(x.topic); i != topics_.end()) {
        i->second.here.remove_reader(link);
        i->second.feeds.erase(link);
      }
      return;
    }
    auto& to = watch(x.topic);
    to.feeds[link] = {x.number};
    to.here.add_reader(link);
    feed_members(x.topic, to);
  }

  void feed_members(const std::string& name, topic& x) {
    for (auto& [link, to] : x.feeds)
      if (!to.under_way)
        if (auto piece = x.here.take(link))
          send_piece(name, link, to, *std::move(piece));
  }

  void send_piece(const std::string& name, uint64_t link, feed& to, presence_piece x) {
    to.under_way = true;
    auto number = to.number;
    presence_word word{link, encode_talk(presence_report{name, number, std::move(x)}), true};
    self_->request(others_, no_timeout, std::move(word))
      .then([=, this](const member_answer& answer) { on_answer(name, link, number, answer); },
            [](const caf::error&) {}); // the broker ends
  }

  void on_answer(const std::string& name, uint64_t link, uint64_t number, const member_answer& x) {
    auto i = topics_.find(name);
    if (i == topics_.end())
      return;
    auto& about = i->second;
    auto to = about.feeds.find(link);
    if (to == about.feeds.end() || to->second.number != number)
      return; // it has asked anew, or does not any more
    to->second.under_way = false;
    if (x.state != member_state::ok || x.body == unwanted_report) {
      about.here.remove_reader(link);
      about.feeds.erase(to);
    } else if (about.here.is_behind(link)) { // what is new waits for the next tick
      feed_members(name, about);
    }
  }

  // -- what becomes of it

  /// Whether everybody has been named who can be expected to be.
  bool is_settled(const topic& x) const {
    return x.awaited_shards == 0 && std::all_of(x.sources.begin(), x.sources.end(), [&](auto& one) {
             return one.second.whole || one.second.awaited_until_ms <= now();
           });
  }

  bool is_complete(const topic& x) const {
    auto told = std::count_if(x.sources.begin(), x.sources.end(), [](auto& one) {
      return one.second.whole && one.second.gone_ms == 0;
    });
    return !env_.board || told + 1 >= std::ssize(env_.board->get().members);
  }

  /// Tells what is new, and answers who has waited for that.
  void move_on(const std::string& name, topic& x) {
    feed_members(name, x);
    if (!x.everywhere)
      return;
    while (auto piece = x.here.take(own))
      x.everywhere->hear(own, *piece);
    auto settled = is_settled(x);
    if (!settled && !x.is_known)
      return;
    while (auto change = x.everywhere->take_change())
      if (x.is_known && x.followers != 0)
        tell(name, *change);
    x.is_known = true;
    if (!settled)
      return;
    for (auto& one : std::exchange(x.questions, {})) {
      auto page = x.everywhere->list(one.what.after, one.what.limit);
      page.complete = is_complete(x);
      one.asked_by.deliver(std::move(page));
    }
  }

  void tell(const std::string& name, const presence_change& x) {
    event told;
    told.topics = {std::string{presence_prefix} + name};
    told.type = "tidings.presence";
    told.data = to_json(x, name);
    told.kind = data_kind::json;
    self_->send(env_.storage, make_delivery(std::move(told), no_node));
  }

  // -- time

  void tick_later() {
    self_->delayed_send(presence_actor{self_}, round_interval, caf::tick_atom_v);
  }

  void on_tick() {
    for (auto i = topics_.begin(); i != topics_.end();) {
      auto& [name, x] = *i;
      x.here.expire(now());
      forget_lost_members(x);
      move_on(name, x);
      auto asked =
        x.followers != 0 || !x.questions.empty() || now() - x.asked_ms < kept_after_question_ms;
      if (x.everywhere && !asked)
        stop_asking(name, x);
      if (x.here.has_readers()) {
        ++i;
        continue;
      }
      for (auto& shard : env_.shards)
        self_->send(shard, presence_watch{name, x.number, false});
      i = topics_.erase(i);
    }
    is_ticking_ = !topics_.empty();
    if (is_ticking_)
      tick_later();
  }

  void forget_lost_members(topic& x) {
    std::erase_if(x.sources, [&](auto& one) {
      auto is_over = one.second.gone_ms != 0 && now() - one.second.gone_ms >= kept_after_link_ms;
      if (is_over)
        x.everywhere->forget(one.first);
      return is_over;
    });
  }

  presence_actor::pointer self_;
  presence_environment env_;
  messenger others_; // none: there are no others
  std::vector<uint64_t> links_;
  std::map<std::string, topic> topics_;
  uint64_t last_number_ = 0;
  bool is_ticking_ = false;
};

presence_actor::behavior_type presence(presence_actor::stateful_pointer<presence_state> self,
                                       presence_environment env) {
  be_indispensable(self);
  return self->state.make_behavior(std::move(env));
}

} // namespace

presence_actor spawn_presence(caf::actor_system& sys, presence_environment env) {
  return sys.spawn<caf::detached>(presence, std::move(env));
}

} // namespace tidings

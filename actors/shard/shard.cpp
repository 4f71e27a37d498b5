#include "actors/shard/shard.hpp"

#include "actors/shard/stream_id.hpp"
#include "tidings/cursor.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <functional>

namespace tidings {

namespace {

constexpr std::chrono::steady_clock::time_point never{};

/// Who a stream is for, as others may see them.
present_user reader_of(const stream& x) {
  auto* who = x.by();
  return who && !who->user.empty() ? present_user{who->user, who->shown, who->issued_at_ms}
                                   : present_user{};
}

/// Whether a part of it has no content any more, and only the log can say what is missing.
bool has_missing(const committed_batch& x) {
  return std::any_of(x.records().begin(), x.records().end(), [](auto& record) {
    return !record.content.ephemeral && record.content.topics.empty();
  });
}

} // namespace

/// One request that waits for the next event.
class shard::waiter : public event_wait, public subscriber {
public:
  waiter(shard& home, std::function<void()> then) : home_(home), then_(std::move(then)) {
    // nop
  }

  ~waiter() override {
    if (waiting_)
      group->leave_live(*this);
    home_.leave_group(*this);
  }

  bool deliver(const delivery&, size_t) override {
    waiting_ = false;
    home_.env_.post([f = std::move(then_)] { f(); });
    return false;
  }

private:
  shard& home_;
  std::function<void()> then_;
  bool waiting_ = true;
};

shard::shard(shard_environment env)
  : env_(std::move(env)),
    head_(env_.head),
    head_at_(env_.head_at),
    recent_(env_.cfg->stream.recent_bytes),
    random_(std::random_device{}()) {
  recent_.start_after(head_);
}

shard::~shard() {
  *alive_ = false;
}

double shard::dice() {
  return std::uniform_real_distribution<double>{0, 1}(random_);
}

std::string shard::uuid() {
  std::random_device source; // the operating system's
  std::array<uint32_t, 4> words;
  for (auto& x : words)
    x = source();
  words[1] = (words[1] & 0xffff'0fff) | 0x4000;      // version
  words[2] = (words[2] & 0x3fff'ffff) | 0x8000'0000; // variant
  char text[37];
  std::snprintf(text, sizeof text, "%08x-%04x-%04x-%04x-%04x%08x", words[0], words[1] >> 16,
                words[1] & 0xffff, words[2] >> 16, words[2] & 0xffff, words[3]);
  return text;
}

// -- streams

uint64_t shard::open_stream(stream_request what, std::shared_ptr<byte_sink> sink) {
  auto id = make_stream_id(env_.index, ++next_id_);
  auto who = what.who;
  add(env_.stats->streams_open);
  add(env_.stats->streams_total);
  agent_->announce(who, true);
  actors_.emplace(id, agent_->spawn(id, std::move(what), std::move(sink)));
  if (draining_)
    close(id, end_reason::shutdown);
  return id;
}

std::unique_ptr<event_wait> shard::wait_for_event(subscription_ptr who,
                                                  std::function<void()> then) {
  flush(); // what is pending came before the wait
  auto x = std::make_unique<waiter>(*this, std::move(then));
  x->group = &group_of(who, wire_format::ndjson, false);
  ++x->group->members;
  x->group->join_live(*x);
  return x;
}

void shard::join(stream& x, const subscription_ptr& who) {
  auto profile = x.profile();
  x.group = &group_of(who, profile.format, profile.chunked);
  ++x.group->members;
  streams_.emplace(x.id(), &x);
  report_presence(x, true);
}

void shard::remember(const stream& x, end_reason why) {
  auto what = x.sum_up();
  what.ended_ms = env_.clock->wall_ms();
  what.why = why;
  env_.ended->add(std::move(what), env_.cfg->stream.ended_kept);
}

void shard::leave(stream& x) {
  streams_.erase(x.id());
  actors_.erase(x.id());
  std::erase(early_, &x);
  std::erase(later_, &x);
  wheel_.remove(x);
  subtract(env_.stats->streams_open);
  report_presence(x, false);
  if (agent_)
    agent_->announce(x.group->who(), false);
  leave_group(x);
}

subscriber_group& shard::group_of(const subscription_ptr& who, wire_format format, bool chunked) {
  auto key = who->key();
  key += '\n';
  key += static_cast<char>('0' + static_cast<int>(format) * 2 + (chunked ? 1 : 0));
  auto& entry = groups_[key];
  if (!entry) {
    entry = std::make_unique<subscriber_group>(who, format, chunked);
    index_.add(*entry);
    follow_presence(*who, true);
  }
  return *entry;
}

void shard::leave_group(subscriber& x) {
  auto* group = x.group;
  x.group = nullptr;
  if (--group->members != 0)
    return;
  std::erase(touched_, group);
  index_.remove(*group);
  follow_presence(group->what(), false);
  auto key = group->what().key();
  key += '\n';
  key +=
    static_cast<char>('0' + static_cast<int>(group->format()) * 2 + (group->chunked() ? 1 : 0));
  groups_.erase(key);
}

bool shard::close(uint64_t id, end_reason why) {
  auto i = streams_.find(id);
  if (i == streams_.end())
    return false;
  i->second->end(why);
  return true;
}

void shard::close_later(uint64_t id, end_reason why) {
  env_.post([this, alive = alive_, id, why] {
    if (*alive)
      close(id, why);
  });
}

uint64_t shard::drain() {
  flush();
  draining_ = true;
  auto n = streams_.size();
  while (!streams_.empty())
    streams_.begin()->second->end(end_reason::shutdown);
  return n;
}

uint64_t shard::dismiss(const std::function<bool(const caller&)>& may_stay) {
  std::vector<uint64_t> ids;
  for (auto& [id, x] : streams_)
    if (x->by() && !may_stay(*x->by()))
      ids.push_back(id);
  for (auto id : ids)
    close(id, end_reason::revoked);
  return ids.size();
}

connection_page shard::connections(const connection_query& x) const {
  std::unordered_map<const subscriber_group*, bool> wanting; // the topic; asked once for all in it
  auto gets_topic = [&](const stream& who) {
    auto [i, is_new] = wanting.try_emplace(who.group, false);
    if (is_new)
      i->second = who.group->what().matches(x.topic);
    return i->second;
  };
  connection_page out;
  std::vector<uint64_t> ids;
  for (auto& [id, who] : streams_) {
    if (!x.user.empty() && (!who->by() || who->by()->user != x.user))
      continue;
    if (!x.topic.empty() && !gets_topic(*who))
      continue;
    ++out.total;
    if (id > x.after)
      ids.push_back(id);
  }
  auto n = std::min(x.limit, ids.size());
  std::partial_sort(ids.begin(), ids.begin() + static_cast<ptrdiff_t>(n), ids.end());
  for (size_t i = 0; i < n; ++i)
    out.found.push_back(streams_.at(ids[i])->info());
  out.more = n < ids.size();
  return out;
}

presence_roll shard::watch(const presence_watch& x) {
  watched_.watch(x.topic, x.number);
  presence_roll all{x.topic, x.number, {}};
  for (auto& [id, who] : streams_) {
    auto& topics = who->group->what().topics();
    if (std::binary_search(topics.begin(), topics.end(), x.topic))
      all.streams.push_back(reader_of(*who));
  }
  return all;
}

void shard::report_presence(const stream& x, bool opened) {
  if (agent_)
    watched_.for_each_of(x.group->what(), [&](const std::string& topic, uint64_t number) {
      agent_->report_presence({topic, number, reader_of(x), opened});
    });
}

/// Streams with the same subscription want to be told of the same listeners.
void shard::follow_presence(const subscription& who, bool on) {
  auto& topics = who.topics();
  auto i = std::lower_bound(topics.begin(), topics.end(), presence_prefix);
  for (; agent_ && i != topics.end() && i->starts_with(presence_prefix); ++i)
    agent_->follow_presence({std::string{topic_of_presence(*i)}, on});
}

void shard::configure(config_ptr x) {
  env_.cfg = std::move(x);
}

void shard::note_trouble(std::string why) {
  if (trouble_.empty()) // another reason does not make it begin anew
    tell_trouble_at_tick_ = wheel_.now() + trouble_told_after / tick_interval;
  trouble_ = std::move(why);
}

void shard::tell_trouble() {
  if (trouble_ == told_trouble_ || (!trouble_.empty() && wheel_.now() < tell_trouble_at_tick_))
    return;
  told_trouble_ = trouble_;
  for (auto& [id, x] : streams_)
    x->tell_trouble();
}

// -- delivery

void shard::on_commit(const commit_notice& x) {
  // Publishers first: while this thread writes to subscribers they prepare what comes next.
  for (auto& answer : x.answers)
    if (auto who = answer->listener.lock())
      who->on_published(answer);
  if (!x.answers.empty())
    count_answers(x.answers);
  if (x.batch)
    collect(x.batch);
  if (x.is_import)
    recent_.keep_newest();
}

/// They are out: how long they took.
void shard::count_answers(const std::vector<publish_ptr>& xs) {
  auto now = std::chrono::steady_clock::now();
  for (auto& x : xs)
    if (x->since != never && !x->unattended()) // that was answered before it was stored
      env_.stats->publish_answer.add(now - x->since);
}

/// Lets streams that are up to date read what comes now from the log, which tells of gaps.
void shard::read_log() {
  flush();
  for (auto& [id, x] : streams_)
    x->read_log();
}

void shard::collect(const batch_ptr& batch) {
  auto is_whole = !has_missing(*batch);
  if (!is_whole)
    read_log();
  auto& records = batch->records();
  if (head_at_ != batch->before()) { // which leaves out nodes that have been retired since
    head_at_ = batch->before();
    head_id_.clear();
  }
  for (uint32_t i = 0; i < records.size(); ++i) {
    auto& x = records[i];
    if (!x.content.ephemeral) {
      head_at_.set(x.node, x.origin);
      head_id_.clear();
    }
    index_.for_each_match(x.content.topics, {x.content.type}, [&](subscriber_group& group) {
      if (!x.content.ephemeral)
        group.report(x);
      else
        add(env_.stats->dropped, group.members - group.live_count());
      if (group.live_count() == 0)
        return;
      if (!group.has_pending())
        touched_.push_back(&group);
      group.collect(*batch, i);
    });
  }
  head_ = batch->last();
  recent_.push(batch);
  if (!is_whole || has_erasure(records)) // only the log knows what is left
    recent_.start_after(head_);
  if (!touched_.empty() || !early_.empty()) {
    turn_.push_back(batch);
    flush_later();
  }
}

void shard::flush_later() {
  if (std::exchange(flush_posted_, true))
    return;
  env_.post([this, alive = alive_] {
    if (!*alive)
      return;
    flush_posted_ = false;
    flush();
    wake_early();
  });
}

void shard::flush() {
  if (flushing_)
    return;
  flushing_ = true;
  auto delivered = uint64_t{0};
  for (auto* group : touched_)
    delivered += group->deliver(wheel_.now(), head_);
  if (delivered != 0)
    count_deliveries(delivered);
  touched_.clear();
  turn_.clear();
  flushing_ = false;
}

/// What was written in this turn: all of it took as long as the first of it.
void shard::count_deliveries(uint64_t n) {
  add(env_.stats->delivered, n);
  auto first =
    std::find_if(turn_.begin(), turn_.end(), [](auto& x) { return x->since() != never; });
  if (first != turn_.end())
    env_.stats->delivery.add(std::chrono::steady_clock::now() - (*first)->since(), n);
}

void shard::wake_early() {
  for (auto* x : std::exchange(early_, {}))
    x->advance();
}

void shard::later(stream& x) {
  later_.push_back(&x);
  if (std::exchange(later_posted_, true))
    return;
  env_.post([this, alive = alive_] {
    if (!*alive)
      return;
    later_posted_ = false;
    // One stream may end another only through its actor, so the list stays valid while it is
    // walked.
    for (auto* who : std::exchange(later_, {}))
      who->advance();
  });
}

const std::string& shard::head_id() {
  if (head_id_.empty())
    head_at_.append_to(head_id_);
  return head_id_;
}

void shard::tick() {
  wheel_.advance([](stream& x) { x.on_tick(); });
  tell_trouble();
}

} // namespace tidings

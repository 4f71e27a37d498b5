#include "actors/topic/topic_policy.hpp"

#include <algorithm>
#include <functional>

namespace tidings {

topic_policy::topic_policy(std::string topic, const config& cfg) : topic_(std::move(topic)) {
  configure(cfg);
}

void topic_policy::configure(const config& cfg) {
  if (is_reserved_topic(topic_))
    return; // the broker says itself what is to become of its own events
  ttl_ = cfg.topics.ttl;
  ttl_max_ = cfg.topics.ttl_max;
  level_ = level_of_topics(cfg);
  least_level_ = least_level_of_topics(cfg);
  retention_ = retention_of(topic_, cfg);
  ephemeral_ = false;
  auto rate = uint32_t{0};
  if (auto rule = rule_of(topic_, cfg)) {
    ttl_ = rule->ttl.value_or(ttl_);
    ttl_max_ = rule->ttl_max.value_or(ttl_max_);
    level_ = rule->level.value_or(level_);
    least_level_ = rule->level.value_or(least_level_);
    ephemeral_ = rule->ephemeral;
    rate = rule->rate_per_second;
  }
  if (rate != rate_per_second_) {
    rate_per_second_ = rate;
    rate_ = rate_limit{rate};
  }
}

void topic_policy::apply(publish_item& x, int64_t steady_ms) {
  if (x.outcome.refused)
    return;
  if (!x.what.imported && !rate_.admit(steady_ms)) {
    x.outcome.refused =
      failure{errc::rate_limited, "the topic '" + topic_ + "' takes "
                                    + std::to_string(rate_per_second_) + " events per second"};
    return;
  }
  if (x.what.level && *x.what.level < least_level_) {
    x.outcome.refused = failure{errc::level_too_low,
                                "the topic '" + topic_ + "' wants at least the level "
                                  + to_string(least_level_) + ", not " + to_string(*x.what.level)};
    return;
  }
  auto& topics = x.what.content.topics;
  if (!x.what.ttl)
    x.what.ttl = ttl_;
  if (ttl_max_.count() != 0)
    x.ttl_max = std::min(x.ttl_max.value_or(ttl_max_), ttl_max_);
  x.level = std::max(x.level, x.what.level.value_or(level_));
  auto is_item = x.what.content.mail != nullptr;
  x.ephemeral = x.ephemeral && ephemeral_ && !is_item;
  if (retention_.bounded()) {
    x.retention.resize(topics.size());
    for (size_t i = 0; i < topics.size(); ++i)
      if (topics[i] == topic_)
        x.retention[i] = retention_;
  }
}

uint64_t mark_of_retention(const config& cfg) {
  auto text = std::to_string(cfg.mailbox.items_max);
  for (auto& x : cfg.topic) {
    text += '\n' + x.pattern.text();
    for (auto bound : {x.retention.events_max, x.retention.bytes_max})
      text += ' ' + std::to_string(bound);
  }
  return std::hash<std::string>{}(text);
}

std::vector<topic_retention> retention_of(const event& x, const config& cfg) {
  std::vector<topic_retention> found;
  for (size_t i = 0; i < x.topics.size(); ++i) {
    auto bound = retention_of(x.topics[i], cfg);
    if (!bound.bounded())
      continue;
    found.resize(x.topics.size());
    found[i] = bound;
  }
  return found;
}

void settle_expiry(publish_item& x, int64_t now_ms) {
  auto& expires_at = x.what.content.expires_at_ms;
  auto ttl = x.what.ttl.value_or(milliseconds{0});
  expires_at = ttl.count() == 0 ? 0 : now_ms + ttl.count();
  if (x.what.imported)
    expires_at = x.what.imported->expires_at_ms;
  if (!x.ttl_max)
    return;
  auto latest = now_ms + x.ttl_max->count();
  if (expires_at == 0 || expires_at > latest)
    expires_at = latest;
}

} // namespace tidings

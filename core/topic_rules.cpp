#include "tidings/topic_rules.hpp"

#include "tidings/mailbox.hpp"

#include <algorithm>

namespace tidings {

const topic_rule* rule_of(const std::string& topic, const config& cfg) {
  auto rule = std::find_if(cfg.topic.begin(), cfg.topic.end(),
                           [&](auto& x) { return x.pattern.matches(topic); });
  return rule == cfg.topic.end() ? nullptr : &*rule;
}

topic_retention retention_of(const std::string& topic, const config& cfg) {
  if (is_reserved_topic(topic))
    return {};
  auto rule = rule_of(topic, cfg);
  auto kept = rule ? rule->retention : topic_retention{};
  auto is_mailbox = topic == everyone_topic || user_of_topic(topic);
  if (is_mailbox && !kept.bounded())
    kept.items_max = cfg.mailbox.items_max;
  return kept;
}

} // namespace tidings

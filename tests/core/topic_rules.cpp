#define CAF_SUITE topic_rules

#include "tidings/topic_rules.hpp"

#include "tidings/mailbox.hpp"

#include <caf/test/dsl.hpp>

using namespace tidings;

namespace {

config make() {
  config cfg;
  cfg.mailbox.items_max = 7;
  cfg.topic.push_back({.pattern = *topic_pattern::parse("order:*")});
  cfg.topic.back().retention.events_max = 10;
  cfg.topic.push_back({.pattern = *topic_pattern::parse("**")});
  cfg.topic.back().retention.bytes_max = 100;
  return cfg;
}

} // namespace

CAF_TEST(the first rule that matches says what is kept) {
  auto cfg = make();
  CAF_CHECK(retention_of("order:1", cfg).events_max == 10u);
  CAF_CHECK(retention_of("other", cfg).bytes_max == 100u);
  CAF_CHECK(!retention_of("other", {}).bounded());
}

CAF_TEST(mailboxes have a bound of their own where no rule has one) {
  auto cfg = make();
  CAF_CHECK(retention_of(user_topic("ada"), cfg).items_max == 0u);
  cfg.topic.clear();
  CAF_CHECK(retention_of(user_topic("ada"), cfg).items_max == 7u);
  CAF_CHECK(retention_of(std::string{everyone_topic}, cfg).items_max == 7u);
  CAF_CHECK(retention_of("other", cfg).items_max == 0u);
}

CAF_TEST(no rule is about what is the broker s own) {
  auto cfg = make();
  CAF_CHECK(!retention_of("$revocations", cfg).bounded());
}

#define CAF_SUITE delivery

#include "actors/views/delivery.hpp"

#include <caf/test/dsl.hpp>

using namespace tidings;

namespace {

using out = delivery_outcome;

subscription_ptr asking_for(const std::string& topic, std::vector<std::string> types = {},
                            std::optional<topic_rights> rights = std::nullopt) {
  return std::make_shared<const subscription>(std::vector{*topic_pattern::parse(topic)},
                                              std::move(rights), std::move(types));
}

/// An event in `order:1` at position 100, published at 10 s.
event_trace event_at_100() {
  event_trace x;
  x.id = "e1.x";
  x.position = lsn{100};
  x.time_ms = 10'000;
  x.topics = {"order:1"};
  x.type = "paid";
  return x;
}

/// The same after its place has been taken.
event_trace gone(gap_reason why, int64_t gone_ms = 20'000) {
  auto x = event_at_100();
  x.type.clear();
  x.gone = why;
  x.gone_ms = gone_ms;
  return x;
}

/// A stream that went from one position to another.
connection_info stream(uint64_t began, uint64_t reached, subscription_ptr who = asking_for("**")) {
  connection_info x;
  x.id = 0x1'0000'0007;
  x.who = std::move(who);
  x.began = lsn{began};
  x.position = lsn{reached};
  x.since_ms = 5'000;
  x.state = "live";
  return x;
}

connection_info ended(connection_info x, end_reason why, int64_t ended_ms = 9'000) {
  x.state = "ended";
  x.reason = to_string(why);
  x.ended_ms = ended_ms;
  return x;
}

connection_info since(connection_info x, int64_t since_ms) {
  x.since_ms = since_ms;
  return x;
}

delivery_report report(const connection_list& streams, event_trace x = event_at_100(),
                       ended_streams::horizon forgotten = {lsn{50}, 1'000}) {
  return report_delivery(std::move(x), streams, forgotten);
}

/// What a node that is alone says.
std::string answer(const delivery_report& x) {
  auto y = conclude({{"", x}});
  return std::string{to_string(y.outcome)} + ": " + y.sentence;
}

bool begins(const std::string& x, std::string_view begin) {
  if (x.starts_with(begin))
    return true;
  CAF_MESSAGE(x);
  return false;
}

} // namespace

CAF_TEST(a stream that went by the event has sent it) {
  CAF_CHECK(judge(event_at_100(), stream(10, 100)) == out::delivered);
  CAF_CHECK(judge(event_at_100(), stream(99, 500)) == out::delivered);
  CAF_CHECK(begins(answer(report({stream(10, 100)})), "delivered: Stream 0000000100000007 has"));
}

CAF_TEST(what was sent right before a broken end may not have arrived) {
  for (auto why : {end_reason::connection_lost, end_reason::slow_reader})
    CAF_CHECK(answer(report({ended(stream(10, 100), why)})).find("may not have")
              != std::string::npos);
  CAF_CHECK(answer(report({ended(stream(10, 100), end_reason::closed)})).find("may not have")
            == std::string::npos);
}

CAF_TEST(a stream that is behind has it waiting) {
  auto x = report({stream(10, 70)});
  CAF_CHECK(x.outcome == out::waiting);
  CAF_CHECK_EQUAL(x.behind, 30u);
  CAF_CHECK(answer(x).find("it is 30 positions") != std::string::npos);
}

CAF_TEST(streams that asked for something else) {
  CAF_CHECK(judge(event_at_100(), stream(10, 100, asking_for("news"))) == out::not_subscribed);
  CAF_CHECK(judge(event_at_100(), stream(10, 100, asking_for("order:*", {"sent"})))
            == out::not_subscribed);
  CAF_CHECK(judge(event_at_100(), stream(10, 100, asking_for("order:*", {"paid"})))
            == out::delivered);
  CAF_CHECK(begins(answer(report({stream(10, 100, asking_for("news"))})),
                   "not_subscribed: No stream of the user asked"));
  CAF_CHECK(begins(answer(report({})), "not_subscribed: The user had no stream."));
}

CAF_TEST(a pattern means what the user may read) {
  const std::string news = "news";
  auto rights = *topic_rights::parse({&news, 1});
  for (auto pattern : {"**", "order:*"})
    CAF_CHECK(judge(event_at_100(), stream(10, 100, asking_for(pattern, {}, rights)))
              == out::not_permitted);
  CAF_CHECK(judge(event_at_100(), stream(10, 100, asking_for("news:*", {}, rights)))
            == out::not_subscribed);
}

CAF_TEST(a stream that ended before the event says why) {
  auto x = report({ended(stream(10, 99), end_reason::token_expired)});
  CAF_CHECK(begins(answer(x),
                   "stream_ended: Stream 0000000100000007 (ended 1970-01-01T00:00:09.000Z,"
                   " token_expired) was over"));
}

CAF_TEST(who came back and did not ask for it) {
  CAF_CHECK(judge(event_at_100(), since(stream(100, 200), 15'000)) == out::began_later);
  // The end of the stream before says more.
  auto x = report({since(stream(100, 200), 15'000), ended(stream(10, 99), end_reason::max_age)});
  CAF_CHECK(x.outcome == out::stream_ended);
  CAF_CHECK_EQUAL(x.stream->reason, "max_age");
}

CAF_TEST(an event that was gone before the user came) {
  for (auto began : {10, 100}) {
    auto late = since(stream(began, 200), 25'000);
    CAF_CHECK(judge(gone(gap_reason::expired), late) == out::expired);
    CAF_CHECK(judge(gone(gap_reason::evicted), late) == out::evicted);
  }
  CAF_CHECK(begins(answer(report({since(stream(10, 200), 25'000)}, gone(gap_reason::expired))),
                   "expired: It expired at 1970-01-01T00:00:20.000Z, before Stream"));
  CAF_CHECK(begins(answer(report({since(stream(10, 200), 25'000)}, gone(gap_reason::evicted, 0))),
                   "evicted: Newer events took its place in the topic, before Stream"));
}

CAF_TEST(who was there in time got what is gone now) {
  CAF_CHECK(judge(gone(gap_reason::expired), stream(10, 200)) == out::delivered);
  CAF_CHECK(judge(gone(gap_reason::evicted, 0), stream(10, 200)) == out::delivered);
  CAF_CHECK(judge(gone(gap_reason::expired), since(stream(10, 200), 15'000)) == out::delivered);
  // It expired while it was waiting.
  CAF_CHECK(judge(gone(gap_reason::expired), stream(10, 70)) == out::expired);
  CAF_CHECK(judge(gone(gap_reason::expired), ended(stream(10, 70), end_reason::closed))
            == out::stream_ended);
}

CAF_TEST(what a slow reader was spared is not known one by one) {
  auto x = stream(10, 200);
  x.dropped = 3;
  CAF_CHECK(judge(event_at_100(), x) == out::unknown);
  CAF_CHECK(begins(answer(report({x})), "unknown: Stream 0000000100000007 went by it"));
  // Nor the type of what is gone.
  CAF_CHECK(judge(gone(gap_reason::expired), stream(10, 200, asking_for("**", {"paid"})))
            == out::unknown);
}

CAF_TEST(an event that nobody knows) {
  CAF_CHECK(begins(answer(report({stream(10, 200)}, {})), "no_such_event: The broker"));
}

CAF_TEST(of several streams the one counts that got furthest) {
  auto over = ended(stream(10, 99), end_reason::closed);
  CAF_CHECK(report({over, stream(10, 70)}).outcome == out::waiting);
  CAF_CHECK(report({stream(10, 100), over, stream(10, 70)}).outcome == out::delivered);
  CAF_CHECK(report({stream(10, 200, asking_for("news")), over}).outcome == out::stream_ended);
}

CAF_TEST(a stream that is forgotten may have sent it) {
  ended_streams::horizon forgotten{lsn{100}, 12'000};
  auto over = ended(stream(10, 99), end_reason::closed);
  CAF_CHECK(
    begins(answer(report({over}, event_at_100(), forgotten)),
           "unknown: Nobody can say any more: streams that ended until 1970-01-01T00:00:12"));
  // But not one that had not come so far.
  forgotten.position = lsn{99};
  CAF_CHECK(begins(answer(report({over}, event_at_100(), forgotten)), "stream_ended"));
  forgotten.position = lsn{500};
  CAF_CHECK(begins(answer(report({stream(10, 100)}, event_at_100(), forgotten)), "delivered"));
}

CAF_TEST(the members together know more) {
  auto here = report({ended(stream(10, 99), end_reason::max_age)});
  auto there = report({stream(10, 100)});
  auto x = conclude({{"a", here}, {"b", there}, {"c", std::nullopt}});
  CAF_CHECK(x.outcome == out::delivered);
  CAF_CHECK_EQUAL(x.member, "b");
  CAF_CHECK(begins(x.sentence, "Stream b.0000000100000007 has sent it"));
  x = conclude({{"a", report({})}, {"b", here}});
  CAF_CHECK(x.outcome == out::stream_ended);
  CAF_CHECK_EQUAL(x.member, "b");
}

CAF_TEST(a member that is away may have sent it) {
  auto x = conclude({{"a", report({})}, {"b", std::nullopt}});
  CAF_CHECK(x.outcome == out::unknown);
  CAF_CHECK_EQUAL(x.sentence, "Nobody can say any more: member b did not answer.");
  x = conclude({{"a", report({})}, {"b", report({}, {})}});
  CAF_CHECK(x.outcome == out::unknown);
  CAF_CHECK(x.sentence.find("member b does not have the event") != std::string::npos);
  CAF_CHECK(conclude({{"a", report({}, {})}, {"b", report({}, {})}}).outcome == out::no_such_event);
}

CAF_TEST(outcomes have words) {
  for (auto i = 0; i <= static_cast<int>(out::delivered); ++i)
    CAF_CHECK(parse_delivery_outcome(to_string(static_cast<out>(i))) == static_cast<out>(i));
  CAF_CHECK(!parse_delivery_outcome("lost"));
}

#define CAF_SUITE presence

#include "tidings/presence.hpp"

#include <caf/test/dsl.hpp>

using namespace tidings;

CAF_TEST(topics of changes name the topic that they are about) {
  CAF_CHECK_EQUAL(topic_of_presence("$presence/room:1"), "room:1");
  for (auto name : {"$presence/", "$presence", "room:1", "$mailbox/alice", ""})
    CAF_CHECK_EQUAL(topic_of_presence(name), "");
}

CAF_TEST(text of users stays text) {
  presence_page page;
  page.users = {{"a\"<b>", "{\"name\":\"A\"}"}, {"b", ""}};
  page.more = true;
  page.total = 3;
  page.others = 1;
  page.state = 255;
  page.complete = false;
  CAF_CHECK_EQUAL(
    to_json(page, "room:1"),
    R"({"topic":"room:1","users":[{"user":"a\"<b>","data":{"name":"A"}},{"user":"b"}],)"
    R"("more":true,"total":3,"others":1,"state":"00000000000000ff","complete":false})");
  presence_change change;
  change.left = {"a\"<b>", "b"};
  change.before = 1;
  CAF_CHECK_EQUAL(to_json(change, "room:1"),
                  R"({"topic":"room:1","joined":[],"left":["a\"<b>","b"],"total":0,"others":0,)"
                  R"("state":"0000000000000000","before":"0000000000000001"})");
}

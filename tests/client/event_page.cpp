#define CAF_SUITE event_page

#include "client/event_page.hpp"

#include <caf/test/dsl.hpp>

using namespace tidings::client;

CAF_TEST(each event of a page is a line as it stood there) {
  auto page = event_page::parse(
    R"({"events":[{"id":"1","data":{"a":[1,{"b":"]}"}]}},{"id":"2","data":"x\\\"},{"}],"next":"c1.x","more":true,"gap":null})"
    "\n");
  CAF_REQUIRE(page);
  CAF_CHECK_EQUAL(page->lines, R"({"id":"1","data":{"a":[1,{"b":"]}"}]}})"
                               "\n"
                               R"({"id":"2","data":"x\\\"},{"})"
                               "\n");
  CAF_CHECK_EQUAL(page->count, 2u);
  CAF_CHECK_EQUAL(page->next, "c1.x");
  CAF_CHECK(page->more);
  CAF_CHECK(page->gap.empty());
}

CAF_TEST(a page may be empty and tell of a gap) {
  auto page =
    event_page::parse(R"({"events":[],"next":"c1.x","more":false,"gap":{"reason":"lost"}})");
  CAF_REQUIRE(page);
  CAF_CHECK_EQUAL(page->count, 0u);
  CAF_CHECK(page->lines.empty());
  CAF_CHECK(!page->more);
  CAF_CHECK_EQUAL(page->gap, "lost");
}

CAF_TEST(what is no page is refused) {
  for (auto text : {"", "{}", "[]", R"({"events":[)", R"({"events":[{"a":")", R"({"events":["\)",
                    R"({"events":[]})", R"({"events":[}],"next":"","more":false})"})
    CAF_CHECK(!event_page::parse(text));
}

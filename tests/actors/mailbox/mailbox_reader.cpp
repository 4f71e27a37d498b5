#define CAF_SUITE mailbox_reader

#include "actors/mailbox/mailbox_reader.hpp"

#include "support/fake_store.hpp"

#include <caf/test/dsl.hpp>
#include <nlohmann/json.hpp>

using namespace tidings;

namespace {

struct fixture {
  fixture() {
    for (int i = 0; i < 10; ++i) {
      log_entry x;
      auto& content = x.content.content;
      content.topics = {user_topic("ada")};
      content.data = std::string(1000, 'x');
      content.mail = std::make_shared<const mail>(mail{std::to_string(i), "", priority::normal});
      CAF_REQUIRE(!store.append({&x, 1}, false));
    }
  }

  mailbox_page read(const mailbox_query& x) {
    auto found = mailbox_reader{store}.read_page(x, store.now_ms);
    CAF_REQUIRE(static_cast<bool>(found));
    return std::move(*found);
  }

  fake_store store;
};

} // namespace

CAF_TEST_FIXTURE_SCOPE(mailbox_reader_tests, fixture)

CAF_TEST(a page that is full of bytes is followed by another) {
  mailbox_query what;
  what.user = "ada";
  what.order = item_order::oldest;
  what.bytes_max = 3000;
  std::string titles;
  int pages = 0;
  while (true) {
    ++pages;
    auto found = read(what);
    CAF_CHECK(found.text.size() < 6000);
    auto json = nlohmann::json::parse(found.text);
    for (auto& item : json["items"])
      titles += item["title"].get<std::string>();
    if (json["next"].is_null())
      break;
    what.after = json["next"].get<std::string>();
  }
  CAF_CHECK_EQUAL(titles, "0123456789");
  CAF_CHECK(pages > 2);
}

CAF_TEST(what a stream begins with has its bound too) {
  mailbox_query what;
  what.user = "ada";
  what.form = page_form::frames;
  what.bytes_max = 3000;
  auto found = read(what);
  CAF_CHECK(!found.text.empty());
  CAF_CHECK(found.text.size() < 6000);
}

CAF_TEST(an imported item is found by the id that it had) {
  event_id old{77, {1, 2}};
  mailbox_lookup what{"ada", {old.to_string(false)}};
  CAF_CHECK(mailbox_reader{store}.look_up(what, store.now_ms)->named.empty());
  store.keys[key_of_imported(old)].position = lsn{4};
  CAF_CHECK(mailbox_reader{store}.look_up(what, store.now_ms)->named == std::vector<lsn>{lsn{4}});
}

CAF_TEST(what users have done is told page by page) {
  for (auto user : {"ada", "bob"})
    for (uint64_t i = 1; i <= 3; ++i) {
      mailbox_entry entry{lsn{i}};
      entry.shared = true;
      entry.state = i == 1 ? item_state::unread : item_state::dismissed;
      store.entries[{user, lsn{i}}] = entry;
    }
  std::string told;
  marks_query what;
  what.limit = 3;
  for (auto pages = 1;; ++pages) {
    auto found = mailbox_reader{store}.read_marks(what);
    CAF_REQUIRE(found);
    auto json = nlohmann::json::parse(found->text);
    for (auto& x : json["changes"]) {
      auto at = store.find(*event_id::parse(x["item"].get<std::string>()));
      told += x["user"].get<std::string>() + std::to_string(to_integer(*at))
              + x["state"].get<std::string>() + ' ';
    }
    if (json["next"].is_null()) {
      CAF_CHECK_EQUAL(pages, 2);
      break;
    }
    CAF_REQUIRE_EQUAL(json["next"], "bob,2");
    what.user = "bob";
    what.item = lsn{2};
  }
  CAF_CHECK_EQUAL(told, "ada2dismissed ada3dismissed bob2dismissed bob3dismissed ");
}

CAF_TEST_FIXTURE_SCOPE_END
()

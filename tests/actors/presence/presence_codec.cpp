#define CAF_SUITE presence_codec

#include "actors/presence/presence_codec.hpp"

#include <caf/test/dsl.hpp>

using namespace tidings;

CAF_TEST(what members say arrives as it was) {
  auto wish = decode_talk(encode_talk(presence_wish{"room:1", 7}));
  CAF_REQUIRE(wish.has_value());
  CAF_CHECK_EQUAL(std::get<presence_wish>(*wish).topic, "room:1");
  CAF_CHECK_EQUAL(std::get<presence_wish>(*wish).number, 7u);
  presence_piece piece{{{"alice", R"({"name":"Älice"})", 12}, {"bob", "", 0}}, {"c\"d"}, 3, true};
  auto report = decode_talk(encode_talk(presence_report{"room:1", 8, piece}));
  CAF_REQUIRE(report.has_value());
  CAF_CHECK_EQUAL(std::get<presence_report>(*report).number, 8u);
  CAF_CHECK(std::get<presence_report>(*report).what == piece);
}

CAF_TEST(what is of a version to come is passed over) {
  for (auto text : {"", "[]", "{}", R"({"number":1})", R"({"tell":"a","number":1})",
                    R"({"want":1,"number":1})", R"({"want":"a","number":-1.5e400})"})
    CAF_CHECK(!decode_talk(text));
}

#define CAF_SUITE local_message

#include "actors/runtime/local_message.hpp"

#include "actors/messages.hpp"

#include <caf/all.hpp>
#include <caf/test/unit_test.hpp>

using namespace tidings;

CAF_TEST(each value keeps its place and its type) {
  auto x = caf::make_message(commit_atom_v, uint64_t{7}, backup_piece{1, "name", 2});
  CAF_REQUIRE((x.match_elements<commit_atom, uint64_t, backup_piece>()));
  CAF_CHECK(!(x.match_elements<commit_atom, uint64_t, backup_listing>()));
  CAF_CHECK_EQUAL(x.get_as<uint64_t>(1), 7u);
  CAF_CHECK_EQUAL(x.get_as<backup_piece>(2).name, "name");
  CAF_CHECK_EQUAL(to_string(x), "(commit, <local>, <local>)");
}

CAF_TEST(who changes a message leaves its copies alone) {
  auto x = caf::make_message(uint64_t{7}, backup_piece{1, "old", 2});
  auto shared = x;
  auto value_by_value = caf::message::copy(std::as_const(x).content());
  x.get_mutable_as<backup_piece>(1).name = "new";
  CAF_CHECK_EQUAL(x.get_as<backup_piece>(1).name, "new");
  for (auto& other : {shared, value_by_value}) {
    CAF_CHECK_EQUAL(other.get_as<uint64_t>(0), 7u);
    CAF_CHECK_EQUAL(other.get_as<backup_piece>(1).name, "old");
  }
}

CAF_TEST(it cannot be serialised) {
  std::vector<char> bytes;
  caf::binary_serializer sink{nullptr, bytes};
  CAF_CHECK(caf::make_message(backup_piece{}).content().save(0, sink) == caf::sec::unknown_type);
}

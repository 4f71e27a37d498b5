#define CAF_SUITE chunk_coding

#include "tidings/chunk_coding.hpp"

#include <caf/test/dsl.hpp>

namespace {

using namespace tidings;

CAF_TEST(a chunk has its size in front) {
  std::string out;
  chunk_coding::append_head(out, 0xab);
  CAF_CHECK_EQUAL(out, "ab\r\n");
}

CAF_TEST(a chunk can be written before its size is known) {
  std::string out = "before";
  auto begun = chunk_coding::begin(out);
  out.append(300, 'x');
  chunk_coding::end(out, begun);
  CAF_CHECK_EQUAL(out, "before0000012c\r\n" + std::string(300, 'x') + "\r\n");
}

CAF_TEST(without anything in it there is no chunk) { // it would end the body
  std::string out = "before";
  chunk_coding::end(out, chunk_coding::begin(out));
  CAF_CHECK_EQUAL(out, "before");
}

} // namespace

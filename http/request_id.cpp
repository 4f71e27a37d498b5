#include "http/request_id.hpp"

#include "tidings/text.hpp"

#include <algorithm>
#include <cstdint>
#include <random>

namespace tidings::http {

namespace {

constexpr size_t id_bytes_max = 128;

/// It goes into headers, JSON and the log as it is.
bool is_sane(std::string_view x) {
  return !x.empty() && x.size() <= id_bytes_max && std::all_of(x.begin(), x.end(), [](char c) {
    return c > ' ' && c < 0x7f && c != '"' && c != '\\';
  });
}

/// `00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01`: the second part; empty: it has none.
std::string_view trace_id_of(std::string_view traceparent) {
  constexpr size_t begin = 3;
  constexpr size_t size = 32;
  constexpr size_t whole = 55; // a later version may have more parts
  auto id = traceparent.substr(std::min(begin, traceparent.size()), size);
  auto is_digit = [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); };
  auto is_one = traceparent.size() >= whole && traceparent[begin - 1] == '-'
                && traceparent[begin + size] == '-' && std::all_of(id.begin(), id.end(), is_digit)
                && id.find_first_not_of('0') != id.npos;
  return is_one ? id : std::string_view{};
}

} // namespace

std::string_view given_request_id(const request& x) {
  if (!x.fields) // nothing could be read of it
    return {};
  auto id = x.field("X-Request-ID");
  return is_sane(id) ? id : trace_id_of(x.field("traceparent"));
}

std::string make_request_id() {
  thread_local std::mt19937_64 random{std::random_device{}()};
  return to_hex(uint64_t{random()});
}

} // namespace tidings::http

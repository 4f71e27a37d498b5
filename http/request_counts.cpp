#include "http/request_counts.hpp"

#include "http/route_pattern.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <string>

namespace tidings::http {

namespace {

namespace bhttp = boost::beast::http;

struct method {
  bhttp::verb verb;
  std::string_view name;
};

constexpr std::array<method, 6> counted_methods{{
  {bhttp::verb::post, "POST"},
  {bhttp::verb::get, "GET"},
  {bhttp::verb::head, "HEAD"},
  {bhttp::verb::delete_, "DELETE"},
  {bhttp::verb::options, "OPTIONS"},
  {bhttp::verb::unknown, "other"},
}};

/// All that `reason_of` knows. The last one stands for any other.
constexpr unsigned statuses[] = {201, 200, 202, 204, 303, 304, 400, 401, 403, 404,
                                 405, 406, 408, 409, 410, 413, 414, 415, 417, 422,
                                 429, 431, 500, 501, 503, 504, 505, 507, 0};

/// The place of the last one for what is not there.
template <class Range, class F>
size_t place_in(const Range& all, F is_it) noexcept {
  auto last = std::prev(std::end(all));
  return static_cast<size_t>(std::find_if(std::begin(all), last, is_it) - std::begin(all));
}

size_t place_of(bhttp::verb x) noexcept {
  return place_in(counted_methods, [x](auto& y) { return y.verb == x; });
}

} // namespace

request_counts::request_counts()
  : counts_(route_patterns().size() * counted_methods.size() * std::size(statuses)) {
  // nop
}

void request_counts::add(size_t route, bhttp::verb method, unsigned status) noexcept {
  auto place = place_in(statuses, [status](auto x) { return x == status; });
  tidings::add(
    counts_[(route * counted_methods.size() + place_of(method)) * std::size(statuses) + place]);
}

void request_counts::for_each(const std::function<void(std::string_view, std::string_view,
                                                       std::string_view, uint64_t)>& f) const {
  auto i = counts_.begin();
  for (auto& route : route_patterns())
    for (auto& method : counted_methods)
      for (auto status : statuses)
        if (auto n = value(*i++); n != 0)
          f(route.text, method.name, status == 0 ? "other" : std::to_string(status), n);
}

std::string_view method_name(bhttp::verb x) noexcept {
  return counted_methods[place_of(x)].name;
}

} // namespace tidings::http

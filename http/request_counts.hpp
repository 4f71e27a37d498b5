#pragma once

#include "tidings/statistics.hpp"

#include <boost/beast/http/verb.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

namespace tidings::http {

/// Answered requests by route, method and status. Any thread adds; whoever shows them reads.
class request_counts {
public:
  request_counts();

  /// @param route place in `route_patterns`
  void add(size_t route, boost::beast::http::verb method, unsigned status) noexcept;

  /// Calls `f` for each combination that there was.
  void for_each(const std::function<void(std::string_view route, std::string_view method,
                                         std::string_view status, uint64_t n)>& f) const;

private:
  std::vector<statistics::counter> counts_;
};

/// `GET`; `other` for those that no route takes.
std::string_view method_name(boost::beast::http::verb x) noexcept;

} // namespace tidings::http

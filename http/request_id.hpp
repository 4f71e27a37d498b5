#pragma once

#include "http/request.hpp"

#include <string>
#include <string_view>

namespace tidings::http {

/// What whoever sent a request calls it: its `X-Request-ID`, else the trace id of its `traceparent`
/// (W3C Trace Context). Empty if there is none, or none that is one short word.
std::string_view given_request_id(const request& x);

/// A fresh one.
std::string make_request_id();

} // namespace tidings::http

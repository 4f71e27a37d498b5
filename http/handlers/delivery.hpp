#pragma once

#include "http/exchange.hpp"

#include <memory>

namespace tidings::http {

/// `GET /events/{id}/why`
std::shared_ptr<exchange> make_explain_delivery();

} // namespace tidings::http

#pragma once

#include "http/exchange.hpp"

#include <memory>

namespace tidings::http {

/// Answers who listens to a topic.
std::shared_ptr<exchange> make_list_presence();

} // namespace tidings::http

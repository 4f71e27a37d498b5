#pragma once

#include "http/exchange.hpp"

#include <memory>

namespace tidings::http {

/// `DELETE /events/{id}`
std::shared_ptr<exchange> make_erase_event();

/// `DELETE /topics/{topic}`
std::shared_ptr<exchange> make_erase_topic();

/// `DELETE /users/{user}`
std::shared_ptr<exchange> make_erase_user();

/// `GET /erasures`
std::shared_ptr<exchange> make_list_erasures();

} // namespace tidings::http

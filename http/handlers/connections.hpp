#pragma once

#include "actors/messages.hpp"
#include "http/exchange.hpp"

#include <memory>
#include <string>

namespace tidings::http {

/// `GET /connections`
std::shared_ptr<exchange> make_list_connections();

/// `DELETE /connections/{id}`
std::shared_ptr<exchange> make_close_connection();

/// Appends a stream as a JSON object.
void append_connection(std::string& out, const std::string& member, const connection_info& x);

} // namespace tidings::http

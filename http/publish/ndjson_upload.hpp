#pragma once

#include "http/exchange.hpp"

#include <memory>

namespace tidings::http {

/// `POST /events` with one event per line.
std::shared_ptr<exchange> make_ndjson_upload();

/// `POST /import`: the same with the events of another broker, by an administrator.
std::shared_ptr<exchange> make_import();

} // namespace tidings::http

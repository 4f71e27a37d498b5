#pragma once

#include "http/exchange.hpp"

#include <memory>

namespace tidings::http {

/// `POST /backups`
std::shared_ptr<exchange> make_hold_backup();

/// `GET /backups/{id}/{file}`
std::shared_ptr<exchange> make_read_backup();

/// `DELETE /backups/{id}`
std::shared_ptr<exchange> make_end_backup();

} // namespace tidings::http

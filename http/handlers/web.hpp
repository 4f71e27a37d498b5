#pragma once

#include "http/exchange.hpp"
#include "http/web_files.hpp"

#include <memory>

namespace tidings::http {

/// Answers with a file, or says that the client's copy is good.
std::shared_ptr<exchange> make_send_file(web_file what);

/// Leads a browser to another page.
/// @param where relative to this one, because a proxy may have the broker under a path of its own
std::shared_ptr<exchange> make_lead_to(const char* where);

} // namespace tidings::http

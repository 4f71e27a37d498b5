#pragma once

#include <boost/asio/ip/tcp.hpp>

#include <string>

namespace tidings::http {

/// Address and port of the other end; empty if it is gone. Who comes over a socket in the file
/// system is on this machine, and counts as 127.0.0.1.
std::string name_of_peer(boost::asio::ip::tcp::socket& socket);

} // namespace tidings::http

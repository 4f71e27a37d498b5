#pragma once

#include "tidings/result.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include <string>

namespace tidings::http {

/// A socket that clients connect to, of the network or of the file system.
struct entrance {
  boost::asio::ip::tcp::acceptor socket;
  std::string address;      ///< `127.0.0.1:7300`, with the port that was taken, or a path
  bool is_own_file = false; ///< that is to go with the broker
};

/// @param where HOST:PORT, or the path of a socket, which is made anew
/// @param setting that says so: failures, with errc::invalid_configuration, begin with it
result<entrance> open_entrance(boost::asio::io_context& home, const std::string& where,
                               const std::string& setting);

/// Takes a socket that somebody else has opened, and on which nobody else accepts.
result<entrance> take_entrance(boost::asio::io_context& home, int descriptor);

} // namespace tidings::http

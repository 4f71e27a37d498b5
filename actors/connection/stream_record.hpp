#pragma once

#include "actors/messages.hpp"

#include <cstdint>
#include <string>

namespace tidings {

/// What a stream has come to, in little memory: many are kept when they are over.
struct stream_record {
  uint64_t id = 0;
  std::string address;
  std::string user; ///< empty: nobody signed in
  subscription_ptr who;
  int64_t since_ms = 0; ///< Unix time
  int64_t ended_ms = 0; ///< the same; 0: it is open
  lsn began{};          ///< it is about what came behind this
  lsn position{};       ///< all up to here has been given to the socket
  uint64_t events = 0;
  uint64_t bytes = 0;
  uint32_t dropped = 0;
  end_reason why{}; ///< if it is over
};

/// The same for operators. The state of one that is open is not set.
connection_info to_info(const stream_record& x);

} // namespace tidings

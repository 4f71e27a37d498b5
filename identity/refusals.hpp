#pragma once

#include "tidings/result.hpp"

namespace tidings {

/// What a request shows does not say who makes it.
inline failure unauthorized(std::string why) {
  return {errc::unauthorized, std::move(why)};
}

/// The same, but a key may say it that is not there yet.
inline failure unknown_key(std::string why) {
  return {errc::keys_unavailable, std::move(why)};
}

/// A key of the configuration does not serve.
inline failure unusable(std::string why) {
  return {errc::invalid_configuration, std::move(why)};
}

} // namespace tidings

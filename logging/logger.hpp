#pragma once

#include "logging/line.hpp"

#include <cstdint>

/// The program's log. What a call names as `key=value` or `other="value"` at the end of its format
/// are fields: in a log of JSON they stand beside the message.
namespace tidings::logger {

enum class level : uint8_t { trace, debug, info, warn, error, critical };

/// Whether lines of this level are logged. Thread-safe, like all here.
bool is_on(level x) noexcept;

void write(level how, const line& x);

template <class... Ts>
void log(level how, fmt::format_string<Ts...> format, const Ts&... values) {
  if (is_on(how))
    write(how, compose<Ts...>(format, values...));
}

template <class... Ts>
void trace(fmt::format_string<Ts...> format, const Ts&... values) {
  log<Ts...>(level::trace, format, values...);
}

template <class... Ts>
void debug(fmt::format_string<Ts...> format, const Ts&... values) {
  log<Ts...>(level::debug, format, values...);
}

template <class... Ts>
void info(fmt::format_string<Ts...> format, const Ts&... values) {
  log<Ts...>(level::info, format, values...);
}

template <class... Ts>
void warn(fmt::format_string<Ts...> format, const Ts&... values) {
  log<Ts...>(level::warn, format, values...);
}

template <class... Ts>
void error(fmt::format_string<Ts...> format, const Ts&... values) {
  log<Ts...>(level::error, format, values...);
}

template <class... Ts>
void critical(fmt::format_string<Ts...> format, const Ts&... values) {
  log<Ts...>(level::critical, format, values...);
}

} // namespace tidings::logger

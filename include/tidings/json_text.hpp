#pragma once

#include <string>

namespace tidings {

/// The text that a member of a JSON object holds; empty if it holds something else, or is missing.
template <class Json>
std::string text_of(const Json& x, const char* name) {
  auto i = x.find(name);
  return i != x.end() && i->is_string() ? i->template get<std::string>() : std::string{};
}

} // namespace tidings

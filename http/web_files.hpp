#pragma once

#include <optional>
#include <string_view>

namespace tidings::http {

/// A file for browsers: one of `web/`, which the build makes a part of the program.
struct web_file {
  std::string_view content;
  std::string_view content_type;
  std::string_view etag; ///< with its quotes
};

/// The file that is served at a path: at `/` and its name. nullopt: there is none.
std::optional<web_file> find_web_file(std::string_view path);

} // namespace tidings::http

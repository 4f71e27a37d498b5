# Writes the files of web/ into a C++ source: cmake -DFOLDER=web -DNAMES=a.js,b.css -DOUT=web_files.cpp -P web_files.cmake
cmake_minimum_required(VERSION 3.22)

set(type_js "text/javascript; charset=utf-8")
set(type_css "text/css; charset=utf-8")
set(type_html "text/html; charset=utf-8")
set(type_json "application/json")
set(type_svg "image/svg+xml")
set(type_png "image/png")
set(type_ico "image/x-icon")
set(type_txt "text/plain; charset=utf-8")

# Pages are sent scripts without comments and indentation, which are a third of them. A comment stands on lines of its own,
# behind code after `//` and a blank, or between `/**` and `*/`.
function(shorten text out)
  string(REGEX REPLACE "/[*][*][^*]*[*]+([^/*][^*]*[*]+)*/ ?" "" text "${text}")
  string(REGEX REPLACE "(^|\n)[ ]*//[^\n]*" "\\1" text "${text}")
  string(REGEX REPLACE " // [^\n]*" "" text "${text}")
  string(REGEX REPLACE "[ ]*\n[ \n]*" "\n" text "${text}")
  set(${out} "${text}" PARENT_SCOPE)
endfunction()

set(entries "")
string(REPLACE "," ";" NAMES "${NAMES}")
foreach(name IN LISTS NAMES)
  string(REGEX REPLACE "^.*[.]" "" ending "${name}")
  if(NOT DEFINED type_${ending})
    message(FATAL_ERROR "web/${name}: which media type is that? cmake/web_files.cmake lists them")
  endif()
  if(ending STREQUAL "js")
    file(READ "${FOLDER}/${name}" text)
    shorten("${text}" text)
    string(HEX "${text}" bytes)
  else()
    file(READ "${FOLDER}/${name}" bytes HEX)
  endif()
  string(SHA256 tag "${bytes}")
  string(SUBSTRING "${tag}" 0 32 tag)
  string(REGEX REPLACE "(..)" "\\\\x\\1" bytes "${bytes}")
  string(REGEX REPLACE "/index[.]html$" "" path "${name}")
  string(APPEND entries "  if (path == \"/${path}\")\n"
    "    return web_file{\"${bytes}\"sv, \"${type_${ending}}\", \"\\\"${tag}\\\"\"};\n")
endforeach()

file(WRITE "${OUT}" "// Made by cmake/web_files.cmake.
#include \"http/web_files.hpp\"

#pragma GCC diagnostic ignored \"-Woverlength-strings\"

namespace tidings::http {

std::optional<web_file> find_web_file([[maybe_unused]] std::string_view path) {
  using namespace std::string_view_literals;
${entries}  return std::nullopt;
}

} // namespace tidings::http
")

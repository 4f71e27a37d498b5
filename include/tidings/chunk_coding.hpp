#pragma once

#include <cstddef>
#include <string>
#include <string_view>

/// The chunked coding of HTTP/1.1 (RFC 9112, section 7.1): each piece of a body has its size before
/// it, and an empty one ends the body.
namespace tidings::chunk_coding {

inline constexpr std::string_view end_of_chunk = "\r\n";
inline constexpr std::string_view end_of_body = "0\r\n\r\n";

void append_head(std::string& out, size_t size);

/// For a chunk whose size is not known yet: what is appended between `begin` and `end` is in it.
/// @returns where it begins
size_t begin(std::string& out);

/// Without anything in it there is no chunk.
void end(std::string& out, size_t begun);

} // namespace tidings::chunk_coding

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace tidings {

/// Whether the bytes are well-formed UTF-8 (Unicode 15, table 3-7: no surrogates, no overlong
/// forms).
bool is_utf8(std::string_view bytes) noexcept;

/// Whether well-formed UTF-8 text is safe as one line of a stream, a header or a log: no control
/// character (C0, DEL, C1) and no U+2028 or U+2029.
bool is_single_line(std::string_view utf8) noexcept;

/// The text without blanks and line ends before and after it.
std::string_view trim(std::string_view text) noexcept;

/// Of ASCII only; every other byte stays.
constexpr char to_lower(char c) noexcept {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c + ('a' - 'A')) : c;
}

std::string to_lower(std::string_view text);

/// By the rules of HTTP: only ASCII has a case.
bool equal_ignoring_case(std::string_view x, std::string_view y) noexcept;

/// Makes UTF-8 of text as programs save and send it: takes the byte-order mark off, and converts
/// UTF-16 behind one. What is not well-formed stays so: `is_utf8` finds it.
class text_decoder {
public:
  /// Appends what the next piece holds.
  /// @param last nothing follows
  void decode(std::string& out, std::string_view piece, bool last);

private:
  enum class encoding : uint8_t { unknown, utf8, utf16_little, utf16_big };

  encoding encoding_ = encoding::unknown;
  std::string rest_; // of a mark or character whose other bytes are still to come
};

/// The same for a whole text.
std::string decode_text(std::string bytes);

/// Appends a character; what is none, such as half of a surrogate pair, becomes ill-formed.
void append_utf8(std::string& out, uint32_t character);

/// RFC 4648 section 4, padded.
std::string to_base64(std::string_view bytes);

/// Strict: alphabet, padding and trailing bits must be exact. nullopt otherwise.
std::optional<std::string> from_base64(std::string_view text);

/// RFC 4648 section 5, unpadded.
void append_base64url(std::string& out, std::string_view bytes);

/// Strict, unpadded.
std::optional<std::string> from_base64url(std::string_view text);

/// Two lower-case digits for each byte.
std::string to_hex(std::string_view bytes);

/// Sixteen lower-case hexadecimal digits.
std::string to_hex(uint64_t x);

/// Writes the last of these digits, and returns their end.
char* put_hex(char* to, uint64_t x, size_t digits) noexcept;

/// Digits in any case, two for each byte. nullopt otherwise.
std::optional<std::string> from_hex(std::string_view text);

/// The text as a JSON string with its quotes; `text` must be UTF-8.
void append_json_string(std::string& out, std::string_view text);

/// For log lines: the text, cut at 200 bytes, with control characters and quotes escaped.
std::string for_log(std::string_view text);

/// The same between quotation marks.
std::string in_quotes(std::string_view text);

} // namespace tidings

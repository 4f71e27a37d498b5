#pragma once

#include "tidings/result.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace tidings::storage {

/// An open file, closed with this object.
class descriptor {
public:
  descriptor(const std::string& path, int flags);
  descriptor(const descriptor&) = delete;
  descriptor& operator=(const descriptor&) = delete;
  ~descriptor();

  /// Whether it could be opened; else errno says why not.
  explicit operator bool() const noexcept {
    return fd_ >= 0;
  }

  int get() const noexcept {
    return fd_;
  }

private:
  int fd_;
};

/// False: errno says why not.
bool write_all(int fd, std::string_view bytes);

/// What stands in a file from an offset on, up to so many bytes.
result<std::string> read_piece(const std::string& path, uint64_t offset, size_t bytes_max);

// Small files beside the database that must survive a power cut at any moment.

/// The content of a file of at most 64 KiB, or nullopt if there is no such file.
result<std::optional<std::string>> read_small_file(const std::string& path);

/// Replaces the file atomically: after a crash it has the old content or the new one, and the new
/// one once this returns without failure.
status replace_file(const std::string& path, std::string_view content);

/// Makes created, renamed and removed entries of a directory durable.
status sync_directory(const std::string& path);

/// "cannot open X: No such file or directory"
failure file_failure(std::string_view what, const std::string& path, int error);

} // namespace tidings::storage

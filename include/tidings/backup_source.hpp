#pragma once

#include "tidings/result.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace tidings {

/// A file of a backup.
struct backup_file {
  std::string name;
  uint64_t bytes = 0;
  uint32_t crc32c = 0; ///< of its content

  bool operator==(const backup_file&) const = default;
};

/// A store that can be copied while it is written to. One thread at a time, which may have to wait
/// for the disk.
class backup_source {
public:
  virtual ~backup_source() = default;

  /// Holds on to the store as it is now, in place of what was held before. Everything that was
  /// appended before the call is in it.
  /// @returns its files, which do not change any more
  virtual result<std::vector<backup_file>> hold() = 0;

  /// A piece of one of the files; empty behind its end. Fails with errc::not_found.
  virtual result<std::string> read(const std::string& name, uint64_t offset,
                                   size_t bytes_max) const = 0;

  /// Lets go of what is held.
  virtual void let_go() = 0;
};

} // namespace tidings

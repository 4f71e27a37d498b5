#pragma once

#include "tidings/result.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace rocksdb {
class FileChecksumGenerator;
}

namespace tidings::storage {

class descriptor;

/// A file in the making, and the CRC-32C of what is written to it: the checksum that the database
/// keeps of its own tables.
class summed_file {
public:
  /// Makes it anew; a failure shows with the first write.
  explicit summed_file(std::string path);
  ~summed_file();

  status write(std::string_view bytes);

  /// Makes it durable.
  status sync();

  uint64_t bytes() const noexcept {
    return bytes_;
  }

  /// To be called once, after the last write.
  uint32_t crc32c();

private:
  std::string path_;
  std::unique_ptr<descriptor> file_;
  std::unique_ptr<rocksdb::FileChecksumGenerator> sum_;
  int error_ = 0; // why it could not be made
  uint64_t bytes_ = 0;
};

} // namespace tidings::storage

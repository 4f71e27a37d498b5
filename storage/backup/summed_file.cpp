#include "storage/backup/summed_file.hpp"

#include "storage/files.hpp"
#include "tidings/bytes.hpp"

#include <rocksdb/file_checksum.h>

#include <cerrno>
#include <fcntl.h>
#include <unistd.h>
#include <utility>

namespace tidings::storage {

summed_file::summed_file(std::string path)
  : path_(std::move(path)),
    file_(std::make_unique<descriptor>(path_, O_WRONLY | O_CREAT | O_TRUNC)),
    sum_(rocksdb::GetFileChecksumGenCrc32cFactory()->CreateFileChecksumGenerator({})),
    error_(*file_ ? 0 : errno) {
  // nop
}

summed_file::~summed_file() = default;

status summed_file::write(std::string_view bytes) {
  if (error_ != 0)
    return file_failure("cannot create", path_, error_);
  if (!write_all(file_->get(), bytes))
    return file_failure("cannot write", path_, errno);
  sum_->Update(bytes.data(), bytes.size());
  bytes_ += bytes.size();
  return std::nullopt;
}

status summed_file::sync() {
  return ::fsync(file_->get()) == 0 ? status{} : file_failure("cannot sync", path_, errno);
}

uint32_t summed_file::crc32c() {
  sum_->Finalize();
  return load_big_endian<uint32_t>(sum_->GetChecksum().data());
}

} // namespace tidings::storage

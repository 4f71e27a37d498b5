#include "storage/backup/checkpoint.hpp"

#include "storage/backup/summed_file.hpp"
#include "storage/files.hpp"
#include "storage/rocksdb_failure.hpp"
#include "tidings/bytes.hpp"
#include "tidings/units.hpp"

#include <rocksdb/file_checksum.h>
#include <rocksdb/options.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <optional>
#include <system_error>
#include <unistd.h>

namespace tidings::storage {

namespace fs = std::filesystem;

namespace {

/// The small files beside the database that a store consists of; the server keeps the last one.
constexpr const char* small_files[] = {"tidings.store", "tidings.watermark", "tidings.stuck",
                                       "members.json"};

/// A shorter log is copied; a longer one makes the database write its tables first.
constexpr uint64_t log_bytes_max = 16 * mebibyte;

constexpr size_t piece_bytes = mebibyte;

/// While it lives the database deletes no file.
class deletion_pause {
public:
  explicit deletion_pause(rocksdb::DB& db) : db_(db) {
    db_.DisableFileDeletions();
  }

  deletion_pause(const deletion_pause&) = delete;
  deletion_pause& operator=(const deletion_pause&) = delete;

  ~deletion_pause() {
#if ROCKSDB_MAJOR >= 9
    db_.EnableFileDeletions();
#else
    db_.EnableFileDeletions(false); // without force, as later versions do
#endif
  }

private:
  rocksdb::DB& db_;
};

/// What the database knows of a table since it wrote it.
std::optional<uint32_t> sum_of(const rocksdb::FileStorageInfo& x) {
  if (x.file_checksum_func_name != rocksdb::kStandardDbFileChecksumFuncName
      || x.file_checksum.size() != sizeof(uint32_t))
    return std::nullopt;
  return load_big_endian<uint32_t>(x.file_checksum.data());
}

} // namespace

checkpoint::checkpoint(const database& db, const std::string& directory)
  : db_(db), directory_(directory), folder_(directory + "/backup") {
  checkpoint::let_go();
}

checkpoint::~checkpoint() {
  checkpoint::let_go();
}

void checkpoint::let_go() {
  files_.clear();
  std::error_code ignored;
  fs::remove_all(folder_, ignored);
}

result<std::vector<backup_file>> checkpoint::hold() {
  let_go();
  std::error_code error;
  if (!fs::create_directory(folder_, error))
    return file_failure("cannot create", folder_, error.value());
  // The watermark comes before the log, which then reaches as far as that says.
  auto failed = add_small_files();
  if (!failed)
    failed = add_database();
  if (!failed)
    return files_;
  let_go();
  return *failed;
}

status checkpoint::add_small_files() {
  for (auto* name : small_files) {
    auto content = read_small_file(directory_ + '/' + name);
    if (!content)
      return content.error();
    if (*content)
      if (auto failed = copy(name, {}, (*content)->size(), **content))
        return failed;
  }
  return std::nullopt;
}

status checkpoint::add_database() {
  const deletion_pause pause{db_.raw()};
  rocksdb::LiveFilesStorageInfoOptions wanted;
  wanted.include_checksum_info = true;
  wanted.wal_size_for_flush = log_bytes_max;
  std::vector<rocksdb::LiveFileStorageInfo> files;
  if (auto x = db_.raw().GetLiveFilesStorageInfo(wanted, &files); !x.ok())
    return to_failure("cannot list the files of the store", x);
  for (auto& x : files)
    if (auto failed = add(x))
      return failed;
  return std::nullopt;
}

status checkpoint::add(const rocksdb::LiveFileStorageInfo& x) {
  auto& name = x.relative_filename;
  auto from = x.directory + '/' + name;
  auto sum = sum_of(x);
  if (x.file_type == rocksdb::kTableFile && sum
      && ::link(from.c_str(), (folder_ + '/' + name).c_str()) == 0) {
    files_.push_back({name, x.size, *sum});
    return std::nullopt;
  }
  return copy(name, x.replacement_contents.empty() ? from : "", x.size, x.replacement_contents);
}

status checkpoint::copy(const std::string& name, const std::string& from, uint64_t bytes,
                        std::string_view content) {
  summed_file to{folder_ + '/' + name};
  if (auto failed = to.write(content))
    return failed;
  while (to.bytes() < bytes) {
    auto piece = read_piece(from, to.bytes(), std::min<uint64_t>(piece_bytes, bytes - to.bytes()));
    if (!piece)
      return piece.error();
    if (piece->empty())
      return failure{errc::storage_corrupt, from + " is shorter than it should be"};
    if (auto failed = to.write(*piece))
      return failed;
  }
  files_.push_back({name, bytes, to.crc32c()});
  return std::nullopt;
}

result<std::string> checkpoint::read(const std::string& name, uint64_t offset,
                                     size_t bytes_max) const {
  auto file = std::find_if(files_.begin(), files_.end(), [&](auto& x) { return x.name == name; });
  if (file == files_.end())
    return failure{errc::not_found, "the backup has no such file"};
  if (offset >= file->bytes)
    return std::string{};
  return read_piece(folder_ + '/' + name, offset,
                    std::min<uint64_t>(bytes_max, file->bytes - offset));
}

} // namespace tidings::storage

#include "storage/upkeep/quota.hpp"

#include "tidings/units.hpp"

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>

#include <cerrno>
#include <fcntl.h>
#include <linux/magic.h>
#include <memory>
#include <sys/vfs.h>
#include <unistd.h>
#include <utility>

namespace tidings::storage {

namespace {

using rocksdb::IODebugContext;
using rocksdb::IOStatus;

std::shared_mutex trial_mutex;

/// There, blocks that are reserved are pages that are cleared.
bool is_in_memory(int file) {
  struct statfs x;
  return ::fstatfs(file, &x) == 0 && x.f_type == TMPFS_MAGIC;
}

class file_beside_trials : public rocksdb::FSWritableFileOwnerWrapper {
public:
  using FSWritableFileOwnerWrapper::FSWritableFileOwnerWrapper;

  IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                  IODebugContext* debug) override {
    std::shared_lock guard{trial_mutex};
    return FSWritableFileOwnerWrapper::Append(data, options, debug);
  }

  IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                  const rocksdb::DataVerificationInfo& sum, IODebugContext* debug) override {
    std::shared_lock guard{trial_mutex};
    return FSWritableFileOwnerWrapper::Append(data, options, sum, debug);
  }
};

class files_beside_trials : public rocksdb::FileSystemWrapper {
public:
  using FileSystemWrapper::FileSystemWrapper;

  const char* Name() const override {
    return "tidings.files";
  }

  IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                           std::unique_ptr<rocksdb::FSWritableFile>* file,
                           IODebugContext* debug) override {
    std::shared_lock guard{trial_mutex};
    auto made = FileSystemWrapper::NewWritableFile(path, options, file, debug);
    if (made.ok())
      *file = std::make_unique<file_beside_trials>(std::move(*file));
    return made;
  }

  IOStatus RenameFile(const std::string& from, const std::string& to,
                      const rocksdb::IOOptions& options, IODebugContext* debug) override {
    std::shared_lock guard{trial_mutex};
    return FileSystemWrapper::RenameFile(from, to, options, debug);
  }
};

} // namespace

uint64_t try_quota(const std::string& directory, uint64_t wanted) {
  auto trial = begin_trial();
  auto file = ::open(directory.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);
  if (file < 0)
    return wanted;
  auto is_refused = [file](uint64_t bytes) {
    auto failed = ::fallocate(file, 0, 0, static_cast<off_t>(bytes)) != 0 && errno == EDQUOT;
    return ::ftruncate(file, 0) != 0 || failed;
  };
  uint64_t least = 0;
  auto most = wanted;
  if (is_in_memory(file) || !is_refused(wanted))
    least = wanted;
  while (most - least > mebibyte) {
    auto half = least + (most - least) / 2;
    (is_refused(half) ? most : least) = half;
  }
  ::close(file);
  return least;
}

std::unique_lock<std::shared_mutex> begin_trial() {
  return std::unique_lock{trial_mutex};
}

rocksdb::Env* env_beside_trials() {
  // Stays to the end, like the one that it wraps.
  static auto* env =
    rocksdb::NewCompositeEnv(std::make_shared<files_beside_trials>(rocksdb::FileSystem::Default()))
      .release();
  return env;
}

} // namespace tidings::storage

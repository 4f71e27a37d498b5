#include "storage/upkeep/disk_usage.hpp"

#include <algorithm>
#include <filesystem>
#include <set>
#include <sys/stat.h>
#include <system_error>
#include <utility>

namespace tidings::storage {

namespace fs = std::filesystem;
using std::chrono::steady_clock;

namespace {

constexpr auto pause_min = std::chrono::seconds{5};

/// With very many files it looks more rarely, so that it takes no more than this part of the time.
constexpr int part_of_time = 200;

constexpr uint64_t block_bytes = 512; // whatever the file system's are

} // namespace

std::optional<uint64_t> allocated_bytes(const std::string& directory) {
  uint64_t sum = 0;
  std::set<std::pair<dev_t, ino_t>> linked; // counted already, under another name
  auto count = [&](const fs::path& path) {
    struct stat x;
    if (::lstat(path.c_str(), &x) != 0)
      return; // deleted meanwhile
    auto is_new =
      S_ISDIR(x.st_mode) || x.st_nlink == 1 || linked.emplace(x.st_dev, x.st_ino).second;
    if (is_new)
      sum += static_cast<uint64_t>(x.st_blocks) * block_bytes;
  };
  count(directory);
  std::error_code error;
  fs::recursive_directory_iterator i{directory, error};
  for (; !error && i != fs::recursive_directory_iterator{}; i.increment(error))
    count(i->path());
  return error ? std::nullopt : std::optional{sum};
}

disk_usage::disk_usage(std::string directory, std::function<uint64_t()> writes)
  : directory_(std::move(directory)), writes_(std::move(writes)) {
  measure();
  thread_ = std::thread{[this] { run(); }};
}

disk_usage::~disk_usage() {
  {
    std::lock_guard guard{mutex_};
    stopped_ = true;
  }
  wake_.notify_all();
  thread_.join();
}

void disk_usage::measure() {
  if (auto x = allocated_bytes(directory_))
    bytes_ = *x;
}

void disk_usage::run() {
  steady_clock::duration pause = pause_min;
  uint64_t written = 0;
  std::unique_lock guard{mutex_};
  while (!wake_.wait_for(guard, pause, [this] { return stopped_; })) {
    guard.unlock();
    auto before = std::exchange(written, writes_());
    if (asked_.exchange(false) || before != written) {
      auto begin = steady_clock::now();
      measure();
      pause =
        std::max<steady_clock::duration>(pause_min, (steady_clock::now() - begin) * part_of_time);
    }
    guard.lock();
  }
}

} // namespace tidings::storage

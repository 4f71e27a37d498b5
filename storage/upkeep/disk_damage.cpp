#include "storage/upkeep/disk_damage.hpp"

#include "logging/logger.hpp"
#include "storage/files.hpp"
#include "storage/rocksdb_failure.hpp"

#include <algorithm>
#include <sstream>

namespace tidings::storage {

void disk_damage::report(const std::string& where) {
  any_ = true;
  std::lock_guard guard{mutex_};
  if (told_.size() < places_max && told_.insert(where).second)
    logger::error("the disk has damaged the store: {}", where);
}

status disk_damage::load(const std::string& directory) {
  file_ = directory + "/tidings.stuck";
  auto names = read_small_file(file_);
  if (!names)
    return names.error();
  std::istringstream lines{names->value_or("")};
  for (std::string name; std::getline(lines, name);)
    stuck_.insert(name);
  kept_ = stuck_.size();
  any_ = kept_ != 0;
  return std::nullopt;
}

bool disk_damage::is_stuck(const std::string& family) const {
  std::lock_guard guard{mutex_};
  return stuck_.contains(family);
}

bool disk_damage::keep_stuck() {
  std::string names;
  {
    std::lock_guard guard{mutex_};
    if (stuck_.size() == kept_)
      return false;
    for (auto& x : stuck_)
      names += x + '\n';
  }
  if (auto failed = replace_file(file_, names))
    logger::warn("cannot keep which files are damaged err=\"{}\"", failed->detail);
  else
    kept_ = static_cast<size_t>(std::count(names.begin(), names.end(), '\n'));
  return true;
}

status disk_damage::forget() {
  std::lock_guard guard{mutex_};
  if (kept_ != 0)
    if (auto failed = replace_file(file_, ""))
      return failed;
  stuck_.clear();
  told_.clear();
  kept_ = 0;
  any_ = false;
  return std::nullopt;
}

void disk_damage::OnBackgroundError(rocksdb::BackgroundErrorReason why, rocksdb::Status* error) {
  if (why != rocksdb::BackgroundErrorReason::kCompaction || !is_damage(*error))
    return;
  report(error->ToString());
  *error = rocksdb::Status::OK();
}

void disk_damage::OnCompactionCompleted(rocksdb::DB*, const rocksdb::CompactionJobInfo& x) {
  if (!is_damage(x.status))
    return;
  std::lock_guard guard{mutex_};
  stuck_.insert(x.cf_name);
}

} // namespace tidings::storage

#pragma once

#include "tidings/backup_source.hpp"
#include "tidings/result.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace tidings::storage {

/// Whether a folder is a backup that no broker was started with: that makes a data directory of it,
/// which no other backup may replace.
bool is_backup(const std::string& folder);

/// A folder with a backup, which is a data directory, and the next one while it comes. That one is
/// in a folder beside it, FOLDER.incoming, and takes its place when it is whole and has been
/// checked. A run that was broken off leaves there what it has, for the next.
class backup_folder {
public:
  /// Fails with errc::invalid_configuration if there is something else, which is left alone.
  static result<backup_folder> open(const std::string& path);

  /// Begins a backup that consists of these files.
  /// @returns those that are not here yet
  result<std::vector<backup_file>> begin(const std::vector<backup_file>& all);

  /// The piece of a file that begins at an offset.
  using piece_reader = std::function<result<std::string>(uint64_t offset)>;

  /// Takes one of these. Fails with errc::storage_corrupt if it is not what it should be.
  status take(const backup_file& x, const piece_reader& next);

  /// All are there: checks the backup as a start would, and puts it in the place of the one before.
  status finish();

  const std::string& path() const noexcept {
    return path_;
  }

private:
  using file_list = std::map<std::string, backup_file>;

  explicit backup_folder(std::string path);

  static file_list read_list(const std::string& folder);
  status write_list() const;
  status add_from_before();
  status take_over();

  std::string path_;
  std::string incoming_;
  std::string outgoing_; // where the one before is while it is exchanged in two steps
  file_list all_;
  std::vector<std::string> from_before_; // that need not be sent again
};

} // namespace tidings::storage

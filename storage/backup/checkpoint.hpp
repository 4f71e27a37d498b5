#pragma once

#include "storage/database.hpp"
#include "tidings/backup_source.hpp"

#include <rocksdb/metadata.h>

#include <string>
#include <string_view>
#include <vector>

namespace tidings::storage {

/// A running store as it was at one moment, in the folder `backup` of its data directory: its
/// tables by a second name, which takes no room for as long as the store needs them too, and copies
/// of all that is small.
class checkpoint : public backup_source {
public:
  /// Removes what an earlier run has left.
  checkpoint(const database& db, const std::string& directory);

  ~checkpoint() override;

  result<std::vector<backup_file>> hold() override;
  result<std::string> read(const std::string& name, uint64_t offset,
                           size_t bytes_max) const override;
  void let_go() override;

private:
  status add_small_files();
  status add_database();
  status add(const rocksdb::LiveFileStorageInfo& x);

  /// @param from a file; empty: the content is given
  status copy(const std::string& name, const std::string& from, uint64_t bytes,
              std::string_view content);

  const database& db_;
  std::string directory_;
  std::string folder_;
  std::vector<backup_file> files_;
};

} // namespace tidings::storage

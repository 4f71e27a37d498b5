#pragma once

#include <rocksdb/memtablerep.h>

#include <memory>

namespace tidings::storage {

/// RocksDB's skip list, for families in byte order, with a comparison that takes less time. As
/// Debian builds it, with assertions, the list checks all its levels for each new entry.
std::shared_ptr<rocksdb::MemTableRepFactory> make_write_buffers();

} // namespace tidings::storage

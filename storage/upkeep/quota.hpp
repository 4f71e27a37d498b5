#pragma once

#include <cstdint>
#include <mutex>
#include <shared_mutex>
#include <string>

namespace rocksdb {
class Env;
} // namespace rocksdb

namespace tidings::storage {

// No call tells what a quota leaves on every file system. So the room is taken on trial, and for
// that moment there may be none: a write of the database would fail, and end all others.

/// How much of `wanted` a quota allows in a directory, to a MiB.
uint64_t try_quota(const std::string& directory, uint64_t wanted);

/// While it is held, nothing takes room by way of `env_beside_trials`.
std::unique_lock<std::shared_mutex> begin_trial();

/// RocksDB's own, but what takes room waits for a trial to end.
rocksdb::Env* env_beside_trials();

} // namespace tidings::storage

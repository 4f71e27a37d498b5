#pragma once

#include "storage/database.hpp"
#include "storage/indexes/origin_index.hpp"
#include "tidings/result.hpp"

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace tidings::storage {

/// What a store does besides reading and writing: raises the forget floor, compacts table files of
/// which much has expired, so that also a store in which nothing happens shrinks, cleans the files
/// of what has been erased, and looks for damage. Owns a thread.
class maintenance {
public:
  struct settings {
    std::chrono::milliseconds floor_interval{60'000};
    std::chrono::milliseconds compaction_interval{};
    std::chrono::milliseconds erase_within{std::chrono::hours{24}};

    /// Whether tables can be written anew: for a while some are there twice.
    std::function<bool()> has_room = [] { return true; };
  };

  /// @param last the last position of the log; called from any thread
  maintenance(database& db, expiry_context& expiry, origin_index& index, std::function<lsn()> last,
              const settings& x);

  ~maintenance();

  /// Starts the thread. `also` is called in each of its rounds.
  void start(std::function<void()> also);

  /// Ends the thread, and a compaction that it may be in. Idempotent.
  void stop();

  /// Makes what compactions have found to be forgettable forgettable. Durable when it returns.
  status raise_floor();

  /// Compacts what is due.
  status compact();

  /// Compacts all there is.
  status compact_everything();

  /// Writes the files anew once something that has been erased from the log has waited for half of
  /// its time. All of them: nobody knows where else there is an old version of an entry.
  status clean_files();

  /// Reads the next table file and checks it, so that damage is known before somebody wants what is
  /// lost; nothing if all have been read within a day. Leaves alone what compactions cannot read.
  status look_for_damage();

private:
  status compact_due(family x);
  status compact_range(family x, const rocksdb::Slice* from, const rocksdb::Slice* to);
  status check_file();
  status compact_by_itself();
  result<uint64_t> begin_log();
  status renew_tables(family x);
  status begin_manifest();
  bool has_old_files() const;
  void run();

  database& db_;
  expiry_context& expiry_;
  origin_index& index_;
  std::function<lsn()> last_;
  const settings settings_;
  std::function<void()> also_;
  uint64_t checked_ = 0;      // number of the file that was looked at last
  uint64_t check_until_ = 0;  // the newest one when this round of them began
  bool found_damage_ = false; // in this round
  std::chrono::steady_clock::time_point check_again_{};
  std::vector<event_id> cleaned_; // erasures; old files may still be there, because somebody reads
  uint64_t first_log_ = 0;        // with nothing of them
  uint64_t last_table_ = 0;       // that there was when all had been written anew
  std::atomic<bool> stopped_{false};
  std::mutex mutex_;
  std::condition_variable wake_;
  std::thread thread_;
};

} // namespace tidings::storage

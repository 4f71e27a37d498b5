#pragma once

#include "storage/log/record_codec.hpp"
#include "storage/mailbox/mailbox_index.hpp"
#include "tidings/event_store.hpp"

#include <rocksdb/snapshot.h>

#include <optional>
#include <string>

namespace tidings::storage {

/// Which items a read passes over because users have done with them: all that the user of
/// read_request::hide_dismissed_of has, and for everybody what is asked for as the topic of a user
/// who has. Of one moment, in which the log must be looked at too: an entry that went with its
/// record would look like one that was dismissed.
class dismissals {
public:
  dismissals(const database& db, const mailbox_index& from, const read_request& what);

  dismissals(const dismissals&) = delete;
  dismissals& operator=(const dismissals&) = delete;

  /// When the log is to be looked at; nullptr: it does not matter.
  const rocksdb::Snapshot* moment();

  /// Whether a record that is there is to be passed over.
  result<bool> hide(lsn position, const decoded_entry& x);

  /// See read_request::only_holders.
  status leave_out_done(lsn position, decoded_entry& x);

private:
  /// Whether it went to the user of `hide_dismissed_of`, who has done with it.
  result<bool> is_done_by_reader(lsn position, const decoded_entry& x);

  const subscription& who_;
  const mailbox_index& from_;
  const std::string_view user_; // empty: nobody
  const int64_t now_ms_;
  std::string topic_; // of the user
  std::optional<rocksdb::ManagedSnapshot> moment_;
};

} // namespace tidings::storage

#pragma once

#include "storage/erasure/erasure_book.hpp"
#include "storage/indexes/origin_heads.hpp"
#include "storage/log/record_codec.hpp"
#include "storage/mailbox/dismissals.hpp"
#include "tidings/event_store.hpp"

#include <memory>
#include <string_view>

namespace tidings::storage {

/// Where who has read up to and including an entry stands.
cursor to_cursor(const decoded_entry& x, const origin_heads& heads);

/// Where who has read everything before an entry stands, if what was before it is not there.
cursor to_cursor_before(const decoded_entry& x, const origin_heads& heads);

/// The event of a record, as what is delivered holds it.
event to_event(const decoded_entry& x);

/// A record as readers see it; valid as long as the arguments and what they point into.
record_view to_view(lsn position, const decoded_entry& x, const cursor& at, uint64_t node) noexcept;

failure unreadable_entry(lsn position);

/// Decides what a reader is shown of a log entry. Every way of reading for a subscription goes
/// through here, so that all of them give the same answers.
class entry_presenter {
public:
  enum class outcome : uint8_t { go_on, stop, failed };

  /// @param settled erasure_book::settled, from before the read took its view of the store
  /// @param forgotten nothing is said about what is missing up to here
  entry_presenter(const read_request& what, const origin_heads& heads, const erasure_book& erased,
                  uint64_t settled, lsn forgotten, dismissals& hidden, record_visitor& to)
    : who_(*what.who),
      seen_(what.seen),
      now_ms_(what.now_ms),
      only_holders_(what.only_holders),
      heads_(heads),
      retired_(heads.retired()),
      erased_(erased),
      settled_(settled),
      forgotten_(forgotten),
      hidden_(hidden),
      to_(to) {
    // nop
  }

  outcome show(lsn position, std::string_view value);

  /// Why the last call failed.
  const failure& why() const {
    return *why_;
  }

private:
  bool has_seen(const decoded_entry& x) const;
  outcome fail(failure why);

  const subscription& who_;
  const cursor* seen_;
  const int64_t now_ms_;
  const bool only_holders_;
  const origin_heads& heads_;
  const std::shared_ptr<const retirements> retired_;
  const erasure_book& erased_;
  const uint64_t settled_;
  const lsn forgotten_;
  dismissals& hidden_;
  record_visitor& to_;
  decoded_entry entry_;
  cursor at_;
  status why_;
};

} // namespace tidings::storage

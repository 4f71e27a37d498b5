#pragma once

#include "storage/erasure/erasure_book.hpp"
#include "storage/log/record_codec.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace tidings::storage {

/// Of records and places that nobody is told of: no subscription can ask for it.
inline constexpr std::string_view hidden_topic = "$hidden";

/// What has been erased of a record.
/// @param node whose it is
inline erasure_book::verdict erased_part(const erasure_book& known, const decoded_entry& x,
                                         uint64_t node) {
  return known.judge({x.topic_span(), x.key, {node, x.origin}, x.time_ms});
}

/// Bits for all topics of an entry.
inline uint32_t all_topics(const decoded_entry& x) noexcept {
  return static_cast<uint32_t>((uint64_t{1} << x.topic_count) - 1);
}

/// The body of a record without some of its topics. Its chain, which covers them, is not known any
/// more.
std::string body_without(const decoded_entry& x, uint64_t node, uint32_t topics);

/// Replaces `out` by the value of the place of something that has been erased.
/// @param nameless topics that it does not name
void encode_erased(std::string& out, const decoded_entry& x, uint32_t nameless, int64_t now_ms);

} // namespace tidings::storage

#pragma once

#include "actors/views/delivery.hpp"

namespace tidings {

/// Looks for an event in the log of this node.
/// @param id of the event; or what a stream of this node had as its id, which is the place behind
///   the event and means something here alone
event_trace find_event(const event_store& store, std::string_view id, int64_t now_ms);

} // namespace tidings

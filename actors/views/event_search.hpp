#pragma once

#include "actors/views/delivery.hpp"

namespace tidings {

/// The position of an event by its id here or, while that is known, by the one that it had before
/// it was imported.
std::optional<lsn> place_of_event(const event_store& store, const event_id& id, int64_t now_ms);

/// Looks for an event in the log of this node.
/// @param id of the event; or what a stream of this node had as its id, which is the place behind
///   the event and means something here alone
event_trace find_event(const event_store& store, std::string_view id, int64_t now_ms);

} // namespace tidings

#pragma once

#include "actors/handles.hpp"
#include "tidings/backup_source.hpp"

#include <caf/fwd.hpp>

#include <memory>

namespace tidings {

/// Of what one answer carries.
inline constexpr size_t backup_piece_bytes = 1024 * 1024;

/// Starts the actor that holds backups, on a thread of its own: it waits for the disk, and nobody
/// for it.
/// @param timeout after which one is let go that nobody asks for
backup_actor spawn_backups(caf::actor_system& sys, std::shared_ptr<backup_source> source,
                           milliseconds timeout);

} // namespace tidings

#pragma once

#include "client/commands/command.hpp"

namespace tidings {

/// `tidings backup`: copies a running broker's store.
client::command_ptr make_backup_command(CLI::App& under);

} // namespace tidings

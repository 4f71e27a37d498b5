#pragma once

namespace tidings {

/// Does what the arguments ask for, and returns the exit status.
int run_command_line(int argc, char** argv);

} // namespace tidings

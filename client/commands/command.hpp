#pragma once

#include "client/broker_access.hpp"
#include "tidings/result.hpp"

#include <CLI/CLI.hpp>

#include <memory>
#include <string>
#include <vector>

namespace tidings::client {

// As documented in docs/operations.md.
inline constexpr int exit_failure = 1;
inline constexpr int exit_usage = 2;

/// Says why on the standard error and returns the exit status that fits.
int complain(const failure& why);

/// What somebody does with a broker from a terminal: `tidings publish` and the like.
class command {
public:
  virtual ~command();
  command(const command&) = delete;
  command& operator=(const command&) = delete;

  /// Whether the command line names it.
  bool is_chosen() const noexcept {
    return app_.parsed();
  }

  /// Does what the command line asks for.
  /// @returns the exit status
  int run();

protected:
  /// @param under the command line that it is part of
  /// @param examples lines for its help
  command(CLI::App& under, const char* name, const char* what, const char* examples);

  CLI::App& app() noexcept {
    return app_;
  }

private:
  virtual int run(const broker_access& broker) = 0;

  CLI::App& app_;
  access_wish said_;
};

using command_ptr = std::unique_ptr<command>;

command_ptr make_publish_command(CLI::App& under);
command_ptr make_subscribe_command(CLI::App& under);
command_ptr make_export_command(CLI::App& under);
command_ptr make_import_command(CLI::App& under);
command_ptr make_topics_command(CLI::App& under);
command_ptr make_connections_command(CLI::App& under);
command_ptr make_why_command(CLI::App& under);
command_ptr make_mailbox_command(CLI::App& under);
command_ptr make_revoke_command(CLI::App& under);
command_ptr make_erase_command(CLI::App& under);

/// All of them.
std::vector<command_ptr> make_commands(CLI::App& under);

/// The variables that they read, or set for others: no settings, although they look like some.
bool is_own_variable(std::string_view name);

} // namespace tidings::client

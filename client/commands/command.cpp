#include "client/commands/command.hpp"

#include "client/event_command.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <iterator>
#include <signal.h>

namespace tidings::client {

namespace {

std::string variable(const char* name) {
  auto* value = std::getenv(name);
  return value ? value : "";
}

} // namespace

int complain(const failure& why) {
  std::cerr << "tidings: " << why.detail << '\n';
  return why.code == errc::invalid_configuration ? exit_usage : exit_failure;
}

command::command(CLI::App& under, const char* name, const char* what, const char* examples)
  : app_(*under.add_subcommand(name, what)) {
  app_.footer(std::string{"Examples:\n"} + examples);
  auto* url = app_.add_option("--url", said_.url,
                              "of the broker; default: TIDINGS_URL, or the one on this machine");
  app_.add_option("--token", said_.token, "to sign in with, or an API key; default: TIDINGS_TOKEN");
  app_.add_option("--authority", said_.authority, "PEM file that the broker is known by");
  app_.add_option("--profile", said_.profile, "file in ~/.config/tidings that says these")
    ->excludes(url);
}

command::~command() = default;

int command::run() {
  signal(SIGPIPE, SIG_IGN);
  access_wish environment{variable(url_variable), variable(token_variable), {}, {}};
  auto broker = find_broker(said_, environment, profile_folder());
  if (!broker)
    return complain(broker.error());
  try {
    return run(*broker);
  } catch (const nlohmann::json::exception& why) { // whatever answers need not be a broker
    return complain({errc::internal_error, broker->url + " gives a strange answer: " + why.what()});
  }
}

std::vector<command_ptr> make_commands(CLI::App& under) {
  std::vector<command_ptr> all;
  for (auto make :
       {make_publish_command, make_subscribe_command, make_export_command, make_import_command,
        make_topics_command, make_connections_command, make_why_command, make_mailbox_command,
        make_revoke_command, make_erase_command})
    all.push_back(make(under));
  return all;
}

bool is_own_variable(std::string_view name) {
  return name == url_variable || name == token_variable
         || std::find(std::begin(event_variables), std::end(event_variables), name)
              != std::end(event_variables);
}

} // namespace tidings::client

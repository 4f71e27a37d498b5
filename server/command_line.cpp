#include "server/command_line.hpp"

#include "client/commands/command.hpp"
#include "cluster/tls_channel.hpp"
#include "logging/logger.hpp"
#include "logging/output.hpp"
#include "server/backup_command.hpp"
#include "server/broker.hpp"
#include "server/cluster_command.hpp"
#include "server/commands.hpp"
#include "server/key_download.hpp"
#include "server/service_manager.hpp"
#include "server/start_files.hpp"
#include "server/token_command.hpp"
#include "tidings/clock.hpp"
#include "tidings/config_loader.hpp"
#include "tidings/text.hpp"
#include "tidings/units.hpp"

#include <CLI/CLI.hpp>

#include <atomic>
#include <cstdio>
#include <iostream>
#include <pthread.h>
#include <signal.h>
#include <sstream>
#include <unistd.h>
#include <utility>

extern char** environ;

namespace tidings {

namespace {

using client::complain;
using client::exit_failure;
using client::exit_usage;
constexpr int exit_broken = 3; // as documented in docs/operations.md

struct options {
  std::string listen;
  std::string data_dir;
  std::string file;
  std::vector<std::string> assignments;
  std::string url;
  std::string timeout;

  config_sources sources() const {
    config_sources x;
    if (!file.empty())
      x.file = file;
    for (char** i = environ; *i != nullptr; ++i) {
      auto text = std::string_view{*i};
      auto eq = text.find('=');
      auto is_ours = text.starts_with("TIDINGS_") && eq != text.npos;
      if (is_ours && !client::is_own_variable(text.substr(0, eq)))
        x.environment.emplace(text.substr(0, eq), text.substr(eq + 1));
    }
    x.assignments = assignments;
    if (!listen.empty())
      x.assignments.push_back("server.listen=" + listen);
    if (!data_dir.empty())
      x.assignments.push_back("storage.directory=" + data_dir);
    return x;
  }
};

/// Signals come to this thread only, and only where it waits for them.
sigset_t block_signals() {
  sigset_t set;
  sigemptyset(&set);
  for (auto x : {SIGTERM, SIGINT, SIGHUP, SIGUSR2})
    sigaddset(&set, x);
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
  signal(SIGPIPE, SIG_IGN);
  return set;
}

void print_banner(const broker& x, const config& cfg) {
  auto url = x.url();
  if (cfg.log.format == log_format::json)
    return logger::info("listening on {} version={} data=\"{}\"", url, TIDINGS_VERSION,
                        for_log(cfg.storage.directory));
  auto sign_in = x.is_open() ? "" : "-H \"Authorization: Bearer $TOKEN\" ";
  std::cout << "tidings " << TIDINGS_VERSION << " listening on " << url << "\n\n"
            << "  data:       " << cfg.storage.directory << '\n'
            << "  subscribe:  curl -N " << sign_in << url << "/topics/hello\n"
            << "  publish:    curl -d 'good news' " << sign_in << url << "/topics/hello\n";
  if (!x.is_open())
    std::cout << "  TOKEN:      tidings token make --help\n";
  std::cout << '\n' << std::flush;
}

/// One line per problem.
void log_refused_reload(const failure& why) {
  logger::error("reload refused, the old configuration stays");
  std::istringstream problems{why.detail};
  for (std::string line; std::getline(problems, line);)
    logger::error("reload: {}", line);
}

void complain_of_start(const failure& why, const log_config& cfg) {
  if (cfg.format == log_format::json)
    logger::critical("{}", why.detail);
  else
    complain(why);
}

/// Whether the other members of the cluster will know this one by its certificate.
status check_member(const cluster_config& x) {
  if (x.certificate.empty())
    return std::nullopt;
  cluster::tls_files files{x.certificate, x.key, x.authority};
  auto identity = cluster::tls_identity::load(files);
  return identity ? (*identity)->check_name(x.node, files) : status{}; // the start says why
}

/// Variables that somebody may have taken for settings.
std::vector<std::string> warnings(const config_sources& from) {
  std::vector<std::string> all;
  for (auto& name : unused_variables(from))
    all.push_back(for_log(name) + " is set in the environment and is no setting: it does nothing");
  return all;
}

int serve(const options& opts) {
  auto cfg = load_config(opts.sources());
  if (!cfg)
    return complain(cfg.error());
  configure_logging(cfg->log);
  for (auto& text : warnings(opts.sources()))
    logger::warn("{}", text);
  if (auto wrong = check_member(cfg->cluster))
    logger::warn("{}", wrong->detail);
  const service_manager manager;
  auto signals = block_signals();
  static std::atomic<bool> has_failed{false};
  auto main_thread = pthread_self();
  auto started = broker::start(*cfg, [main_thread](const failure& why) {
    logger::critical("the broker cannot go on: stopping, so that nothing is acknowledged that may "
                     "be lost err={} detail=\"{}\"",
                     to_string(why.code), why.detail);
    has_failed = true;
    pthread_kill(main_thread, SIGUSR2);
  });
  if (!started) {
    complain_of_start(started.error(), cfg->log);
    return exit_failure;
  }
  auto& running = **started;
  print_banner(running, *cfg);
  auto state = "listening on " + running.url();
  manager.ready(state);
  if (auto patience = manager.patience(); patience.count() > 0)
    running.watch(patience / 2, [&manager] { manager.alive(); });
  for (;;) {
    int signal = 0;
    sigwait(&signals, &signal);
    if (signal != SIGHUP)
      break;
    manager.reloading();
    auto why = running.reload(load_config(opts.sources()));
    if (why)
      log_refused_reload(*why);
    else
      logger::info("configuration reloaded");
    manager.ready(why ? state + ", the last reload was refused" : state);
  }
  manager.stopping();
  logger::info("stopping: no new work is taken");
  running.stop();
  logger::info("stopped");
  return has_failed ? exit_broken : 0;
}

/// What an identity provider answers. It may be away for now, which no start fails for.
void tell_keys(const auth_key& from, const result<key_download>& got) {
  auto what = "[[auth.key]] " + in_quotes(from.id) + ": ";
  if (!got) {
    std::cerr << "tidings: warning: " << what << got.error().detail << '\n';
    return;
  }
  std::cout << what << for_log(from.url) << " has";
  auto between = " ";
  for (auto& key : got->keys)
    std::cout << std::exchange(between, ", ") << for_log(key.id()) << " ("
              << to_string(key.algorithm()) << ')';
  std::cout << '\n';
}

/// Everything that can be known without starting.
int check_config(const options& opts) {
  auto cfg = load_config(opts.sources());
  if (!cfg)
    return complain(cfg.error());
  for (auto& text : warnings(opts.sources()))
    std::cerr << "tidings: warning: " << text << '\n';
  auto files = read_start_files(*cfg);
  if (!files)
    return complain(files.error());
  if (files->tls)
    for (auto& text : files->tls->warnings(system_clock_source().wall_ms() / 1000))
      std::cerr << "tidings: warning: " << text << '\n';
  if (auto wrong = check_member(cfg->cluster))
    return complain(*wrong);
  download_all_keys(cfg->auth, tell_keys);
  std::cout << "the configuration is valid\n";
  return 0;
}

/// Where the broker is that a command is about.
result<std::string> url_of(const options& opts) {
  if (!opts.url.empty())
    return opts.url;
  auto cfg = load_config(opts.sources());
  if (!cfg)
    return cfg.error();
  return (cfg->tls.enabled() ? "https://" : "http://") + cfg->server.listen;
}

/// Runs a command that asks a broker: `run(url, timeout)`.
template <class F>
int ask_broker(const options& opts, const std::string& patience, F run) {
  auto timeout = parse_duration(opts.timeout.empty() ? patience : opts.timeout);
  if (!timeout || timeout->count() == 0)
    return complain({errc::invalid_configuration, "--timeout must be a duration, such as 5s"});
  auto url = url_of(opts);
  return url ? run(*url, *timeout) : complain(url.error());
}

} // namespace

int run_command_line(int argc, char** argv) {
  CLI::App app{"Tidings: publish with one HTTP request, subscribe over Server-Sent Events."};
  app.set_version_flag("-v,--version", "tidings " TIDINGS_VERSION);
  app.require_subcommand(1);
  options opts;
  auto with_config = [&opts](CLI::App* x) {
    x->add_option("--config", opts.file, "TOML file with settings");
    x->add_option("--listen", opts.listen, "HOST:PORT to serve on (server.listen)");
    x->add_option("--data-dir", opts.data_dir, "where events are kept (storage.directory)");
    x->add_option("--set", opts.assignments, "any setting, as section.key=value")
      ->allow_extra_args(false);
    return x;
  };
  auto* serve_command = with_config(app.add_subcommand("serve", "Run the broker"));
  auto* check_command =
    with_config(app.add_subcommand("check-config", "Check the configuration and stop"));
  auto* config_command =
    with_config(app.add_subcommand("config", "Print every setting as it is in effect"));
  auto sample = false;
  config_command->add_flag("--sample", sample, "print a file to start from instead");
  auto* health_command = with_config(
    app.add_subcommand("health", "Ask a running broker whether it is ready; exit status 0 if so"));
  health_command->add_option("--url", opts.url, "where it listens; default: as configured");
  health_command->add_option("--timeout", opts.timeout, "how long to wait for the answer")
    ->default_str("5s");
  auto* cluster_app = app.add_subcommand("cluster", "Look after a cluster");
  cluster_app->require_subcommand(1);
  cluster_command cluster{*cluster_app};
  for (auto* x : cluster.commands()) {
    with_config(x)->add_option("--url", opts.url, "where a node listens; default: as configured");
    x->add_option("--timeout", opts.timeout, "how long to wait for the answer")->default_str("2m");
  }
  auto* token = app.add_subcommand("token", "Make and check what people and programs sign in with");
  token_command tokens{*token};
  with_config(tokens.check_command());
  auto terminal = client::make_commands(app);
  terminal.push_back(make_backup_command(app));
  auto* version_command = app.add_subcommand("version", "Print the version");
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& x) {
    return app.exit(x) == 0 ? 0 : exit_usage;
  }
  for (auto& x : terminal)
    if (x->is_chosen())
      return x->run();
  if (*serve_command)
    return serve(opts);
  if (*version_command) {
    std::cout << "tidings " TIDINGS_VERSION "\n";
    return 0;
  }
  if (*health_command)
    return ask_broker(opts, "5s", check_health);
  if (*cluster_app)
    return ask_broker(opts, "2m",
                      [&](auto& url, auto timeout) { return cluster.run(url, timeout); });
  if (*token)
    return tokens.run([&opts] { return opts.sources(); });
  if (*check_command)
    return check_config(opts);
  if (*config_command && sample) {
    std::cout << sample_config();
    return 0;
  }
  auto text = explain_config(opts.sources());
  if (!text)
    return complain(text.error());
  std::cout << *text;
  return 0;
}

} // namespace tidings

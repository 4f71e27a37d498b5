#include "server/backup_command.hpp"

#include "client/http_client.hpp"
#include "client/patient_post.hpp"
#include "client/stop_request.hpp"
#include "storage/backup/backup_folder.hpp"
#include "tidings/text.hpp"
#include "tidings/units.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <iostream>
#include <string>
#include <unistd.h>
#include <vector>

namespace tidings {

namespace {

using client::http_client;
using std::chrono::steady_clock;

/// With less, the broker would lose its patience between two pieces.
constexpr uint64_t rate_min = 100 * kibibyte;

std::string in_mebibytes(uint64_t x) {
  return std::to_string((x + mebibyte / 2) / mebibyte) + " MiB";
}

uint64_t total_bytes(const std::vector<backup_file>& xs) {
  uint64_t sum = 0;
  for (auto& x : xs)
    sum += x.bytes;
  return sum;
}

/// The files that a broker holds for this process, for as long as this lives.
class held_backup {
public:
  explicit held_backup(client::broker_access broker) : broker_(std::move(broker)) {
    // nop
  }

  held_backup(const held_backup&) = delete;
  held_backup& operator=(const held_backup&) = delete;

  /// Without it, another backup would have to wait until the broker has lost its patience.
  ~held_backup() {
    if (!target_.empty())
      (void)http_client{broker_}.ask({.target = target_, .method = "DELETE"});
  }

  result<std::vector<backup_file>> begin(http_client& http) {
    auto answer = client::ask_patiently(http, {.target = "/backups", .body = ""});
    if (!answer)
      return answer.error();
    auto said = nlohmann::json::parse(answer->body);
    target_ = "/backups/" + client::percent_encode(said.at("id").get<std::string>());
    std::vector<backup_file> files;
    for (auto& x : said.at("files"))
      files.push_back({x.at("name").get<std::string>(), x.at("bytes").get<uint64_t>(),
                       x.at("crc32c").get<uint32_t>()});
    return files;
  }

  result<std::string> read(http_client& http, const std::string& name, uint64_t offset) const {
    auto answer = client::ask_patiently(
      http, {.target = target_ + '/' + name + "?offset=" + std::to_string(offset)});
    if (!answer)
      return answer.error();
    return std::move(answer->body);
  }

private:
  client::broker_access broker_;
  std::string target_;
};

/// Overwrites itself while it grows, and keeps to a rate.
class progress {
public:
  /// @param rate bytes per second; 0: no bound
  progress(uint64_t all, uint64_t rate) : all_(all), rate_(rate) {
    // nop
  }

  ~progress() {
    if (is_shown_)
      std::cerr << '\n';
  }

  void add(uint64_t bytes, const client::stop_request& stop) {
    done_ += bytes;
    auto now = steady_clock::now();
    if (is_watched_ && now - shown_at_ >= std::chrono::milliseconds{200}) {
      std::cerr << '\r' << in_mebibytes(done_) << " of " << in_mebibytes(all_) << std::flush;
      shown_at_ = now;
      is_shown_ = true;
    }
    if (rate_ == 0)
      return;
    auto due = begin_ + std::chrono::milliseconds{1000 * done_ / rate_};
    if (due > now)
      stop.wait(std::chrono::duration_cast<std::chrono::milliseconds>(due - now));
  }

private:
  uint64_t all_;
  uint64_t rate_;
  uint64_t done_ = 0;
  steady_clock::time_point begin_ = steady_clock::now();
  steady_clock::time_point shown_at_;
  bool is_watched_ = ::isatty(STDERR_FILENO) != 0;
  bool is_shown_ = false;
};

class backup_command : public client::command {
public:
  explicit backup_command(CLI::App& under)
    : command(under, "backup", "Copy a running broker's events and all that belongs to them",
              R"(  tidings backup /var/backups/tidings
  tidings backup --url https://events.example.com --rate 20MiB /var/backups/tidings
)") {
    app()
      .add_option("folder", folder_, "where to; what is there already is not copied again")
      ->required();
    app().add_option("--rate", rate_, "bytes per second at most, such as 20MiB");
  }

private:
  int run(const client::broker_access& broker) override {
    auto rate = rate_.empty() ? uint64_t{0} : parse_bytes(rate_).value_or(0);
    if (!rate_.empty() && rate < rate_min)
      return client::complain(
        {errc::invalid_configuration, "--rate must be a size from 100KiB on, such as 20MiB"});
    auto folder = storage::backup_folder::open(folder_);
    if (!folder)
      return client::complain(folder.error());
    auto why = copy(broker, *folder, rate);
    if (!why)
      why = folder->finish();
    if (why)
      return client::complain(*why);
    std::cout << in_mebibytes(all_) << " in " << for_log(folder->path()) << ", "
              << in_mebibytes(fresh_) << " of them new\n";
    return 0;
  }

  status copy(const client::broker_access& broker, storage::backup_folder& folder, uint64_t rate) {
    const client::stop_request stop;
    http_client http{broker, &stop};
    held_backup held{broker};
    auto files = held.begin(http);
    if (!files)
      return files.error();
    auto missing = folder.begin(*files);
    if (!missing)
      return missing.error();
    all_ = total_bytes(*files);
    fresh_ = total_bytes(*missing);
    progress shown{fresh_, rate};
    for (auto& x : *missing) {
      auto next = [&](uint64_t offset) {
        auto piece = held.read(http, x.name, offset);
        if (piece)
          shown.add(piece->size(), stop);
        return piece;
      };
      if (auto failed = folder.take(x, next))
        return failed;
    }
    return std::nullopt;
  }

  std::string folder_;
  std::string rate_;
  uint64_t all_ = 0;
  uint64_t fresh_ = 0;
};

} // namespace

client::command_ptr make_backup_command(CLI::App& under) {
  return std::make_unique<backup_command>(under);
}

} // namespace tidings

#pragma once

#include "http/key_supply.hpp"
#include "identity/published_keys.hpp"
#include "tidings/config.hpp"
#include "tidings/statistics.hpp"

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

namespace tidings {

/// Keeps the keys of identity providers. Fetches them at the start, renews them, and fetches them
/// again for a token that names another one. While a provider is away, those from before stay.
/// A thread of its own waits for the providers.
class key_keeper : public http::key_supply {
public:
  /// @param on_change called on that thread when there are other keys
  key_keeper(std::shared_ptr<statistics> stats, std::function<void()> on_change);
  ~key_keeper() override;
  key_keeper(const key_keeper&) = delete;
  key_keeper& operator=(const key_keeper&) = delete;

  /// Goes by this configuration from now on, and fetches all keys.
  void follow(const auth_config& x);

  /// What has been fetched.
  published_keys known() const;

  /// Fetches nothing any more, and lets nobody wait.
  void stop();

  // -- key_supply

  uint64_t version() const noexcept override {
    return version_;
  }

  bool await(uint64_t version, uint64_t& round, std::function<void()> then) override;
  bool is_complete() const override;

private:
  using clock = std::chrono::steady_clock;

  struct provider {
    auth_key from;
    std::vector<verification_key> keys;
    std::string content;       // that they were read from
    clock::time_point due{};   // when they are fetched next
    int64_t fetched_s = 0;     // Unix time; if they never were, of the configuration
    bool has_answered = false; // the last time
    bool is_missed = false;    // as the log says
  };

  void run();

  /// Waits for the time of the next fetch, or to be woken.
  void rest(std::unique_lock<std::mutex>& lock);

  /// Asks a provider.
  /// @returns whether there are other keys
  bool renew(provider& x, milliseconds timeout);

  void note_age();

  const std::shared_ptr<statistics> stats_;
  const std::function<void()> on_change_;
  std::atomic<uint64_t> version_{1};
  std::atomic<bool> stopping_{false};

  mutable std::mutex mutex_; // of all below
  std::condition_variable wake_;
  std::vector<std::shared_ptr<provider>> providers_;
  milliseconds interval_{0};
  milliseconds retry_interval_{0};
  milliseconds timeout_{0};
  std::vector<std::function<void()>> waiting_;
  bool is_asked_ = false;     // somebody waits for a round
  uint64_t rounds_begun_ = 0; // in which all providers are asked
  uint64_t rounds_ended_ = 0;
  clock::time_point begun_at_{}; // the last of them
  std::thread thread_;
};

} // namespace tidings

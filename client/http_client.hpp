#pragma once

#include "client/broker_access.hpp"
#include "client/stop_request.hpp"
#include "tidings/result.hpp"

#include <chrono>
#include <cstdint>
#include <curl/curl.h>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace tidings::client {

struct http_request {
  std::string target;                   ///< path and query
  std::vector<std::string> fields = {}; ///< `Name: value`
  std::optional<std::string> body = {}; ///< to be posted
  bool is_last = false;                 ///< the connection is closed behind the answer
  const char* method = nullptr;         ///< nullptr: POST with a body, else GET
  std::chrono::milliseconds timeout{0}; ///< for all of it; 0: as long as bytes move
};

struct http_answer {
  long status = 0;
  std::string body;
};

/// Asks one broker, one request at a time, over a connection that stays open between them.
///
/// Fails with errc::not_found if waiting does not help, because there is no such host or it is not
/// trusted, and else with errc::internal_error if the broker does not answer.
class http_client {
public:
  /// @param stop ends each wait with errc::shutting_down; null: nothing does
  explicit http_client(broker_access broker, const stop_request* stop = nullptr);
  ~http_client();
  http_client(const http_client&) = delete;
  http_client& operator=(const http_client&) = delete;

  /// Begins a request, and ends the one before.
  void begin(http_request x);

  /// The next piece of the answer's body, empty at its end. Waits for it.
  result<std::string> read();

  /// Of the answer that is being read; 0: none yet.
  long status() const;

  /// How long the broker asks to stay away, if it does.
  std::chrono::seconds retry_after() const;

  /// A request with its whole answer.
  result<http_answer> ask(http_request x);

  /// Whether there has ever been a connection.
  bool has_connected() const noexcept {
    return has_connected_;
  }

  const std::string& url() const noexcept {
    return broker_.url;
  }

private:
  static size_t on_body(char* bytes, size_t one, size_t count, void* self);

  void end();
  void take_end();
  failure failure_of(CURLcode x) const;

  /// Whether nothing has moved for too long.
  bool is_stuck();

  struct deleter {
    void operator()(CURL* x) const noexcept {
      curl_easy_cleanup(x);
    }
    void operator()(curl_slist* x) const noexcept {
      curl_slist_free_all(x);
    }
  };
  struct multi_deleter {
    void operator()(CURLM* x) const noexcept {
      curl_multi_cleanup(x);
    }
  };

  broker_access broker_;
  const stop_request* stop_;

  // libcurl keeps pointers to all of these while a request is under way: `end` comes first.
  http_request request_;
  std::unique_ptr<curl_slist, deleter> fields_;
  char error_[CURL_ERROR_SIZE] = {};
  std::unique_ptr<CURLM, multi_deleter> multi_;
  std::unique_ptr<CURL, deleter> easy_;

  std::string received_;
  std::optional<failure> failed_;
  curl_off_t moved_ = 0;
  std::chrono::steady_clock::time_point moved_at_;
  bool active_ = false;
  bool has_connected_ = false;
};

/// Whether a URL looks like one of this machine, to which no proxy knows the way.
bool is_local(std::string_view url) noexcept;

/// The text as it may stand in a path or query.
std::string percent_encode(std::string_view text);

/// What a refusal says. errc::overloaded: the same can be asked again later.
failure refusal_of(const std::string& url, const http_answer& x);

/// Whether trying again can help.
bool may_pass(const failure& x) noexcept;

} // namespace tidings::client

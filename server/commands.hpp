#pragma once

#include "client/http_client.hpp"
#include "tidings/result.hpp"

#include <chrono>
#include <string>

namespace tidings {

struct http_question {
  std::string url; ///< of a broker; what follows its host and port does not count
  std::string path;
  std::string token; ///< to sign in with; empty: nobody
  const char* method = "GET";
  std::string body = {};
  std::chrono::milliseconds timeout = std::chrono::seconds{5}; ///< for all of it
};

/// Asks a running broker of one's own. Fails with errc::internal_error if it does not answer in
/// time.
result<client::http_answer> ask(const http_question& x);

/// Asks a broker at `url` for `/readyz`, prints its answer, and returns the exit status.
int check_health(const std::string& url, std::chrono::milliseconds timeout);

} // namespace tidings

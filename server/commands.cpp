#include "server/commands.hpp"

#include <algorithm>
#include <iostream>

namespace tidings {

result<client::http_answer> ask(const http_question& x) {
  auto scheme = x.url.find("://");
  auto host = scheme == std::string::npos ? 0 : scheme + 3;
  auto url = client::normalize_url(x.url.substr(0, std::min(x.url.find('/', host), x.url.size())));
  if (!url)
    return url.error();
  client::http_client http{{.url = *std::move(url), .token = x.token, .is_own = true}};
  client::http_request request{.target = x.path, .method = x.method, .timeout = x.timeout};
  if (!x.body.empty()) {
    request.fields.emplace_back("Content-Type: application/json");
    request.body = x.body;
  }
  return http.ask(std::move(request));
}

int check_health(const std::string& url, std::chrono::milliseconds timeout) {
  auto answer = ask({.url = url, .path = "/readyz", .timeout = timeout});
  if (!answer) {
    std::cerr << "tidings: " << answer.error().detail << '\n';
    return 1;
  }
  std::cout << answer->body << '\n';
  return answer->status == 200 ? 0 : 1;
}

} // namespace tidings

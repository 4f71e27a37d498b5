#include "client/patient_post.hpp"

#include <algorithm>
#include <thread>

namespace tidings::client {

namespace {

constexpr std::chrono::milliseconds first_wait{100};
constexpr std::chrono::minutes patience_max{1};

} // namespace

bool patience::wait(std::chrono::milliseconds shortest) {
  auto time = std::max(shortest, pace_.next(first_wait));
  auto now = std::chrono::steady_clock::now();
  end_ = end_.value_or(now + patience_max);
  if (now + time > *end_)
    return false;
  std::this_thread::sleep_for(time);
  return true;
}

void patience::renew() {
  *this = {};
}

result<http_answer> ask_patiently(http_client& http, const http_request& x) {
  patience left;
  for (;;) {
    auto answer = http.ask(x);
    if (answer && answer->status < 300)
      return answer;
    auto why = answer ? refusal_of(http.url(), *answer) : answer.error();
    if (!may_pass(why) || !http.has_connected() || !left.wait(http.retry_after()))
      return why;
  }
}

result<http_answer> post_events(http_client& http, const std::string& body,
                                const char* media_type) {
  return ask_patiently(
    http,
    {.target = "/events", .fields = {std::string{"Content-Type: "} + media_type}, .body = body});
}

} // namespace tidings::client

#include "client/http_client.hpp"

#include "tidings/text.hpp"

#include <nlohmann/json.hpp>

#include <new>
#include <utility>

namespace tidings::client {

namespace {

using std::chrono::steady_clock;

constexpr long connect_timeout_ms = 10'000;

/// Without a byte in either direction. Streams are asked to send something more often.
constexpr std::chrono::seconds silence_max{60};

constexpr size_t answer_bytes_max = 64 * 1024 * 1024;

std::string authorization(const std::string& token) {
  auto is_token = token.find('.') != token.npos; // API keys are digits and letters
  return (is_token ? "Authorization: Bearer " : "Authorization: ApiKey ") + token;
}

} // namespace

http_client::http_client(broker_access broker, const stop_request* stop)
  : broker_(std::move(broker)), stop_(stop), multi_(curl_multi_init()), easy_(curl_easy_init()) {
  if (!multi_ || !easy_)
    throw std::bad_alloc{};
}

http_client::~http_client() {
  end();
}

void http_client::end() {
  if (std::exchange(active_, false))
    curl_multi_remove_handle(multi_.get(), easy_.get());
}

void http_client::begin(http_request x) {
  end();
  request_ = std::move(x);
  received_.clear();
  failed_.reset();
  auto* easy = easy_.get();
  curl_easy_reset(easy);
  auto url = broker_.url + request_.target;
  curl_easy_setopt(easy, CURLOPT_URL, url.c_str()); // copied, like all texts but the body
  curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https");
  curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
  curl_easy_setopt(easy, CURLOPT_PATH_AS_IS, 1L);
  curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, connect_timeout_ms);
  error_[0] = '\0';
  curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, error_);
  curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_body);
  curl_easy_setopt(easy, CURLOPT_WRITEDATA, this);
  if (is_local(broker_.url))
    curl_easy_setopt(easy, CURLOPT_NOPROXY, "*");
  if (request_.method)
    curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, request_.method);
  curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, static_cast<long>(request_.timeout.count()));
  if (broker_.is_own) {
    curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, 0L);
    curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, 0L);
  }
  if (!broker_.authority.empty()) {
    curl_easy_setopt(easy, CURLOPT_CAINFO, broker_.authority.c_str());
    curl_easy_setopt(easy, CURLOPT_CAPATH, nullptr);
  }
  curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, request_.is_last ? 1L : 0L);
  if (request_.body) {
    curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE,
                     static_cast<curl_off_t>(request_.body->size()));
    curl_easy_setopt(easy, CURLOPT_POSTFIELDS, request_.body->data());
  }
  auto fields = request_.fields;
  fields.emplace_back("Expect:"); // or large bodies wait for a leave to be sent
  if (!broker_.token.empty())
    fields.push_back(authorization(broker_.token));
  fields_.reset();
  for (auto& field : fields)
    fields_.reset(curl_slist_append(fields_.release(), field.c_str()));
  curl_easy_setopt(easy, CURLOPT_HTTPHEADER, fields_.get());
  curl_multi_add_handle(multi_.get(), easy);
  active_ = true;
  moved_ = 0;
  moved_at_ = steady_clock::now();
}

size_t http_client::on_body(char* bytes, size_t one, size_t count, void* self) {
  static_cast<http_client*>(self)->received_.append(bytes, one * count);
  return one * count;
}

result<std::string> http_client::read() {
  while (active_ && received_.empty()) {
    int running = 0;
    curl_multi_perform(multi_.get(), &running);
    take_end();
    if (!active_ || !received_.empty())
      break;
    if (stop_ && stop_->made())
      return failure{errc::shutting_down, "stopped"};
    if (is_stuck()) {
      end();
      return failure{errc::internal_error, broker_.url + " has fallen silent"};
    }
    curl_waitfd wake{stop_ ? stop_->descriptor() : -1, CURL_WAIT_POLLIN, 0};
    curl_multi_poll(multi_.get(), &wake, stop_ ? 1 : 0, 1000, nullptr);
  }
  if (received_.empty() && failed_)
    return *failed_;
  return std::exchange(received_, {});
}

void http_client::take_end() {
  int left = 0;
  auto* message = curl_multi_info_read(multi_.get(), &left);
  curl_off_t connected_us = 0;
  curl_easy_getinfo(easy_.get(), CURLINFO_CONNECT_TIME_T, &connected_us);
  has_connected_ = has_connected_ || connected_us != 0;
  if (!message || message->msg != CURLMSG_DONE)
    return;
  auto code = message->data.result;
  if (code != CURLE_OK)
    failed_ = failure_of(code);
  end();
}

bool http_client::is_stuck() {
  curl_off_t up = 0;
  curl_off_t down = 0;
  curl_easy_getinfo(easy_.get(), CURLINFO_SIZE_UPLOAD_T, &up);
  curl_easy_getinfo(easy_.get(), CURLINFO_SIZE_DOWNLOAD_T, &down);
  auto now = steady_clock::now();
  if (std::exchange(moved_, up + down) != up + down)
    moved_at_ = now;
  return now - moved_at_ > silence_max;
}

failure http_client::failure_of(CURLcode x) const {
  auto why = broker_.url + " does not answer: " + (error_[0] ? error_ : curl_easy_strerror(x));
  switch (x) {
    case CURLE_URL_MALFORMAT:
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
      return {errc::not_found, std::move(why)};
    case CURLE_COULDNT_RESOLVE_HOST:
      return {has_connected_ ? errc::internal_error : errc::not_found, std::move(why)};
    default:
      return {errc::internal_error, std::move(why)};
  }
}

long http_client::status() const {
  long x = 0;
  curl_easy_getinfo(easy_.get(), CURLINFO_RESPONSE_CODE, &x);
  return x;
}

std::chrono::seconds http_client::retry_after() const {
  curl_off_t x = 0;
  curl_easy_getinfo(easy_.get(), CURLINFO_RETRY_AFTER, &x);
  return std::chrono::seconds{x};
}

result<http_answer> http_client::ask(http_request x) {
  begin(std::move(x));
  http_answer answer;
  for (;;) {
    auto piece = read();
    if (!piece)
      return piece.error();
    if (piece->empty())
      break;
    answer.body += *piece;
    if (answer.body.size() > answer_bytes_max) {
      end();
      return failure{errc::payload_too_large, broker_.url + " answers without end"};
    }
  }
  answer.status = status();
  return answer;
}

bool is_local(std::string_view url) noexcept {
  auto host = url.substr(url.find("://") + 3);
  return host.starts_with("127.") || host.starts_with("localhost") || host.starts_with("[::1]");
}

std::string percent_encode(std::string_view text) {
  if (text.empty())
    return {}; // libcurl would measure it
  auto* encoded = curl_easy_escape(nullptr, text.data(), static_cast<int>(text.size()));
  if (!encoded)
    throw std::bad_alloc{};
  std::string copy{encoded};
  curl_free(encoded);
  return copy;
}

failure refusal_of(const std::string& url, const http_answer& x) {
  auto code = x.status == 408 || x.status == 429 || x.status >= 500 ? errc::overloaded
                                                                    : errc::invalid_request;
  auto why = url + " answers " + std::to_string(x.status) + ": ";
  auto problem = nlohmann::json::parse(x.body, nullptr, false);
  if (problem.is_object() && problem.contains("detail") && problem["detail"].is_string())
    return {code, why + problem["detail"].get<std::string>()};
  return {code, why + "that is not an answer of Tidings"};
}

bool may_pass(const failure& x) noexcept {
  return x.code == errc::overloaded || x.code == errc::internal_error;
}

} // namespace tidings::client

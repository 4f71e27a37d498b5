#include "server/key_download.hpp"

#include "client/http_client.hpp"
#include "tidings/text.hpp"
#include "tidings/units.hpp"

#include <curl/curl.h>
#include <memory>
#include <new>

namespace tidings {

namespace {

/// Some providers add certificates to their keys; more than this is no set of keys.
constexpr size_t content_bytes_max = 256 * 1024;

struct deleter {
  void operator()(CURL* x) const noexcept {
    curl_easy_cleanup(x);
  }
  void operator()(curl_slist* x) const noexcept {
    curl_slist_free_all(x);
  }
};

/// Fewer bytes than there are end the transfer.
size_t on_body(char* bytes, size_t one, size_t count, void* to) {
  auto& content = *static_cast<std::string*>(to);
  if (content.size() + one * count > content_bytes_max)
    return 0;
  content.append(bytes, one * count);
  return one * count;
}

/// About once a second, and with each piece.
int on_progress(void* stop, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return static_cast<const std::atomic<bool>*>(stop)->load() ? 1 : 0;
}

std::string transfer_info(CURL* easy, CURLINFO what) {
  const char* text = nullptr;
  curl_easy_getinfo(easy, what, &text);
  return text ? text : "";
}

} // namespace

result<key_download> download_keys(const auth_key& from, milliseconds timeout,
                                   const std::atomic<bool>& stop) {
  std::unique_ptr<CURL, deleter> owner{curl_easy_init()};
  std::unique_ptr<curl_slist, deleter> fields{
    curl_slist_append(nullptr, "Accept: application/json")};
  if (!owner || !fields)
    throw std::bad_alloc{};
  auto* easy = owner.get();
  key_download got;
  char error[CURL_ERROR_SIZE] = {};
  curl_easy_setopt(easy, CURLOPT_URL, from.url.c_str());
  curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR,
                   "http,https"); // as configured: it goes nowhere else
  curl_easy_setopt(easy, CURLOPT_FOLLOWLOCATION, 0L);
  curl_easy_setopt(easy, CURLOPT_HTTPHEADER, fields.get());
  curl_easy_setopt(easy, CURLOPT_USERAGENT, "tidings/" TIDINGS_VERSION);
  curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, static_cast<long>(timeout.count()));
  curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, error);
  curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_body);
  curl_easy_setopt(easy, CURLOPT_WRITEDATA, &got.content);
  curl_easy_setopt(easy, CURLOPT_NOPROGRESS, 0L);
  curl_easy_setopt(easy, CURLOPT_XFERINFOFUNCTION, on_progress);
  curl_easy_setopt(easy, CURLOPT_XFERINFODATA, &stop);
  if (client::is_local(from.url))
    curl_easy_setopt(easy, CURLOPT_NOPROXY, "*");
  if (!from.authority.empty()) {
    curl_easy_setopt(easy, CURLOPT_CAINFO, from.authority.c_str());
    curl_easy_setopt(easy, CURLOPT_CAPATH, nullptr);
  }
  auto refuse = [&from](const std::string& why) {
    return failure{errc::keys_unavailable, for_log(from.url) + ' ' + why};
  };
  auto code = curl_easy_perform(easy);
  if (code == CURLE_WRITE_ERROR)
    return refuse("answers with more than " + format_bytes(content_bytes_max));
  if (code != CURLE_OK)
    return refuse(std::string{"does not answer: "}
                  + for_log(error[0] ? error : curl_easy_strerror(code)));
  long status = 0;
  curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
  if (auto place = transfer_info(easy, CURLINFO_REDIRECT_URL); !place.empty())
    return refuse("leads to " + for_log(place)
                  + ", which is not followed: name the URL that has the keys");
  if (status != 200)
    return refuse("answers " + std::to_string(status));
  auto keys = verification_key::parse_published(got.content, from.algorithm, from.id, from.issuer);
  if (!keys)
    return refuse(keys.error().detail);
  got.keys = *std::move(keys);
  curl_header* field = nullptr;
  if (curl_easy_header(easy, "Cache-Control", 0, CURLH_HEADER, -1, &field) == CURLHE_OK)
    got.cache_control = field->value;
  return got;
}

published_keys
download_all_keys(const auth_config& x,
                  const std::function<void(const auth_key&, const result<key_download>&)>& tell) {
  published_keys all;
  const std::atomic<bool> stop{false};
  for (auto& from : x.keys) {
    if (from.url.empty())
      continue;
    auto got = download_keys(from, x.keys_timeout, stop);
    tell(from, got);
    if (got)
      all[from.id] = std::move(got->keys);
  }
  return all;
}

} // namespace tidings

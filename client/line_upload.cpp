#include "client/line_upload.hpp"

#include "client/patient_post.hpp"

#include <nlohmann/json.hpp>

#include <string_view>
#include <utility>

namespace tidings::client {

namespace {

using nlohmann::json;

constexpr size_t upload_bytes_max = 4 * 1024 * 1024;

/// What an answer says about one line of an upload that was not stored.
struct refusal {
  size_t index;
  int status;
  std::string detail;
};

struct upload_answer {
  size_t results = 0;
  std::vector<refusal> refusals;
  bool is_summed_up = false; // for want of a reader, only refusals were told
  bool lacks_refusals = false;
};

upload_answer parse(std::string_view text) {
  upload_answer x;
  while (!text.empty()) {
    auto end = std::min(text.find('\n'), text.size());
    auto line = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    ++x.results;
    if (!line.starts_with("{\"index\"") && !line.starts_with("{\"summary\""))
      continue;
    auto said = json::parse(line, nullptr, false);
    if (said.is_discarded())
      continue;
    if (said.contains("summary")) {
      x.is_summed_up = true;
      x.lacks_refusals = said["summary"].value("refused_unlisted", 0) != 0;
    } else {
      x.refusals.push_back(
        {said.value("index", size_t{0}), said.value("status", 400), said.value("detail", "")});
    }
  }
  return x;
}

} // namespace

void line_upload::part::add(uint64_t number, std::string_view event) {
  lines.push_back({number, body.size(), event.size()});
  (body += event) += '\n';
}

void line_upload::add(uint64_t number, std::string_view event) {
  next_.add(number, event);
}

bool line_upload::is_full() const noexcept {
  return next_.body.size() >= upload_bytes_max;
}

status line_upload::send() {
  auto why = begin_send();
  return why ? why : finish();
}

status line_upload::begin_send() {
  if (auto why = finish())
    return why;
  auto bytes = next_.body.capacity();
  if (!next_.lines.empty())
    under_way_ = std::async(std::launch::async, [this, x = std::exchange(next_, {})]() mutable {
      return deliver(std::move(x));
    });
  next_.body.reserve(std::min(bytes, 2 * upload_bytes_max));
  return std::nullopt;
}

status line_upload::finish() {
  if (!under_way_.valid())
    return std::nullopt;
  auto x = under_way_.get();
  published_ += x.published;
  expired_ += x.expired;
  for (auto& [number, why] : x.refused)
    refuse(number, why);
  return x.failed;
}

line_upload::outcome line_upload::deliver(part rest) const {
  auto& lines = rest.lines;
  outcome x;
  patience left;
  while (!lines.empty()) {
    http_request request{.target = target_,
                         .fields = {"Content-Type: application/x-ndjson"},
                         .body = std::move(rest.body)};
    auto answer = ask_patiently(http_, request);
    rest.body = *std::move(request.body);
    if (!answer) {
      x.failed = answer.error();
      return x;
    }
    auto before = lines.size();
    settle(rest, answer->body, x);
    if (lines.size() < before)
      left.renew();
    if (!lines.empty() && !left.wait({})) {
      x.failed = failure{errc::overloaded, http_.url() + " does not take the events from line "
                                             + std::to_string(lines.front().number) + " on"};
      return x;
    }
  }
  return x;
}

void line_upload::settle(part& rest, const std::string& answer, outcome& to) {
  auto x = parse(answer);
  if (x.lacks_refusals || (!x.is_summed_up && x.results != rest.lines.size()))
    return; // all again: what is stored will not be stored twice
  auto [body, sent] = std::exchange(rest, {});
  for (auto& said : x.refusals) {
    if (said.index >= sent.size())
      continue;
    auto& line = sent[said.index];
    if (said.status == 429 || said.status >= 500) // the same line can be sent again
      rest.add(line.number, std::string_view{body}.substr(line.begin, line.size));
    else if (said.status == 404)
      ++to.expired;
    else
      to.refused.emplace_back(line.number, std::move(said.detail));
  }
  to.published += sent.size() - x.refusals.size();
}

void line_upload::refuse(uint64_t number, const std::string& why) {
  ++refused_;
  tell_(number, why);
}

} // namespace tidings::client

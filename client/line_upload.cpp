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

void line_upload::add(uint64_t number, std::string event) {
  bytes_ += event.size() + 1;
  lines_.push_back({number, std::move(event)});
}

bool line_upload::is_full() const noexcept {
  return bytes_ >= upload_bytes_max;
}

status line_upload::send() {
  auto why = begin_send();
  return why ? why : finish();
}

status line_upload::begin_send() {
  if (auto why = finish())
    return why;
  bytes_ = 0;
  if (!lines_.empty())
    under_way_ = std::async(std::launch::async, [this, x = std::exchange(lines_, {})]() mutable {
      return deliver(std::move(x));
    });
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

line_upload::outcome line_upload::deliver(std::vector<line> lines) const {
  outcome x;
  patience left;
  while (!lines.empty()) {
    size_t bytes = 0;
    for (auto& line : lines)
      bytes += line.event.size() + 1;
    std::string body;
    body.reserve(bytes);
    for (auto& line : lines)
      (body += line.event) += '\n';
    auto answer = ask_patiently(http_, {.target = target_,
                                        .fields = {"Content-Type: application/x-ndjson"},
                                        .body = std::move(body)});
    if (!answer) {
      x.failed = answer.error();
      return x;
    }
    auto before = lines.size();
    settle(lines, answer->body, x);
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

void line_upload::settle(std::vector<line>& lines, const std::string& answer, outcome& to) {
  auto x = parse(answer);
  if (x.lacks_refusals || (!x.is_summed_up && x.results != lines.size()))
    return; // all again: what is stored will not be stored twice
  auto sent = std::exchange(lines, {});
  for (auto& said : x.refusals) {
    if (said.index >= sent.size())
      continue;
    auto& line = sent[said.index];
    if (said.status == 429 || said.status >= 500) // the same line can be sent again
      lines.push_back(std::move(line));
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

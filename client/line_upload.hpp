#pragma once

#include "client/http_client.hpp"

#include <cstdint>
#include <functional>
#include <future>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace tidings::client {

/// Publishes events line by line, in uploads that can be repeated: every event has a key.
class line_upload {
public:
  using refusal_handler = std::function<void(uint64_t line, const std::string& why)>;

  /// @param target path that takes them
  /// @param tell hears of each line that is refused
  line_upload(http_client& http, std::string target, refusal_handler tell)
    : http_(http), target_(std::move(target)), tell_(std::move(tell)) {
    // nop
  }

  /// Takes the event of a line, which `send` publishes.
  void add(uint64_t number, std::string_view event);

  /// Takes note of a line that cannot be sent.
  void refuse(uint64_t number, const std::string& why);

  /// Whether it is time to send.
  bool is_full() const noexcept;

  /// Publishes what was added. Fails if the broker takes nothing any more.
  status send();

  /// The same without waiting for the answer: more can be added meanwhile. Waits for the answer to
  /// what was sent before, and fails if that failed.
  status begin_send();

  uint64_t published() const noexcept {
    return published_;
  }

  uint64_t refused() const noexcept {
    return refused_;
  }

  /// Events of another broker that have expired since they were there.
  uint64_t expired() const noexcept {
    return expired_;
  }

private:
  /// The body of a request, and where its lines come from.
  struct part {
    struct line {
      uint64_t number;
      size_t begin;
      size_t size;
    };

    std::string body;
    std::vector<line> lines;

    void add(uint64_t number, std::string_view event);
  };

  /// What has become of lines that were sent.
  struct outcome {
    status failed;
    uint64_t published = 0;
    uint64_t expired = 0;
    std::vector<std::pair<uint64_t, std::string>> refused; ///< number and reason
  };

  /// Sends lines until the broker has decided about each.
  outcome deliver(part rest) const;

  /// Takes note of what an answer says, and leaves those lines that have to be sent again.
  static void settle(part& rest, const std::string& answer, outcome& to);

  /// Waits for the answer to what is under way.
  status finish();

  http_client& http_;
  std::string target_;
  refusal_handler tell_;
  part next_;
  uint64_t published_ = 0;
  uint64_t refused_ = 0;
  uint64_t expired_ = 0;
  std::future<outcome> under_way_; // uses the client: the last to come, and the first to go
};

} // namespace tidings::client

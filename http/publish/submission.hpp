#pragma once

#include "http/exchange.hpp"
#include "http/publish/event_reader.hpp"

#include <memory>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

namespace tidings::http {

/// What an event takes of `limits.publish-bytes` beside its texts.
inline constexpr size_t bytes_around_event = 256;

/// Hands publications to the actors on behalf of a request; `listener` hears of the outcome. Fails
/// without having accepted anything: errc::shutting_down, errc::overloaded.
status submit(request_context& c, std::vector<publication> xs, bool atomic,
              std::weak_ptr<publish_listener> listener, uint64_t ticket);

/// Counts what became of a request.
void count_outcomes(statistics& stats, const publish_request& x);

/// Publishes something and answers once: with what became of it, or when that takes too long.
class awaiting_publish : public exchange, public publish_listener {
public:
  void on_published(const publish_ptr& x) final;

  void on_deadline(request_context& c) final;

protected:
  /// Hands publications to the actors.
  void send(request_context& c, std::vector<publication> xs, bool atomic);

  /// What to answer when the outcome is known.
  virtual response outcome(request_context& c, const publish_request& x) = 0;

  /// What to answer when nothing was accepted.
  virtual response refused(const failure& why) = 0;

  /// What to answer when `limits.publish-timeout` is over.
  virtual response late() = 0;

private:
  std::weak_ptr<request_context> context_;
  bool answered_ = false;
};

/// Publishes what a request holds as a whole: one event, or several that are stored together.
/// Derived classes say what that is.
class publish_exchange : public awaiting_publish {
public:
  void begin(request_context& c, request& x) override;

protected:
  using parsed_request = std::variant<std::vector<publication>, response>;

  /// What is to be published, or what to answer instead.
  virtual parsed_request parse(request_context& c, request& x) = 0;

  /// What the schema of a type is about: see `schema_set::check`.
  virtual std::string_view checked_member() const {
    return {};
  }

  static parsed_request one(result<publication> x);

  bool array_ = false; ///< whether the answer is one to an array

private:
  response outcome(request_context& c, const publish_request& x) override;

  response refused(const failure& why) override;

  response late() override;

  std::optional<response> check(request_context& c, const caller_ptr& who,
                                const std::vector<publication>& xs) const;
};

} // namespace tidings::http

#pragma once

#include <cstdint>
#include <functional>

namespace tidings::http {

/// Where the keys of identity providers come from, which may publish others at any time. Any thread
/// may use it.
class key_supply {
public:
  virtual ~key_supply() = default;

  /// Another number whenever there may be other keys.
  virtual uint64_t version() const noexcept = 0;

  /// For a token whose key is not known: has all keys fetched again as soon as that is permitted.
  /// @param version before the keys were looked at
  /// @param round 0 at first, then what the call before left there
  /// @param then called on any thread when it is worth another look
  /// @returns false if the keys have been fetched since the first call: there is no such key
  virtual bool await(uint64_t version, uint64_t& round, std::function<void()> then) = 0;

  /// Whether every provider gave its keys when it was asked last.
  virtual bool is_complete() const = 0;
};

} // namespace tidings::http

#pragma once

#include "tidings/config.hpp"
#include "tidings/result.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <string>

namespace tidings {

/// A running broker: builds everything in order, and takes it down in reverse.
class broker {
public:
  /// Starts a broker. When it returns, the broker serves.
  /// @param on_broken called on any thread once, if the store or an actor fails later:
  ///   stop and exit then
  static result<std::unique_ptr<broker>> start(config cfg,
                                               std::function<void(const failure&)> on_broken);

  virtual ~broker() = default;

  /// `http://127.0.0.1:7300`
  virtual std::string url() const = 0;

  /// Whether no way to sign in is configured.
  virtual bool is_open() const = 0;

  /// Takes over what can be changed while running. A failure changes nothing.
  /// @param cfg what was read; its failure is that of the reload
  virtual status reload(result<config> cfg) = 0;

  /// Calls `on_alive` about once per interval, on any thread, as long as events are taken and
  /// delivered, until the broker stops. To be called once.
  virtual void watch(std::chrono::nanoseconds interval, std::function<void()> on_alive) = 0;

  /// Refuses new work, finishes what was accepted, ends every stream with a notice, and stops.
  virtual void stop() = 0;
};

} // namespace tidings

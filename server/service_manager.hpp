#pragma once

#include "tidings/listen_address.hpp"

#include <chrono>
#include <string>
#include <vector>

namespace tidings {

/// Tells the service manager that started the process, such as systemd, what becomes of it: see
/// sd_notify(3). Says nothing if there is none. Thread-safe.
class service_manager {
public:
  /// Takes the manager's address and wishes from the environment.
  service_manager();

  /// The start, or a reload, is over.
  /// @param state one line for people
  void ready(const std::string& state) const;

  void reloading() const;

  void stopping() const;

  void alive() const;

  /// How often it has to hear `alive`, or it ends the process; 0: never.
  std::chrono::microseconds patience() const noexcept {
    return patience_;
  }

  /// The sockets that it has opened for the process: see sd_listen_fds(3). To be asked once.
  static std::vector<handed_socket> sockets();

private:
  void tell(const std::string& text) const;

  std::string address_;
  std::chrono::microseconds patience_{0};
};

} // namespace tidings

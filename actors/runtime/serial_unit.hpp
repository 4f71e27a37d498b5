#pragma once

#include <caf/execution_unit.hpp>

#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

namespace tidings {

class serial_unit;

/// A thread with time to spare: it runs the actors itself that it sends messages to, which saves
/// waking up another one for each step.
class lender {
public:
  /// That of the calling thread; nullptr: it has no time to spare.
  static lender* here() noexcept;

  /// To be called on this thread: call `x.help()` once when what it does now is done.
  virtual void help_soon(serial_unit& x) = 0;

  /// While it lives, what the calling thread sends is left to other threads.
  class pause {
  public:
    pause() noexcept {
      set_here(nullptr);
    }

    pause(const pause&) = delete;
    pause& operator=(const pause&) = delete;

    ~pause() {
      set_here(before_);
    }

  private:
    lender* before_ = here();
  };

protected:
  ~lender() = default;

  /// From now on `here` says so on the calling thread.
  static void set_here(lender* x) noexcept;
};

/// Runs pinned actors one after the other: on a thread of its own, or on that of a lender. What one
/// of them leaves behind the next one sees, wherever it runs.
class serial_unit : public caf::execution_unit {
public:
  /// @param name of its thread, for people; at most 15 characters
  /// @param takes_help whether lenders may run its actors
  serial_unit(caf::actor_system& sys, const char* name, bool takes_help);

  /// All its actors must have ended, and all lenders.
  ~serial_unit() override;

  /// Thread-safe.
  void exec_later(caf::resumable* job) override;

  /// Runs some of what is waiting on the calling thread.
  void help();

  /// Whether nothing runs and nothing waits.
  bool is_at_rest() {
    lock guard{mutex_};
    return !runs_ && inbox_.empty();
  }

  // -- for the actor that runs

  /// Whether it runs on the unit's own thread, where it may wait for a disk.
  bool is_at_home() const noexcept {
    return runs_at_home_;
  }

  /// Whatever comes after this message is for the unit's own thread.
  void go_home() noexcept {
    is_wanted_at_home_ = true;
  }

private:
  using lock = std::unique_lock<std::mutex>;

  void run_at_home(const char* name);
  void run_next(lock& guard, size_t messages);

  const bool takes_help_;
  std::mutex mutex_;
  std::condition_variable wake_;
  std::deque<caf::resumable*> inbox_; // guarded by mutex_, as is what follows
  bool runs_ = false;                 // on any thread
  bool stops_ = false;
  bool runs_at_home_ = false;      // belongs to the one who runs, as does what follows
  bool is_wanted_at_home_ = false; // until the inbox is empty
  std::thread thread_;
};

} // namespace tidings

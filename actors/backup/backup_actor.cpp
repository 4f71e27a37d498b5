#include "actors/backup/backup_actor.hpp"

#include "actors/caf_failure.hpp"
#include "actors/runtime/indispensable.hpp"
#include "logging/logger.hpp"

#include <caf/all.hpp>

#include <chrono>
#include <random>
#include <utility>

namespace tidings {

namespace {

using std::chrono::steady_clock;

constexpr auto check_interval = std::chrono::seconds{1};

class backup_state {
public:
  static inline const char* name = "tidings.backups";

  explicit backup_state(backup_actor::pointer self) : self_(self) {
    // nop
  }

  backup_actor::behavior_type make_behavior(std::shared_ptr<backup_source> source,
                                            milliseconds timeout) {
    source_ = std::move(source);
    timeout_ = timeout;
    return {
      [this](caf::open_atom) { return hold(); },
      [this](const backup_piece& x) { return read(x); },
      [this](caf::close_atom, uint64_t id) {
        auto is_held = id_ != 0 && id == id_;
        if (is_held)
          let_go("all is copied, or nothing is wanted any more");
        return is_held;
      },
      [this](caf::tick_atom) {
        is_watched_ = false;
        if (id_ != 0 && steady_clock::now() - asked_at_ >= timeout_)
          let_go("nobody has asked for them for a while");
        if (id_ != 0)
          watch();
      },
    };
  }

private:
  caf::result<backup_listing> hold() {
    if (id_ != 0)
      return to_caf({errc::overloaded, "another backup is under way; try again when it is done"});
    auto files = source_->hold();
    if (!files)
      return to_caf(files.error());
    id_ = std::uniform_int_distribution<uint64_t>{1}(random_);
    logger::info("a backup begins files={}", files->size());
    asked_at_ = steady_clock::now();
    watch();
    return backup_listing{id_, std::move(*files)};
  }

  caf::result<std::string> read(const backup_piece& x) {
    if (id_ == 0 || x.id != id_)
      return to_caf({errc::not_found, "this backup is not held any more: begin again"});
    auto piece = source_->read(x.name, x.offset, backup_piece_bytes);
    asked_at_ = steady_clock::now();
    if (!piece)
      return to_caf(piece.error());
    return std::move(*piece);
  }

  void let_go(const char* why) {
    source_->let_go();
    id_ = 0;
    logger::info("the files of a backup are not held any more: {}", why);
  }

  void watch() {
    if (!std::exchange(is_watched_, true))
      self_->delayed_send(backup_actor{self_}, check_interval, caf::tick_atom_v);
  }

  backup_actor::pointer self_;
  std::shared_ptr<backup_source> source_;
  milliseconds timeout_{};
  uint64_t id_ = 0; // of the one that is held; 0: none
  steady_clock::time_point asked_at_;
  bool is_watched_ = false;
  std::random_device random_;
};

backup_actor::behavior_type backups(backup_actor::stateful_pointer<backup_state> self,
                                    std::shared_ptr<backup_source> source, milliseconds timeout) {
  be_indispensable(self);
  return self->state.make_behavior(std::move(source), timeout);
}

} // namespace

backup_actor spawn_backups(caf::actor_system& sys, std::shared_ptr<backup_source> source,
                           milliseconds timeout) {
  return sys.spawn<caf::detached>(backups, std::move(source), timeout);
}

} // namespace tidings

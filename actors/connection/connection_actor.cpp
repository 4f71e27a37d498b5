#include "actors/connection/connection_actor.hpp"

#include "actors/caf_failure.hpp"
#include "actors/runtime/indispensable.hpp"
#include "actors/runtime/pinned.hpp"
#include "actors/shard/shard.hpp"
#include "logging/logger.hpp"
#include "tidings/text.hpp"

#include <caf/all.hpp>

#include <chrono>

namespace tidings {

namespace {

class connection : public pinned<connection_actor::base>, public stream::owner {
public:
  connection(caf::actor_config& cfg, caf::execution_unit* unit, shard* home, reader_actor reader,
             uint64_t id, stream_request what, std::shared_ptr<byte_sink> sink)
    : pinned(cfg, unit),
      reader_(std::move(reader)),
      stream_(std::make_unique<stream>(*home, *this, id, std::move(what), std::move(sink))) {
    // nop
  }

  const char* name() const override {
    return "tidings.connection";
  }

  behavior_type make_behavior() override {
    set_exception_handler([this](std::exception_ptr& x) { // of this stream alone
      auto why = to_exit_reason(x);
      logger::error("a stream failed {} err=\"{}\"", description(), to_text(why));
      return why;
    });
    if (!stream_->has_ended() && logger::is_on(logger::level::debug)) // else it has no topics
      logger::debug("stream opened {}", description());
    stream_->start();
    return {
      [this](caf::close_atom, end_reason) { quit(); },
    };
  }

  void on_exit() override {
    stream_.reset();
    reader_ = nullptr;
  }

  // -- stream::owner

  void read(replay_request x) override {
    request(reader_, no_timeout, std::move(x))
      .then([this](const replay_chunk_ptr& chunk) { stream_->on_chunk(*chunk); },
            [this](const caf::error& err) {
              if (stream_->has_ended())
                return; // meanwhile: it has no subscription any more
              auto why = from_caf(err);
              logger::warn("replay failed {} err={} detail=\"{}\"", description(),
                           to_string(why.code), why.detail);
              stream_->on_read_failed(why);
            });
  }

  void ended(end_reason why) override {
    log_end(why);
    caf::anon_send(connection_actor{this}, caf::close_atom_v, why);
  }

private:
  /// Who the stream is, for logs.
  logger::line description() const {
    auto x = stream_->info();
    return logger::compose("conn={:016x} user=\"{}\" topics=\"{}\" types=\"{}\" address={}", x.id,
                           for_log(x.user), for_log(x.topics), for_log(x.types), x.address);
  }

  /// Clients come and go; what the broker ends is worth a look.
  void log_end(end_reason why) const {
    auto level = why == end_reason::closed || why == end_reason::slow_reader ? logger::level::info
                                                                             : logger::level::debug;
    if (!logger::is_on(level))
      return;
    auto x = stream_->info();
    logger::log(level, "stream ended {} reason={} seconds={} events={} bytes={} dropped={}",
                description(), to_string(why), (stream_->age_ms() + 500) / 1000, x.events, x.bytes,
                x.dropped);
  }

  reader_actor reader_;
  std::unique_ptr<stream> stream_;
};

} // namespace

connection_actor spawn_connection(caf::actor_system& sys, caf::execution_unit* unit, shard& home,
                                  reader_actor reader, uint64_t id, stream_request what,
                                  std::shared_ptr<byte_sink> sink) {
  return sys.spawn<connection>(unit, &home, std::move(reader), id, std::move(what),
                               std::move(sink));
}

} // namespace tidings

#include "actors/views/node_numbers.hpp"

namespace tidings {

node_numbers read_numbers(const statistics& x, const store_statistics& store) {
  node_numbers y;
  y.counts = {{"connected_clients", value(x.streams_open)},
              {"active_topics", value(x.subscribed_topics)},
              {"dropped_messages", value(x.dropped)},
              {"connections", value(x.connections_open)},
              {"published", value(x.published)},
              {"duplicates", value(x.duplicates)},
              {"refused", value(x.refused)},
              {"delivered", value(x.delivered)},
              {"replayed", value(x.replayed)},
              {"gaps", value(x.gaps)},
              {"resumes", value(x.resumes)},
              {"commits", value(x.commits)},
              {"topics_in_memory", value(x.topic_actors)},
              {"connections_refused", value(x.connections_refused)},
              {"slow_readers", value(x.streams_ended_slow_reader)},
              {"resumes_incomplete", value(x.resumes_unknown)},
              {"reloads_failed", value(x.reloads_failed)},
              {"key_fetches_failed", value(x.key_fetches_failed)}};
  y.sizes = {{"last_position", to_integer(store.last)},
             {"store_bytes", store.disk_bytes},
             {"free_bytes", store.free_bytes},
             {"clock_ahead", store.clock_is_ahead ? 1U : 0U},
             {"store_damaged", store.is_damaged ? 1U : 0U},
             {"erasures_overdue", store.overdue_erasures},
             {"certificate_end", value(x.certificate_end)}};
  return y;
}

} // namespace tidings

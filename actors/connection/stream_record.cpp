#include "actors/connection/stream_record.hpp"

#include <algorithm>

namespace tidings {

connection_info to_info(const stream_record& x) {
  connection_info y;
  y.id = x.id;
  y.address = x.address;
  y.user = x.user;
  y.topics = x.who->key();
  y.topics.resize(std::min(y.topics.find('\n'), y.topics.size())); // without the rights
  for (auto& type : x.who->types())
    y.types += (y.types.empty() ? "" : ",") + type;
  y.since_ms = x.since_ms;
  y.position = x.position;
  y.events = x.events;
  y.bytes = x.bytes;
  y.dropped = x.dropped;
  y.who = x.who;
  y.began = x.began;
  if (x.ended_ms != 0) {
    y.state = "ended";
    y.ended_ms = x.ended_ms;
    y.reason = to_string(x.why);
  }
  return y;
}

} // namespace tidings

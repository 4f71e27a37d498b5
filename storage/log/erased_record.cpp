#include "storage/log/erased_record.hpp"

#include "storage/log/entry_presenter.hpp"

namespace tidings::storage {

std::string body_without(const decoded_entry& x, uint64_t node, uint32_t topics) {
  record copy;
  copy.node = node;
  copy.origin = x.origin;
  copy.time_ms = x.time_ms;
  copy.content = to_event(x);
  copy.content.topics.clear();
  for (size_t i = 0; i < x.topic_count; ++i)
    if (((topics >> i) & 1) == 0)
      copy.content.topics.emplace_back(x.topics[i]);
  std::string body;
  append_body(body, copy, {x.follows, x.key, x.fingerprint}, 0);
  set_unchained(body);
  return body;
}

void encode_erased(std::string& out, const decoded_entry& x, uint32_t nameless, int64_t now_ms) {
  auto stub = x;
  stub.released = 0;
  stub.topic_count = 0;
  for (size_t i = 0; i < x.topic_count; ++i)
    if (((nameless >> i) & 1) == 0)
      stub.topics[stub.topic_count++] = x.topics[i];
  if (stub.topic_count == 0) // without any, everybody would be told
    stub.topics[stub.topic_count++] = hidden_topic;
  if (x.form == entry_form::record)
    encode_stub(out, entry_form::evicted, now_ms, stub);
  else
    encode_stub(out, x.form, x.expires_at_ms, stub);
}

} // namespace tidings::storage

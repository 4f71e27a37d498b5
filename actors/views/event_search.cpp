#include "actors/views/event_search.hpp"

#include "tidings/cursor.hpp"
#include "tidings/publication.hpp"

#include <algorithm>

namespace tidings {

namespace {

std::optional<lsn> place_of_id(const event_store& store, std::string_view id, int64_t now_ms) {
  if (auto event = event_id::parse(id))
    return place_of_event(store, *event, now_ms);
  auto at = cursor::parse(id);
  if (!at)
    return std::nullopt;
  auto found = store.resolve(*at, subscription{});
  if (!found || found->after == lsn{})
    return std::nullopt;
  auto here = store.cursor_at(found->after);
  return here.covers(*at) && at->covers(here) ? std::optional{found->after} : std::nullopt;
}

/// Notes what is at one place.
class tracer : public record_visitor {
public:
  bool on_record(const record_view& x) override {
    found.time_ms = x.time_ms;
    found.topics.assign(x.topics.begin(), x.topics.end());
    found.type = x.type;
    return true;
  }

  void on_missing(const missing_record& x) override {
    found.time_ms = x.time_ms;
    found.topics.assign(x.topics.begin(), x.topics.end());
    found.gone = x.reason;
    found.gone_ms = x.gone_ms;
  }

  event_trace found;
};

} // namespace

std::optional<lsn> place_of_event(const event_store& store, const event_id& id, int64_t now_ms) {
  if (auto found = store.find(id))
    return found;
  auto imported = store.find_key(key_of_imported(id), now_ms);
  return imported && *imported ? std::optional{(*imported)->position} : std::nullopt;
}

event_trace find_event(const event_store& store, std::string_view id, int64_t now_ms) {
  auto place = place_of_id(store, id, now_ms);
  auto name = place ? store.id_at(*place) : std::nullopt;
  if (!name)
    return {};
  const subscription everything{};
  read_request what;
  what.who = &everything;
  what.after = lsn{to_integer(*place) - 1};
  what.until = *place;
  what.now_ms = now_ms;
  tracer to;
  if (!store.read(what, to) || to.found.topics.empty())
    return {}; // it is forgotten, or cannot be read
  to.found.id = name->to_string(store.is_member());
  to.found.position = *place;
  return std::move(to.found);
}

} // namespace tidings

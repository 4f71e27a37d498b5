#include "actors/storage/erasure_planning.hpp"

#include "actors/views/event_search.hpp"

namespace tidings {

result<erasure_plan> plan_erasure(const event_store& store, const erasure_order& x,
                                  int64_t now_ms) {
  auto keeper = dynamic_cast<const erasure_keeper*>(&store);
  if (!keeper)
    return failure{errc::not_implemented, "this store erases nothing"};
  erasure_plan plan;
  std::vector<std::string> topics;
  auto place = lsn{};
  if (x.what == erasure_kind::event) {
    auto found = find_event(store, x.name, now_ms);
    auto id = event_id::parse(x.name);
    plan.event = found.id.empty() ? x.name : found.id;
    plan.topics = std::move(found.topics);
    place = found.position;
    if (place == lsn{} && id) // an item that its users have dismissed is shown to nobody
      place = place_of_event(store, *id, now_ms).value_or(lsn{});
    if (place == lsn{})
      return failure{errc::not_found, "there is no such event"};
  } else if (x.what == erasure_kind::topic) {
    topics = plan.topics = {x.name};
  } else {
    topics = {user_topic(x.name), mailbox_topic(x.name)};
    plan.topics = {topics.front()};
  }
  auto what = keeper->make_erasure(x.what, topics, place);
  if (!what)
    return what.error();
  plan.what = std::move(*what);
  return plan;
}

} // namespace tidings

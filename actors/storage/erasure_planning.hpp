#pragma once

#include "tidings/erasure.hpp"
#include "tidings/event_store.hpp"

namespace tidings {

/// What an order means to this store. Fails with errc::not_found if there is no such event.
result<erasure_plan> plan_erasure(const event_store& store, const erasure_order& x, int64_t now_ms);

} // namespace tidings

#include "actors/runtime/indispensable.hpp"

#include "logging/logger.hpp"

#include <caf/all.hpp>

#include <string>

namespace tidings {

bool is_in_order(const caf::error& why) {
  return !why || why.category() == caf::make_error(caf::exit_reason::kill).category();
}

caf::error to_exit_reason(const std::exception_ptr& x) {
  std::string text;
  try {
    std::rethrow_exception(x);
  } catch (const std::exception& known) {
    text = known.what();
  } catch (...) {
    text = "an unknown exception";
  }
  return caf::make_error(caf::sec::runtime_error, std::move(text));
}

std::string to_text(const caf::error& why) {
  auto& context = why.context();
  return context.match_elements<std::string>() ? context.get_as<std::string>(0) : to_string(why);
}

void report_failure(const caf::actor_system& sys, const std::string& who, const std::string& why) {
  failure x{errc::internal_error, who + " failed: " + why};
  auto listener = dynamic_cast<const failure_listener*>(&sys.config());
  if (listener && listener->on_part_failed)
    listener->on_part_failed(x);
  else
    logger::error("{}", x.detail);
}

void be_indispensable(caf::scheduled_actor* self) {
  self->set_exception_handler([](std::exception_ptr& x) { return to_exit_reason(x); });
  self->attach_functor([&sys = self->system(), name = self->name()](const caf::error& why) {
    if (!is_in_order(why))
      report_failure(sys, std::string{"the actor "} + name, to_text(why));
  });
}

} // namespace tidings

#include "identity/role_book.hpp"

#include "identity/openssl.hpp"
#include "tidings/text.hpp"

namespace tidings {

result<role_book> role_book::make(const auth_config& x) {
  role_book made;
  if (x.roles.empty())
    return made;
  made.claim_ = x.rights_claim;
  std::string all = x.rights_claim;
  for (auto& from : x.roles) {
    auto publish = topic_rights::parse(from.publish);
    auto subscribe = topic_rights::parse(from.subscribe);
    if (!publish || !subscribe)
      return failure{errc::invalid_configuration,
                     "[[auth.role]] \"" + for_log(from.name)
                       + "\": " + (publish ? subscribe : publish).error().detail};
    all += '\n' + from.name + '\n' + publish->key() + '\n' + subscribe->key()
           + (from.admin ? "\nadmin" : "\n");
    made.roles_[from.name] = {*std::move(publish), *std::move(subscribe), from.admin};
  }
  made.mark_ = openssl::mark_of(all);
  return made;
}

bool role_book::grant(const std::vector<std::string>& names, caller& to) const {
  auto known = false;
  for (auto& name : names) {
    auto role = roles_.find(name);
    if (role == roles_.end())
      continue;
    known = true;
    to.publish.add(role->second.publish);
    to.subscribe.add(role->second.subscribe);
    to.admin = to.admin || role->second.admin;
  }
  to.has_role = known;
  return known;
}

} // namespace tidings

#pragma once

#include "setting_table.hpp"

#include <span>
#include <string_view>
#include <vector>

namespace tidings {

/// What a table has to name, and what to say if it does not.
struct required_setting {
  std::string_view name;
  std::string_view complaint;
};

/// Tables that a file can have any number of, such as `[[topic]]`: all that reading, printing and
/// describing them takes.
template <class Owner>
struct table_array {
  std::string_view name;    ///< `auth.key`
  std::string_view meaning; ///< of several, for messages: `keys for tokens`
  std::span<const setting<Owner>> settings;
  std::span<const required_setting> required;
  std::vector<Owner>& (*of)(config&);
  Owner (*make)(); ///< one that names nothing yet
  std::string_view introduction;
  std::string_view example;
};

/// In the order of the documentation.
extern const table_array<tls_host> tls_host_tables;
extern const table_array<auth_key> auth_key_tables;
extern const table_array<auth_api_key> api_key_tables;
extern const table_array<auth_role> role_tables;
extern const table_array<profile_rule> profile_tables;
extern const table_array<schema_rule> schema_tables;
extern const table_array<topic_rule> topic_tables;

/// Calls `f` with each of them.
template <class F>
void for_each_table_array(F&& f) {
  f(tls_host_tables);
  f(auth_key_tables);
  f(api_key_tables);
  f(role_tables);
  f(profile_tables);
  f(schema_tables);
  f(topic_tables);
}

} // namespace tidings

#include "tidings/config_loader.hpp"

#include "config_draft.hpp"
#include "config_file.hpp"
#include "config_problem.hpp"
#include "near_miss.hpp"
#include "setting_table.hpp"
#include "table_arrays.hpp"
#include "tidings/text.hpp"
#include "tidings/text_file.hpp"

#include <algorithm>

namespace tidings {

namespace {

bool is_in_quotes(std::string_view x) {
  return x.size() > 1 && x.front() == x.back() && (x.front() == '"' || x.front() == '\'');
}

/// Whether somebody else's quotes or brackets are part of a value: Docker hands over the lines of
/// an env file as they are, and no shell has taken the quotes away.
bool is_wrapped(value_kind kind, std::string_view x) {
  if (kind != value_kind::list)
    return is_in_quotes(x);
  auto items = split_list(x);
  return is_in_quotes(x) || (x.starts_with('[') && x.ends_with(']'))
         || std::any_of(items.begin(), items.end(), is_in_quotes);
}

void set(config_draft& to, const setting<config>& what, std::string_view text,
         const std::string& where) {
  std::string key{what.key};
  text = trim(text);
  if (is_wrapped(what.field.kind, text)) {
    to.unusable.insert(key);
    to.complain(where, key + " begins and ends with "
                         + (text.starts_with('[') ? "brackets" : "quotes")
                         + ", which would be part of the value here: leave them out"
                         + (what.field.kind == value_kind::list
                              ? ", and write the items with commas between them"
                              : ""));
  } else if (what.field.read(text, to.values)) {
    to.sources[key] = where;
  } else {
    to.unusable.insert(key);
    to.complain(where, bad_value(key, what, '"' + for_log(text) + '"'));
  }
}

// -- environment ---------------------------------------------------------------------------------

constexpr std::string_view file_suffix = "_FILE";

/// Kubernetes and Docker put variables such as TIDINGS_PORT=tcp://10.0.0.1:7300 beside a service
/// that is called tidings. They are not meant for us.
bool is_service_link(std::string_view name, std::string_view value) {
  auto port = name.find("_PORT_");
  return name.ends_with("_SERVICE_HOST") || name.find("_SERVICE_PORT") != std::string_view::npos
         || (name.ends_with("_PORT") && value.find("://") != std::string_view::npos)
         || (port != std::string_view::npos && port + 6 < name.size() && name[port + 6] >= '0'
             && name[port + 6] <= '9');
}

const setting<config>* find_by_environment(std::string_view name) {
  auto table = settings();
  auto i = std::find_if(table.begin(), table.end(),
                        [name](auto& x) { return environment_name(x.key) == name; });
  return i == table.end() ? nullptr : &*i;
}

/// Compose files and charts hand over a variable without a value where somebody set none. Of a text
/// or a list that is a value.
bool is_unset(const setting<config>& what, std::string_view value) {
  auto kind = what.field.kind;
  auto may_be_empty = (kind == value_kind::text && what.field.choices.empty())
                      || kind == value_kind::secret || kind == value_kind::list;
  return !may_be_empty && trim(value).empty();
}

void read_variable_file(const std::string& name, const std::string& path,
                        const setting<config>& what, config_draft& to) {
  auto content = read_text_file(path);
  if (!content) {
    to.unusable.emplace(what.key);
    to.complain(name, for_log(path) + ' ' + content.error().detail);
    return;
  }
  if (trim(*content).empty()) {
    to.unusable.emplace(what.key);
    to.complain(name, for_log(path) + " is empty");
    return;
  }
  set(to, what, *content, name);
}

/// What somebody may have meant who set a variable that is no setting; empty: hardly a setting.
std::string slip_of(std::string_view name) {
  constexpr std::string_view prefix = "TIDINGS_"; // which all have: it makes nothing alike
  std::vector<std::string> names;
  std::vector<std::string> ends;
  for (auto& x : settings()) {
    names.push_back(environment_name(x.key));
    ends.push_back(names.back().substr(prefix.size()));
  }
  if (!did_you_mean(name.substr(std::min(prefix.size(), name.size())), ends).empty())
    return did_you_mean(name, names);
  for (auto& x : settings())
    if (name.starts_with(environment_name(section_of(x.key)) + '_'))
      return "; `tidings config` lists those of [" + std::string{section_of(x.key)} + ']';
  return {};
}

void read_variable(const std::string& name, const std::string& value,
                   const std::map<std::string, std::string>& all, config_draft& to) {
  if (auto what = find_by_environment(name))
    return is_unset(*what, value) ? void() : set(to, *what, value, name);
  std::string_view base = name;
  if (base.ends_with(file_suffix))
    base.remove_suffix(file_suffix.size());
  auto what = find_by_environment(base);
  if (what && trim(value).empty())
    return;
  auto twin = all.find(std::string{base});
  if (what && twin != all.end() && !trim(twin->second).empty())
    to.complain(name, std::string{base} + " is set too: remove one of the two");
  else if (what)
    read_variable_file(name, std::string{trim(value)}, *what, to);
  else if (auto slip = slip_of(name); !slip.empty() && !is_service_link(name, value))
    to.complain(for_log(name), "there is no such setting" + slip);
}

// -- command line --------------------------------------------------------------------------------

void read_assignment(std::string_view assignment, config_draft& to) {
  static const std::string where = "command line";
  auto equals = assignment.find('=');
  auto key = assignment.substr(0, equals);
  if (equals == std::string_view::npos)
    to.complain(where, '"' + for_log(assignment) + "\" is not SECTION.KEY=VALUE");
  else if (auto what = find_setting(key))
    set(to, *what, assignment.substr(equals + 1), where);
  else
    to.complain(where,
                "there is no setting " + for_log(key) + did_you_mean(key, keys_of(settings())));
}

// -- the whole -----------------------------------------------------------------------------------

/// Rules across settings, without what only follows from a value that could not be used.
void check(config_draft& x) {
  for (auto& problem : find_problems(x.values)) {
    auto& keys = problem.keys;
    if (std::any_of(keys.begin(), keys.end(), [&x](auto& key) { return x.unusable.count(key); }))
      continue;
    auto source =
      std::find_if(keys.begin(), keys.end(), [&x](auto& key) { return x.sources.count(key); });
    if (source != keys.end())
      x.complain(x.sources[*source], problem.text);
    else
      x.problems.push_back(problem.text);
  }
}

template <class Owner>
setting_description describe_one(const setting<Owner>& what, const Owner& x) {
  return {std::string{what.key},
          {},
          type_name(what.field.kind, what.field.choices),
          what.field.write(x),
          std::string{what.help},
          what.change == on_reload::apply};
}

template <class Owner>
std::vector<setting_description> describe_all(std::span<const setting<Owner>> table,
                                              const Owner& x) {
  std::vector<setting_description> all;
  for (auto& what : table)
    all.push_back(describe_one(what, x));
  return all;
}

} // namespace

config_draft draft_config(const config_sources& from) {
  config_draft x;
  if (from.file)
    read_config_file(*from.file, x);
  for (auto& [name, value] : from.environment)
    read_variable(name, value, from.environment, x);
  for (auto& assignment : from.assignments)
    read_assignment(assignment, x);
  if (x.complete)
    check(x);
  return x;
}

std::vector<std::string> unused_variables(const config_sources& from) {
  std::vector<std::string> names;
  for (auto& [name, value] : from.environment) {
    std::string_view base = name;
    if (base.ends_with(file_suffix))
      base.remove_suffix(file_suffix.size());
    if (!find_by_environment(name) && !find_by_environment(base) && !is_service_link(name, value)
        && slip_of(name).empty())
      names.push_back(name);
  }
  return names;
}

failure to_failure(const config_draft& x) {
  std::string all;
  for (auto& problem : x.problems)
    all += (all.empty() ? "" : "\n") + problem;
  return {errc::invalid_configuration, std::move(all)};
}

result<config> load_config(const config_sources& from) {
  auto draft = draft_config(from);
  if (!draft.problems.empty())
    return to_failure(draft);
  return std::move(draft.values);
}

std::vector<setting_description> describe(const config& x) {
  auto all = describe_all(settings(), x);
  for (auto& what : all)
    what.environment = environment_name(what.key);
  return all;
}

std::map<std::string, std::vector<setting_description>> describe_tables() {
  std::map<std::string, std::vector<setting_description>> all;
  for_each_table_array([&all](auto& array) {
    auto& settings = all[std::string{array.name}] = describe_all(array.settings, array.make());
    for (auto& what : settings)
      for (auto& required : array.required)
        if (what.key == required.name)
          what.value.clear();
  });
  return all;
}

std::vector<std::string> needs_restart(const config& before, const config& after) {
  std::vector<std::string> keys;
  for (auto& what : settings())
    if (what.change == on_reload::restart && what.field.write(before) != what.field.write(after))
      keys.emplace_back(what.key);
  // New certificates are a reload; a socket that speaks TLS or not is a new socket.
  if (before.tls.enabled() != after.tls.enabled())
    keys.emplace_back("tls.certificate");
  return keys;
}

} // namespace tidings

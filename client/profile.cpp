#include "client/profile.hpp"

#include "tidings/text.hpp"
#include "tidings/text_file.hpp"

#include <toml++/toml.h>

#include <sys/stat.h>

namespace tidings::client {

namespace {

std::string path_of(const std::string& folder, const std::string& name) {
  return folder + '/' + name + ".toml";
}

/// Whether somebody other than the owner may read it.
bool is_open_to_others(const std::string& path) {
  struct stat about {};
  return ::stat(path.c_str(), &about) == 0 && (about.st_mode & (S_IRGRP | S_IROTH)) != 0;
}

failure bad_profile(const std::string& path, const std::string& why) {
  return {errc::invalid_configuration, path + ' ' + why};
}

} // namespace

bool has_profile(const std::string& folder, const std::string& name) {
  struct stat about {};
  return !folder.empty() && ::stat(path_of(folder, name).c_str(), &about) == 0;
}

result<broker_access> read_profile(const std::string& folder, const std::string& name) {
  if (folder.empty())
    return failure{errc::invalid_configuration, "there is no home directory with profiles"};
  if (name.find('/') != name.npos)
    return failure{errc::invalid_configuration,
                   "--profile takes the name of a file in " + folder + ", without .toml"};
  auto path = path_of(folder, name);
  auto text = read_text_file(path);
  if (!text)
    return bad_profile(path, text.error().detail);
  broker_access x;
  try {
    for (auto&& [key, value] : toml::parse(*text)) {
      auto* to = key.str() == "url"         ? &x.url
                 : key.str() == "token"     ? &x.token
                 : key.str() == "authority" ? &x.authority
                                            : nullptr;
      if (!to)
        return bad_profile(path, "has an unknown name, " + in_quotes(key.str())
                                   + ": url, token and authority are known");
      if (!value.is_string())
        return bad_profile(path, "must have a text in quotes for " + std::string{key.str()});
      *to = value.as_string()->get();
    }
  } catch (const toml::parse_error& why) {
    return bad_profile(path, "line " + std::to_string(why.source().begin.line) + ": "
                               + std::string{why.description()});
  }
  if (!x.token.empty() && is_open_to_others(path))
    return bad_profile(path, "holds a token and can be read by others: chmod 600 " + path);
  return x;
}

} // namespace tidings::client

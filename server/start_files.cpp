#include "server/start_files.hpp"

#include "cluster/tls_channel.hpp"
#include "tidings/text.hpp"
#include "tidings/text_file.hpp"

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <unistd.h>

namespace tidings {

namespace {

result<std::string> read_cluster_secret(const cluster_config& x) {
  if (x.secret_file.empty())
    return x.secret;
  constexpr size_t bytes_min = 32;
  auto refuse = [&x](const std::string& why) {
    return failure{errc::invalid_configuration,
                   "cluster.secret-file: " + for_log(x.secret_file) + ' ' + why};
  };
  auto text = read_text_file(x.secret_file);
  if (!text)
    return refuse(text.error().detail);
  std::string secret{trim(*text)};
  if (secret.size() < bytes_min)
    return refuse("holds less than " + std::to_string(bytes_min) + " bytes");
  return secret;
}

/// Whether the store can be there. What does not exist is made at the start.
status check_directory(const std::string& path) {
  namespace fs = std::filesystem;
  auto refuse = [&path](const std::string& why) {
    return failure{errc::invalid_configuration, "storage.directory: " + for_log(path) + ' ' + why};
  };
  std::error_code ec;
  auto at = fs::absolute(path, ec);
  while (!ec && !fs::exists(at, ec) && at.has_relative_path())
    at = at.parent_path();
  if (ec)
    return refuse("cannot be used: " + ec.message());
  if (!fs::is_directory(at, ec))
    return refuse("cannot be used: " + for_log(at.string()) + " is not a directory");
  if (access(at.c_str(), W_OK | X_OK) != 0)
    return refuse("cannot be written to: " + for_log(at.string()) + ": "
                  + std::generic_category().message(errno));
  return std::nullopt;
}

} // namespace

result<start_files> read_start_files(const config& x, std::shared_ptr<const revocations> revoked) {
  start_files files;
  std::string problems;
  auto complain = [&problems](const failure& why) {
    problems += (problems.empty() ? "" : "\n") + why.detail;
  };
  auto take = [&complain](auto& to, auto from) {
    if (from)
      to = *std::move(from);
    else
      complain(from.error());
  };
  take(files.gate, authenticator::make(x.auth, std::move(revoked)));
  take(files.schemas, schema_set::load(x.schema));
  if (x.tls.enabled())
    take(files.tls, http::tls_context::make(x.tls));
  if (x.cluster.enabled()) {
    take(files.cluster_secret, read_cluster_secret(x.cluster));
    std::shared_ptr<const cluster::tls_identity> member;
    if (!x.cluster.certificate.empty())
      take(member, cluster::tls_identity::load(
                     {x.cluster.certificate, x.cluster.key, x.cluster.authority}));
  }
  if (auto why = check_directory(x.storage.directory))
    complain(*why);
  if (!problems.empty())
    return failure{errc::invalid_configuration, std::move(problems)};
  return files;
}

} // namespace tidings

#include "http/tls_context.hpp"

#include "cluster/tls_files.hpp"
#include "tidings/units.hpp"

#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>
#include <limits>

namespace tidings::http {

namespace ssl = boost::asio::ssl;

namespace {

/// Certificates are renewed weeks before their end: who has less left has a problem.
constexpr int64_t warn_days = 14;

int64_t end_of(const X509* x) {
  tm end{};
  ASN1_TIME_to_tm(X509_get0_notAfter(x), &end);
  return timegm(&end);
}

/// When the first certificate of a chain ends.
int64_t end_of_chain(const ssl::context& x) {
  // Reads only, but neither Asio nor OpenSSL says so.
  auto* tls = const_cast<ssl::context&>(x).native_handle();
  auto first = end_of(SSL_CTX_get0_certificate(tls));
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_ctrl(tls, SSL_CTRL_GET_CHAIN_CERTS, 0, static_cast<void*>(&chain));
  for (int i = 0; i < sk_X509_num(chain); ++i)
    first = std::min(first, end_of(sk_X509_value(chain, i)));
  return first;
}

/// HTTP/2 for who knows it. Who names neither is served HTTP/1.1, too.
int choose_protocol(SSL*, const unsigned char** chosen, unsigned char* size,
                    const unsigned char* offered, unsigned offered_size, void*) {
  static constexpr unsigned char known[] = "\x02h2\x08http/1.1";
  unsigned char* found = nullptr;
  if (SSL_select_next_proto(&found, size, known, sizeof known - 1, offered, offered_size)
      != OPENSSL_NPN_NEGOTIATED)
    return SSL_TLSEXT_ERR_NOACK;
  *chosen = found;
  return SSL_TLSEXT_ERR_OK;
}

} // namespace

result<std::shared_ptr<tls_context>> tls_context::make(const tls_config& cfg) {
  auto all = std::make_shared<tls_context>();
  std::string problems;
  auto take = [&](std::string section, const std::string& certificate, const std::string& key) {
    if (auto why = all->add(std::move(section), certificate, key))
      problems += (problems.empty() ? "" : "\n") + why->detail;
  };
  if (!cfg.certificate.empty())
    take("tls", cfg.certificate, cfg.key);
  for (size_t i = 0; i < cfg.hosts.size(); ++i)
    take("tls.host[" + std::to_string(i + 1) + ']', cfg.hosts[i].certificate, cfg.hosts[i].key);
  if (!problems.empty())
    return failure{errc::invalid_configuration, std::move(problems)};
  auto* first = all->first().native_handle();
  SSL_CTX_set_tlsext_servername_callback(first, &tls_context::choose_certificate);
  SSL_CTX_set_tlsext_servername_arg(first, all.get());
  return all;
}

status tls_context::add(std::string section, const std::string& certificate,
                        const std::string& key) {
  entries_.push_back({section + ".certificate", ssl::context{ssl::context::tls_server}});
  auto* tls = entries_.back().context.native_handle();
  SSL_CTX_set_min_proto_version(tls, TLS1_2_VERSION);
  SSL_CTX_set_options(tls, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
  SSL_CTX_set_alpn_select_cb(tls, choose_protocol, nullptr);
  // Idle streams are many: let them give their buffers back.
  SSL_CTX_set_mode(tls, SSL_MODE_RELEASE_BUFFERS);
  return cluster::use_certificate(*tls, section, certificate, key);
}

int tls_context::choose_certificate(SSL* connection, int*, void* self) {
  auto* name = SSL_get_servername(connection, TLSEXT_NAMETYPE_host_name);
  if (name == nullptr)
    return SSL_TLSEXT_ERR_OK;
  for (auto& x : static_cast<tls_context*>(self)->entries_) {
    auto* tls = x.context.native_handle();
    if (X509_check_host(SSL_CTX_get0_certificate(tls), name, 0, 0, nullptr) == 1) {
      SSL_set_SSL_CTX(connection, tls);
      break;
    }
  }
  return SSL_TLSEXT_ERR_OK;
}

int64_t tls_context::end() const {
  auto first = std::numeric_limits<int64_t>::max();
  for (auto& x : entries_)
    first = std::min(first, end_of_chain(x.context));
  return first;
}

std::vector<std::string> tls_context::warnings(int64_t now_s) const {
  constexpr int64_t day = 24 * 60 * 60;
  std::vector<std::string> all;
  for (auto& x : entries_) {
    auto end = end_of_chain(x.context);
    if (end - now_s >= warn_days * day)
      continue;
    auto when = format_rfc3339(end * 1000);
    all.push_back(x.setting
                  + (end <= now_s ? ": it ended on " + when + ", and clients refuse it"
                                  : ": it ends on " + when));
  }
  return all;
}

} // namespace tidings::http

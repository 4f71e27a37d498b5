#include "http/handlers/web.hpp"

#include "http/refusal.hpp"

namespace tidings::http {

namespace {

/// A page runs the broker's own scripts and talks to the broker, and no other page shows it.
/// Text never becomes markup there.
constexpr const char* policy = "default-src 'self'; base-uri 'none'; form-action 'self'; "
                               "frame-ancestors 'none'; object-src 'none'; "
                               "require-trusted-types-for 'script'";

} // namespace

std::shared_ptr<exchange> make_send_file(web_file what) {
  return make_answer([what](request_context&, const request& x) {
    response y;
    y.headers.emplace_back("ETag", what.etag);
    // Asked for each time, so that the files of one page are of one version.
    y.headers.emplace_back("Cache-Control", "no-cache");
    y.headers.emplace_back("Content-Security-Policy", policy);
    y.headers.emplace_back("Referrer-Policy", "no-referrer");
    // A list, whose tags proxies mark as weak when they compress.
    auto known = x.all_of(bhttp::field::if_none_match);
    if (known == "*" || known.find(what.etag) != std::string::npos) {
      y.status = 304;
      return y;
    }
    y.content_type = what.content_type;
    y.body = what.content;
    return y;
  });
}

std::shared_ptr<exchange> make_lead_to(const char* where) {
  return make_answer([where](request_context&, const request&) {
    response y;
    y.status = 303;
    y.headers.emplace_back("Location", where);
    return y;
  });
}

} // namespace tidings::http

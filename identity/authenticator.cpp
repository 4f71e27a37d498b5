#include "identity/authenticator.hpp"

#include "identity/cookie.hpp"
#include "identity/openssl.hpp"
#include "identity/own_topics.hpp"
#include "identity/refusals.hpp"
#include "tidings/mailbox.hpp"
#include "tidings/text.hpp"

#include <algorithm>

namespace tidings {

namespace {

constexpr auto disagreement = "the request says that it is made by two different users";

/// An `Authorization` field.
struct authorization {
  enum class scheme : uint8_t { bearer, api_key, basic, other };

  scheme what = scheme::other;
  std::string_view value;

  explicit authorization(std::string_view field) {
    auto blank = field.find(' ');
    if (blank == std::string_view::npos)
      return;
    value = field.substr(std::min(field.find_first_not_of(' ', blank), field.size()));
    auto name = field.substr(0, blank);
    if (equal_ignoring_case(name, "Bearer"))
      what = scheme::bearer;
    else if (equal_ignoring_case(name, "ApiKey"))
      what = scheme::api_key;
    else if (equal_ignoring_case(name, "Basic"))
      what = scheme::basic;
  }
};

/// The API key in `user:password` of Basic: the password, whoever the user is; without a password
/// the user, as some senders have only one place for a key. nullopt: this is not Basic.
std::optional<std::string> key_in_basic(std::string_view value) {
  auto text = from_base64(value);
  auto colon = text ? text->find(':') : std::string::npos;
  if (colon == std::string::npos)
    return std::nullopt;
  return colon + 1 == text->size() ? text->substr(0, colon) : text->substr(colon + 1);
}

/// Who the offers say that the caller is. Each has to be right, and all have to agree.
class agreement {
public:
  /// @param name of what was offered, for people
  status take(const char* name, result<caller> offer) {
    if (!offer) {
      auto& why = offer.error();
      auto refuse = why.code == errc::keys_unavailable ? unknown_key : unauthorized;
      return refuse(std::string{name} + " was refused: " + why.detail);
    }
    if (!who_) {
      who_ = *std::move(offer);
      user_ = who_->user;
      return std::nullopt;
    }
    if (!offer->user.empty() && !user_.empty() && offer->user != user_)
      return unauthorized(disagreement);
    if (user_.empty())
      user_ = offer->user;
    return std::nullopt;
  }

  /// The first, which is the most trusted.
  std::optional<caller>& who() noexcept {
    return who_;
  }

private:
  std::optional<caller> who_;
  std::string user_; // that any of them named
};

/// A caller who may just this.
/// @param name of the two settings, without their ends
result<caller> rights_of(const std::string& name, const std::vector<std::string>& publish,
                         const std::vector<std::string>& subscribe) {
  auto publishes = topic_rights::parse(publish);
  if (!publishes)
    return failure{errc::invalid_configuration, name + "-publish: " + publishes.error().detail};
  auto subscribes = topic_rights::parse(subscribe);
  if (!subscribes)
    return failure{errc::invalid_configuration, name + "-subscribe: " + subscribes.error().detail};
  caller x;
  x.publish = *std::move(publishes);
  x.subscribe = *std::move(subscribes);
  return x;
}

uint64_t basis_of(const std::string& name, const caller& x) {
  return openssl::mark_of(name + '\n' + x.publish.key() + "\n\n" + x.subscribe.key());
}

} // namespace

authenticator::authenticator(const auth_config& x, key_ring keys, token_rules rules,
                             api_keys programs, proxy_trust proxies)
  : config_(x),
    tokens_(std::move(keys), std::move(rules)),
    programs_(std::move(programs)),
    proxies_(std::move(proxies)),
    cookie_(x.cookie),
    user_header_(x.proxy_header),
    open_(!has_sign_in(x)) {
  bases_ = tokens_.bases();
  auto programs_bases = programs_.bases();
  bases_.insert(bases_.end(), programs_bases.begin(), programs_bases.end());
  if (!proxies_.empty())
    bases_.push_back(proxies_.basis());
}

result<std::shared_ptr<const authenticator>>
authenticator::make(const auth_config& x, std::shared_ptr<const revocations> revoked) {
  auto keys = key_ring::load(x.keys);
  if (!keys)
    return keys.error();
  return make(x, *std::move(keys), std::move(revoked));
}

std::shared_ptr<const authenticator> authenticator::with(const published_keys& x) const {
  return *make(config_, tokens_.keys().with(x), revoked_); // it could be made before
}

result<std::shared_ptr<const authenticator>>
authenticator::make(const auth_config& x, key_ring keys,
                    std::shared_ptr<const revocations> revoked) {
  auto programs = api_keys::make(x.api_keys);
  if (!programs)
    return programs.error();
  auto proxies = proxy_trust::make(x);
  if (!proxies)
    return proxies.error();
  auto rules = token_rules_of(x);
  if (!rules)
    return rules.error();
  auto of_nobody = rights_of("auth.anonymous", x.anonymous_publish, x.anonymous_subscribe);
  if (!of_nobody)
    return of_nobody.error();
  auto of_users = rights_of("auth.user", x.user_publish, x.user_subscribe);
  if (!of_users)
    return of_users.error();
  auto presence = topic_rights::parse(x.presence);
  if (!presence)
    return failure{errc::invalid_configuration, "auth.presence: " + presence.error().detail};
  std::shared_ptr<authenticator> made{new authenticator{x, std::move(keys), *std::move(rules),
                                                        *std::move(programs), *std::move(proxies)}};
  made->revoked_ = std::move(revoked);
  made->presence_ = std::make_shared<const topic_rights>(*std::move(presence));
  auto& nobody = made->nobody_;
  if (made->open_) {
    nobody.how = caller::way::open;
    nobody.publish = topic_rights::all();
    nobody.subscribe = topic_rights::all();
    nobody.admin = true;
  } else {
    nobody = *std::move(of_nobody);
  }
  nobody.presence = made->presence_;
  nobody.basis = basis_of(to_string(nobody.how), nobody);
  auto& user = made->user_;
  user = *std::move(of_users);
  user.publish.add(nobody.publish);
  user.subscribe.add(nobody.subscribe);
  user.basis = basis_of("user", user);
  for (size_t i = 0, count = made->bases_.size(); i < count; ++i)
    for (auto more : {nobody.basis, user.basis}) // see grant_what_all_have
      made->bases_.push_back(made->bases_[i] ^ more);
  made->bases_.push_back(nobody.basis);
  made->shared_nobody_ = std::make_shared<const caller>(nobody);
  return std::shared_ptr<const authenticator>{std::move(made)};
}

result<caller> authenticator::authenticate(const credentials& x, int64_t now_ms) const {
  if (x.ambiguous)
    return unauthorized("a field or parameter that says who makes the request came more than once");
  agreement all;
  auto proxied =
    !open_ && x.user_header && !x.user_header->empty() && proxies_.trusts(x.peer_address);
  std::optional<std::string_view> program;
  std::optional<std::string> password;
  if (x.authorization) {
    authorization field{*x.authorization};
    if (field.what == authorization::scheme::bearer) {
      if (auto why =
            all.take("the bearer token", check_token(field.value, caller::way::token, now_ms)))
        return *why;
    } else if (field.what == authorization::scheme::api_key) {
      program = field.value;
    } else if (proxied || (open_ && field.what == authorization::scheme::basic)) {
      // a proxy has looked at what it understands, and who is let in anyway needs no password
    } else if (password = key_in_basic(field.value);
               password && field.what == authorization::scheme::basic) {
      program = *password;
    } else {
      return unauthorized(
        "Authorization has to be `Bearer` and a token, `ApiKey` and a key, or `Basic` "
        "with a key as the password");
    }
  }
  // A cookie comes by itself: one of another broker on this host must not lock anybody out.
  if (x.cookie && !cookie_.empty() && !tokens_.keys().empty()) {
    auto value = find_cookie(*x.cookie, cookie_);
    auto offered = !value || value->has_value();
    if (offered)
      if (auto why = all.take("the token in the cookie",
                              value ? check_token(**value, caller::way::cookie, now_ms)
                                    : result<caller>{value.error()}))
        return *why;
  }
  if (x.query_token) {
    if (!x.is_stream)
      return unauthorized("a token in the URL counts only for streams");
    if (auto why =
          all.take("the token in the URL", check_token(*x.query_token, caller::way::query, now_ms)))
      return *why;
  }
  if (proxied)
    if (auto why = all.take("the user that the proxy named", proxies_.identify(*x.user_header)))
      return *why;
  if (program && x.api_key && *program != *x.api_key)
    return unauthorized("the request has two different API keys");
  if (!program)
    program = x.api_key;
  if (program)
    if (auto why = all.take("the API key", programs_.identify(*program)))
      return *why;
  if (all.who()) {
    grant_what_all_have(*all.who());
    all.who()->presence = presence_;
    return *std::move(all.who());
  }
  return open_ ? open_caller(x) : nobody_;
}

void authenticator::grant_what_all_have(caller& x) const {
  if (open_)
    return;
  auto& all = x.user.empty() ? nobody_ : user_;
  auto gains = [&x](topic_rights& has, const topic_rights& others) {
    if (others.patterns().empty() || (!x.has_role && !has.patterns().empty()))
      return false;
    has.add(others);
    return true;
  };
  auto publishes = gains(x.publish, all.publish);
  auto subscribes = gains(x.subscribe, all.subscribe);
  if (publishes || subscribes)
    x.basis ^= all.basis; // so that the caller goes with these rights, too
}

result<caller> authenticator::check_token(std::string_view token, caller::way how,
                                          int64_t now_ms) const {
  auto who = tokens_.verify(token, how, now_ms);
  if (who && revoked_ && revoked_->is_revoked(*who))
    return unauthorized("it has been revoked");
  return who;
}

result<caller> authenticator::open_caller(const credentials& x) const {
  auto header = x.user_header.value_or(std::string_view{});
  auto parameter = x.user_parameter.value_or(std::string_view{});
  if (!header.empty() && !parameter.empty() && header != parameter)
    return unauthorized(disagreement);
  auto who = nobody_;
  who.user = header.empty() ? parameter : header;
  if (who.user.empty())
    return who;
  if (auto why = validate_user(who.user))
    return *why;
  permit_own_topics(who);
  return who;
}

bool authenticator::is_still_good(const caller& x, int64_t now_ms) const {
  auto expired = x.expires_at_ms != 0 && now_ms >= x.expires_at_ms;
  auto saw_more = x.presence && x.presence->key() != presence_->key();
  return !expired && !saw_more && std::find(bases_.begin(), bases_.end(), x.basis) != bases_.end()
         && !(revoked_ && revoked_->is_revoked(x));
}

} // namespace tidings

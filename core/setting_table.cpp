#include "setting_table.hpp"

#include "setting_spelling.hpp"

#include <algorithm>

namespace tidings {

namespace spelling {

namespace {

template <class Codec, auto Field>
constexpr auto server = at<Codec, &config::server, Field>();

template <class Codec, auto Field>
constexpr auto tls = at<Codec, &config::tls, Field>();

template <class Codec, auto Field>
constexpr auto auth = at<Codec, &config::auth, Field>();

template <class Codec, auto Field>
constexpr auto limits = at<Codec, &config::limits, Field>();

template <class Codec, auto Field>
constexpr auto stream = at<Codec, &config::stream, Field>();

template <class Codec, auto Field>
constexpr auto topics = at<Codec, &config::topics, Field>();

template <class Codec, auto Field>
constexpr auto storage = at<Codec, &config::storage, Field>();

template <class Codec, auto Field>
constexpr auto mailbox = at<Codec, &config::mailbox, Field>();

template <class Codec, auto Field>
constexpr auto cluster = at<Codec, &config::cluster, Field>();

template <class Codec, auto Field>
constexpr auto logging = at<Codec, &config::log, Field>();

// clang-format off
constexpr setting<config> table[] = {
  {"server.listen", restart, server<text, &server_config::listen>,
   "Address and port, as HOST:PORT with an IP address or localhost; port 0 takes a free one."},
  {"server.listen-also", restart, server<list, &server_config::listen_also>,
   "More addresses, as HOST:PORT, or paths of sockets such as /run/tidings/http.sock."},
  {"server.operators-listen", restart, server<text, &server_config::operators_listen>,
   "Address or socket with the routes for administrators, which others then lack; empty: none."},
  {"server.allow-open", restart, server<boolean, &server_config::allow_open>,
   "Whether other machines may connect although nobody has to sign in."},
  {"server.io-threads", restart, server<number, &server_config::io_threads>,
   "Threads that serve connections; 0: one for each processor that the process may use."},
  {"server.drain-timeout", apply, server<duration, &server_config::drain_timeout>,
   "How long a stop waits for publishes to be answered and streams to end."},
  {"server.cors-origins", apply, server<list, &server_config::cors_origins>,
   "Web origins whose pages may use the broker, such as https://app.example.com, or * alone."},
  {"server.hosts", apply, server<list, &server_config::hosts>,
   "Names, such as events.example.com, that an open broker is asked by; * alone: any name."},
  {"server.proxy-protocol", restart, server<list, &server_config::proxy_protocol>,
   "Addresses and blocks of proxies whose connections begin with the PROXY protocol."},

  {"tls.certificate", apply, tls<text, &tls_config::certificate>,
   "PEM file with the certificate and its chain; empty: plain HTTP. A reload reads it again."},
  {"tls.key", apply, tls<text, &tls_config::key>,
   "PEM file with the certificate's private key. A reload reads it again."},

  {"auth.audience", apply, auth<text, &auth_config::audience>,
   "What the aud of a token must contain; empty: tokens for anybody are taken."},
  {"auth.leeway", apply, auth<duration, &auth_config::leeway>,
   "How far the clock of who makes tokens may be from the broker's; at most 1m."},
  {"auth.token-lifetime-max", apply, auth<duration, &auth_config::token_lifetime_max>,
   "Longest time from a token's issue to its expiry; longer ones are refused."},
  {"auth.query-token-lifetime-max", apply, auth<duration, &auth_config::query_token_lifetime_max>,
   "Longest time that a token in a URL may still have to live."},
  {"auth.cookie", apply, auth<text, &auth_config::cookie>,
   "Cookie that may hold a token; empty: cookies are not looked at."},
  {"auth.proxy-header", apply, auth<text, &auth_config::proxy_header>,
   "Header in which trusted proxies name the user, and everybody in an open broker; empty: none."},
  {"auth.proxies", apply, auth<list, &auth_config::proxies>,
   "Addresses and blocks, such as 10.0.0.0/24, of proxies that are believed in who asks."},
  {"auth.proxy-publish", apply, auth<list, &auth_config::proxy_publish>,
   "Topics and patterns that users may publish to whom a proxy names."},
  {"auth.proxy-subscribe", apply, auth<list, &auth_config::proxy_subscribe>,
   "Topics and patterns that users may read whom a proxy names, beside their own."},
  {"auth.proxy-admins", apply, auth<list, &auth_config::proxy_admins>,
   "Users who are administrators when a proxy names them."},
  {"auth.anonymous-publish", apply, auth<list, &auth_config::anonymous_publish>,
   "Topics and patterns that one may publish to without signing in."},
  {"auth.anonymous-subscribe", apply, auth<list, &auth_config::anonymous_subscribe>,
   "Topics and patterns that one may read without signing in."},
  {"auth.user-publish", apply, auth<list, &auth_config::user_publish>,
   "Topics and patterns that all users may publish to whose token or proxy names none itself."},
  {"auth.user-subscribe", apply, auth<list, &auth_config::user_subscribe>,
   "Topics and patterns that all users may read whose token or proxy names none itself."},
  {"auth.presence", apply, auth<list, &auth_config::presence>,
   "Topics and patterns whose readers may see who else listens."},
  {"auth.presence-claim", apply, auth<text, &auth_config::presence_claim>,
   "Claim of tokens that they then see beside the user, such as name; empty: none."},
  {"auth.rights-claim", apply, auth<text, &auth_config::rights_claim>,
   "Claim that names the roles of a token: a list or words; dots lead inside: realm_access.roles."},
  {"auth.keys-interval", apply, auth<duration, &auth_config::keys_interval>,
   "How often keys from URLs are fetched again; more often if the provider says so, up to each minute."},
  {"auth.keys-retry-interval", apply, auth<duration, &auth_config::keys_retry_interval>,
   "The same if a token names a key that is not known, or if the provider does not answer."},
  {"auth.keys-timeout", apply, auth<duration, &auth_config::keys_timeout>,
   "How long a provider may take to give its keys."},

  {"limits.header-bytes", restart, limits<size, &limits_config::header_bytes>,
   "Request line and headers of one request."},
  {"limits.header-fields", restart, limits<number, &limits_config::header_fields>,
   "Header fields of one request."},
  {"limits.body-bytes", apply, limits<size, &limits_config::body_bytes>,
   "Body of one request; streamed NDJSON may be longer."},
  {"limits.event-bytes", apply, limits<size, &limits_config::event_bytes>,
   "Data of one event; in a cluster at most 448KiB."},
  {"limits.batch-events", apply, limits<number, &limits_config::batch_events>,
   "Events in one JSON array."},
  {"limits.topics-per-event", apply, limits<number, &limits_config::topics_per_event>,
   "Topics, or users, that one event may name; at most 32."},
  {"limits.topics-per-stream", apply, limits<number, &limits_config::topics_per_stream>,
   "Topics and patterns that one stream may ask for."},
  {"limits.connections", restart, limits<number, &limits_config::connections>,
   "Open sockets, all together; further ones are refused."},
  {"limits.streams-per-user", apply, limits<number, &limits_config::streams_per_user>,
   "Open streams of one user; 0: no bound."},
  {"limits.requests-per-connection", apply, limits<number, &limits_config::requests_per_connection>,
   "Requests and streams under way at a time on one connection that speaks HTTP/2."},
  {"limits.streams-per-address", apply, limits<number, &limits_config::streams_per_address>,
   "Open streams from one IP address; 0: no bound."},
  {"limits.replace-oldest", apply, limits<boolean, &limits_config::replace_oldest>,
   "Whether the oldest stream of a user or address ends for one too many; otherwise that one is refused (429)."},
  {"limits.publishes-per-caller", apply, limits<number, &limits_config::publishes_per_caller>,
   "Publish requests per second of one user, API key, or address of somebody who is neither; 0: no bound."},
  {"limits.publish-bytes", apply, limits<size, &limits_config::publish_bytes>,
   "Publishes that are accepted and not yet answered, all together."},
  {"limits.transfer-bytes", apply, limits<size, &limits_config::transfer_bytes>,
   "Requests under way, all together, and as much of answers; what does not fit is refused (503)."},
  {"limits.transfer-rate-min", apply, limits<size, &limits_config::transfer_rate_min>,
   "Bytes per second of a body that comes or an answer that is taken, at least; 0: no bound."},
  {"limits.header-timeout", apply, limits<duration, &limits_config::header_timeout>,
   "How long a request may take to send its headers."},
  {"limits.body-timeout", apply, limits<duration, &limits_config::body_timeout>,
   "How long a request's body may make no progress."},
  {"limits.idle-timeout", apply, limits<duration, &limits_config::idle_timeout>,
   "How long a keep-alive connection may stay without a request; longer than proxies keep it."},
  {"limits.write-timeout", apply, limits<duration, &limits_config::write_timeout>,
   "How long a reader may take no byte before its connection is closed."},
  {"limits.publish-timeout", apply, limits<duration, &limits_config::publish_timeout>,
   "How long a publish waits for its level; then the answer is 504 indeterminate."},
  {"limits.presence-topics", apply, limits<number, &limits_config::presence_topics>,
   "Topics of which it may be asked at a time who listens."},
  {"limits.page-records", apply, limits<number, &limits_config::page_records>,
   "Largest limit of a page."},
  {"limits.wait-max", apply, limits<duration, &limits_config::wait_max>,
   "Longest long poll."},

  {"stream.heartbeat", apply, stream<choice<heartbeat_shape>, &stream_config::heartbeat>,
   "What is sent on a quiet stream: a comment, which scripts do not see, or an event."},
  {"stream.heartbeat-event", apply, stream<text, &stream_config::heartbeat_event>,
   "Name of the heartbeat, if it is an event."},
  {"stream.heartbeat-data", apply, stream<text, &stream_config::heartbeat_data>,
   "Data of the heartbeat, if it is an event."},
  {"stream.heartbeat-interval", apply, stream<duration, &stream_config::heartbeat_interval>,
   "How long a stream is quiet before a heartbeat; 0: no heartbeats."},
  {"stream.retry-min", apply, stream<duration, &stream_config::retry_min>,
   "Shortest time that a client is told to wait before it reconnects; drawn for each stream."},
  {"stream.retry-max", apply, stream<duration, &stream_config::retry_max>,
   "Longest time that a client is told to wait before it reconnects."},
  {"stream.max-age", apply, stream<duration, &stream_config::max_age>,
   "Age at which a stream is ended, spread at random so that clients do not return at once; 0: never."},
  {"stream.chunk-bytes", restart, stream<size, &stream_config::chunk_bytes>,
   "Memory of one stream that reads from the log."},
  {"stream.unsent-bytes", apply, stream<size, &stream_config::unsent_bytes>,
   "What the kernel takes for a stream beyond what it can send at once; the rest stays in the log."},
  {"stream.queue-events", apply, stream<number, &stream_config::queue_events>,
   "Events that a stream may be behind before the overflow policy it chose acts."},
  {"stream.recent-bytes", restart, stream<size, &stream_config::recent_bytes>,
   "Newest events kept in memory for streams that are a little behind, per I/O thread."},
  {"stream.presence-grace", apply, stream<duration, &stream_config::presence_grace>,
   "How long a user still counts as listening whose last stream has ended: pages are reloaded."},
  {"stream.ended-kept", apply, stream<number, &stream_config::ended_kept>,
   "Newest streams that ended and can still be asked about, in memory; 0: none."},

  {"topics.ttl", apply, topics<duration, &topics_config::ttl>,
   "How long an event is kept that names no time to live; 0: for ever."},
  {"topics.ttl-max", apply, topics<duration, &topics_config::ttl_max>,
   "Longest time to live, longer wishes are cut to it; 0: no bound."},
  {"topics.level", apply, topics<level_or_auto, &topics_config::level>,
   "Least level at which a publish is answered; auto: fsync, and in a cluster quorum if it names none."},
  {"topics.active-max", apply, topics<number, &topics_config::active_max>,
   "Topics whose state is in memory at the same time."},
  {"topics.idle-timeout", apply, topics<duration, &topics_config::idle_timeout>,
   "How long the state of an unused topic stays in memory."},

  {"storage.directory", restart, storage<text, &storage_config::directory>,
   "Where the events are; made if it does not exist."},
  {"storage.idempotency-window", restart, storage<duration, &storage_config::idempotency_window>,
   "How long a repeated publish is recognised by its key or id."},
  {"storage.gap-memory", restart, storage<duration, &storage_config::gap_memory>,
   "How long it is remembered which events are gone, so that streams can be told."},
  {"storage.compaction-interval", restart, storage<duration, &storage_config::compaction_interval>,
   "How often expired events of a quiet store are removed from disk."},
  {"storage.erase-within", restart, storage<duration, &storage_config::erase_within>,
   "How long files may still hold what an administrator has erased."},
  {"storage.erasure-memory", restart, storage<duration, &storage_config::erasure_memory>,
   "How long it is remembered what has been erased, for members that come back with old events."},
  {"storage.reserve", restart, storage<size_or_auto, &storage_config::reserve>,
   "Free disk space below which publishes get 507; auto: derived from the file system."},
  {"storage.write-buffer-bytes", restart, storage<size, &storage_config::write_buffer_bytes>,
   "Memory for events on their way to data files."},
  {"storage.cache-bytes", restart, storage<size, &storage_config::cache_bytes>,
   "Memory for blocks read from data files."},
  {"storage.readers", restart, storage<number, &storage_config::readers>,
   "Threads that read the log for streams and pages."},
  {"storage.group-events", restart, storage<number, &storage_config::group_events>,
   "Most events in one commit."},
  {"storage.group-bytes", restart, storage<size, &storage_config::group_bytes>,
   "Most bytes in one commit."},
  {"storage.recovery", restart, storage<choice<recovery_mode>, &storage_config::recovery>,
   "If acknowledged events are missing at the start: strict refuses, salvage keeps what is left."},
  {"storage.backup-timeout", restart, storage<duration, &storage_config::backup_timeout>,
   "How long files are held for a backup that does not ask for them any more."},

  {"mailbox.ttl", apply, mailbox<duration, &mailbox_config::ttl>,
   "How long an item is kept that names no time to live; 0: for ever."},
  {"mailbox.items-max", apply, mailbox<number, &mailbox_config::items_max>,
   "Items of one user; when there are more, the oldest leave."},
  {"mailbox.keep-read", restart, mailbox<duration, &mailbox_config::keep_read>,
   "How long a mailbox shows an item after it was read; 0: as long as the item is kept."},
  {"mailbox.changes-ttl", apply, mailbox<duration, &mailbox_config::changes_ttl>,
   "How long a stream that comes back is told what was changed in its mailbox meanwhile."},
  {"mailbox.active-max", apply, mailbox<number, &mailbox_config::active_max>,
   "Mailboxes whose state is in memory at the same time."},
  {"mailbox.idle-timeout", apply, mailbox<duration, &mailbox_config::idle_timeout>,
   "How long the state of an unused mailbox stays in memory."},
  {"mailbox.page-items", apply, mailbox<number, &mailbox_config::page_items>,
   "Largest limit of a page of a mailbox."},

  {"cluster.node", restart, cluster<text, &cluster_config::node>,
   "Name of this node among the members; empty: it is alone."},
  {"cluster.name", restart, cluster<text, &cluster_config::name>,
   "Name of the cluster: nodes of another one are turned away."},
  {"cluster.members", restart, cluster<list, &cluster_config::members>,
   "All members, this one too, as NAME=HOST:PORT; until a command changes the list."},
  {"cluster.listen", restart, cluster<text, &cluster_config::listen>,
   "Address that takes the links of other members, as HOST:PORT; empty: that of this member."},
  {"cluster.secret", restart, cluster<secret, &cluster_config::secret>,
   "What members prove to each other to have: 32 random characters or more."},
  {"cluster.secret-file", restart, cluster<text, &cluster_config::secret_file>,
   "File that holds the secret."},
  {"cluster.certificate", restart, cluster<text, &cluster_config::certificate>,
   "Certificate of this member as PEM, with its name as DNS name: links then speak TLS 1.3."},
  {"cluster.key", restart, cluster<text, &cluster_config::key>,
   "Private key of the certificate."},
  {"cluster.authority", restart, cluster<text, &cluster_config::authority>,
   "Certificate of the authority that signs those of members, and nothing else."},
  {"cluster.join-timeout", restart, cluster<duration, &cluster_config::join_timeout>,
   "How long a start waits for members that cannot be reached before it takes publishes."},
  {"cluster.quorum-timeout", restart, cluster<duration, &cluster_config::quorum_timeout>,
   "How long a publish waits for a majority of members; then the answer is 504 indeterminate."},
  {"cluster.change-timeout", restart, cluster<duration, &cluster_config::change_timeout>,
   "How long a change of the list of members, or a drain, waits for members that are behind."},
  {"cluster.window-bytes", restart, cluster<size, &cluster_config::window_bytes>,
   "Records that may be under way from one other member."},
  {"cluster.view-timeout", restart, cluster<duration, &cluster_config::view_timeout>,
   "How long /connections and /stats wait for the other members; then they answer without them."},
  {"cluster.view-requests", restart, cluster<number, &cluster_config::view_requests>,
   "Such questions, 1 to 16, that one other member has not answered; more are not asked."},

  {"log.level", apply, logging<log_level, &log_config::level>,
   "Least level of the lines that are logged."},
  {"log.format", apply, logging<choice<log_format>, &log_config::format>,
   "Log lines for people, or JSON for machines."},
  {"log.refusals-per-second", apply, logging<number, &log_config::refusals_per_second>,
   "Lines about refused requests at most; 0: none. The next line says how many had none."},
};
// clang-format on

} // namespace

} // namespace spelling

std::span<const setting<config>> settings() {
  return spelling::table;
}

const setting<config>* find_setting(std::string_view key) {
  auto i = std::find_if(std::begin(spelling::table), std::end(spelling::table),
                        [key](auto& x) { return x.key == key; });
  return i == std::end(spelling::table) ? nullptr : i;
}

std::string_view section_of(std::string_view key) {
  return key.substr(0, key.find('.'));
}

std::string_view name_of(std::string_view key) {
  return key.substr(key.find('.') + 1);
}

std::string table_key(std::string_view table, size_t index, std::string_view name) {
  std::string key{table};
  return key.append("[").append(std::to_string(index + 1)).append("].").append(name);
}

std::string environment_name(std::string_view key) {
  std::string result = "TIDINGS_";
  for (auto c : key)
    result += c == '.' || c == '-'   ? '_'
              : c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A')
                                     : c;
  return result;
}

std::string type_name(value_kind kind, std::span<const std::string_view> choices) {
  if (kind == value_kind::text && !choices.empty()) {
    std::string result;
    for (auto x : choices)
      result.append(result.empty() ? "" : ", ").append(x);
    return result;
  }
  switch (kind) {
    case value_kind::text:
      return "text";
    case value_kind::number:
      return "number";
    case value_kind::duration:
      return "duration";
    case value_kind::size:
      return "size";
    case value_kind::boolean:
      return "switch";
    case value_kind::list:
      return "list";
    case value_kind::pattern:
      return "pattern";
    case value_kind::secret:
      return "secret";
  }
  return {};
}

std::string requirement(value_kind kind, std::span<const std::string_view> choices) {
  switch (kind) {
    case value_kind::text:
      return choices.empty() ? "a text without line breaks" : "one of " + type_name(kind, choices);
    case value_kind::number:
      return "a whole number";
    case value_kind::duration:
      return "a duration with its unit, such as 500ms, 30s, 5m, 12h or 7d";
    case value_kind::size:
      return choices.empty() ? "a size such as 64KiB or 1MiB"
                             : "a size such as 64KiB or 1MiB, or auto";
    case value_kind::boolean:
      return "true or false";
    case value_kind::list:
      return "a list of texts without commas";
    case value_kind::pattern:
      return "a topic (orders), or a pattern with * for one segment (order:*) or ** for any depth "
             "at its end (iot/**)";
    case value_kind::secret:
      return "a text without line breaks";
  }
  return {};
}

std::vector<std::string> split_list(std::string_view text) {
  std::vector<std::string> result;
  for (size_t begin = 0; begin < text.size();) {
    auto end = std::min(text.find_first_of(",\n", begin), text.size());
    if (auto item = trim(text.substr(begin, end - begin)); !item.empty())
      result.emplace_back(item);
    begin = end + 1;
  }
  return result;
}

} // namespace tidings

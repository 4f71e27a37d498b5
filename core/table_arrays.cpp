#include "table_arrays.hpp"

#include "setting_spelling.hpp"

namespace tidings {

namespace spelling {

namespace {

template <class Codec, auto... Path>
constexpr auto field = at<Codec, Path...>();

// clang-format off
constexpr setting<tls_host> host_table[] = {
  {"certificate", apply, field<text, &tls_host::certificate>,
   "PEM file with the certificate and its chain; required. It says itself for which names."},
  {"key", apply, field<text, &tls_host::key>,
   "PEM file with the certificate's private key; required."},
};

constexpr required_setting required_of_host[] = {
  {"certificate",
   "a [[tls.host]] needs its certificate, such as certificate = \"/etc/tidings/example.org.pem\""},
  {"key", "a [[tls.host]] needs the key of its certificate, such as key = \"/etc/tidings/example.org.key\""},
};

constexpr setting<auth_key> key_table[] = {
  {"id", apply, field<text, &auth_key::id>,
   "Name of the key: for people, and for the kid of tokens; required."},
  {"algorithm", apply, field<maybe<algorithm>, &auth_key::algorithm>,
   "The only algorithm that the key is used for; required, but with a url."},
  {"file", apply, field<text, &auth_key::file>,
   "Public key as PEM, certificate, JWK or JWKS, or the secret of HS256."},
  {"secret", apply, field<secret, &auth_key::secret>,
   "Secret of HS256 in place of a file, at least 32 bytes; behind base64: it is encoded."},
  {"issuer", apply, field<text, &auth_key::issuer>,
   "The iss that tokens with this key must have; empty: any."},
  {"url", apply, field<text, &auth_key::url>,
   "JWKS of an identity provider in place of a file: https, or http on this machine."},
  {"authority", apply, field<text, &auth_key::authority>,
   "PEM file of the authority that signs the certificate of the url; empty: as usual."},
};

constexpr required_setting required_of_key[] = {
  {"id", "an [[auth.key]] needs an id, such as id = \"2026-11\""},
};

constexpr setting<auth_api_key> api_key_table[] = {
  {"name", apply, field<text, &auth_api_key::name>,
   "Who has the key; required."},
  {"sha256", apply, field<text, &auth_api_key::sha256>,
   "Hash of the key, as tidings token hash prints it; required."},
  {"publish", apply, field<list, &auth_api_key::publish>,
   "Topics and patterns that it may publish to."},
  {"subscribe", apply, field<list, &auth_api_key::subscribe>,
   "Topics and patterns that it may read."},
  {"admin", apply, field<boolean, &auth_api_key::admin>,
   "Whether it may operate the broker and everybody's mailbox."},
  {"metrics", apply, field<boolean, &auth_api_key::metrics>,
   "Whether it may read /metrics; for that it needs no other right."},
};

constexpr required_setting required_of_api_key[] = {
  {"name", "an [[auth.api-key]] needs the name of who has it, such as name = \"shop\""},
  {"sha256", "an [[auth.api-key]] needs the hash of the key, as tidings token hash prints it"},
};

constexpr setting<auth_role> role_table[] = {
  {"name", apply, field<text, &auth_role::name>,
   "What auth.rights-claim of a token holds; required."},
  {"publish", apply, field<list, &auth_role::publish>,
   "Topics and patterns that who has the role may publish to."},
  {"subscribe", apply, field<list, &auth_role::subscribe>,
   "Topics and patterns that who has the role may read."},
  {"admin", apply, field<boolean, &auth_role::admin>,
   "Whether they may operate the broker and everybody's mailbox."},
};

constexpr required_setting required_of_role[] = {
  {"name", "an [[auth.role]] needs the name that tokens have for it, such as name = \"editor\""},
};

constexpr setting<profile_rule> profile_table[] = {
  {"kind", apply, field<choice<profile_kind>, &profile_rule::kind>,
   "Which profile the table is about; required."},
  {"enabled", apply, field<maybe<boolean>, &profile_rule::enabled>,
   "Whether its paths are there."},
  {"mount", apply, field<maybe<text>, &profile_rule::mount>,
   "Path before all paths of the profile, such as /old; not for topics."},
  {"sign-in", apply, field<maybe<boolean>, &profile_rule::sign_in>,
   "Whether a caller who is no user is refused."},
  {"heartbeat", apply, field<maybe<choice<heartbeat_shape>>, &profile_rule::heartbeat>,
   "What an idle stream sends."},
  {"heartbeat-event", apply, field<maybe<text>, &profile_rule::heartbeat_event>,
   "Name of the heartbeat, if it is an event."},
  {"heartbeat-data", apply, field<maybe<text>, &profile_rule::heartbeat_data>,
   "Data of the heartbeat, or the text of the comment."},
  {"heartbeat-interval", apply, field<maybe<duration>, &profile_rule::heartbeat_interval>,
   "Time between heartbeats; 0: none."},
  {"heartbeat-timing", apply, field<maybe<choice<heartbeat_timing>>, &profile_rule::timing>,
   "Whether a heartbeat comes after so much silence or at a fixed interval."},
  {"overflow", apply, field<maybe<choice<overflow_policy>>, &profile_rule::overflow>,
   "What becomes of a reader that is too slow."},
  {"queue-events", apply, field<maybe<number>, &profile_rule::queue_events>,
   "Events that a reader may be behind before the overflow policy acts."},
  {"first-event", apply, field<maybe<text>, &profile_rule::first_event>,
   "Name of an event that begins each stream and holds the client's id; empty: none."},
  {"streams-per-user", apply, field<maybe<number>, &profile_rule::streams_per_user>,
   "Open streams of one user on this profile; 0: no bound."},
  {"replace-oldest", apply, field<maybe<boolean>, &profile_rule::replace_oldest>,
   "Whether the oldest stream ends for one too many, which else is refused (429)."},
  {"envelope", apply, field<maybe<boolean>, &profile_rule::envelope>,
   "Whether items come with their fields around them, rather than their data alone."},
  {"test-aids", apply, field<maybe<boolean>, &profile_rule::test_aids>,
   "Whether notifications has its test page; default: if nobody has to sign in."},
};

constexpr required_setting required_of_profile[] = {
  {"kind", "a [[profile]] needs to say which it is, such as kind = \"dashboard\""},
};

constexpr setting<schema_rule> schema_table[] = {
  {"type", apply, field<text, &schema_rule::type>,
   "Type of the events that the schema is for; required."},
  {"file", apply, field<text, &schema_rule::file>,
   "JSON Schema (draft 7) that their data must fit; required. A reload reads it again."},
  {"bytes-max", apply, field<size, &schema_rule::bytes_max>,
   "Most bytes of their data: checking it takes time."},
};

constexpr required_setting required_of_schema[] = {
  {"type",
   "a [[schema]] needs the type of the events that it is for, such as type = \"order.created\""},
  {"file", "a [[schema]] needs its file, such as file = \"order.schema.json\""},
};

constexpr setting<topic_rule> rule_table[] = {
  {"pattern", apply, field<pattern, &topic_rule::pattern>,
   "Topics that the rule is for; required."},
  {"ttl", apply, field<maybe<duration>, &topic_rule::ttl>,
   "In place of topics.ttl."},
  {"ttl-max", apply, field<maybe<duration>, &topic_rule::ttl_max>,
   "In place of topics.ttl-max."},
  {"level", apply, field<maybe<choice<durability>>, &topic_rule::level>,
   "In place of topics.level."},
  {"keep", apply, field<number, &topic_rule::retention, &topic_retention::events_max>,
   "Newest events kept of each topic; 0: no bound."},
  {"keep-bytes", apply, field<size, &topic_rule::retention, &topic_retention::bytes_max>,
   "Bytes of events kept of each topic; 0: no bound."},
  {"ephemeral", apply, field<boolean, &topic_rule::ephemeral>,
   "Whether events go only to who listens right now and are never stored."},
  {"rate-per-second", apply, field<number, &topic_rule::rate_per_second>,
   "Publishes to each topic; 0: no bound."},
  {"order", apply, field<choice<publish_order>, &topic_rule::order>,
   "In a cluster, strict: one member takes all publishes, so that all nodes have one order."},
};

constexpr required_setting required_of_topic[] = {
  {"pattern",
   "a [[topic]] needs to say which topics it is for, such as pattern = \"order:*\""},
};

// clang-format on

} // namespace

} // namespace spelling

const table_array<tls_host> tls_host_tables{
  "tls.host",
  "certificates for more names",
  spelling::host_table,
  spelling::required_of_host,
  [](config& x) -> std::vector<tls_host>& { return x.tls.hosts; },
  [] { return tls_host{}; },
  R"(
# More certificates: a client gets the one for the name that it asks for, or else that of [tls]. A
# reload reads them again.
#
)",
  R"(
#[[tls.host]]
#certificate = "/etc/tidings/example.org.pem"
#key = "/etc/tidings/example.org.key"
)",
};

const table_array<auth_key> auth_key_tables{
  "auth.key",
  "keys for tokens",
  spelling::key_table,
  spelling::required_of_key,
  [](config& x) -> std::vector<auth_key>& { return x.auth.keys; },
  [] { return auth_key{}; },
  R"(
# Keys that tokens are checked with, as many as you like. See docs/security.md.
#
)",
  R"(
#[[auth.key]]
#id = "2026-11"
#algorithm = "EdDSA"
#file = "/etc/tidings/token-key.pem"
#issuer = "https://login.example.com"
)",
};

const table_array<auth_api_key> api_key_tables{
  "auth.api-key",
  "API keys",
  spelling::api_key_table,
  spelling::required_of_api_key,
  [](config& x) -> std::vector<auth_api_key>& { return x.auth.api_keys; },
  [] { return auth_api_key{}; },
  R"(
# Keys that programs publish with. `tidings token hash` makes the lines from a key.
#
)",
  R"(
#[[auth.api-key]]
#name = "shop"
#sha256 = "726e3f71f766881c21c44457b69c62f2f88c0fb52fa089b1e37bfb5782812e2c"
#publish = ["order:*"]
#subscribe = []
#admin = false
#metrics = false
)",
};

const table_array<auth_role> role_tables{
  "auth.role",
  "roles",
  spelling::role_table,
  spelling::required_of_role,
  [](config& x) -> std::vector<auth_role>& { return x.auth.roles; },
  [] { return auth_role{}; },
  R"(
# What users may do by the roles that their tokens name, see docs/security.md. Who has several roles
# may do what any of them permits.
#
)",
  R"(
#[[auth.role]]
#name = "editor"
#publish = ["news:*"]
#subscribe = ["news:*", "drafts:*"]
#admin = false
)",
};

const table_array<profile_rule> profile_tables{
  "profile",
  "profiles",
  spelling::profile_table,
  spelling::required_of_profile,
  [](config& x) -> std::vector<profile_rule>& { return x.profile; },
  [] { return profile_rule{}; },
  R"(
# Profiles: paths and manners of systems that the broker stands in for, see docs/profiles.md. What a
# table does not name is as the system had it.
#
)",
  R"(
#[[profile]]
#kind = "notifications"
#mount = "/old"
#heartbeat-interval = "30s"
#streams-per-user = 5
)",
};

const table_array<schema_rule> schema_tables{
  "schema",
  "schemas",
  spelling::schema_table,
  spelling::required_of_schema,
  [](config& x) -> std::vector<schema_rule>& { return x.schema; },
  [] { return schema_rule{}; },
  R"(
# JSON Schemas that the data of events of a type must fit, see docs/http.md.
#
)",
  R"(
#[[schema]]
#type = "order.created"
#file = "/etc/tidings/order.schema.json"
#bytes-max = "64KiB"
)",
};

const table_array<topic_rule> topic_tables{
  "topic",
  "rules for topics",
  spelling::rule_table,
  spelling::required_of_topic,
  [](config& x) -> std::vector<topic_rule>& { return x.topic; },
  [] { return topic_rule{*topic_pattern::parse("**")}; },
  R"(
# Rules for the topics that match a pattern, as many as you like; the first match in the file wins.
# What a rule does not name is as in [topics].
#
)",
  R"(
#[[topic]]
#pattern = "order:*"
#ttl = "30d"
#ttl-max = "90d"
#level = "fsync"
#keep = 1000
#keep-bytes = "16MiB"
#rate-per-second = 50

#[[topic]]
#pattern = "typing/**"
#ephemeral = true
)",
};

} // namespace tidings

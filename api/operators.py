"""Routes for those who look after a broker."""

from . import errors, examples
from .clients import TOPIC, USER
from .manual import meanings, table
from .routes import answer, body, from_table, header, path_name, plain_text, query, route
from .shapes import choice, explained, flag, items, number, one_of, or_null, record, ref, text, time

LIMIT = number(minimum=1, maximum=1000)

# Counted for each node; those from `last_position` on are about its own log and disk.
FIGURES = (
    "connected_clients",
    "active_topics",
    "dropped_messages",
    "connections",
    "published",
    "duplicates",
    "refused",
    "delivered",
    "replayed",
    "gaps",
    "resumes",
    "commits",
    "topics_in_memory",
    "connections_refused",
    "slow_readers",
    "resumes_incomplete",
    "reloads_failed",
    "key_fetches_failed",
    "last_position",
    "store_bytes",
    "free_bytes",
    "clock_ahead",
    "store_damaged",
    "erasures_overdue",
    "certificate_end",
)

_figures = {"version": text(), "uptime_seconds": number(), **{x: number() for x in FIGURES}}
_ended = ("client_gone", "connection_lost", *table("http.md", "### Server-Sent Events", 1))
_member = {"name": text(), "address": text("`HOST:PORT` of the cluster port.")}
_position = record({"incarnation": number(), "sequence": number()}, description="The newest record of a node.")
_order = {
    "id": text("Of the order."),
    "what": choice(["event", "topic", "user"]),
    "time": time("When it was given."),
    "until": time("When no file will hold it any more."),
}

SHAPES = {
    "Readiness": record(
        {
            "status": choice(["ready", "not_ready"]),
            "reason": explained(meanings("operations.md", "## Health"), "Why it takes no work."),
        },
        optional=["reason"],
    ),
    "MemberStates": {
        "type": "object",
        "description": "In a cluster: what became of the question to each member.",
        "additionalProperties": explained(
            {x: "the member " + y for x, y in meanings("operator-api.md", "## Answers of a whole cluster").items()},
            "What is not `ok` is missing from the answer.",
        ),
    },
    "Figures": record(
        {
            **_figures,
            "members": ref("MemberStates"),
            "parts": {
                "type": "object",
                "description": "In a cluster: those of each member.",
                "additionalProperties": record(_figures),
            },
        },
        optional=["members", "parts"],
        description="Counts since the start, and what is there now. `dropped_messages` is what slow readers were not sent, "
        "`active_topics` the topics and patterns that open streams asked for, `slow_readers` streams that were ended for that. "
        "`clock_ahead` and `store_damaged` are 0 or 1, `certificate_end` is a Unix time in seconds, or 0 without TLS.",
    ),
    "Connection": record(
        {
            "id": text("Names it for `DELETE /connections/{id}`."),
            "address": text("Of the client."),
            "member": text("In a cluster: the member that has it."),
            "user": text("Missing: nobody signed in."),
            "topics": items(text(), "What it asked for; `**` is everything."),
            "types": items(text(), "Missing: events of all types."),
            "truncated": flag("There are more topics or types than are listed."),
            "since": time(),
            "ended": time("Missing: it is open."),
            "reason": choice(_ended, "Why it ended."),
            "state": choice(["live", "replaying", "blocked", "ended"]),
            "position": text("How far it has come."),
            "events": number("Sent."),
            "bytes": number("Sent."),
            "dropped": number("Events that it was not sent because it was too slow."),
        },
        optional=["member", "user", "types", "truncated", "ended", "reason"],
        description="A stream.",
    ),
    "Erasure": record(_order),
    "ErasureProgress": record(
        {
            **_order,
            "done": or_null(time("Since when no file holds it.")),
            "members": {
                "type": "object",
                "description": "In a cluster: the same for each member.",
                "additionalProperties": or_null(time()),
            },
        },
        optional=["members"],
    ),
    "Connections": record(
        {
            "connections": items(ref("Connection")),
            "more": flag("Whether there is another page."),
            "total": number("On all pages."),
            "members": ref("MemberStates"),
        },
        optional=["members"],
    ),
    "Delivery": record(
        {
            "outcome": explained(meanings("operator-api.md", "## Why a user did not get an event"), "In a word."),
            "detail": text("In a sentence."),
            "user": ref("User"),
            "event": or_null(
                record(
                    {
                        "id": ref("EventId"),
                        "time": time(),
                        "topics": items(text()),
                        "gone": choice(["expired", "evicted"]),
                        "gone_at": time(),
                    },
                    optional=["time", "gone", "gone_at"],
                )
            ),
            "stream": {"anyOf": [ref("Connection"), {"type": "null"}]},
            "behind": number("How many positions of the log a `waiting` stream is behind."),
            "members": ref("MemberStates"),
        },
        optional=["behind", "members"],
        description="What became of an event for a user, and what says so.",
    ),
    "Topics": record(
        {
            "topics": items(
                record(
                    {
                        "topic": text(),
                        "events": number(),
                        "bytes": number(),
                        "last": ref("EventId"),
                        "truncated": flag("There are more events than were counted."),
                    },
                    optional=["truncated"],
                )
            ),
            "next": or_null(text("The `after` for the following page; null on the last.")),
        }
    ),
    "Revocation": record(
        {
            "user": ref("User"),
            "issued_before": time("The user's tokens from before are refused."),
            "jti": text("The one token that is refused."),
            "until": time("No such token can be good from then on."),
        },
        optional=["user", "issued_before", "jti"],
    ),
    "Backup": record(
        {
            "id": text(),
            "files": items(record({"name": text(), "bytes": number(), "crc32c": number()})),
        },
        description="Together the files are a data directory. Those that end in `.sst` never change.",
    ),
    "Cluster": record(
        {
            "name": text(),
            "joined": flag("Whether it has heard what it missed."),
            "quorum": flag("Whether it is linked with a majority."),
            "majority": number("How many members that is."),
            "members_version": number("Of the list of members."),
            "draining": flag(),
            "not_ready": or_null(text("The reason that `/readyz` gives.")),
            "waiting_publishes": number("For a majority."),
            "members": items(
                record(
                    {
                        **_member,
                        "node": or_null(text("Null: it was not heard of since the start.")),
                        "self": flag(),
                        "incarnation": number(),
                        "linked": flag(),
                        "silent": flag("Nothing was heard from it for a while."),
                        "since": time("Since when it is, or is not, linked."),
                        "trouble": text("Why there is no link."),
                        "link": text("The address of the other end."),
                        "lag": number("Records that this node has and it has not."),
                        "bytes_sent": number(),
                        "bytes_received": number(),
                        "heads": {"type": "object", "additionalProperties": _position},
                    },
                    optional=[
                        "incarnation",
                        "linked",
                        "silent",
                        "since",
                        "trouble",
                        "link",
                        "lag",
                        "bytes_sent",
                        "bytes_received",
                        "heads",
                    ],
                )
            ),
            "origins": items(
                record(
                    {
                        "node": text(),
                        "member": or_null(text()),
                        "head": _position,
                        "chain": text("A checksum of all its records."),
                        "lag": number("Records that another member has and this node has not."),
                        "source": or_null(text("The member that they come from.")),
                        "forked": flag(),
                    },
                    optional=["forked"],
                ),
                "Whose records are here.",
            ),
            "alarms": items(record({"kind": text(), "detail": text(), "time": time(), "count": number()})),
        },
        description="The cluster as one node sees it.",
    ),
    "MembersChanged": record(
        {
            "version": number("Of the new list."),
            "members": items(text(), "`NAME=HOST:PORT` of each."),
            "untold": items(text(), "Members that will hear of it when they are linked again."),
        }
    ),
    "Drained": record({"draining": flag(), "behind": items(text(), "Members that lack something of this node.")}),
}


def _file(path, name, summary):
    return route(
        f"GET {path}",
        name,
        summary,
        signed=False,
        takes=[header("If-None-Match", text(), "The `ETag` of a copy.")],
        answers={
            "200": answer("The document.", {"type": "object"}, fields=["ETag"]),
            "304": answer("The copy is good.", fields=["ETag"]),
        },
    )


HEALTH = [
    route(
        "GET /",
        "showFrontPage",
        "What this is",
        "Browsers are led to the console, if it is for the caller, or get a page.",
        answers={
            "200": answer(
                "A few lines, with the first commands.", content={"text/plain": (text(),), "text/html": (text(),)}
            ),
            "303": answer("To the console.", fields=["Location"]),
        },
    ),
    route(
        "GET /healthz",
        "checkHealth",
        "Whether the process works",
        signed=False,
        answers={"200": answer("It does.", record({"status": choice(["ok"])}), {"status": "ok"})},
    ),
    route(
        "GET /readyz",
        "checkReadiness",
        "Whether the node takes work",
        signed=False,
        answers={
            "200": answer("It does.", ref("Readiness"), {"status": "ready"}),
            "503": answer(
                "It does not; or an error.",
                content={
                    "application/json": (ref("Readiness"), {"status": "not_ready", "reason": "draining"}),
                    "application/problem+json": (ref("Problem"),),
                },
            ),
        },
    ),
    route(
        "GET /metrics",
        "readMetrics",
        "Prometheus metrics of this node",
        "For administrators, and for those with the right to read metrics.",
        answers={"200": plain_text("In Prometheus' text format.")},
        errors=["not_found"],
    ),
    _file("/openapi.json", "describeRoutes", "This document"),
    _file("/asyncapi.json", "describeEvents", "The events of all streams"),
]

# -- for administrators ----------------------------------------------------------------------------

_views = ("not_found", "shutting_down")
_connection = path_name(
    "id", text(), "The `id` of a stream, as `/connections` and `tidings.ready` have it.", examples.CONNECTION
)
_scope = query("scope", choice(["cluster", "node"]), "`cluster` (default): all members. `node`: the one that is asked.")

VIEWS = [
    route(
        "GET /stats",
        "readFigures",
        "Figures of the node, or of the whole cluster",
        takes=[_scope],
        answers={"200": answer("The figures.", ref("Figures"))},
        errors=_views,
    ),
    route(
        "GET /topics",
        "listTopics",
        "Topics with their size",
        takes=[
            query("prefix", text(), "Only topics that begin so.", "ord"),
            query("after", text(), "The `next` of the page before."),
            query("limit", LIMIT, "100 by default.", 10),
        ],
        answers={
            "200": answer(
                "A page of topics, by name.",
                ref("Topics"),
                {"topics": [{"topic": "orders", "events": 3, "bytes": 412, "last": examples.ID}], "next": None},
            )
        },
        errors=(*_views, *errors.READ),
    ),
    route(
        "GET /connections",
        "listConnections",
        "Streams that are open, or have ended",
        takes=from_table(
            meanings("operator-api.md", "## Connections"),
            query,
            {
                "topic": ref("Topic"),
                "of": text(),
                "state": choice(["open", "ended"]),
                "limit": number(maximum=1000),
                "after": text(),
                "scope": choice(["cluster", "node"]),
            },
            {"topic": "orders", "limit": 10},
        ),
        answers={
            "200": answer(
                "A page of streams.", ref("Connections"), {"connections": [examples.STREAM], "more": False, "total": 1}
            )
        },
        errors=(*_views, "invalid_topic"),
    ),
    route(
        "DELETE /connections/{id}",
        "closeConnection",
        "End a stream",
        "The client comes back, unless it lost its rights.",
        takes=[_connection],
        answers={"204": answer("It is ended.")},
        errors=(*_views, "member_unreachable"),
    ),
    route(
        "GET /events/{id}/why",
        "explainDelivery",
        "Why a user got an event, or did not",
        takes=[
            path_name(
                "id",
                ref("EventId"),
                "As in the answer to the publish, or with which a stream sent the event.",
                examples.ID,
            ),
            query("of", ref("User"), "The user.", "42", required=True),
        ],
        answers={
            "200": answer(
                "What became of it.",
                ref("Delivery"),
                {
                    "outcome": "delivered",
                    "detail": f"Stream {examples.CONNECTION} has sent it.",
                    "user": "42",
                    "event": {"id": examples.ID, "time": examples.TIME, "topics": ["orders"]},
                    "stream": examples.STREAM,
                },
            )
        },
        errors=(*_views, *errors.READ),
    ),
    route(
        "GET /mailboxes",
        "listItemMarks",
        "What users have done with items",
        takes=[query("after", text(), "The `next` of the page before."), query("limit", LIMIT, "100 by default.", 10)],
        answers={
            "200": answer(
                "A page of them.",
                ref("ItemMarks"),
                {"changes": [{"user": "42", "item": examples.ID, "state": "read"}], "next": None},
            )
        },
        errors=(*_views, *errors.READ),
    ),
]

_revocation = {"user": "alice", "issued_before": examples.TIME, "until": examples.LATER_TIME}

_erasure = {"id": examples.ID, "what": "user", "time": examples.TIME, "until": examples.LATER_TIME}


def _erases(line, name, summary, of, *more):
    return route(
        line,
        name,
        summary,
        "Nobody is shown it from now on, and by `until` no file holds it.",
        takes=[of],
        answers={"200": answer("The order is stored.", ref("Erasure"), _erasure)},
        errors=("not_found", "overloaded", *errors.STORE, *more),
    )


CARE = [
    route(
        "GET /revocations",
        "listRevocations",
        "Tokens that are refused",
        answers={
            "200": answer(
                "All that count.", record({"revocations": items(ref("Revocation"))}), {"revocations": [_revocation]}
            )
        },
        errors=["not_found"],
    ),
    route(
        "POST /revocations",
        "revoke",
        "Refuse the tokens of a user, or one token, and end their streams",
        body=body(
            {
                "application/json": (
                    one_of(
                        record(
                            {"user": ref("User"), "issued_before": time("Now, if it is missing.")},
                            optional=["issued_before"],
                            additionalProperties=False,
                        ),
                        record({"jti": text(minLength=1, maxLength=512)}, additionalProperties=False),
                    ),
                    {"user": "alice"},
                )
            }
        ),
        answers={"201": answer("It is stored.", ref("Revocation"), _revocation)},
        errors=("not_found", *errors.BODY, *errors.STORE),
    ),
    route(
        "POST /import",
        "importEvents",
        "Take events of another broker",
        "What `tidings export` writes, an event a line. They keep their times, and a repeat is recognised. The answer is "
        "streamed: a line for each that is refused, and a summary.",
        body=body(
            {"application/x-ndjson": (ref("Event"), {x: y for x, y in examples.EVENT.items() if x != "expires"})}
        ),
        answers={
            "200": answer("What became of the lines.", ref("UploadLine"), examples.IMPORTED, "application/x-ndjson")
        },
        errors=("not_found", "rate_limited"),
    ),
    _erases(
        "DELETE /events/{id}",
        "eraseEvent",
        "Erase an event",
        path_name("id", ref("EventId"), "The event.", examples.ID),
    ),
    _erases("DELETE /topics/{topic}", "eraseTopic", "Erase what a topic holds", TOPIC, "invalid_topic"),
    _erases("DELETE /users/{user}", "eraseUser", "Erase what is about a user", USER),
    route(
        "GET /erasures",
        "listErasures",
        "What has been erased",
        answers={
            "200": answer(
                "All that the broker remembers.",
                record({"erasures": items(ref("ErasureProgress"))}),
                {"erasures": [{**_erasure, "done": None, "members": {"a": examples.LATER_TIME, "b": None}}]},
            )
        },
        errors=["not_found"],
    ),
    route(
        "POST /backups",
        "holdBackup",
        "Hold the store as it is, to copy it",
        "One at a time.",
        answers={
            "201": answer(
                "The files to copy.",
                ref("Backup"),
                {"id": "9f3c5a7e1b2d4c68", "files": [{"name": "000012.sst", "bytes": 1234, "crc32c": 305419896}]},
            )
        },
        errors=("not_found", *errors.READ, "storage_full"),
    ),
    route(
        "GET /backups/{id}/{file}",
        "readBackupFile",
        "Read a piece of a file",
        "Up to a megabyte; nothing at its end.",
        takes=[
            path_name("id", text(), "Of the backup.", "9f3c5a7e1b2d4c68"),
            path_name("file", text(), "Its name.", "000012.sst"),
            query("offset", number(), "Where the piece begins.", 0),
        ],
        answers={"200": answer("The bytes.", text(format="binary"), media_type="application/octet-stream")},
        errors=("not_found", *errors.READ),
    ),
    route(
        "DELETE /backups/{id}",
        "endBackup",
        "Let go of the files",
        takes=[path_name("id", text(), "Of the backup.", "9f3c5a7e1b2d4c68")],
        answers={"204": answer("They are not held any more.")},
        errors=("not_found", "shutting_down"),
    ),
]

_force = query("force", flag(), "Make the change even if it is refused with 409.")
_changed = {
    "200": answer(
        "The new list.",
        ref("MembersChanged"),
        {"version": 3, "members": ["a=10.0.0.1:7400", "d=10.0.0.4:7400"], "untold": []},
    )
}
_changing = (
    "not_found",
    "members_missing",
    "change_under_way",
    "indeterminate",
    "shutting_down",
    "storage_full",
    "storage_unavailable",
)

CLUSTER = [
    route(
        "GET /cluster",
        "readCluster",
        "Members, links, lag and alarms as this node sees them",
        answers={"200": answer("The cluster.", ref("Cluster"))},
        errors=["not_found"],
    ),
    route(
        "POST /cluster/members",
        "addMember",
        "Add a member",
        takes=[_force],
        body=body(
            {
                "application/json": (
                    record(_member, additionalProperties=False),
                    {"name": "d", "address": "10.0.0.4:7400"},
                )
            }
        ),
        answers=_changed,
        errors=(*_changing, *errors.BODY),
    ),
    route(
        "DELETE /cluster/members/{name}",
        "removeMember",
        "Remove a member",
        takes=[path_name("name", text(), "Of the member.", "d"), _force],
        answers=_changed,
        errors=_changing,
    ),
    route(
        "POST /cluster/drain",
        "drain",
        "Bring the node that is asked to rest",
        "It takes no new work. The answer comes when the linked members have everything that it has.",
        answers={"200": answer("It rests.", ref("Drained"), {"draining": True, "behind": []})},
        errors=("not_found", "shutting_down"),
    ),
    route(
        "DELETE /cluster/drain",
        "undrain",
        "Let it take work again",
        answers={"200": answer("It takes work.", ref("Drained"), {"draining": False, "behind": []})},
        errors=("not_found", "shutting_down"),
    ),
]

ROUTES = {"Health": HEALTH, "Views": VIEWS, "Care": CARE, "Cluster": CLUSTER}

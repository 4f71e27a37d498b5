"""Routes for apps: publish, subscribe, mailboxes."""

from . import errors, examples
from .manual import meanings, sentence, table
from .routes import OF_STREAMS, answer, body, content_of, from_table, header, path_name, query, route, with_commas
from .security import STREAMS
from .shapes import choice, explained, flag, items, number, ref, text

TOPIC = path_name(
    "topic",
    ref("Topic"),
    "`:`, `/` and `.` may stand in the path as they are; everything else is percent-decoded once.",
    "orders",
)
USER = path_name("user", ref("User"), "A user, or `me`: who asks.", "42")
KEY = header(
    "Idempotency-Key",
    text(minLength=1, maxLength=256),
    sentence(meanings("http.md", "## Publish to one topic", names=2)["Idempotency-Key"]),
)

# -- publish ---------------------------------------------------------------------------------------

_published = {
    "200": answer(
        "A repeat of a publish that was stored before. Nothing is stored.",
        ref("Published"),
        {**examples.PUBLISHED, "duplicate": True},
    ),
    "201": answer("The event is stored at the level that the answer names.", ref("Published"), examples.PUBLISHED),
    "202": answer(
        "The event was taken at level `none`.",
        ref("Published"),
        {**examples.PUBLISHED, "id": None, "level": "none", "nodes": 0},
    ),
}

_lines_explained = (
    "Any number of lines is stored in groups as they arrive, in order. The answer is streamed: a line "
    "for each line sent, in order. A bad line does not stop the lines after it."
)


def _event_parameters():
    shapes = {
        "type": ref("EventType"),
        "id": text(minLength=1, maxLength=256),
        "ttl": ref("Duration"),
        "ack": ref("Level"),
    }
    headers = {"X-Event-Type": "type", "X-Event-Id": "id", "X-Event-TTL": "ttl", "X-Ack": "ack"}
    told = meanings("http.md", "## Publish to one topic", names=2)
    in_query = {**shapes, "encoding": choice(["base64"])}
    return [
        *from_table({x: y for x, y in told.items() if x in in_query}, query, in_query, {"type": "paid", "ttl": "1h"}),
        *from_table(
            {
                x: y + "; the parameter of the query wins"
                for x, y in told.items()
                if x not in in_query and x != "Idempotency-Key"
            },
            header,
            {x: shapes[y] for x, y in headers.items()},
        ),
        KEY,
    ]


def _cloud_event_parameters():
    """They count for CloudEvents alone."""
    return [
        query("topic", items(ref("Topic")), "CloudEvents only: a topic."),
        query(
            "topics", items(ref("Topic"), minItems=1), "CloudEvents only: topics, separated by commas.", explode=False
        ),
        query("ttl", ref("Duration"), "CloudEvents only: how long the event is kept."),
        query("ack", ref("Level"), "CloudEvents only: the level to wait for."),
        header("X-Event-TTL", ref("Duration"), "The same as `ttl`, which wins."),
        header("X-Ack", ref("Level"), "The same as `ack`, which wins."),
        header(
            "ce-specversion",
            choice(["1.0"]),
            "A CloudEvent in binary mode: its attributes are in `ce-` headers, "
            "any others too, and the body is its data, of any media type.",
        ),
        header("ce-id", text(), "In binary mode: needed."),
        header("ce-source", text(), "In binary mode: needed."),
        header("ce-type", text(), "In binary mode: needed."),
        KEY,
    ]


_new_event = {"topics": ["orders", "order:17"], "type": "paid", "data": {"total": 12}, "ttl": "1h"}
_cloud_event = {
    "specversion": "1.0",
    "id": "a-1",
    "source": "/shop",
    "type": "com.example.paid",
    "topic": "orders",
    "data": {"total": 12},
}

PUBLISH = [
    route(
        "POST /topics/{topic}",
        "publishToTopic",
        "Publish an event to one topic",
        "The body is the event's data, exactly as subscribers get it. JSON is shown as JSON inside JSON; every other "
        "media type is text.",
        takes=[TOPIC, *_event_parameters()],
        body=body(
            {
                "text/plain": (text(), "hello"),
                "application/json": ({}, {"total": 12}),
                "application/octet-stream": (text(format="binary"),),
            },
            "Binary data needs `encoding=base64`.",
            required=False,
        ),
        answers=_published,
        errors=errors.PUBLISH,
    ),
    route(
        "POST /events",
        "publishEvents",
        "Publish one event or many",
        "One JSON object is one event. An array is atomic: all its events are stored, in this order, or none. With "
        f"`application/x-ndjson` each line is an event. {_lines_explained} CloudEvents come structured, as an atomic "
        "batch, or in binary mode.",
        takes=_cloud_event_parameters(),
        body={
            "required": True,
            "content": {
                "application/json": content_of(
                    ref("NewEvents"),
                    examples={
                        "event": _new_event,
                        "array": [{"topic": "orders", "data": 1}, {"topic": "orders", "data": 2}],
                        "item": {"users": ["42", 7], "type": "build", "title": "Build done", "priority": "HIGH"},
                    },
                ),
                "application/x-ndjson": content_of(ref("NewEvent"), {"topic": "orders", "data": 1}),
                "application/cloudevents+json": content_of(ref("CloudEvent"), _cloud_event),
                "application/cloudevents-batch+json": content_of(items(ref("CloudEvent")), [_cloud_event]),
            },
        },
        answers={
            "200": answer(
                "All of it was a repeat; or the answer to `application/x-ndjson`, line by line.",
                content={
                    "application/json": (ref("PublishAnswer"), {**examples.PUBLISHED, "duplicate": True}),
                    "application/x-ndjson": (ref("UploadLine"), examples.PUBLISHED),
                },
            ),
            "201": answer(
                "Stored. To an array the answer has a result for each event.",
                ref("PublishAnswer"),
                {"results": [examples.PUBLISHED], "level": "fsync"},
            ),
            "202": answer(
                "At least one event reached only the level `none`.",
                ref("PublishAnswer"),
                {**examples.PUBLISHED, "id": None, "level": "none", "nodes": 0},
            ),
        },
        errors=errors.PUBLISH,
    ),
]

# -- subscribe -------------------------------------------------------------------------------------


def _reading_parameters(with_topics):
    """Those of streams and of pages: `Accept` says which of them it is."""
    streams, pages = meanings("http.md", "## Subscribe"), meanings("http.md", "## Pages")
    shapes = {
        "topics": items(ref("TopicPattern"), minItems=1),
        "topic": items(ref("TopicPattern")),
        "type": items(text(minLength=1)),
        "since": text(minLength=1),
        "last_event_id": text(),
        "lastEventId": text(),
        "envelope": flag(),
        "heartbeat": ref("Duration"),
        "heartbeat_shape": choice(["comment", "event"]),
        "overflow": choice(["catch_up", "drop_oldest", "drop_newest", "disconnect"]),
        "until": text(minLength=1),
        "limit": number(minimum=1),
        "reverse": flag(),
        "only_holders": flag(),
        "wait": ref("Duration"),
    }
    both = ("topics", "topic", "type", "since", "last_event_id", "lastEventId")
    told = {x: f"streams: {y}" if x not in both else y for x, y in streams.items()}
    told.update((x, f"pages: {y}") for x, y in pages.items() if x not in streams)
    told["since"] += "; pages: `earliest` by default"
    made = with_commas(from_table(told, query, shapes, {"since": "10m"}), "topics")
    made.append(header("Last-Event-ID", ref("EventId"), "Where the stream or page goes on. Wins over the parameters."))
    return [x for x in made if with_topics or x["name"] not in ("topic", "topics")]


def _subscribe(path, name, summary, description, takes, with_topics=True):
    return route(
        f"GET {path}",
        name,
        summary,
        f"{description}\n\nThe header `Accept` decides what is answered: `text/event-stream` (also for none and `*/*`) a "
        "stream of Server-Sent Events, `application/json` a page, `application/x-ndjson` JSON lines with an empty line "
        "as heartbeat. Parameters that say so are for one of them.",
        takes=[*takes, *_reading_parameters(with_topics)],
        answers={
            "200": answer(
                "The events.",
                content={
                    "text/event-stream": (
                        ref("StreamEvent"),
                        {"event": "paid", "id": examples.ID, "data": '{"total":12}'},
                    ),
                    "application/json": (
                        ref("EventPage"),
                        {"events": [examples.EVENT], "next": examples.ID, "more": False, "gap": None},
                    ),
                    "application/x-ndjson": (ref("StreamLine"), examples.EVENT),
                },
                fields=OF_STREAMS,
            )
        },
        errors=(*errors.READ, "invalid_topic", "not_acceptable", "rate_limited"),
        security=STREAMS,
    )


SUBSCRIBE = [
    _subscribe(
        "/events",
        "readEvents",
        "Subscribe to topics and patterns, or read pages of them",
        "What is asked for, else everything that the caller may read. Who signed in also gets what is sent to "
        "them and to everyone.",
        [],
    ),
    _subscribe(
        "/topics/{topic}",
        "readTopic",
        "Subscribe to one topic or pattern, or read pages of it",
        "More can be asked for with `topic` and `topics`.",
        [{**TOPIC, "schema": ref("TopicPattern")}],
    ),
    _subscribe(
        "/users/{user}/stream",
        "readUserStream",
        "Subscribe to a user's items and the changes to them",
        "What is sent to the user and to everyone, and a `tidings.mailbox` for each change.",
        [USER],
        with_topics=False,
    ),
    route(
        "GET /presence",
        "readPresence",
        "Read who listens to a topic",
        "For administrators, and for readers of the topics in `auth.presence`.",
        takes=from_table(
            meanings("http.md", "## Who listens"),
            query,
            {"topic": ref("Topic"), "after": ref("User"), "limit": number(maximum=1000)},
            {"topic": "room:1"},
        ),
        answers={
            "200": answer(
                "Who listens, by name.",
                ref("Presence"),
                {
                    "topic": "room:1",
                    "users": [{"user": "alice", "data": {"name": "Alice"}}, {"user": "carol"}],
                    "more": False,
                    **examples.PRESENT,
                    "complete": True,
                },
            )
        },
        errors=("invalid_topic",),
    ),
]

# -- mailboxes -------------------------------------------------------------------------------------

_action = explained(
    {
        x: f"state after: {after}; without a body: {without}"
        for x, (after, without) in table("mailboxes.md", "## Change").items()
    },
    "What the user did.",
)

MAILBOXES = [
    route(
        "GET /users/{user}/mailbox",
        "readMailbox",
        "Read a user's mailbox",
        takes=[
            USER,
            *with_commas(
                from_table(
                    meanings("mailboxes.md", "## List"),
                    query,
                    {
                        "state": items(ref("ItemState"), minItems=1),
                        "type": text(),
                        "order": choice(["newest", "oldest", "urgent"]),
                        "cursor": text(),
                        "limit": number(),
                    },
                    {"state": ["unread", "seen"], "order": "urgent"},
                ),
                "state",
            ),
        ],
        answers={
            "200": answer(
                "A page of items, and the counts of all.",
                ref("Mailbox"),
                {"items": [{**examples.ITEM, "state": "unread"}], "counts": examples.COUNTS, "next": None},
            )
        },
        errors=errors.READ,
    ),
    route(
        "POST /users/{user}/mailbox",
        "sendItem",
        "Send an item to a user",
        "The same as `POST /events` with `users`. The user `*` is everyone.",
        takes=[USER, KEY],
        body=body({"application/json": (ref("NewEvent"), {"title": "Welcome"})}),
        answers=_published,
        errors=errors.PUBLISH,
    ),
    route(
        "POST /users/{user}/mailbox/{action}",
        "changeMailbox",
        "Raise the state of items",
        "A state never goes back. A repeat changes nothing and says so. The answer comes when the change is stored.",
        takes=[USER, path_name("action", _action, example="read")],
        body=body({"application/json": (ref("ItemChoice"), {"state": ["unread"], "type": "build"})}, required=False),
        answers={
            "200": answer(
                "What changed, and the counts after it.",
                ref("ItemsChanged"),
                {"changed": [examples.ID], "counts": {**examples.COUNTS, "unread": 0, "read": 1}},
            )
        },
        errors=("not_found", *errors.BODY, *errors.STORE),
    ),
]

ROUTES = {"Publish": PUBLISH, "Subscribe": SUBSCRIBE, "Mailboxes": MAILBOXES}

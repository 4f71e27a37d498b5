"""What is sent to the broker and comes from it. Both documents name these shapes."""

from .manual import meanings, sentence, table
from .shapes import anything, choice, explained, flag, items, number, one_of, or_null, record, ref, text, time

# In all dialects of regular expressions.
CONTROLS = r"\x00-\x1f\x7f-\x9f"
LINE = f"^[^{CONTROLS}]*$"


def _topic(description, without):
    inside, end = f"[^{without}{CONTROLS}]", f"[^ {without}{CONTROLS}]"
    return text(description, minLength=1, maxLength=256, pattern=f"^{end}({inside}*{end})?$")


def _explained(description, *place, **options):
    return explained(meanings(*place, **options), description)


_item_fields = {k: sentence(v) for k, v in meanings("mailboxes.md", "## Send").items()}
_event_fields = {k: sentence(v) for k, v in meanings("http.md", "## Publish to one topic", names=2).items()}

ANSWERED = {  # what counts for every event
    "type": ref("EventType"),
    "time": time("When it was published."),
    "expires": time("When it is gone. Missing: never."),
}
MAIL = {"title": text(), "message": text(), "priority": ref("Priority")}
DATA = {
    "encoding": choice(["base64"], "Only with binary data."),
    "data": anything("As published: a text, or any JSON value."),
}

VALUES = {
    "Topic": _topic(
        "1 to 256 bytes of UTF-8 in one line, without a space at either end, without `*`, `?`, `#` and "
        "`,`, and without `.` or `..` as a whole piece between slashes. Those that begin with `$` are the "
        "broker's own.",
        "*?#,",
    ),
    "TopicPattern": _topic(
        "A topic or a pattern: `*` is one whole segment, `**` at the end any depth. Segments end at `:`, `/` and `.`.",
        "?#,",
    ),
    "EventType": text(
        "One line of at most 256 bytes. Those that begin with `tidings.` are the broker's own.",
        maxLength=256,
        pattern=LINE,
    ),
    "User": text(
        "An id that the app chooses: 1 to 128 bytes that may stand in a topic. A whole number counts as its digits.",
        minLength=1,
        maxLength=128,
    ),
    "EventId": text(
        "Opaque: the position right after an event. As `Last-Event-ID` a stream goes on there.",
        maxLength=512,
        pattern=r"^[ce]1\.[A-Za-z0-9_-]+$",
    ),
    "Duration": text(
        "With a unit: `500ms`, `30s`, `5m`, `12h`, `7d`, `1h30m`; or `0`.", pattern="^(0|([0-9]+(ms|s|m|h|d))+)$"
    ),
    "Level": explained(
        {x: "survives " + cells[0] for x, cells in table("guarantees.md", "## Levels").items()}, "How safe an event is."
    ),
    "Priority": choice(["LOW", "NORMAL", "HIGH", "CRITICAL"]),
    "ItemState": choice(["unread", "seen", "read", "archived"]),
}

PUBLISHING = {
    "NewEvent": record(
        {
            "topic": ref("Topic"),
            "topics": items(ref("Topic"), "At most `limits.topics-per-event` (16)."),
            "users": one_of(
                ref("User"),
                number(),
                items(one_of(ref("User"), number()), minItems=1),
                description="Makes the event an item of mailboxes. " + _item_fields["users"],
            ),
            "type": ref("EventType"),
            "data": anything("A text is delivered as it is, any other value as its compact JSON."),
            "encoding": choice(["base64"], "The data is binary, in base64."),
            "id": text(_event_fields["id"], minLength=1, maxLength=256, pattern=LINE),
            "key": text(_event_fields["Idempotency-Key"], minLength=1, maxLength=256, pattern=LINE),
            "ttl": ref("Duration"),
            "ack": ref("Level"),
            "title": text("Of an item. " + _item_fields["title"], maxLength=1024, pattern=LINE),
            "message": text("Of an item. " + _item_fields["message"], maxLength=16384),
            "priority": ref("Priority"),
        },
        optional=[
            "topic",
            "topics",
            "users",
            "type",
            "data",
            "encoding",
            "id",
            "key",
            "ttl",
            "ack",
            "title",
            "message",
            "priority",
        ],
        description="An event to publish. `topic`, `topics` or `users` is needed, all else is optional.",
        additionalProperties=False,
    ),
    "NewEvents": one_of(
        ref("NewEvent"), items(ref("NewEvent"), minItems=1), description="One event, or many together."
    ),
    "CloudEvent": record(
        {
            "specversion": choice(["1.0"]),
            "id": text(minLength=1, maxLength=256, pattern=LINE),
            "source": text(minLength=1, maxLength=4096, pattern=LINE),
            "type": text(minLength=1, maxLength=256, pattern=LINE),
            "topic": ref("Topic"),
            "time": time(),
            "datacontenttype": text(minLength=1),
            "data": anything("Any JSON value."),
            "data_base64": text("Binary data, in place of `data`."),
        },
        optional=["topic", "time", "datacontenttype", "data", "data_base64"],
        description="A CloudEvent 1.0 in structured mode, with any other attributes. `source` and `id` together are the "
        "idempotency key. Without topics in the query, the topic is `topic`, else `type`.",
    ),
    "Published": record(
        {
            "id": or_null(ref("EventId")),
            "topic": ref("Topic"),
            "time": time(),
            "level": ref("Level"),
            "nodes": number("On how many nodes that level was reached."),
            "subscribers": number("Streams for this event on the node that took it."),
            "duplicate": flag("A repeat: this is the answer to the first one, and nothing was stored."),
        },
        optional=["time", "duplicate"],
        description="What became of an event. The `id` is null at level `none` and for ephemeral topics.",
    ),
    "PublishedTogether": record(
        {
            "results": items(ref("Published"), "In the order of the events."),
            "level": ref("Level"),
        },
        optional=["level"],
        description="What became of an array. Without `level`: it was an empty batch of CloudEvents.",
    ),
    "PublishAnswer": one_of(ref("Published"), ref("PublishedTogether")),
    "UploadLine": one_of(
        ref("Published"), ref("RefusedLine"), ref("UploadSummary"), description="A line of the answer to an upload."
    ),
    "RefusedLine": record(
        {
            "index": number("Of the line, from 0 on."),
            "code": ref("ErrorCode"),
            "detail": text(),
            "status": number("That the code has as an answer of its own.", minimum=400),
        }
    ),
    "UploadSummary": record(
        {
            "summary": record(
                {
                    "lines": number(),
                    "stored": number(),
                    "duplicates": number(),
                    "refused": number(),
                    "listed": number("Lines, counted from the first, that have their own results."),
                    "refused_unlisted": number("Refused lines for which there was no room."),
                }
            )
        },
        description="The last line of an import, and for a client that reads the answers only after it has sent everything.",
    ),
}

READING = {
    "Event": record(
        {
            "id": or_null(ref("EventId")),
            "topic": ref("Topic"),
            "topics": items(ref("Topic")),
            **ANSWERED,
            "event_id": text("The publisher's own id."),
            **MAIL,
            **DATA,
        },
        optional=["expires", "event_id", "title", "message", "priority", "encoding"],
        description="An event as pages, JSON lines and envelopes show it. Items also have `title`, `message` and "
        "`priority`. The `id` of one that was not stored is null.",
    ),
    "EventPage": record(
        {
            "events": items(ref("Event")),
            "next": ref("EventId"),
            "more": flag("Whether to go on with `next`."),
            "gap": or_null(ref("Gap")),
        },
        description="`next` is the position for the following page: its `since`, with `reverse` its `until`.",
    ),
    "Gap": record(
        {
            "reason": _explained("Why events are missing.", "http.md", "### Server-Sent Events"),
            "topics": items(ref("TopicPattern"), "Those known to lack events, at most 100."),
            "from": or_null(text("What is missing lies after this id. Null: the client's id was not understood.")),
            "to": ref("EventId"),
        },
        description="Events that the reader would have been sent are gone: after `from`, up to and including `to`.",
    ),
    "StreamEvent": record(
        {
            "event": text("The event's type; `message` if it has none. The broker's own begin with `tidings.`."),
            "id": ref("EventId"),
            "retry": number("Milliseconds to wait before the client comes back."),
            "data": text("The event's data. Of an item, of an envelope and of the broker's own events it is JSON."),
        },
        optional=["event", "id", "retry"],
        description="One event of the stream, as an `EventSource` reads it. `/asyncapi.json` describes them all.",
    ),
    "StreamLine": one_of(ref("Event"), ref("ControlLine"), description="A line of a stream in JSON lines."),
    "ControlLine": record(
        {
            "event": text("`tidings.ready`, for instance."),
            "id": ref("EventId"),
            "data": {"type": "object"},
        },
        optional=["id"],
        description="One of the broker's own events, in JSON lines.",
    ),
}

_present = {
    "total": number("All users."),
    "others": number("Streams of callers who are no users."),
    "state": text("Stands for all users and their data."),
}

STREAM = {
    "Ready": record(
        {
            "connection": text("The id of the stream in `/connections`."),
            "recovered": flag("False: a gap comes before the first event."),
            "topics": items(ref("TopicPattern"), "What is asked for. Empty: everything."),
        }
    ),
    "Trouble": record(
        {
            "reason": or_null(
                explained(
                    {
                        x: "the member " + why
                        for x, why in meanings("cluster.md", "### Not ready").items()
                        if x != "joining"
                    },
                    "Why the stream may lack events of other members for a while. Null: it is over.",
                )
            )
        }
    ),
    "Erased": one_of(
        record({"event": ref("EventId")}),
        record({"topic": ref("Topic")}),
        record({"user": ref("User")}),
    ),
    "Closing": record(
        {
            "reason": explained(
                {x: f"{why}; {what}" for x, (why, what) in table("http.md", "### Server-Sent Events", 1).items()},
                "Why the stream ends, and what the client does.",
            )
        }
    ),
    "MailboxChanged": record(
        {
            "state": choice(["seen", "read", "archived", "dismissed"]),
            "at": time(),
            "items": items(record({"id": ref("EventId"), "was": ref("ItemState")})),
        }
    ),
    "ClientNumber": record({"client_id": text(format="uuid")}),
    "PresentUser": record(
        {"user": ref("User"), "data": anything("A claim of the user's token, see `auth.presence-claim`.")},
        optional=["data"],
    ),
    "Presence": record(
        {
            "topic": ref("Topic"),
            "users": items(ref("PresentUser")),
            "more": flag("Whether there is another page."),
            **_present,
            "complete": flag("False: a member of the cluster could not be asked."),
        },
        description="Who listens to a topic.",
    ),
    "PresenceChanged": record(
        {
            "topic": ref("Topic"),
            "joined": items(ref("PresentUser"), "Also those whose data has changed."),
            "left": items(ref("User")),
            **_present,
            "before": text("The state that this continues."),
        }
    ),
}

MAILBOXES = {
    "Item": record(
        {
            "id": ref("EventId"),
            "type": ref("EventType"),
            **MAIL,
            "created": time(),
            "expires": ANSWERED["expires"],
            **DATA,
            "state": ref("ItemState"),
        },
        optional=["expires", "encoding", "state"],
        description="An item of a mailbox. Its `data` is null if it has none. On streams it comes without `state`.",
    ),
    "ItemCounts": record(
        {x: number() for x in ("unread", "seen", "read", "archived", "total")},
        description="Of the whole mailbox, whatever was asked for.",
    ),
    "Mailbox": record(
        {
            "items": items(ref("Item")),
            "counts": ref("ItemCounts"),
            "next": or_null(ref("EventId")),
        },
        description="A page of a mailbox. `next` is the `cursor` for the following one; null on the last, and with "
        "`order=urgent`.",
    ),
    "ItemChoice": record(
        {
            "ids": one_of(text(), items(text()), description="The ids of items. Others are passed over."),
            "state": one_of(ref("ItemState"), items(ref("ItemState"))),
            "type": text(minLength=1),
        },
        optional=["ids", "state", "type"],
        additionalProperties=False,
        description="Which items: those with these ids, or those of some states and of a type.",
    ),
    "ItemsChanged": record({"changed": items(ref("EventId")), "counts": ref("ItemCounts")}),
    "ItemMarks": record(
        {
            "changes": items(
                record(
                    {
                        "user": ref("User"),
                        "item": ref("EventId"),
                        "state": choice(["seen", "read", "archived", "dismissed"]),
                    }
                )
            ),
            "next": or_null(text("The `after` for the following page; null on the last.")),
        },
        description="What users have done with items.",
    ),
}

ERRORS = {
    "Problem": record(
        {
            "type": text("`urn:tidings:error:` and the code."),
            "title": text("The code, for people."),
            "status": number(minimum=400),
            "code": ref("ErrorCode"),
            "detail": text("What is wrong."),
            "errors": items(
                record({"index": number(), "code": ref("ErrorCode"), "detail": text()}),
                "Of an array: all bad events, at most 100.",
            ),
            "request_id": text("Under it the broker's log says more."),
        },
        optional=["errors"],
        description="An error (RFC 9457).",
    ),
    "ErrorCode": {
        **explained(
            {x: f"{status}: {meaning}" for x, (status, meaning) in table("http.md", "## Errors").items()},
            "Stable. With the status that it has.",
        ),
        "x-status": {x: int(cells[0]) for x, cells in table("http.md", "## Errors").items()},
    },
}

SHAPES = {**VALUES, **PUBLISHING, **READING, **STREAM, **MAILBOXES, **ERRORS}

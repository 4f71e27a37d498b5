"""`/asyncapi.json`: the events that streams carry, and those that can be published."""

from . import examples, openapi
from .security import SCHEMES
from .shapes import anything, choice, record, ref

ABOUT = """\
What the streams of Tidings carry. How to ask for them, and all other routes, is described in `/openapi.json`.

Each event is one of Server-Sent Events: its headers here are the fields `id` and `event`, its payload is `data`. A stream
also sends `retry:`, an `id:` without data, which moves the position and fires no event, and comments as heartbeats.

A client that comes back with the last `id` as `Last-Event-ID` gets every later event that is still kept, none lost and
none twice.

With `Accept: application/json` the events come as pages, with `application/x-ndjson` as JSON lines.
"""


def _message(title, payload, what, name=None, example=None, positioned=False, headers=None):
    """`name`: the field `event`; `positioned`: it comes with an id, unless it was not stored."""
    fields = {"event": choice([name]) if name else ref("EventType")}
    if positioned:
        fields["id"] = ref("EventId")
    found = {
        "name": name or title,
        "title": title,
        "summary": what,
        "headers": record(fields, optional=["id"] if name else ["id", "event"]),
        "payload": payload,
    }
    if example is not None:
        shown = {"event": name or "paid", **({"id": examples.ID} if positioned else {}), **(headers or {})}
        found["examples"] = [{"headers": shown, "payload": example}]
    return found


def _own(name, shape, what, example, **more):
    return _message(
        name.removeprefix("tidings.").replace("_", " ").capitalize(), ref(shape), what, name, example, **more
    )


MESSAGES = {
    "event": _message(
        "Event",
        anything("As it was published: a text, or JSON."),
        "An event that somebody published.",
        example={"total": 12},
        positioned=True,
    ),
    "envelope": _message(
        "Envelope", ref("Event"), "The same with `envelope=true`.", example=examples.EVENT, positioned=True
    ),
    "item": _message(
        "Item",
        ref("Item"),
        "An item that was sent to the user, or to everyone.",
        example=examples.ITEM,
        positioned=True,
        headers={"event": "build"},
    ),
    "mailbox": _own(
        "tidings.mailbox",
        "MailboxChanged",
        "A user has done something with items.",
        {"state": "read", "at": examples.TIME, "items": [{"id": examples.ID, "was": "unread"}]},
        positioned=True,
    ),
    "ready": _own(
        "tidings.ready",
        "Ready",
        "The stream has begun. An `id:` with its position comes before it.",
        {"connection": examples.CONNECTION, "recovered": True, "topics": ["orders"]},
    ),
    "gap": _own("tidings.gap", "Gap", "Events are missing here.", examples.GAP, positioned=True),
    "trouble": _own(
        "tidings.trouble",
        "Trouble",
        "A member of a cluster cannot exchange events with the others, or can again. "
        "Nothing is lost: what was missing comes then.",
        {"reason": "catching_up"},
    ),
    "erased": _own(
        "tidings.erased", "Erased", "An administrator has erased an event, a topic or a user.", {"event": examples.ID}
    ),
    "presence": _own(
        "tidings.presence",
        "PresenceChanged",
        "Somebody listens to a topic, or does not any more. It comes in the topic `$presence/{topic}`.",
        {
            "topic": "room:1",
            "joined": [{"user": "carol"}],
            "left": ["bob"],
            **examples.PRESENT,
            "before": "5a0c31f6e2d94b87",
        },
    ),
    "closing": _own("tidings.closing", "Closing", "The broker ends the stream.", {"reason": "shutdown"}),
    "heartbeat": _message(
        "Heartbeat",
        anything("`stream.heartbeat-data`, or that of the profile."),
        "With `heartbeat_shape=event`: nothing happened for a while. The name is that of `stream.heartbeat-event`.",
        "heartbeat",
        {},
    ),
    "greeting": _own(
        "connection_established",
        "ClientNumber",
        "The stream has begun.",
        {"client_id": "0b0e8e0c-5d1b-4f0e-9d1a-6f1f0a6f7a11"},
    ),
    "notification": _message(
        "Notification",
        ref("Notification"),
        "An item, as older clients know it.",
        example={**examples.NOTIFICATION, "is_recovered": False},
        headers={"event": "SystemNotification"},
    ),
    "data": _message(
        "Data", anything("The event's data."), "An event to publish: its data alone.", example={"total": 12}
    ),
    "newEvent": {
        "name": "newEvent",
        "title": "New event",
        "summary": "An event to publish, with its topics.",
        "payload": ref("NewEvent"),
        "examples": [{"payload": {"topics": ["orders", "order:17"], "type": "paid", "data": {"total": 12}}}],
    },
}

_control = ("ready", "gap", "trouble", "erased", "closing", "heartbeat")
_end = ("gap", "closing", "heartbeat")

# name: address, the messages that are sent, the operation of /openapi.json that opens it, the same of those that are taken
CHANNELS = {
    "events": (
        "/events",
        ("event", "envelope", "item", "presence", *_control),
        "readEvents",
        ("newEvent",),
        "publishEvents",
    ),
    "topic": (
        "/topics/{topic}",
        ("event", "envelope", "item", "presence", *_control),
        "readTopic",
        ("data",),
        "publishToTopic",
    ),
    "user": ("/users/{user}/stream", ("item", "event", "envelope", "mailbox", *_control), "readUserStream", (), None),
    "notifications": ("/sse/{event_type}", ("notification", *_end), "streamNotifications", (), None),
    "broadcast": ("/api/sse/stream", ("greeting", "event", *_end), "streamBroadcast", (), None),
    "dashboard": ("/events/stream", ("event", *_end), "streamDashboard", (), None),
}

_operations = {x.operation["operationId"]: x for routes in openapi.ALL.values() for x in routes}


def _operation(channel, action, name, messages):
    of = _operations[name]
    asked = {
        x["name"]: {
            **x["schema"],
            **({"description": x["description"]} if "description" in x and "$ref" not in x["schema"] else {}),
        }
        for x in of.operation.get("parameters", [])
        if x["in"] == "query" and not x.get("description", "").startswith("Pages:")
    }
    return {
        "action": action,
        "channel": {"$ref": f"#/channels/{channel}"},
        "summary": of.operation["summary"],
        "messages": [{"$ref": f"#/channels/{channel}/messages/{x}"} for x in messages],
        "bindings": {
            "http": {
                "method": of.method.upper(),
                **({"query": {"type": "object", "properties": asked}} if asked else {}),
                "bindingVersion": "0.3.0",
            }
        },
    }


def _scheme(x):
    if x["type"] == "apiKey":
        return {**x, "type": "httpApiKey"}
    return x


def document():
    channels, operations = {}, {}
    for name, (address, sent, asks, taken, publishes) in CHANNELS.items():
        told = {x["name"]: x for x in _operations[asks].operation.get("parameters", []) if x["in"] == "path"}
        channels[name] = {
            "address": address,
            "messages": {x: ref(x, "messages") for x in (*sent, *taken)},
            **({"parameters": {x: {"description": y["description"]} for x, y in told.items()}} if told else {}),
        }
        operations[asks] = _operation(name, "send", asks, sent)
        if taken:
            operations[publishes] = _operation(name, "receive", publishes, taken)
    info = openapi.about("Tidings: events", ABOUT)
    info["license"] = {"name": "Apache-2.0", "url": "https://www.apache.org/licenses/LICENSE-2.0"}
    info["tags"] = [{"name": "Streams", "description": "Server-Sent Events."}]
    return {
        "asyncapi": "3.0.0",
        "id": "urn:tidings",
        "info": info,
        "defaultContentType": "application/json",
        "servers": {
            "broker": {
                "host": "{host}",
                "protocol": "http",
                "description": "The broker that this document comes from; over TLS `https`.",
                "variables": {"host": {"default": "127.0.0.1:7300", "description": "Its address."}},
                "security": [ref(x, "securitySchemes") for x in SCHEMES],
            }
        },
        "channels": channels,
        "operations": operations,
        "components": {
            "messages": MESSAGES,
            "schemas": openapi.used_shapes(MESSAGES, operations),
            "securitySchemes": {name: _scheme(x) for name, x in SCHEMES.items()},
        },
    }

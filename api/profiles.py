"""Paths of older event systems, for their clients."""

from . import errors, examples
from .manual import table
from .routes import OF_STREAMS, answer, body, path_name, query, route
from .security import STREAMS
from .shapes import anything, choice, flag, items, number, one_of, or_null, record, ref, text, time

_fields = table("profiles.md", "### Send as before")

SHAPES = {
    "Notification": record(
        {
            "id": ref("EventId"),
            "event_type": ref("EventType"),
            "priority": ref("Priority"),
            "target_userid": or_null(text("Only of what was missed or polled. Null: it was sent to everyone.")),
            "created_at": time(),
            "expires_at": time(),
            "payload": record(
                {"title": text(), "message": text(), "encoding": choice(["base64"]), "data": anything("As published.")},
                optional=["encoding", "data"],
            ),
            "is_recovered": flag("Whether the user missed it."),
        },
        optional=["target_userid", "expires_at"],
        description="An item, as the profile `notifications` shows it.",
    ),
    "NewNotification": record(
        {
            "event_type": text(f"Without it: {_fields['event_type'][0]}.", minLength=1, maxLength=256),
            "title": text(minLength=1, maxLength=1024),
            "message": text(maxLength=16384),
            "target_userid": one_of(ref("User"), number(), description=f"Without it: {_fields['target_userid'][0]}."),
            "priority": one_of(ref("Priority"), number(maximum=3)),
            "expire_after": {
                "type": "number",
                "exclusiveMinimum": 0,
                "description": f"Minutes, fractions too. Without it: {_fields['expire_after'][0]}.",
            },
        },
        optional=["event_type", "message", "target_userid", "priority", "expire_after"],
        additionalProperties=False,
    ),
}

_done = {"status": choice(["ok"])}
_again = [query(x, text(), "The id of the last event that the client got.") for x in ("last_event_id", "lastEventId")]
_since = query("since", text(minLength=1), "Where to begin, as for `GET /events`.")


def _stream(path, name, summary, description, takes, example, codes=()):
    return route(
        f"GET {path}",
        name,
        summary,
        description,
        takes=takes,
        security=STREAMS,
        answers={"200": answer("The stream.", ref("StreamEvent"), example, "text/event-stream", fields=OF_STREAMS)},
        errors=(*errors.READ, "rate_limited", *codes),
    )


def _act(path, name, summary, shape, example, takes=None):
    return route(
        f"POST {path}",
        name,
        summary,
        body=takes,
        answers={"200": answer("It is done.", shape, example)},
        errors=(*errors.BODY, *errors.STORE),
    )


PROFILES = [
    _stream(
        "/sse/{event_type}",
        "streamNotifications",
        "Notifications of one type for the user who asks",
        "First the unread ones, by falling priority, then live ones.",
        [path_name("event_type", ref("EventType"), "The type.", "SystemNotification"), *_again],
        {"event": "SystemNotification", "data": '{"payload":{"title":"Build done","message":""}}'},
        ["not_found"],
    ),
    route(
        "GET /notifications/poll",
        "pollNotifications",
        "The unread notifications of the user who asks",
        answers={"200": answer("The oldest first.", items(ref("Notification")), [examples.NOTIFICATION])},
        errors=errors.READ,
    ),
    route(
        "POST /notifications/send",
        "sendNotification",
        "Send a notification as that system did",
        body=body(
            {
                "application/json": (
                    ref("NewNotification"),
                    {"title": "Build done", "target_userid": 42, "expire_after": 30},
                )
            }
        ),
        answers={"201": answer("It is stored.", ref("Published"), {**examples.PUBLISHED, "topic": "user:42"})},
        errors=errors.PUBLISH,
    ),
    _act(
        "/notifications/dismiss",
        "dismissNotifications",
        "Dismiss some notifications of the user who asks",
        record({**_done, "dismissed": items(ref("EventId"))}),
        {"status": "ok", "dismissed": [examples.ID]},
        body({"application/json": (ref("ItemChoice"), {"ids": [examples.ID]})}),
    ),
    _act(
        "/notifications/clear",
        "clearNotifications",
        "Dismiss all notifications of the user who asks",
        record(_done),
        {"status": "ok"},
    ),
    route(
        "POST /generate_notification",
        "generateNotification",
        "Send a notification to oneself, to try it out",
        "Only with `test-aids`.",
        body=body(
            {
                "application/x-www-form-urlencoded": (
                    record(
                        {"title": text(maxLength=1024), "message": text(maxLength=16384)}, optional=["title", "message"]
                    ),
                    {"title": "Build done", "message": "All green"},
                )
            },
            required=False,
        ),
        answers={"201": answer("It is stored.", ref("Published"), {**examples.PUBLISHED, "topic": "user:42"})},
        errors=("not_found", *errors.PUBLISH),
    ),
    route(
        "GET /ssetest",
        "showNotificationPage",
        "A page that shows the notifications of the user who asks",
        "Only with `test-aids`.",
        answers={"200": answer("The page.", text(), media_type="text/html", fields=["Content-Security-Policy"])},
        errors=["not_found"],
    ),
    _stream(
        "/api/sse/stream",
        "streamBroadcast",
        "Everything that the caller may read, for pages of every origin",
        None,
        [*_again, _since],
        {"event": "connection_established", "data": '{"client_id":"0b0e8e0c-5d1b-4f0e-9d1a-6f1f0a6f7a11"}'},
    ),
    _stream(
        "/events/stream",
        "streamDashboard",
        "What is published to the topic of the user who asks",
        None,
        [*_again, _since],
        {"event": "activity_saved", "id": examples.ID, "data": '{"activity":"run"}'},
    ),
]

ROUTES = {"Profiles": PROFILES}

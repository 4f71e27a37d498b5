"""Values that examples are made of. Those of requests work on a fresh broker: a test sends them."""

EARLIER, ID, LATER = "c1.AfShssPU5fYH-7zZ8p40KQ", "c1.AfShssPU5fYH-7zZ8p40Kg", "c1.AfShssPU5fYH-7zZ8p40Kw"
CONNECTION = "0000000100000007"
TIME = "2026-11-21T10:00:00.000Z"
LATER_TIME = "2026-12-21T10:00:00.000Z"

PUBLISHED = {"id": ID, "topic": "orders", "time": TIME, "level": "fsync", "nodes": 1, "subscribers": 2}
IMPORTED = {"summary": {"lines": 1, "stored": 1, "duplicates": 0, "refused": 0, "listed": 0, "refused_unlisted": 0}}
EVENT = {
    "id": ID,
    "topic": "orders",
    "topics": ["orders", "order:17"],
    "type": "paid",
    "time": TIME,
    "expires": LATER_TIME,
    "data": {"total": 12},
}
ITEM = {
    "id": ID,
    "type": "build",
    "title": "Build done",
    "message": "All green",
    "priority": "HIGH",
    "created": TIME,
    "expires": LATER_TIME,
    "data": {"build": 12},
}
COUNTS = {"unread": 1, "seen": 0, "read": 0, "archived": 0, "total": 1}
GAP = {"reason": "evicted", "topics": ["orders"], "from": EARLIER, "to": ID}
STREAM = {
    "id": CONNECTION,
    "address": "127.0.0.1:53412",
    "user": "42",
    "topics": ["orders"],
    "since": TIME,
    "state": "live",
    "position": ID,
    "events": 3,
    "bytes": 412,
    "dropped": 0,
}
PRESENT = {"total": 2, "others": 1, "state": "90e1b2a7c3d4f506"}
NOTIFICATION = {
    "id": ID,
    "event_type": "SystemNotification",
    "priority": "HIGH",
    "target_userid": "42",
    "created_at": TIME,
    "payload": {"title": "Build done", "message": ""},
    "is_recovered": True,
}

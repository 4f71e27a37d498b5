"""What mailboxes promise, in the most obvious way."""

import collections

from .mailbox import AFTER, RANK


class Entry:
    """What the model knows of one item."""

    def __init__(self, identity, users, kind, priority, title, expires):
        self.id, self.users, self.type, self.priority, self.title = identity, users, kind, priority, title
        self.expires = expires  # of a short one: Unix time
        self.states = collections.defaultdict(lambda: "unread")  # by user

    def is_for(self, user):
        return self.users is None or user in self.users


class Model:
    def __init__(self):
        self.entries = {}  # by id, in the order of the log

    def add(self, entry):
        self.entries[entry.id] = entry

    def visible(self, user):
        return [x for x in self.entries.values() if x.is_for(user) and x.states[user] != "dismissed"]

    def chosen(self, user, body):
        """The items that a change's body means."""
        found = self.visible(user)
        if body and "ids" in body:
            return [x for x in found if x.id in body["ids"]]
        states, kind = (body or {}).get("state"), (body or {}).get("type")
        return [x for x in found if (not states or x.states[user] in states) and (not kind or x.type == kind)]

    def rises(self, user, action, body):
        return [x for x in self.chosen(user, body) if RANK[x.states[user]] < RANK[AFTER[action]]]

    def apply(self, user, action, entries):
        for x in entries:
            x.states[user] = AFTER[action]

    def drop_expired(self):
        for identity in [i for i, x in self.entries.items() if x.expires]:
            del self.entries[identity]

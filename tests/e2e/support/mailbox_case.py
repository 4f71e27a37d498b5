"""For tests of mailboxes: an open broker."""

import json

from .case import BrokerTest
from .mailbox import JSON, Mailbox


class MailboxTest(BrokerTest):
    options = {"topics.level": "written"}

    def user(self, name=""):
        """A mailbox of this test's own."""
        return Mailbox(self.shared, f"{self.topic}-{name}" if name else self.topic)

    def alone(self):
        """A broker for this test only: what is sent to everyone would reach the users of the other tests."""
        self.shared = self.broker(options=self.options)

    def send(self, users, status=201, broker=None, **fields):
        """An item by way of /events."""
        users = [x.user if isinstance(x, Mailbox) else x for x in users] if isinstance(users, list) else users
        answer = (broker or self.shared).post("/events", json.dumps({"users": users, **fields}), JSON)
        self.assertEqual(answer.status, status, answer)
        return answer.json

    def tab(self, box):
        """An open stream and what it was told before the first event."""
        stream = box.stream()
        self.addCleanup(stream.close)
        self.assertEqual(stream.head.status, 200)
        stream.ready()
        return stream

    def refused(self, answer, code, status=400):
        return self.assert_problem(answer, status, code)

"""Why a user got an event, or did not: `tidings why` and streams that ended. From docs/operator-api.md."""

import json

from support import settings
from support.broker import run_tidings, temporary_folder
from support.case import BrokerTest, OwnBrokerTest
from support.identity import API_KEYS, api_key_table, key_table
from support.tokens import bearer, claims, make_key, token
from support.waiting import eventually
from support.wire import Closed

RULES = """
[[topic]]
pattern = "price:*"
keep = 1
"""


class WhyTest(BrokerTest):
    """The user of each test has its name."""

    def why(self, event, broker=None, user=None, secret=None):
        """What the command finds out."""
        done = run_tidings("why", "--user", user or self.topic, "--event", event, "--json", "--url", (broker or self.shared).url,
                           env={"TIDINGS_TOKEN": secret} if secret else None)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        found = json.loads(done.stdout)
        self.assertEqual(found["user"], user or self.topic)
        return found

    def wait_for(self, outcome, event, *arguments):
        eventually(lambda: self.why(event, *arguments)["outcome"] == outcome, 10, lambda: self.why(event, *arguments))
        return self.why(event, *arguments)

    def open(self, query="", broker=None, topic=None, headers=None, **options):
        """A stream of the test's user, and its id."""
        stream = (broker or self.shared).stream(f"/topics/{topic or self.topic}{query}", headers or {"X-User-Id": self.topic}, **options)
        self.addCleanup(stream.close)
        return stream, stream.ready()["connection"]

    def ended(self, query="", broker=None):
        return (broker or self.shared).page(f"/connections?state=ended{query}")["connections"]


class Outcomes(WhyTest):
    options = {"limits.write-timeout": "4s", "stream.unsent-bytes": "4KiB"}
    config = RULES

    def test_delivered(self):
        stream, name = self.open()
        event = self.publish(self.topic)["id"]
        self.assertEqual(stream.event().id, event)
        found = self.wait_for("delivered", event)
        self.assertEqual((found["stream"]["id"], found["stream"]["state"], found["event"]["id"]), (name, "live", event))
        self.assertEqual(found["event"]["topics"], [self.topic])
        self.assertIn(name, found["detail"])
        stream.close()
        eventually(lambda: self.why(event)["stream"]["state"] == "ended")
        found = self.why(event)
        self.assertEqual((found["outcome"], found["stream"]["id"], found["stream"]["position"]), ("delivered", name, event))

    def test_waiting_at_the_socket_and_dropped_as_slow(self):
        stream, name = self.open(receive_buffer=4096)
        while self.shared.page(f"/connections?topic={self.topic}")["connections"][0]["state"] != "blocked":
            self.publish(self.topic, "x" * 100_000)
        event = self.publish(self.topic)["id"]
        found = self.why(event)
        self.assertEqual((found["outcome"], found["stream"]["id"]), ("waiting", name))
        self.assertGreater(found["behind"], 0)
        # It takes nothing, and is given up.
        found = self.wait_for("stream_ended", event)
        self.assertEqual((found["stream"]["id"], found["stream"]["reason"]), (name, "slow_reader"))

    def test_waiting_until_it_is_read(self):
        stream, _ = self.open(receive_buffer=4096)
        count = 0
        while self.shared.page(f"/connections?topic={self.topic}")["connections"][0]["state"] != "blocked":
            self.publish(self.topic, "x" * 100_000)
            count += 1
        event = self.publish(self.topic, "last")["id"]
        self.assertEqual(self.why(event)["outcome"], "waiting")
        self.assertEqual(stream.events(count + 1, 20)[-1].data, "last")
        self.wait_for("delivered", event)

    def test_not_subscribed(self):
        event = self.publish(self.topic, query="?type=paid")["id"]
        found = self.why(event)
        self.assertEqual((found["outcome"], found["stream"]), ("not_subscribed", None))
        self.assertIn("no stream", found["detail"])
        self.open(topic=self.topic + "-other")
        self.open("?type=sent")
        event = self.publish(self.topic, query="?type=paid")["id"]
        self.assertEqual(self.why(event)["outcome"], "not_subscribed")

    def test_the_stream_ended_before(self):
        stream, name = self.open()
        self.assertEqual(self.shared.request("DELETE", f"/connections/{name}").status, 204)
        with self.assertRaises(Closed):
            stream.event()
        event = self.publish(self.topic)["id"]
        found = self.why(event)
        self.assertEqual((found["outcome"], found["stream"]["id"], found["stream"]["reason"]), ("stream_ended", name, "closed"))
        # Who comes back without an id has not asked for it; who has one gets it.
        self.open()
        self.assertEqual(self.why(event)["outcome"], "stream_ended")
        again, _ = self.open(f"?last_event_id={stream.last_event_id}")
        self.assertEqual(again.event().id, event)
        self.wait_for("delivered", event)

    def test_the_stream_began_later(self):
        event = self.publish(self.topic)["id"]
        _, name = self.open()
        found = self.why(event)
        self.assertEqual((found["outcome"], found["stream"]["id"]), ("began_later", name))

    def test_expired_before_the_user_came(self):
        event = self.publish(self.topic, query="?ttl=1s")["id"]
        eventually(lambda: not self.data(f"/topics/{self.topic}"))
        self.open("?since=earliest")
        found = self.wait_for("expired", event)
        self.assertEqual(found["event"]["gone"], "expired")
        self.assertGreater(found["event"]["gone_at"], found["event"]["time"])

    def test_evicted_before_the_user_came(self):
        topic = f"price:{self.topic}"
        event = self.publish(topic)["id"]
        self.publish(topic)
        self.open("?since=earliest", topic=topic)
        self.assertEqual(self.wait_for("evicted", event)["event"]["gone"], "evicted")

    def test_dropped_by_its_overflow_policy(self):
        broker = self.broker(options={"stream.queue-events": "1", "stream.unsent-bytes": "4KiB"})
        stream, _ = self.open("?overflow=drop_newest", broker, receive_buffer=4096)
        ids = []
        while not broker.page("/connections")["connections"][0]["dropped"]:
            ids.append(broker.post(f"/topics/{self.topic}", "x" * 100_000).json["id"])
        stream.control("tidings.gap", 20)
        found = self.wait_for("unknown", ids[-1], broker)
        self.assertIn("left out", found["detail"])

    def test_no_such_event(self):
        other = self.broker()
        event = other.post("/topics/t", "x").json["id"]
        found = self.why(event)
        self.assertEqual((found["outcome"], found["event"], found["stream"]), ("no_such_event", None, None))

    def test_questions_that_are_none(self):
        event = self.publish(self.topic)["id"]
        for target in (f"/events/{event}/why", f"/events/{event}/why?of=", f"/events/{event}/why?of=a&of=b", f"/events/{event}/why?of=a&x=1",
                       "/events/x/why?of=a", "/events//why?of=a", "/events/why?of=a", "/events/a%2Fb/why?of=a"):
            with self.subTest(target):
                self.assert_problem(self.shared.get(target), 400, "invalid_parameter")
        self.assert_problem(self.shared.post(f"/events/{event}/why?of=a"), 405, "method_not_allowed")
        done = run_tidings("why", "--user", "a", "--event", "x", "--url", self.shared.url)
        self.assertEqual((done.returncode, done.stdout), (1, ""))
        self.assertIn("names no event", done.stderr)

    def test_people_read_a_word_a_sentence_and_what_they_follow_from(self):
        stream, name = self.open()
        event = self.publish(self.topic)["id"]
        stream.event()
        done = run_tidings("why", "--user", self.topic, "--event", event, "--url", self.shared.url)
        lines = done.stdout.splitlines()
        self.assertEqual((lines[0], lines[2]), ("delivered", ""))
        self.assertTrue(lines[1].startswith(f"Stream {name} "), lines)
        rows = {tuple(x.split()) for x in lines[3:]}
        self.assertLessEqual({("user", self.topic), ("event", "id", event), ("stream", "id", name), ("stream", "position", event)}, rows)


class Ended(WhyTest):
    """Streams that are over."""

    def test_they_are_listed_with_their_end(self):
        names = []
        for i in range(5):
            stream, name = self.open()
            event = self.publish(self.topic)["id"]
            stream.event()
            stream.close()
            names.insert(0, name)
            eventually(lambda: len(self.ended(f"&of={self.topic}")) == i + 1)
        rows = self.ended(f"&of={self.topic}")
        self.assertEqual([x["id"] for x in rows], names)
        row = rows[0]
        self.assertEqual((row["state"], row["reason"], row["position"], row["events"]), ("ended", "client_gone", event, 1))
        self.assertGreaterEqual(row["ended"], row["since"])
        self.assertEqual((row["user"], row["topics"]), (self.topic, [self.topic]))
        self.assertEqual([x["id"] for x in self.ended(f"&topic={self.topic}")], names)
        self.assertEqual(self.ended(f"&topic={self.topic}-not"), [])
        page = self.shared.page(f"/connections?state=ended&of={self.topic}&limit=2")
        self.assertEqual(([x["id"] for x in page["connections"]], page["more"], page["total"]), (names[:2], True, 5))
        page = self.shared.page(f"/connections?state=ended&of={self.topic}&after={names[2]}")
        self.assertEqual(([x["id"] for x in page["connections"]], page["more"]), (names[3:], False))
        self.assertEqual(self.shared.page(f"/connections?of={self.topic}")["connections"], [])
        self.assert_problem(self.shared.get("/connections?state=x"), 400, "invalid_parameter")

    def test_the_terminal_shows_them(self):
        stream, name = self.open()
        stream.close()
        eventually(lambda: self.ended(f"&of={self.topic}"))
        done = run_tidings("connections", "--ended", "--user", self.topic, "--url", self.shared.url)
        head, row = done.stdout.splitlines()
        self.assertEqual(head.split()[:5], ["id", "address", "user", "reason", "ended"])
        self.assertEqual((row.split()[0], row.split()[3]), (name, "client_gone"))
        done = run_tidings("connections", "--ended", "--user", self.topic, "--json", "--url", self.shared.url)
        self.assertEqual(json.loads(done.stdout)["id"], name)


class Own(WhyTest, OwnBrokerTest):
    def test_what_is_forgotten_is_said_to_be(self):
        broker = self.broker(options={"stream.ended-kept": "2"})
        events = []
        for i in range(4):
            stream, _ = self.open("", broker)
            events.append(broker.post(f"/topics/{self.topic}").json["id"])
            stream.event()
            stream.close()
            eventually(lambda: broker.get("/stats").json["connected_clients"] == 0)
        self.assertEqual(len(self.ended("", broker)), 2)
        self.assertEqual([self.why(x, broker)["outcome"] for x in events], ["unknown", "unknown", "delivered", "delivered"])
        self.assertIn("forgotten", self.why(events[0], broker)["detail"])
        last = broker.post(f"/topics/{self.topic}").json["id"]
        self.assertEqual(self.why(last, broker)["outcome"], "stream_ended")
        broker.stop()
        broker.start()
        self.assertEqual(self.why(last, broker)["outcome"], "unknown")
        new = broker.post(f"/topics/{self.topic}").json["id"]
        self.assertEqual(self.why(new, broker)["outcome"], "not_subscribed")

    def test_rights(self):
        key, app = make_key("EdDSA", "broker"), API_KEYS["ops"]
        broker = self.broker(config='[auth]\nleeway = "1s"\n' + key_table("k", key, temporary_folder()) + api_key_table("app", app, publish=["**"], admin=True))

        def publish(topic):
            return broker.post(f"/topics/{topic}", "x", {"X-API-Key": app}).json["id"]

        everything = broker.stream("/events", bearer(token(key, claims("alice", subscribe=["news"]))))
        self.addCleanup(everything.close)
        everything.ready()
        self.assertEqual(self.why(publish("order:1"), broker, "alice", app)["outcome"], "not_permitted")
        brief = broker.stream("/topics/news", bearer(token(key, claims("bob", settings.seconds(2), subscribe=["news"]))))
        self.addCleanup(brief.close)
        self.assertEqual(brief.control("tidings.closing", 60)["reason"], "token_expired")
        event = publish("news")
        found = self.why(event, broker, "bob", app)
        self.assertEqual((found["outcome"], found["stream"]["reason"]), ("stream_ended", "token_expired"))
        # It is for administrators.
        target = f"/events/{event}/why?of=bob"
        self.assert_problem(broker.get(target), 401, "unauthorized")
        self.assert_problem(broker.get(target, bearer(token(key, claims("bob")))), 403, "forbidden")

"""Who listens to a topic: once for all tabs and devices, on every member, and only for those who may see it."""

import json
import os
import random
import resource
import time
import unittest

from support.broker import temporary_folder
from support.case import BrokerTest, OwnBrokerTest
from support.crowd import Crowd, Member
from support.identity import API_KEYS, api_key_table, key_table
from support.tokens import bearer, claims, make_key, token
from support.waiting import eventually
from test_cluster import ClusterTest

QUICK = {"stream.presence-grace": "200ms"}


def users(page):
    return [x["user"] for x in page["users"]]


class Presence:
    """For tests that have a topic."""

    def listen(self, node, user=None, topic=None, headers=None):
        """A stream that has begun."""
        stream = node.stream(f"/topics/{topic or self.topic}", headers or ({"X-User-Id": user} if user else {}))
        self.addCleanup(stream.close)
        stream.ready()
        return stream

    def follow(self, node, headers=None):
        """A stream that is told of changes, and is nobody in the topic itself."""
        stream = node.stream(f"/events?topic=$presence/{self.topic}", headers)
        self.addCleanup(stream.close)
        stream.ready()
        node.page(self.path(), headers)  # what comes from now on is a change
        return stream

    def path(self, query=""):
        return f"/presence?topic={self.topic}{query}"

    def wait_for(self, node, wanted, timeout=5):
        """Returns how long it took."""
        began = time.monotonic()
        page = {}

        def right():
            page.update(node.page(self.path()))
            return users(page) == wanted

        eventually(right, timeout, lambda: f"{wanted} on {getattr(node, 'name', 'the node')}, not {page}")
        self.assertEqual(page["total"], len(wanted))
        return time.monotonic() - began


class Alone(BrokerTest, Presence):
    options = {"topics.level": "written"}

    def test_everybody_is_there_once(self):
        broker = self.shared
        self.assertEqual(
            broker.page(self.path()),
            {"topic": self.topic, "users": [], "more": False, "total": 0, "others": 0, "state": "0" * 16, "complete": True},
        )
        for user in ("bob", "alice", "alice", None):
            self.listen(broker, user)
        self.listen(broker, "everything", topic="*")
        self.listen(broker, "elsewhere", topic=self.topic + "2")
        page = eventually(lambda: (x := broker.page(self.path())) and x["others"] and x, 5)
        self.assertEqual((users(page), page["total"], page["others"]), (["alice", "bob"], 2, 1))

    def test_who_was_there_before_somebody_asked(self):
        for user in ("bob", "alice", "carol"):
            self.listen(self.shared, user)
        first = self.shared.page(self.path("&limit=2"))
        self.assertEqual((users(first), first["more"], first["total"]), (["alice", "bob"], True, 3))
        rest = self.shared.page(self.path("&limit=2&after=bob"))
        self.assertEqual((users(rest), rest["more"], rest["state"]), (["carol"], False, first["state"]))
        self.assertEqual(self.shared.page(self.path("&limit=0"))["total"], 3)

    def test_changes_are_told_and_a_reload_is_none(self):
        follower = self.follow(self.shared)
        tab = self.listen(self.shared, "alice")
        joined = follower.control("tidings.presence")
        self.assertEqual((joined["topic"], joined["joined"], joined["left"], joined["total"]), (self.topic, [{"user": "alice"}], [], 1))
        tab.close()
        self.listen(self.shared, "alice")
        self.listen(self.shared, "bob")
        then = follower.control("tidings.presence")
        self.assertEqual((then["joined"], then["left"], then["before"]), ([{"user": "bob"}], [], joined["state"]))
        self.assertEqual(self.shared.page(self.path())["state"], then["state"])

    def test_who_does_not_ask_gets_nothing(self):
        stream = self.listen(self.shared, "alice")
        follower = self.follow(self.shared)
        self.listen(self.shared, "bob")
        follower.control("tidings.presence")
        self.publish(self.topic, "x")
        self.assertEqual(stream.event(control=True).data, "x")

    def test_bad_questions(self):
        for query in ("", "?topic=", "?topic=*", "?topic=$mailbox/a", "?topic=a&topic=b"):
            self.assertEqual(self.shared.get(f"/presence{query}").status, 400, query)
        for query in ("&limit=1001", "&limit=x", "&since=now"):
            self.assert_problem(self.shared.get(self.path(query)), 400, "invalid_parameter")
        self.assertEqual(self.shared.post(self.path()).status, 405)


class Leaving(OwnBrokerTest, Presence):
    def test_who_has_left_is_gone_after_the_grace(self):
        broker = self.broker(options=QUICK)
        follower = self.follow(broker)
        tab = self.listen(broker, "alice")
        self.assertEqual(follower.control("tidings.presence")["total"], 1)
        tab.close()
        left = follower.control("tidings.presence")
        self.assertEqual((left["joined"], left["left"], left["total"], left["state"]), ([], ["alice"], 0, "0" * 16))

    def test_topics_at_a_time(self):
        broker = self.broker(options={"limits.presence-topics": "2"})
        for topic in ("a", "b", "a"):
            broker.page(f"/presence?topic={topic}")
        self.assert_problem(broker.get("/presence?topic=c"), 503, "overloaded")


class Rights(OwnBrokerTest, Presence):
    """Reading a topic is not enough to see who else does."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.key = make_key("EdDSA", "presence")
        cls.tables = key_table("test", cls.key, temporary_folder()) + api_key_table("ops", API_KEYS["ops"], admin=True)

    def settings(self, presence):
        return f'[auth]\npresence = {json.dumps(presence)}\npresence-claim = "profile"\nuser-subscribe = ["room:*", "quiet"]\n{self.tables}'

    def user(self, name, subscribe=None, **more):
        return bearer(token(self.key, claims(name, subscribe=subscribe, **more)))

    def test_who_may_see_it(self):
        broker = self.broker(config=self.settings(["room:*"]))
        alice, narrow = self.user("alice", profile={"name": "Älice <b>"}), self.user("bob", subscribe=["room:2"])
        admin = {"X-API-Key": API_KEYS["ops"]}
        self.listen(broker, topic="room:1", headers=alice)
        self.topic = "room:1"
        for who in (alice, admin):
            page = broker.page(self.path(), who)
            self.assertEqual(page["users"], [{"user": "alice", "data": {"name": "Älice <b>"}}])
        follower = self.follow(broker, alice)
        self.listen(broker, topic="room:1", headers=self.user("carol", profile="x" * 2000))
        self.assertEqual(follower.control("tidings.presence")["joined"], [{"user": "carol"}])
        for topic, who, status in (("room:1", narrow, 403), ("room:2", narrow, 200), ("quiet", alice, 403), ("quiet", admin, 200), ("room:1", {}, 401)):
            self.assertEqual(broker.get(f"/presence?topic={topic}", who).status, status, (topic, who))
            if who is not admin:
                stream = broker.stream(f"/events?topic=$presence/{topic}", who)
                self.addCleanup(stream.close)
                self.assertEqual(stream.head.status, status, (topic, who))

    def test_a_reload_that_takes_it_away(self):
        broker = self.broker(config=self.settings(["room:*"]))
        self.topic = "room:1"
        alice = self.user("alice")
        follower = self.follow(broker, alice)
        broker.write_config(self.settings([]))
        broker.signal(1)
        self.assertEqual(follower.control("tidings.closing")["reason"], "revoked")
        self.assert_problem(broker.get(self.path(), alice), 403, "forbidden")


class Together(ClusterTest, Presence):
    """Three nodes."""

    def test_all_members_know_it_and_a_death_within_a_second(self):
        nodes = self.cluster(options={"cluster.view-timeout": "10s", **QUICK})
        streams = {x.name: [self.listen(x, user) for user in (x.name, "everywhere")] for x in nodes}
        followers = {x.name: self.follow(x) for x in nodes}
        for node in nodes:
            page = node.page(self.path())
            self.assertEqual((users(page), page["complete"]), (["a", "b", "c", "everywhere"], True))
        self.assertEqual(len({x.page(self.path())["state"] for x in nodes}), 1)
        streams["b"][1].close()  # who has other devices has not left
        streams["b"][0].close()
        for name in "abc":
            self.assertEqual(followers[name].control("tidings.presence")["left"], ["b"])
        nodes["c"].kill()
        for name in "ab":
            eventually(lambda: nodes[name].linked() == {"a", "b"} - {name}, 10)
            self.assertEqual(followers[name].control("tidings.presence", 1)["left"], ["c"])
            page = nodes[name].page(self.path())
            self.assertEqual((users(page), page["complete"]), (["a", "everywhere"], False))
        nodes["c"].start()
        self.listen(nodes["c"], "c")
        for name in "ab":
            self.assertEqual(followers[name].control("tidings.presence")["joined"], [{"user": "c"}])
        for node in nodes:
            eventually(lambda: node.page(self.path())["complete"], 10)
            self.wait_for(node, ["a", "c", "everywhere"])

    def test_a_member_that_is_cut_off_and_comes_back(self):
        nodes = self.cluster()
        for node in nodes:
            self.listen(node, node.name)
        for node in nodes:
            self.wait_for(node, ["a", "b", "c"])
        nodes["c"].pause()
        for name in "ab":
            self.wait_for(nodes[name], ["a", "b"], 30)
        nodes["c"].go_on()
        for node in nodes:
            self.wait_for(node, ["a", "b", "c"], 30)


class Listener(Member):
    """One of many users."""

    def request(self):
        self.socket.send(f"GET {self.target}&user=u{self.index} HTTP/1.0\r\nHost: x\r\nAccept: text/event-stream\r\n\r\n".encode())


class Listeners(Crowd):
    kind = Listener

    def leave(self, member):
        self._end(member)


@unittest.skipUnless(os.environ.get("TIDINGS_LONG"), "takes minutes: TIDINGS_LONG=1")
class Many(ClusterTest, Presence):
    """10,000 users on one topic, of whom 100 a second come and go, and a member that dies."""

    COUNT, PER_SECOND, SECONDS = 10_000, 100, 20

    def test_many_come_and_go(self):
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        nodes = self.cluster(options={"stream.presence-grace": "1s", "stream.heartbeat-interval": "5m"})
        crowds = {x.name: Listeners(self, x.address) for x in nodes}
        for first, crowd in enumerate(crowds.values()):
            crowd.add(self.COUNT, f"/events?topic={self.topic}")
            crowd.members = crowd.members[first :: len(crowds)]
            for at in range(0, len(crowd.members), 500):
                everybody, crowd.members = crowd.members, crowd.members[: at + 500]
                crowd.connect()
                crowd.until(lambda: all(x.control for x in crowd.members), 60, "a part is there")
                crowd.members = everybody
        self.agree(nodes, crowds, "at the beginning", 30)
        began = time.monotonic()
        changed = 0
        while time.monotonic() < began + self.SECONDS:
            for crowd in crowds.values():
                crowd.turn(0.001)
            if changed < (time.monotonic() - began) * self.PER_SECOND:
                changed += 1
                crowd = random.choice(list(crowds.values()))
                member = random.choice(crowd.members)
                if member.open:
                    crowd.leave(member)
                else:
                    crowd.connect()
        self.agree(nodes, crowds, f"after {changed} have come or gone", 10)
        gone = crowds.pop("c")
        nodes["c"].kill()
        self.assertLess(self.agree([nodes["a"], nodes["b"]], crowds, "after one was killed", 10), 1)
        gone.drop()

    def agree(self, nodes, crowds, when, timeout):
        """Until each of the nodes names all who are there; returns how long that took."""
        began = time.monotonic()
        wanted = sum(x.open for crowd in crowds.values() for x in crowd.members)
        pages = []

        def equal():
            pages[:] = [x.page(self.path("&limit=0")) for x in nodes]
            return {x["total"] for x in pages} == {wanted} and len({x["state"] for x in pages}) == 1

        eventually(equal, timeout, lambda: f"{wanted} on all: {pages}")
        took = time.monotonic() - began
        self.note(f"{wanted} users on {len(pages)} members, {when}: right after {took * 1000:.0f} ms")
        return took

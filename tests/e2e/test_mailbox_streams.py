"""Streams of mailboxes, several tabs and restarts, as docs/mailboxes.md has it."""

import json
import random
import re
import subprocess
import threading
import time

from support.case import OwnBrokerTest
from support.mailbox import JSON, PRIORITIES, STATES, Mailbox, Tab, counts_of, parse_time
from support.mailbox_case import MailboxTest
from support.waiting import eventually
from support.wire import Closed

TIME = re.compile(r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$")


class Streams(MailboxTest):
    def test_a_change_reaches_both_tabs(self):
        box, other = self.user("a"), self.user("b")
        tabs = [self.tab(box) for _ in range(2)]
        stranger = self.tab(other)
        ids = [box.send(title=str(i))["id"] for i in range(3)]
        box.change("seen", {"ids": ids[:1]})
        answer = box.change("read")
        box.change("read")  # nothing, so no event
        box.change("dismiss", {"ids": ids[1:2]})
        for stream in tabs:
            self.assertEqual([x.id for x in stream.events(3)], ids)
            changes = [stream.event(control=True) for _ in range(3)]
            self.assertEqual({x.type for x in changes}, {"tidings.mailbox"})
            data = [json.loads(x.data) for x in changes]
            for x in data:
                self.assertEqual(set(x), {"state", "at", "items"})
                self.assertRegex(x["at"], TIME)
            self.assertEqual((data[0]["state"], data[0]["items"]), ("seen", [{"id": ids[0], "was": "unread"}]))
            self.assertEqual(data[1]["state"], "read")
            self.assertEqual({x["id"]: x["was"] for x in data[1]["items"]}, {ids[0]: "seen", ids[1]: "unread", ids[2]: "unread"})
            self.assertEqual(set(answer["changed"]), set(ids))
            self.assertEqual((data[2]["state"], data[2]["items"]), ("dismissed", [{"id": ids[1], "was": "read"}]))
            self.assertTrue(stream.silent(0.2))
        self.assertEqual({x.id for x in changes} & set(ids), set())
        self.assertTrue(stranger.silent(0.2))

    def test_what_a_stream_carries(self):
        self.alone()
        box, other = self.user("a"), self.user("b")
        stream = box.stream()
        self.addCleanup(stream.close)
        ready = stream.ready()
        self.assertEqual(set(ready["topics"]), {f"user:{box.user}", "everyone", f"$mailbox/{box.user}"})
        plain = self.publish(f"user:{box.user}", '{"a": 1}', "?type=hint", {"Content-Type": "application/json"})
        other.send(title="not mine")
        self.publish(f"user:{other.user}", "not mine")
        self.publish(self.topic, "not mine")
        call = self.publish("everyone", "plain call", "?type=call")
        item = self.send("*", title="call", ttl="1h")
        events = stream.events(3)
        self.assertEqual([(x.type, x.id) for x in events], [("hint", plain["id"]), ("call", call["id"]), ("message", item["id"])])
        # What is no item is as it was published, and in no mailbox.
        self.assertEqual([x.data for x in events[:2]], ['{"a": 1}', "plain call"])
        self.assertEqual(json.loads(events[2].data)["title"], "call")
        self.assertEqual([x for x in box.ids() if x in (plain["id"], call["id"])], [])
        self.assertTrue(stream.silent(0.2))

    def test_parameters(self):
        box = self.user()
        ids = [box.send(title=str(i))["id"] for i in range(4)]
        for query, expected in (("since=earliest", ids), (f"since={ids[1]}", ids[2:]), (f"last_event_id={ids[2]}", ids[3:]), ("since=10m", ids)):
            with self.subTest(query):
                stream = box.stream(f"?{query}")
                self.addCleanup(stream.close)
                self.assertEqual([x.id for x in stream.events(len(expected))], expected)
        for query in ("topics=a", f"topic=user:{box.user}", "since=never", "heartbeat=1ms", "state=unread", "limit=5", "envelope=maybe"):
            with self.subTest(query):
                with self.shared.stream(f"/users/{box.user}/stream?{query}") as stream:
                    self.assertEqual(stream.head.status, 400, stream.head.headers)

    def test_envelopes_and_lines(self):
        box = self.user()
        stream = box.stream("?envelope=true")
        self.addCleanup(stream.close)
        stream.ready()
        link = self.shared.connect()
        self.addCleanup(link.close)
        link.send_request("GET", f"/users/{box.user}/stream", {"Accept": "application/x-ndjson"})
        head = link.read_head()
        self.assertEqual((head.status, head.header("content-type")), (200, "application/x-ndjson"))
        body, text = link.body(head), b""

        def line():
            nonlocal text
            while b"\n" not in text:
                text += body.piece(5)
            first, _, text = text.partition(b"\n")
            return json.loads(first)

        self.assertEqual(line()["event"], "tidings.ready")
        answer = self.send([box], type="build", title="Done", message="a\nb", priority="HIGH", data={"n": 1}, id=f"{self.topic}-1")
        box.change("read")
        event, change = stream.event(), stream.event(control=True)
        self.assertEqual((event.type, event.id, change.type), ("build", answer["id"], "tidings.mailbox"))
        for envelope in (json.loads(event.data), line()):
            self.assertLessEqual({"id", "topic", "topics", "type", "time", "data"}, set(envelope))
            self.assertEqual((envelope["id"], envelope["topic"], envelope["type"], envelope["data"], envelope["event_id"]),
                             (answer["id"], f"user:{box.user}", "build", {"n": 1}, f"{self.topic}-1"))
            self.assertEqual((envelope["title"], envelope["message"], envelope["priority"]), ("Done", "a\nb", "HIGH"))
        for envelope in (json.loads(change.data), line()):
            self.assertEqual((envelope["type"], envelope["data"]["state"]), ("tidings.mailbox", "read"))
            self.assertEqual(envelope["data"]["items"], [{"id": answer["id"], "was": "unread"}])
        # A page of the same.
        page = self.shared.page(f"/users/{box.user}/stream")
        self.assertEqual([x["type"] for x in page["events"]], ["build", "tidings.mailbox"])

    def test_an_ordinary_topic_is_as_it_was(self):
        stream = self.stream(f"/topics/{self.topic}")
        stream.ready()
        for body, headers in (("text", None), ('{"title": "x",  "message": "y"}', {"Content-Type": "application/json"}), ("", None)):
            self.publish(self.topic, body, "?type=note", headers)
            event = stream.event()
            self.assertEqual((event.type, event.data), ("note", body))
        self.post_events({"topic": self.topic, "data": {"title": "x", "priority": "HIGH"}})
        self.assertEqual(stream.event().data, '{"title":"x","priority":"HIGH"}')
        envelope = self.page(f"/topics/{self.topic}")["events"][0]
        self.assertEqual(set(envelope), {"id", "topic", "topics", "type", "time", "expires", "data"})

    def test_an_item_on_the_stream_of_its_topic_is_the_same_item(self):
        box = self.user()
        plain = self.stream(f"/topics/user:{box.user}")
        own = self.tab(box)
        plain.ready()
        box.send(title="x", data=[1, 2])
        self.assertEqual(plain.event().data, own.event().data)

    def test_dismissed_items_are_not_replayed(self):
        self.alone()
        box = self.user()
        start = self.tab(box).last_event_id
        ids = [box.send(title=str(i))["id"] for i in range(6)]
        shared = self.send("*", title="shared", ttl="1h")["id"]
        box.change("dismiss", {"ids": [ids[0], ids[3], shared]})
        box.change("read", {"ids": [ids[1]]})
        for query, headers in (("?since=earliest", {}), ("", {"Last-Event-ID": start}), (f"?since={ids[0]}", {}), ("?since=10m", {})):
            with self.subTest(query or "header"):
                stream = box.stream(query, headers)
                self.addCleanup(stream.close)
                mine = set(ids) | {shared}
                got, changes = [], 0
                # As if it had not been asked for: that is no gap.
                self.assertIs(stream.ready()["recovered"], True)
                while changes < 2:
                    event = stream.event(control=True)
                    self.assertIn(event.type, ("message", "tidings.mailbox"), event)
                    changes += event.type == "tidings.mailbox"
                    if event.id in mine:
                        got.append(event.id)
                self.assertEqual(got, [ids[1], ids[2], ids[4], ids[5]])
                self.assertTrue(stream.silent(0.1))

    def test_dismissed_items_are_not_in_a_page_of_the_stream(self):
        box = self.user()
        ids = [box.send(title=str(i))["id"] for i in range(4)]
        box.change("dismiss", {"ids": ids[1:3]})
        for query in ("", "?reverse=true", f"?since={ids[0]}", "?wait=1s"):
            with self.subTest(query):
                got = [x["id"] for x in self.shared.page(f"/users/{box.user}/stream{query}")["events"]]
                self.assertEqual([x for x in got if x in ids[1:3]], [])
                self.assertIn(ids[3], got)

    def test_dismissed_items_stay_away_from_a_replay_that_is_longer_than_a_piece(self):
        box = self.user()
        start = self.tab(box).last_event_id
        filler = "x" * 8000
        ids = [box.send(title=str(i), message=filler)["id"] for i in range(60)]
        gone = self.random.sample(ids, 30)
        box.change("dismiss", {"ids": gone})
        stream = box.stream(headers={"Last-Event-ID": start})
        self.addCleanup(stream.close)
        left = [x for x in ids if x not in gone]
        got = []
        while (event := stream.event(control=True)).type != "tidings.mailbox":
            got.append(event.id)
        # Without the control event tidings.ready.
        self.assertEqual([x for x in got if x in set(ids)], left)


class Together(MailboxTest):
    def test_tabs_agree_with_the_list_after_all_worked_at_once(self):
        """Three send, three change by ids and filters, two tabs follow and one comes and goes; no order is given."""
        box = self.user()
        tabs = [Tab(box, f"tab {i}") for i in range(3)]
        for tab in tabs:
            tab.open()
            self.addCleanup(tab.close)
        sent, failures, confirmed, lock = [], [], [], threading.Lock()
        over = threading.Event()

        def guarded(work):
            def run(*arguments):
                try:
                    work(*arguments)
                except BaseException as failure:
                    failures.append(failure)
            return run

        @guarded
        def sending(number):
            for i in range(60):
                identity = box.send(title=f"{number} {i}", type="ab"[i % 2], message="m" * (i % 7) * 500)["id"]
                with lock:
                    sent.append(identity)

        @guarded
        def changing(number):
            chance = random.Random(number)
            while not over.is_set():
                with lock:
                    ids = chance.sample(sent, min(len(sent), 5))
                action = chance.choice(("seen", "read", "archive", "dismiss"))
                body = {"ids": ids} if chance.random() < 0.7 else {"state": [chance.choice(STATES)], "type": chance.choice("ab")}
                answer = box.change(action, body)
                with lock:
                    confirmed.extend((x, action) for x in answer["changed"])

        def take(tab):
            event = tab.take(tab.stream.item())
            if event and event[0] != "end":
                tab.add(event[1], event[2])
            return event and event[1]

        def follow(tab, coming_and_going):
            @guarded
            def run():
                taken = 0
                while take(tab) != "end":
                    taken += 1
                    if coming_and_going and taken % 40 == 39:
                        tab.resume()
            return run

        threads = [threading.Thread(target=sending, args=(i,)) for i in range(3)]
        changers = [threading.Thread(target=changing, args=(i,)) for i in range(3)]
        followers = [threading.Thread(target=follow(tab, tab is tabs[2])) for tab in tabs]
        for thread in threads + changers + followers:
            thread.start()
        for thread in threads:
            thread.join()
        over.set()
        for thread in changers:
            thread.join()
        self.publish(f"user:{box.user}", "end", "?type=end")
        for thread in followers:
            thread.join(30)
        self.assertEqual(failures, [])
        self.assertEqual(len(confirmed), len(set(confirmed)), "the same rise was confirmed twice")
        items = {x["id"]: x["state"] for x in box.items(limit=200)}
        self.assertEqual(box.counts(), counts_of(items.values()))
        for tab in tabs:
            self.assertEqual(tab.states(), items, tab.name)
            self.assertEqual(tab.gaps, [])
        gone = {x for x, action in confirmed if action == "dismiss"}
        self.assertEqual(set(items), set(sent) - gone)
        self.note(f"{len(sent)} items, {len(confirmed)} rises of a state by 3 clients at once, {tabs[2].resumes} resumes of one tab: all agree")


class Badge(MailboxTest):
    """`A badge is the size of a set`: ids of unread items go in, ids that a change names go out."""

    def follow(self, badge, stream, until):
        while True:
            event = stream.event(control=True)
            if event.type == "tidings.mailbox":
                badge -= {x["id"] for x in json.loads(event.data)["items"]}
            elif event.type == "end":
                self.assertEqual(event.data, until)
                return badge
            elif not event.type.startswith("tidings."):
                badge.add(json.loads(event.data)["id"])

    def unread(self, box):
        return {x["id"] for x in box.page(state="unread")["items"]}

    def end(self, box, word):
        self.publish(f"user:{box.user}", word, "?type=end")
        return word

    def test_from_the_page_and_then_the_stream_since_the_newest_item(self):
        box = self.user()
        ids = [box.send(title=str(i))["id"] for i in range(4)]
        box.change("read", {"ids": ids[1:3]})
        page = box.page()
        stream = box.stream(f"?since={page['items'][0]['id']}")
        self.addCleanup(stream.close)
        box.send(title="new")
        badge = self.follow({x["id"] for x in page["items"] if x["state"] == "unread"}, stream, self.end(box, "1"))
        self.assertEqual(badge, self.unread(box))
        self.assertEqual(len(badge), box.counts()["unread"])

    def test_from_the_stream_and_then_the_page(self):
        box = self.user()
        for i in range(4):
            box.send(title=str(i))
        stream = self.tab(box)
        badge = self.unread(box)
        new = [box.send(title="new")["id"] for _ in range(3)]
        box.change("read", {"ids": new[:1]})
        box.change("dismiss", {"ids": new[1:2]})
        box.change("clear", {"state": ["read"]})
        self.assertEqual(self.follow(badge, stream, self.end(box, "1")), self.unread(box))
        self.assertEqual(box.counts(), counts_of(["unread"] * 5))

    def test_over_an_absence_in_which_items_came_and_were_dismissed(self):
        box = self.user()
        box.send(title="old")
        stream = self.tab(box)
        badge = self.follow(self.unread(box), stream, self.end(box, "1"))
        self.assertEqual(len(badge), 1)
        position = stream.last_event_id
        stream.close()
        new = [box.send(title=str(i))["id"] for i in range(4)]
        box.change("read", {"ids": new[:2]})
        box.change("dismiss", {"ids": [new[0], new[3]]})
        again = box.stream(headers={"Last-Event-ID": position})
        self.addCleanup(again.close)
        badge = self.follow(badge, again, self.end(box, "2"))
        self.assertEqual(badge, self.unread(box))


class Restart(OwnBrokerTest):
    """What was answered outlives the process."""

    def boxes(self, broker):
        return Mailbox(broker, "ann"), Mailbox(broker, "bob")

    def fill(self, broker):
        ann, bob = self.boxes(broker)
        own = [ann.send(title=str(i), priority=PRIORITIES[i % 4], type="t")["id"] for i in range(6)]
        shared = [json.loads(broker.post("/events", json.dumps({"users": "*", "title": f"s{i}"}), JSON).body)["id"] for i in range(3)]
        broker.post("/events", json.dumps({"users": ["ann", "bob"], "title": "both"}), JSON)
        ann.change("seen", {"ids": own[:1]})
        ann.change("read", {"ids": own[1:2]})
        ann.change("archive", {"ids": own[2:3]})
        ann.change("dismiss", {"ids": [own[3], shared[0]]})
        bob.change("read", {"ids": [shared[0]]})
        bob.change("dismiss", {"ids": [shared[1]]})
        return own, shared

    def picture(self, broker):
        return [[(x.items(order=o), x.counts()) for o in ("newest", "oldest", "urgent")] for x in self.boxes(broker) + (Mailbox(broker, "new"),)]

    def test_all_is_there_after_kill_9_and_after_a_stop(self):
        broker = self.broker()
        self.fill(broker)
        before = self.picture(broker)
        self.assertEqual(before[0][0][1], {"unread": 5, "seen": 1, "read": 1, "archived": 1, "total": 8})
        for end in (broker.kill, broker.stop, broker.kill):
            end()
            broker.start()
            self.assertEqual(self.picture(broker), before)
        # And what is done then comes on top of it.
        ann, bob = self.boxes(broker)
        self.assertEqual(len(ann.change("read")["changed"]), 6)
        broker.kill()
        broker.start()
        self.assertEqual(ann.counts(), {"unread": 0, "seen": 0, "read": 7, "archived": 1, "total": 8})
        self.assertEqual(bob.counts(), {"unread": 2, "seen": 0, "read": 1, "archived": 0, "total": 3})

    def test_dismissed_never_comes_back(self):
        broker = self.broker()
        ann, _ = self.boxes(broker)
        with ann.stream() as stream:
            stream.ready()
            old = stream.last_event_id
        own, shared = self.fill(broker)
        gone = {own[3], shared[0]}
        for round_ in range(3):
            self.assertFalse(gone & set(ann.ids()))
            for query, headers in (("?since=earliest", {}), ("", {"Last-Event-ID": old}), (f"?since={own[2]}", {})):
                word = f"{round_} {query} {sorted(headers)}"
                with self.subTest(word), ann.stream(query, headers) as stream:
                    self.assertIs(stream.ready()["recovered"], True)
                    broker.post("/topics/user:ann?type=end", word)
                    while (event := stream.event(control=True)).data != word:
                        self.assertNotIn(event.id, gone)
                        self.assertNotEqual(event.type, "tidings.gap")
            for action in ("read", "dismiss"):
                self.assertEqual(ann.change(action, {"ids": sorted(gone)})["changed"], [])
            broker.kill()
            broker.start()

    def test_a_stream_goes_on_across_a_restart(self):
        broker = self.broker()
        ann, bob = self.boxes(broker)
        tabs = [Tab(ann, f"tab {i}") for i in range(2)]
        for tab in tabs:
            tab.open()
            self.addCleanup(tab.close)
        ids = [ann.send(title=str(i))["id"] for i in range(4)]
        ann.change("seen", {"ids": ids[:1]})

        def catch_up(tab, word):
            broker.post("/topics/user:ann?type=end", word)
            while True:
                event = tab.take(tab.stream.item())
                if event and event[0] == "end":
                    if event[1] == word:
                        return
                elif event:
                    tab.add(event[1], event[2])

        for tab in tabs:
            catch_up(tab, tab.name)
        for round_, end in enumerate((broker.kill, broker.stop)):
            tabs[1].close()  # was away before already
            new = ann.send(title=f"before {round_}")["id"]
            ann.change("read", {"ids": [new, ids[round_]]})
            gone = ann.send(title="gone")["id"]
            ann.change("dismiss", {"ids": [gone]})
            end()
            broker.start()
            ann.send(title=f"after {round_}")
            ann.change("archive", {"ids": [ids[round_]]})
            bob.send(title="not ann's")
            for tab in tabs:
                tab.resume()
                catch_up(tab, f"{tab.name} {round_}")
                self.assertEqual(tab.gaps, [])
                self.assertEqual(tab.states(), {x["id"]: x["state"] for x in ann.items()})

    def test_a_stop_after_changes_ends(self):
        broker = self.broker(options={"server.drain-timeout": "2s"})
        ann, _ = self.boxes(broker)
        ann.send(title="x")
        ann.change("read")
        try:
            self.assertEqual(broker.stop(8), 0)
        except subprocess.TimeoutExpired:
            self.fail("SIGTERM after a change in a mailbox: the process does not end")

    def test_a_broker_that_stops_says_so_to_a_users_stream(self):
        broker = self.broker()
        ann, _ = self.boxes(broker)
        stream = ann.stream()
        self.addCleanup(stream.close)
        stream.ready()
        broker.signal(15)
        self.assertEqual(stream.control("tidings.closing")["reason"], "shutdown")
        with self.assertRaises(Closed) as end:
            while True:
                stream.item()
        self.assertTrue(end.exception.clean)
        self.assertEqual(broker.wait_exit(15), 0)


class Settings(OwnBrokerTest):
    def test_more_mailboxes_than_may_be_in_memory(self):
        broker = self.broker(options={"topics.level": "written", "mailbox.active-max": "3", "mailbox.idle-timeout": "1s"})
        boxes = [Mailbox(broker, f"u{i}") for i in range(60)]
        for at in range(0, 60, 15):
            broker.post("/events", json.dumps({"users": [x.user for x in boxes[at:at + 15]], "title": "x"}), JSON)
        failures = []

        def work(part):
            try:
                for _ in range(3):
                    for box in part:
                        box.change("seen")
                    for box in part:
                        box.change("read")
            except BaseException as failure:
                failures.append(failure)

        threads = [threading.Thread(target=work, args=(boxes[i::6] + boxes[:2],)) for i in range(6)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.assertEqual(failures, [])
        self.assertEqual({tuple(x.counts().items()) for x in boxes}, {tuple(counts_of(["read"]).items())})
        begin = time.monotonic()
        eventually(lambda: time.monotonic() - begin > 2.5)  # all of them are idle by now
        self.assertEqual(len(boxes[0].change("archive")["changed"]), 1)

    def test_what_was_read_leaves_after_a_while(self):
        broker = self.broker(options={"topics.level": "written", "mailbox.keep-read": "1s"})
        box = Mailbox(broker, "ann")
        names = ("unread", "seen", "read", "archive")
        ids = {x: box.send(title=x)["id"] for x in names}
        everyones = broker.post("/events", '{"users":"*","title":"shared"}', JSON).json["id"]
        for name in names[1:]:
            box.change(name, {"ids": [ids[name]]})
        box.change("read", {"ids": [everyones]})
        self.assertEqual(len(box.items()), 5)
        eventually(lambda: len(box.items()) != 5, 5)
        # What was archived was put there to stay.
        eventually(lambda: box.titles(order="oldest") == ["unread", "seen", "archive"], 5, "what was read is gone")
        self.assertEqual(box.counts(), counts_of(["unread", "seen", "archived"]))
        self.assertEqual(Mailbox(broker, "bob").titles(), ["shared"])
        self.assertEqual(set(box.change("dismiss", {"ids": list(ids.values()) + [everyones]})["changed"]),
                         {ids[x] for x in ("unread", "seen", "archive")})
        broker.kill()
        broker.start()
        self.assertEqual(box.titles(), [])

    def test_changes_that_are_not_told_any_more_are_a_gap(self):
        broker = self.broker(options={"topics.level": "written", "mailbox.changes-ttl": "1s"})
        box = Mailbox(broker, "ann")
        first = box.send(title="a")["id"]
        box.change("read")
        changed = time.time()
        box.send(title="b")
        eventually(lambda: time.time() > changed + 1.3)
        with box.stream(headers={"Last-Event-ID": first}) as stream:
            self.assertIs(stream.ready()["recovered"], False)
            self.assertEqual(stream.event(control=True).type, "tidings.gap")
            self.assertEqual(json.loads(stream.event().data)["title"], "b")
        # The state itself stays.
        self.assertEqual([x["state"] for x in box.items(order="oldest")], ["read", "unread"])

    def test_the_mailbox_section(self):
        broker = self.broker(options={"topics.level": "written", "mailbox.ttl": "1h", "mailbox.items-max": "5", "mailbox.page-items": "3"})
        box = Mailbox(broker, "ann")
        ids = [box.send(title=str(i))["id"] for i in range(9)]
        items = box.items(limit=3)
        # What is too much leaves: the oldest.
        self.assertEqual([x["id"] for x in items], ids[:3:-1])
        self.assertEqual(box.counts()["total"], 5)
        self.assertAlmostEqual(parse_time(items[0]["expires"]) - parse_time(items[0]["created"]), 3600, delta=0.01)
        self.assertEqual(len(box.page()["items"]), 3)
        self.assert_problem(box.ask(limit=4), 400, "invalid_parameter")
        # Others lose nothing by it.
        other = Mailbox(broker, "bob")
        first = broker.post("/events", json.dumps({"users": ["ann", "bob"], "title": "both"}), JSON).json["id"]
        for i in range(6):
            box.send(title=f"more {i}")
        self.assertNotIn(first, box.ids())
        self.assertEqual(other.ids(), [first])
        broker.kill()
        broker.start()
        self.assertEqual((box.counts()["total"], other.ids()), (5, [first]))

    def test_rules_of_topics_hold_for_items(self):
        broker = self.broker(config='[[topic]]\npattern = "user:slow"\nrate-per-second = 1\n\n[[topic]]\npattern = "user:brief"\nttl = "30s"\nttl-max = "1m"\n'
                                    '\n[[topic]]\npattern = "user:gone"\nephemeral = true\n', options={"topics.level": "written"})
        slow = Mailbox(broker, "slow")
        answers = [broker.post(slow.path, '{"title":"x"}', JSON) for _ in range(5)]
        self.assertIn(429, [x.status for x in answers])
        self.assertEqual(slow.counts()["total"], [x.status for x in answers].count(201))
        brief = Mailbox(broker, "brief")
        item = (brief.send(title="x", ttl="1d"), brief.items()[0])[1]
        self.assertAlmostEqual(parse_time(item["expires"]) - parse_time(item["created"]), 60, delta=0.01)
        # An item is always stored.
        gone = Mailbox(broker, "gone")
        self.assertIsNotNone(gone.send(title="x")["id"])
        self.assertEqual(gone.titles(), ["x"])

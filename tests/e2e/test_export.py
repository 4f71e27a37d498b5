"""`tidings export` and `tidings import`: events go from one broker to another. From docs/terminal.md."""

import json
import os
import signal
import subprocess

from support import settings
from support.broker import environment, run_tidings, temporary_folder
from support.case import OwnBrokerTest
from support.cluster import Cluster
from support.disk import hanging_syncs
from support.relay import BreakingRelay
from support.waiting import eventually

QUICK = {"topics.level": "written"}
SMALL = {"limits.body-bytes": "512KiB", "limits.event-bytes": "64KiB", "limits.publish-bytes": "512KiB"}


def content(event):
    """What stays of an event on another broker."""
    return {name: value for name, value in event.items() if name != "id"}


class Export(OwnBrokerTest):
    def setUp(self):
        super().setUp()
        self.path = os.path.join(temporary_folder("tidings-export-"), "events")

    def export(self, broker, *arguments, more=False):
        with open(self.path, "a" if more else "w") as out:
            done = subprocess.run([str(settings.broker_path), "export", "--url", broker.url, *arguments], stdin=subprocess.DEVNULL,
                                  stdout=out, stderr=subprocess.PIPE, text=True, env=environment(), timeout=settings.seconds(120))
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        with open(self.path, encoding="utf-8", newline="\n") as file:
            return [json.loads(x) for x in file]

    def take(self, url, status=0):
        with open(self.path) as events:
            done = subprocess.run([str(settings.broker_path), "import", "--url", url], stdin=events, capture_output=True, text=True,
                                  env=environment(), timeout=settings.seconds(120))
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr

    def publish(self, broker, count, filler=100):
        lines = "".join(json.dumps({"topic": f"t:{i % 7}", "type": "ab"[i % 2], "data": f"{i} " + filler * "z"}) + "\n" for i in range(count))
        answer = broker.post("/events", lines, {"Content-Type": "application/x-ndjson"}, timeout=60)
        self.assertEqual(len(answer.lines), count)

    def test_everything_that_an_event_has_stays(self):
        old, new = self.broker(options=QUICK), self.broker(options=QUICK)
        for event in ({"topics": ["a", "b:1"], "type": "paid", "id": "a-1", "ttl": "1h", "data": {"x": [1, 2.50, "\n\"}"]}},
                      {"topic": "a", "ttl": "0", "data": "Grüße\n\u2028 🦊"},
                      {"topic": "a", "encoding": "base64", "data": "AAH/"},
                      {"topics": ["a"], "users": ["42", "7"], "title": "Hi", "message": "two\nlines", "priority": "HIGH", "data": None},
                      {"users": ["42"], "data": "bare"}):
            self.assertEqual(old.post("/events", json.dumps(event), {"Content-Type": "application/json"}).status, 201)
        exported = self.export(old)
        self.assertEqual(exported, old.log_events())
        self.assertIn("imported: 5, expired: 0, refused: 0", self.take(new.url))
        self.assertEqual([content(x) for x in new.log_events()], [content(x) for x in exported])
        for user in ("42", "7", "8"):
            there = lambda broker, user=user: [(x["title"], x["created"], x["state"]) for x in broker.get(f"/users/{user}/mailbox").json["items"]]
            self.assertEqual(there(new), there(old))

    def test_what_users_have_done_with_items_stays(self):
        old, new = self.broker(options=QUICK), self.broker(options=QUICK)
        ids = [old.post("/users/%s/mailbox" % to, json.dumps({"title": to}), {"Content-Type": "application/json"}).json["id"]
               for to in ("42", "42", "*", "*", "42", "7")]
        for user, action, which in (("42", "seen", 0), ("42", "archive", 1), ("42", "dismiss", 2), ("7", "read", 3), ("42", "dismiss", 4)):
            answer = old.post(f"/users/{user}/mailbox/{action}", json.dumps({"ids": [ids[which]]}), {"Content-Type": "application/json"})
            self.assertEqual(answer.json["changed"], [ids[which]])
        both = old.post("/events", '{"users":["42","7"],"title":"both"}', {"Content-Type": "application/json"}).json["id"]
        old.post("/users/42/mailbox/dismiss", json.dumps({"ids": [both]}), {"Content-Type": "application/json"})
        states = lambda broker, user: [(x["title"], x["state"]) for x in broker.get(f"/users/{user}/mailbox?order=oldest").json["items"]]
        before = {user: states(old, user) for user in ("42", "7", "8")}
        self.assertEqual(before["42"], [("42", "seen"), ("42", "archived"), ("*", "unread")])
        exported = self.export(old)
        for _ in range(2):
            self.take(new.url)
            self.assertEqual({user: states(new, user) for user in before}, before)
        with open(self.path, "w", encoding="utf-8-sig", newline="\r\n") as file:  # as other tools write it
            file.writelines("{ " + json.dumps(x, sort_keys=True)[1:] + "\n" for x in exported)
        third = self.broker(options=QUICK)
        self.take(third.url)
        self.assertEqual({user: states(third, user) for user in before}, before)

    def test_states_that_alternate_take_few_requests(self):
        old, new = self.broker(options=QUICK), self.broker(options=QUICK)
        items = [{"users": [user], "title": str(number)} for number in range(500) for user in ("42", "7")]
        old.post("/events", "\n".join(map(json.dumps, items)), {"Content-Type": "application/x-ndjson"})
        ids = [x["id"] for x in self.export(old)]
        for user, action, which in (("42", "read", ids[0::4]), ("42", "archive", ids[2::8]), ("7", "read", ids[1::4]), ("7", "seen", ids[3::4])):
            for part in (which[:200], which[200:]):
                if part:
                    old.post(f"/users/{user}/mailbox/{action}", json.dumps({"ids": part}), {"Content-Type": "application/json"})
        states = lambda lines: [(x["user"], x["state"]) for x in lines if "state" in x]
        before = states(self.export(old))
        self.assertEqual(len(before), 875)
        self.take(new.url)
        self.assertEqual(states(self.export(new)), before)
        self.assertLess(new.metric("tidings_commits_total"), 20)

    def goes_on(self, broker, place, rest):
        with broker.stream("/topics/t", {"Last-Event-ID": place}) as stream:
            gap = stream.control("tidings.gap")
            self.assertEqual((gap["reason"], gap["from"]), ("imported", place))
            self.assertEqual([stream.event().data for _ in rest], rest)
        for since in (place, gap["to"]):
            self.assertEqual([x["data"] for x in broker.log_events("/topics/t", since=since)], rest)

    def test_clients_go_on_where_they_were(self):
        old, new = self.broker(options=QUICK), self.broker(options=QUICK)
        said, places = [], []
        for number in range(6):
            places.append(old.page("/events?since=now")["next"])
            said.append(f"event {number}")
            old.post("/topics/t", said[-1])
            if number % 2:
                old.post("/topics/left-out", "x")
            if number == 2:
                old.stop()
                old.start()
        places.append(old.page("/events?since=now")["next"])
        self.export(old, "t")
        for _ in range(2):
            self.take(new.url)
        new.stop()
        new.start()
        new.post("/topics/t", "new")
        for count, place in enumerate(places):
            self.goes_on(new, place, [*said[count:], "new"])

    def test_clients_of_a_cluster_go_on_at_each_member_of_another(self):
        old = Cluster(self).start()
        said, places = [], []
        for node in [*old, *old]:
            said.append(f"event {len(said)}")
            node.post("/topics/t", said[-1])
            old.wait_equal()
            places.append(node.page("/events?since=now")["next"])
        events = self.export(old.nodes[0])
        old.stop()
        with open(self.path, "w") as file:  # older than any key
            file.writelines(json.dumps({**x, "time": "2020-01-01T00:00:00Z"}) + "\n" for x in events)
        new = Cluster(self).start()
        for node in new:
            self.take(node.url)
            new.wait_equal()
        for node in new:
            for count, place in enumerate(places, 1):
                self.goes_on(node, place, said[count:])
                self.goes_on(node, events[count - 1]["id"], said[count:])

    def test_the_id_of_an_event_is_no_place_if_they_came_out_of_order(self):
        old = Cluster(self).start()
        for number in range(3):
            old.nodes[0].post("/topics/t", str(number))
        events = self.export(old.nodes[0])
        old.stop()
        with open(self.path, "w") as file:
            file.writelines(json.dumps(x) + "\n" for x in reversed(events))
        new = self.broker(options=QUICK)
        self.take(new.url)
        for event in events:
            page = new.page(f"/topics/t?since={event['id']}")
            self.assertEqual((page["gap"]["reason"], page["events"]), ("unknown_cursor", []))

    def test_an_event_is_asked_about_and_erased_by_the_id_that_it_had(self):
        old, new = self.broker(options=QUICK), self.broker(options=QUICK)
        ids = [old.post("/topics/t", x).json["id"] for x in ("stays", "goes")]
        self.export(old)
        self.take(new.url)
        here = new.log_events()[1]["id"]
        why = new.get(f"/events/{ids[1]}/why?of=42")
        self.assertEqual((why.status, why.json), (200, new.get(f"/events/{here}/why?of=42").json))
        self.assertEqual(new.request("DELETE", f"/events/{ids[1]}").status, 200)
        self.assertEqual([x["data"] for x in new.log_events()], ["stays"])

    def test_a_repeat_stores_nothing_twice(self):
        old, new = self.broker(options=QUICK), self.broker(options=QUICK)
        count = settings.pick(20000, 3000)
        self.publish(old, count)
        exported = self.export(old)
        self.assertEqual(len(exported), count)
        with open(self.path) as file:
            lines = file.readlines()
        # One that ended in the middle of a line.
        with open(self.path, "w") as file:
            file.write("".join(lines[:count // 2]) + lines[count // 2][:20])
        self.assertIn(f"line {count // 2 + 1}: ", self.take(new.url, status=1))
        with open(self.path, "w") as file:
            file.writelines(lines)
        for _ in range(2):
            self.take(new.url)
            self.assertEqual([content(x) for x in new.log_events()], [content(x) for x in exported])
        self.note(f"{count} events exported and imported three times, once broken off: each is there once")

    def test_one_that_fills_many_write_buffers(self):
        old, new = self.broker(options=QUICK), self.broker(options=QUICK | {"storage.write-buffer-bytes": "4MiB"})
        for _ in range(8):
            self.publish(old, 1000, filler=8000)
        exported = [content(x) for x in self.export(old)]
        with new.stream("/topics/t:3") as stream:
            stream.ready()
            self.take(new.url)
            wanted = [x for x in exported if x["topic"] == "t:3"]
            self.assertTrue([x.data for x in stream.events(len(wanted), 60)] == [x["data"] for x in wanted])
        self.assertNotIn("cannot tune", new.log())
        new.kill()
        new.start()
        self.take(new.url)
        self.assertTrue([content(x) for x in self.export(new)] == exported)
        self.assertTrue([content(x) for x in self.export(new, "t:3")] == wanted)

    def test_a_long_import_is_stored_and_answered_in_the_order_of_its_lines(self):
        old = self.broker(options=QUICK)
        self.publish(old, 6000, filler=1000)
        exported = self.export(old)
        lines = [json.dumps(x) for x in exported]
        for at in range(5900, 0, -100):
            lines[at:at] = ["nonsense"] * (9000 if at == 3000 else 1)  # also a group with nothing else
        for limits in ({}, SMALL):
            with self.subTest(limits):
                new = self.broker(options=limits)
                *refused, end = new.post("/import", "\n".join(lines), {"Content-Type": "application/x-ndjson"}, timeout=60).lines
                self.assertEqual(end["summary"]["stored"], len(exported))
                self.assertTrue([x["index"] for x in refused] == [i for i, x in enumerate(lines) if x == "nonsense"])
                self.assertTrue([content(x) for x in self.export(new)] == [content(x) for x in exported])

    def test_an_upload_of_small_events_does_not_overload_a_small_broker(self):
        broker = self.broker(options=QUICK | SMALL)
        self.publish(broker, 20000, filler=0)
        self.assertEqual(len(self.export(broker)), 20000)

    def test_each_line_is_answered_while_the_disk_hangs(self):
        old, new = self.broker(options=QUICK), self.broker(options={"topics.level": "fsync", "limits.publish-timeout": "300ms"})
        self.publish(old, 2000, filler=1000)
        exported = self.export(old)
        with hanging_syncs(new):
            *refused, end = new.post("/import", "\n".join(map(json.dumps, exported)), {"Content-Type": "application/x-ndjson"}).lines
        self.assertEqual([(x["index"], x["code"]) for x in refused], [(i, "indeterminate") for i in range(2000)])
        self.assertEqual(end["summary"]["stored"], 0)
        self.take(new.url)
        self.assertTrue([content(x) for x in self.export(new)] == [content(x) for x in exported])

    def test_the_rules_of_the_new_broker_hold(self):
        old, new = self.broker(options=QUICK), self.broker(options={"topics.level": "none", "mailbox.items-max": "2"})
        for title in "abc":
            old.post("/users/42/mailbox", json.dumps({"title": title}), {"Content-Type": "application/json"})
        self.export(old)
        self.take(new.url)
        self.assertEqual([x["title"] for x in new.log_events("/topics/user:42")], ["b", "c"])

    def test_both_go_on_after_a_break_of_the_connection(self):
        old, new = self.broker(options=QUICK), self.broker(options=QUICK)
        self.publish(old, 5000, filler=1000)
        for broker, way in ((old, "export"), (new, "import")):
            relay = BreakingRelay(self, broker.address)
            broker.signal(signal.SIGSTOP)  # until the command waits for it
            words = [str(settings.broker_path), way, "--url", relay.url]
            with open(self.path, "r" if way == "import" else "w") as file:
                streams = {"stdin": file} if way == "import" else {"stdin": subprocess.DEVNULL, "stdout": file}
                with subprocess.Popen(words, env=environment(), stderr=subprocess.DEVNULL, **streams) as running:
                    eventually(relay.cut, 20, "it asks")
                    broker.signal(signal.SIGCONT)
                    self.assertEqual(running.wait(60), 0)
        self.assertEqual([content(x) for x in new.log_events()], [content(x) for x in old.log_events()])

    def test_a_part_by_topic_and_place(self):
        old = self.broker(options=QUICK)
        self.publish(old, 70)
        self.assertEqual({x["topic"] for x in self.export(old, "t:1", "t:3")}, {"t:1", "t:3"})
        first = self.export(old, "t:1")
        self.publish(old, 7)
        whole = self.export(old, "--since", first[-1]["id"], "t:1", more=True)
        self.assertEqual(whole, old.log_events("/topics/t:1"))
        self.assertEqual(len(whole), len(first) + 1)

    def test_what_has_expired_is_not_taken_over(self):
        old, new = self.broker(options=QUICK), self.broker(options=QUICK)
        old.post("/topics/t?ttl=4s", "short")
        old.post("/topics/t", "long")
        self.export(old)
        eventually(lambda: len(old.log_events()) == 1, 10, "it expires")
        self.assertIn("imported: 1, expired: 1, refused: 0", self.take(new.url))
        self.assertEqual([x["data"] for x in new.log_events()], ["long"])

    def test_only_what_was_exported_is_taken(self):
        broker = self.broker()
        with open(self.path, "w") as file:
            file.write('{"topic":"t","data":1}\nnonsense\n\n{"user":"42"}\n')
            for times in ({"time": "yesterday"}, {"time": "2026-01-01T00:00:00Z", "expires": "01/02/2027"}):
                file.write(json.dumps({"id": "e1.AQEBAQEBAQEBAQ", "topics": ["t"], **times}) + "\n")
        errors = self.take(broker.url, status=1)
        for number, cause in ((1, "'id'"), (2, ""), (4, ""), (5, "'time'"), (6, "'expires'")):
            self.assertIn(f"line {number}: {cause}", errors)
        self.assertEqual(broker.log_events(), [])
        self.assertEqual(run_tidings("export", "--url", broker.url, "a b c ?", timeout=30).returncode, 1)

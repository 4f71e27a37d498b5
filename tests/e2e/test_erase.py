"""What an administrator erases is gone: from answers at once, from files in time, on all members. From docs/erasure.md."""

import json
import os
import subprocess

from support import settings
from support.broker import environment, run_tidings, temporary_folder
from support.case import OwnBrokerTest
from support.mailbox import Mailbox
from support.waiting import eventually
from test_cluster import ClusterTest

JSON = {"Content-Type": "application/json"}
SOON = {"storage.erase-within": "2s"}
SECRET = "sesame-5f1c07"


def files_with(broker, text):
    """Names of files in the data directory that hold a text."""
    found = []
    for folder, _, names in os.walk(broker.data_dir):
        for name in names:
            try:
                with open(os.path.join(folder, name), "rb") as file:
                    if text.encode() in file.read():
                        found.append(name)
            except FileNotFoundError:
                pass
    return sorted(found)


class Erasing(OwnBrokerTest):
    def erase(self, broker, path, status=200):
        answer = broker.request("DELETE", path)
        self.assertEqual(answer.status, status, answer)
        return answer.json

    def wait_clean(self, broker, order, text=SECRET):
        """Until the listing says that no file holds it any more, which is then so."""
        entry = lambda: {x["id"]: x for x in broker.get("/erasures").json["erasures"]}[order["id"]]
        eventually(lambda: entry()["done"], 30, entry)
        self.assertEqual(files_with(broker, text), [])
        return entry()


class Alone(Erasing):
    def test_an_event(self):
        broker = self.broker(options=SOON)
        keep = broker.post("/topics/a", "stays").json["id"]
        secret = broker.post("/topics/a", SECRET, {"Idempotency-Key": SECRET}).json["id"]
        self.assertTrue(files_with(broker, SECRET))
        with broker.stream("/topics/a") as stream:
            stream.ready()
            order = self.erase(broker, f"/events/{secret}")
            self.assertEqual(stream.control("tidings.erased"), {"event": secret})
        self.assertEqual(order["what"], "event")
        self.assertGreater(order["until"], order["time"])
        self.assertEqual([x["data"] for x in broker.log_events()], ["stays"])
        page = broker.page(f"/topics/a?since={keep}")
        self.assertEqual((page["events"], page["gap"]["reason"]), ([], "evicted"))
        self.wait_clean(broker, order)
        broker.stop()
        broker.start()
        self.assertEqual([x["data"] for x in broker.log_events()], ["stays"])
        self.erase(broker, "/events/c1.AfQ", status=404)

    def test_a_topic(self):
        broker = self.broker(options=SOON)
        for i in range(300):
            self.assertEqual(broker.post("/topics/order:17", f"{SECRET} {i}").status, 201)
        broker.post("/topics/order:18", "stays")
        order = self.erase(broker, "/topics/order:17")
        broker.post("/topics/order:17", "new")
        self.assertEqual([x["data"] for x in broker.log_events()], ["stays", "new"])
        self.assertEqual([x["data"] for x in broker.page("/topics/order:17")["events"]], ["new"])
        self.wait_clean(broker, order)
        counts = {x["topic"]: x["events"] for x in broker.get("/topics?prefix=order").json["topics"]}
        self.assertEqual(counts, {"order:17": 1, "order:18": 1})
        self.erase(broker, "/topics/$revocations", status=400)

    def test_a_user(self):
        broker = self.broker(options=SOON)
        user = "ada-5f1c07"
        ada, bob = Mailbox(broker, user), Mailbox(broker, "bob")
        ada.send(title=SECRET, message=SECRET)
        both = broker.post("/events", json.dumps({"users": [user, "bob"], "title": "for both"}), JSON).json["id"]
        everyone = broker.post("/users/*/mailbox", '{"title":"for all"}', JSON).json["id"]
        ada.change("read")
        bob.change("seen")
        order = self.erase(broker, f"/users/{user}")
        self.assertEqual([x["id"] for x in bob.items()], [everyone, both])
        for target in ("/events", f"/topics/user:{user}", "/topics/user:bob"):
            with self.subTest(target):
                self.assertNotIn(SECRET, json.dumps(broker.log_events(target)))
        self.wait_clean(broker, order)
        self.assertEqual(files_with(broker, user), [])
        self.assertEqual([(x["id"], x["state"]) for x in ada.items()], [(everyone, "unread")], "as for somebody new")
        broker.stop()
        broker.start()
        self.assertEqual([x["id"] for x in bob.items()], [everyone, both])
        self.assertNotIn(user, json.dumps(broker.log_events()))

    def test_a_slow_reader_gets_none_of_it_from_memory(self):
        """Also when the broker lets go of older events meanwhile, to make room for newer ones."""
        broker = self.broker(options={"topics.level": "written"})

        def fill(megabytes):
            for _ in range(20 * megabytes):
                self.assertEqual(broker.post("/topics/filler", 50_000 * "x").status, 201)

        fill(10)
        for what in ("/events/{id}", "/topics/user:42", "/users/42"):
            with self.subTest(what), broker.stream("/events?topic=filler&topic=user:42") as stream:
                stream.ready()
                fill(6)  # more than sockets hold
                self.erase(broker, what.format(id=broker.post("/topics/user:42", SECRET).json["id"]))
                fill(1)
                broker.post("/topics/user:42", "the end")
                while "the end" not in (data := stream.event().data):
                    self.assertNotIn(SECRET, data)

    def test_a_kill_in_between_changes_nothing(self):
        broker = self.broker(options=SOON)
        for _ in range(50):
            broker.post("/topics/a", SECRET)
        order = self.erase(broker, "/topics/a")
        broker.kill()
        broker.start()
        self.assertEqual(broker.log_events(), [])
        self.wait_clean(broker, order)

    def test_an_import_does_not_bring_it_back(self):
        broker = self.broker(options=SOON)
        path = os.path.join(temporary_folder("tidings-export-"), "events")
        Mailbox(broker, "42").send(title=SECRET)
        secret = broker.post("/topics/a", SECRET).json["id"]
        broker.post("/topics/b", "again")
        with open(path, "w") as out:
            subprocess.run([str(settings.broker_path), "export", "--url", broker.url], stdin=subprocess.DEVNULL, stdout=out, check=True, env=environment())
        for target in (f"/events/{secret}", "/users/42", "/topics/b"):
            self.erase(broker, target)
        with open(path) as events:
            done = subprocess.run([str(settings.broker_path), "import", "--url", broker.url], stdin=events, capture_output=True, text=True,
                                  env=environment(), timeout=settings.seconds(60))
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("erased", done.stderr)
        self.assertEqual([x["data"] for x in broker.log_events()], ["again"], "a topic may be filled again")

    def test_a_restored_backup_says_that_it_is_one(self):
        broker = self.broker()
        folder = os.path.join(temporary_folder("tidings-backup-"), "copy")
        self.assertEqual(run_tidings("backup", "--url", broker.url, folder).returncode, 0)
        copy = self.broker(data_dir=folder)
        told = "has to be erased again"
        self.assertIn(told, " ".join(copy.log().split()))
        copy.stop()
        copy.start()
        self.assertEqual(" ".join(copy.log().split()).count(told), 1)


class Terminal(Erasing):
    def tidings(self, broker, *arguments, status=0):
        done = run_tidings(*arguments, "--url", broker.url)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout or done.stderr

    def test_erase(self):
        broker = self.broker(options=SOON)
        event = broker.post("/topics/a", SECRET).json["id"]
        for what, name in (("event", event), ("topic", "a"), ("user", "42")):
            self.assertIn("no file holds it any more from 2", self.tidings(broker, "erase", f"--{what}", name))
        listed = lambda: [json.loads(x) for x in self.tidings(broker, "erase", "--list", "--json").splitlines()]
        self.assertEqual([x["what"] for x in listed()], ["event", "topic", "user"])
        eventually(lambda: all(x["done"] for x in listed()), 30, listed)
        self.assertIn("until", self.tidings(broker, "erase", "--list").splitlines()[0])
        self.assertIn("name a --user", self.tidings(broker, "erase", status=2))

    def test_what_would_expire(self):
        broker = self.broker()
        for topic, count in (("price:1", 5), ("price:2", 2), ("other", 9)):
            for _ in range(count):
                broker.post(f"/topics/{topic}", "12345")
        path = os.path.join(temporary_folder(), "new.toml")
        with open(path, "w") as file:
            file.write('[[topic]]\npattern = "price:*"\nkeep = 3\nkeep-bytes = 20\n')
        rows = [json.loads(x) for x in self.tidings(broker, "topics", "--would-expire", "--config", path, "--json").splitlines()]
        self.assertEqual([(x["topic"], x["events_too_many"], x["bytes_too_many"]) for x in rows], [("price:1", 2, 5)])
        self.assertIn("price:1", self.tidings(broker, "topics", "--would-expire", "--config", path))
        self.assertEqual(len(broker.log_events()), 16, "nothing is removed")
        self.tidings(broker, "topics", "--would-expire", status=2)


class Together(ClusterTest, Erasing):
    def test_a_member_that_was_away_brings_nothing_back(self):
        nodes = self.cluster(options={**SOON, "cluster.join-timeout": "1s"})
        a, b, c = nodes
        Mailbox(a, "42").send(title=SECRET)
        self.publish(a, "stays")
        nodes.wait_equal()
        a.stop()
        b.stop()
        answer = c.post("/events", json.dumps({"users": ["42"], "title": SECRET, "ack": "fsync"}), JSON)
        self.assertEqual(answer.status, 201, answer)  # nobody else has it
        c.stop()
        nodes.start(a, b)
        order = self.erase(a, "/users/42")
        self.assertEqual(order["what"], "user")
        for node in (a, b):
            eventually(lambda node=node: SECRET not in json.dumps(node.log_events()), 10)
        listed = lambda: a.get("/erasures").json["erasures"][0]
        eventually(lambda: listed()["members"]["a"] and listed()["members"]["b"], 30, listed)
        self.assertEqual((listed()["members"]["c"], listed()["done"]), (None, None))
        nodes.start(c)
        nodes.wait_equal()
        for node in nodes:
            eventually(lambda node=node: SECRET not in json.dumps(node.log_events()), 10)
            self.assertEqual(Mailbox(node, "42").items(), [])
            self.wait_data(node, ["stays"])
        eventually(lambda: listed()["done"], 30, listed)
        for node in nodes:
            self.assertEqual(files_with(node, SECRET), [], node.name)
            self.assertEqual(node.view()["alarms"], [])

    def test_streams_of_all_members_are_told(self):
        nodes = self.cluster()
        streams = [self.stream_of(x) for x in nodes]
        for stream in streams:
            stream.ready()
        event = self.publish(nodes["b"], "x")["id"]
        nodes.wait_equal()
        self.erase(nodes["c"], f"/events/{event}")
        for stream in streams:
            self.assertEqual(stream.control("tidings.erased"), {"event": event})

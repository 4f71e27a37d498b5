"""A broker is replaced by this one while clients go on. Begins with the program that `run.py --released` names, or with this one."""

import json
import subprocess

from support import settings
from support.broker import environment
from support.case import OwnBrokerTest
from support.storm import start_watcher
from support.traffic import Item, Poller, Publisher, deal, number_of, split_into_jobs
from support.waiting import eventually

JSON = {"Content-Type": "application/json"}
STATES = {"seen": 1, "read": 2, "archive": 3}  # by action: which item


class Upgrade(OwnBrokerTest):
    def test_clients_go_on_and_everything_stays(self):
        earlier = settings.released_path or settings.broker_path
        broker = self.broker(config=self.every_setting(earlier), start=False)
        broker.program = earlier
        broker.start()
        items = [broker.post("/users/42/mailbox", json.dumps({"title": str(i)}), JSON).json["id"] for i in range(5)]
        for action, which in STATES.items():
            self.assertEqual(broker.post(f"/users/42/mailbox/{action}", json.dumps({"ids": [items[which]]}), JSON).status, 200)
        before = self.kept(broker)

        count = settings.pick(10_000, 2000, 200_000)
        events = [Item(n, [f"t/{n % 50}", "all"], filler="z" * 100) for n in range(count)]
        publishers = [Publisher(broker.address, split_into_jobs(hand, self.random), f"p{i}") for i, hand in enumerate(deal(events, 8))]
        watchers = [start_watcher(self, broker.address, f"watcher {i}", ["all"], "/topics/all", start="earliest", by_header=i == 0) for i in range(2)]
        watchers.append(Poller("poller", broker.address, "/topics/all", ["all"], self.random))
        watchers[-1].start()
        self.addCleanup(watchers[-1].stopping.set)
        for x in publishers:
            x.start()
        acknowledged = lambda: sum(len(x.acknowledged) for x in publishers)
        eventually(lambda: acknowledged() >= count // 4, 120, "publishers are at work")
        self.assertEqual(broker.stop(), 0)
        at_the_change = acknowledged()
        self.assertLess(at_the_change, count)
        broker.program = None
        broker.start()
        for x in publishers:
            x.join(300)
            self.assertIsNone(x.failure)

        log = [(number_of(x["data"]), x["id"]) for x in broker.log_events("/topics/all")]
        self.assertEqual(sorted(n for n, _ in log), list(range(count)), "each is there once")
        self.assertEqual(dict(log), {n: i for x in publishers for n, i in x.acknowledged.items()})
        for x in watchers:
            eventually(lambda x=x: x.failure or len(x.received) >= count, 60, lambda x=x: f"{x.name}: {len(x.received)}")
            x.stopping.set()
            x.join(30)
            self.assertIsNone(x.failure)
            self.assertEqual((x.received, x.gaps), (log, []))
        self.assertEqual(self.kept(broker), before)
        self.note(f"{at_the_change} events before and {count - at_the_change} after the change, {sum(x.connections for x in watchers)} connections of readers")

    def every_setting(self, program):
        """As that program prints its own."""
        done = subprocess.run([str(program), "config"], env=environment(), stdin=subprocess.DEVNULL, capture_output=True, text=True, check=True)
        return done.stdout

    def kept(self, broker):
        """What a user finds."""
        return [(x["id"], x["title"], x["state"], x["created"]) for x in broker.get("/users/42/mailbox?order=oldest").json["items"]]

"""`tidings backup`: a running broker is copied, and the copy goes on where it was. From docs/recovery.md."""

import os
import shutil
import signal
import subprocess

from support import settings
from support.broker import environment, run_tidings, temporary_folder
from support.case import OwnBrokerTest
from support.storm import Storm
from support.waiting import eventually

SMALL_TABLES = {"topics.level": "written", "storage.write-buffer-bytes": "1MiB"}


def tables(folder):
    """Name -> the file behind it."""
    return {x.name: x.inode() for x in os.scandir(folder) if x.name.endswith(".sst")}


class Backup(OwnBrokerTest):
    def setUp(self):
        super().setUp()
        self.place = temporary_folder("tidings-backup-")
        self.folder = os.path.join(self.place, "copy")

    def back_up(self, broker, *arguments, status=0):
        done = run_tidings("backup", "--url", broker.url, *arguments, self.folder, timeout=60)
        self.assertEqual(done.returncode, status, done.stderr)
        return done

    def restored(self):
        """A broker on a copy of the backup."""
        directory = os.path.join(temporary_folder("tidings-restored-"), "data")
        shutil.copytree(self.folder, directory)
        return self.broker(data_dir=directory)

    def fill(self, broker, megabytes):
        """Data that compression does nothing to."""
        for _ in range(16 * megabytes):
            self.assertEqual(broker.post("/topics/filler?encoding=base64", self.random.randbytes(64 * 1024)).status, 201)

    def test_nothing_is_lost_that_was_acknowledged_before_it_began(self):
        broker = self.broker(options=SMALL_TABLES)
        storm = Storm(self, broker, levels=("written", "fsync")).begin()
        copies = 0
        for _ in self.rounds(5, 2):
            storm.wait(storm.count() + 200)
            before = {n: i for x in storm.writers for n, i in list(x.acknowledged.items())}
            self.back_up(broker)
            copy = self.restored()
            there = {x["id"]: x["data"] for x in copy.log_events()}
            lost = [n for n, i in before.items() if i and i not in there]
            self.assertEqual(lost, [])
            copies += len(before)
            # What comes now has a name of its own, whatever the first broker goes on to give out.
            fresh = copy.post("/topics/t", "x").json["id"]
            last = list(there)[-1]
            self.assertEqual([x["id"] for x in copy.page(f"/events?since={last}")["events"]], [fresh])
            self.assertNotIn(fresh, {i for x in storm.writers for i in list(x.acknowledged.values())})
            copy.kill()
        storm.stop()
        self.assertTrue(storm.judge().good)
        self.note(f"{self.tried} backups under {storm.publishers} publishers, each restored: {copies} acknowledged before, 0 lost")

    def test_the_second_one_copies_only_what_is_new(self):
        broker = self.broker(options=SMALL_TABLES)
        self.fill(broker, 8)
        self.back_up(broker)
        first = tables(self.folder)
        self.assertTrue(first)
        broker.post("/topics/t", "news")
        done = self.back_up(broker)
        second = tables(self.folder)
        kept = {x for x in second if second[x] == first.get(x)}
        self.assertTrue(kept)
        self.assertRegex(done.stdout, r"^\d+ MiB in .*, \d+ MiB of them new\n$")
        self.assertEqual(os.listdir(self.place), ["copy"])
        copy = self.restored()
        self.assertEqual(copy.page("/topics/t")["events"][0]["data"], "news")
        self.assertEqual(len(copy.log_events("/topics/filler", limit=50)), 128)

    def test_one_that_is_killed_leaves_the_one_before_and_goes_on(self):
        broker = self.broker(options={**SMALL_TABLES, "storage.backup-timeout": "1s"})
        broker.post("/topics/t", "old")
        self.back_up(broker)
        self.fill(broker, 8)
        incoming = self.folder + ".incoming"
        words = [str(settings.broker_path), "backup", "--url", broker.url, "--rate", "2MiB", self.folder]
        with subprocess.Popen(words, env=environment(), stdout=subprocess.DEVNULL) as cut:
            eventually(lambda: os.path.exists(incoming) and tables(incoming), 20, "a table has come")
            cut.kill()
        came = tables(incoming)
        self.assertEqual([x["data"] for x in self.restored().log_events()], ["old"])
        self.back_up(broker)
        kept = tables(self.folder)
        self.assertTrue({x for x in came if kept.get(x) == came[x]}, "what had come is not copied again")
        self.assertEqual(len(self.restored().log_events(limit=50)), 129)

    def test_one_that_is_stopped_makes_way_at_once(self):
        broker = self.broker(options=SMALL_TABLES)
        self.fill(broker, 4)
        words = [str(settings.broker_path), "backup", "--url", broker.url, "--rate", "100KiB", self.folder]
        with subprocess.Popen(words, env=environment(), stderr=subprocess.DEVNULL) as stopped:
            eventually(lambda: os.path.exists(os.path.join(broker.data_dir, "backup")), 20, "it has begun")
            self.assertEqual(broker.post("/backups").status, 503)
            eventually(lambda: os.path.exists(self.folder + ".incoming/tidings.backup"), 20, "it copies")
            stopped.send_signal(signal.SIGTERM)
            self.assertEqual(stopped.wait(20), 1)
        self.assertFalse(os.path.exists(os.path.join(broker.data_dir, "backup")))
        self.back_up(broker)

    def test_a_folder_of_something_else_is_left_alone(self):
        broker = self.broker()
        os.mkdir(self.folder)
        diary = os.path.join(self.folder, "diary")
        with open(diary, "w") as file:
            file.write("dear")
        self.assertIn("holds something else", self.back_up(broker, status=2).stderr)
        self.assertTrue(os.path.exists(diary))
        os.remove(diary)
        self.assertIn("--rate", self.back_up(broker, "--rate", "1", status=2).stderr)

    def test_files_are_those_of_the_backup_alone(self):
        broker = self.broker()
        held = broker.post("/backups").json
        self.assertIn("CURRENT", {x["name"] for x in held["files"]})
        for name in ("..%2Ftidings.lock", "tidings.lock", ""):
            self.assertEqual(broker.get(f"/backups/{held['id']}/{name}").status, 404)
        target = f"/backups/{held['id']}/CURRENT"
        self.assertTrue(broker.get(target).text.startswith("MANIFEST-"))
        self.assertEqual(broker.get(target + "?offset=9").text, broker.get(target).text[9:])
        self.assertEqual(broker.get(target + "?offset=9999").text, "")
        self.assertEqual(broker.get(target + "?offset=x").status, 400)
        self.assertEqual(broker.request("DELETE", f"/backups/{held['id']}").status, 204)
        self.assertEqual(broker.request("DELETE", f"/backups/{held['id']}").status, 404)
        self.assertEqual(broker.get(target).status, 404)

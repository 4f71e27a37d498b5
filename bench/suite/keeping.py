"""What it costs to back a broker up while it works, and how fast its events go to another one."""

import hashlib
import http.client
import json
import os
import pathlib
import re
import shutil
import subprocess
import threading
import time
import urllib.request

from .machine import MIB, die_with_parent
from .publishing import has_room
from .runner import measurement
from .servers import Server
from .table import AT_LEAST, AT_MOST, Row

SETTINGS = ("topics.level=written",)


class Ledger(threading.Thread):
    """Publishes one event after the other beside the load, and keeps the ids that it is given."""

    def __init__(self, server):
        super().__init__(daemon=True)
        self.port, self.acknowledged, self.stopping = server.port, [], threading.Event()
        self.start()

    def run(self):
        link = http.client.HTTPConnection("127.0.0.1", self.port, timeout=30)
        while not self.stopping.wait(0.01):
            link.request("POST", "/topics/ledger", "x")
            answer = link.getresponse()
            body = answer.read()
            if answer.status == 201:
                self.acknowledged.append(json.loads(body)["id"])

    def stop(self):
        self.stopping.set()
        self.join()


class Backup(threading.Thread):
    """A backup into the same folder as the one before, and a copy of it to be looked at later."""

    def __init__(self, bench, server, ledger, copy):
        super().__init__(daemon=True)
        self.command = ["taskset", "-c", "1", str(bench.broker), "backup", "--url", f"http://127.0.0.1:{server.port}", str(server.folder / "backup")]
        self.copy = copy
        self.acknowledged = list(ledger.acknowledged)
        self.published = number_of_events(server)
        self.start()

    def run(self):
        begin = time.monotonic()
        self.failed = subprocess.run(self.command, stdout=subprocess.DEVNULL, preexec_fn=die_with_parent).returncode != 0
        self.seconds = time.monotonic() - begin
        if not self.failed:
            subprocess.run(["cp", "-al", self.command[-1], self.copy], check=True)

    def count_lost(self, bench):
        """Restores it. How many events are missing that had been acknowledged when it began."""
        restored = Server(bench, "tidings", "0,1", SETTINGS, data=self.copy)
        try:
            return len(set(self.acknowledged) - ids_in_ledger(restored)) + max(0, self.published - number_of_events(restored))
        finally:
            restored.remove()


def ask(server, target):
    request = urllib.request.Request(f"http://127.0.0.1:{server.port}{target}", headers={"Accept": "application/json"})
    with urllib.request.urlopen(request, timeout=60) as answer:
        return json.load(answer)


def ids_in_ledger(server):
    found, since = set(), "earliest"
    while True:
        page = ask(server, f"/topics/ledger?limit=1000&since={since}")
        found |= {x["id"] for x in page["events"]}
        since = page["next"]
        if not page["more"]:
            return found


def number_of_events(server):
    return sum(x["events"] for x in ask(server, "/topics?limit=1000")["topics"])


@measurement(seconds=130, rounds_max=1)
def backup(bench, name, contender, round_number):
    """5,000 events a second, each to one of 100 streams: ten seconds without a backup and ten with one, in turns. With
    --long half a minute each, for ten minutes. Then each backup is restored."""
    seconds = 30 if bench.options.long else bench.pick(10, 3)
    server = Server(bench, contender, "0", SETTINGS, heartbeat=0)
    backups = []
    try:
        ledger = Ledger(server)
        for number in range(10 if bench.options.long else bench.pick(5, 1)):
            for with_backup in (False, True):
                if with_backup:
                    backups.append(Backup(bench, server, ledger, server.folder / f"copy-{number}"))
                out = bench.load(server, "own", streams=100, publishers=32, rate=5000, events=5000 * seconds, timeout=2 * seconds + 60)
                if with_backup:
                    backups[-1].join()
                if out and with_backup:
                    out["results"]["complete"] &= not backups[-1].failed
                    out["results"]["backup_seconds"] = backups[-1].seconds
                bench.record(name if with_backup else name + "-without", contender, round_number, "0", "1", out)
        ledger.stop()
        server.stop()
        lost = sum(x.count_lost(bench) for x in backups if not x.failed)
        bench.record(name + "-restored", contender, round_number, "0,1", "", {
            "mode": "restore", "target": contender, "parameters": {"backups": len(backups)},
            "results": {"complete": lost == 0, "lost": lost, "published": backups[-1].published}})
    finally:
        server.remove()


def peak_of(process):
    """Waits for its end. Exit status, the most memory that it had."""
    _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    return process.returncode, usage.ru_maxrss * 1024


def memory_of(server, field):
    return int(re.search(rf"{field}:\s*(\d+)", pathlib.Path(f"/proc/{server.pids()}/status").read_text())[1]) * 1024


def move(bench, server, way, path):
    """Runs tidings export or import. Whether it succeeded, and what it took."""
    command = ["taskset", "-c", "0,1", str(bench.broker), way, "--url", f"http://127.0.0.1:{server.port}"]
    pathlib.Path(f"/proc/{server.pids()}/clear_refs").write_text("5")  # forgets its peak
    idle = memory_of(server, "VmRSS")
    with open(path, "rb" if way == "import" else "wb") as file:
        begin = time.monotonic()
        streams = {"stdin": file} if way == "import" else {"stdout": file}
        status, memory = peak_of(subprocess.Popen(command, stderr=subprocess.DEVNULL, preexec_fn=die_with_parent, **streams))
        return {"complete": status == 0, "seconds": time.monotonic() - begin, "memory_bytes": memory,
                "broker_bytes": memory_of(server, "VmHWM") - idle}


def content_of(path):
    """The number of events in an export, and a hash of all but their ids, which each broker gives anew."""
    count, digest = 0, hashlib.sha256()
    with open(path, "rb") as file:
        for line in file:
            count += 1
            digest.update(line.partition(b",")[2])
    return count, digest.digest()


@measurement(seconds=60, rounds_max=1)
def export(bench, name, contender, round_number):
    """A million events, with --long ten, in 1,000 topics go to a file, and from there to another broker, whose export has to
    be the same."""
    events = 10_000_000 if bench.options.long else bench.pick(1_000_000, 50_000)
    if not has_room(bench, 3 * events):
        return
    old, new = servers = [Server(bench, contender, "0,1", SETTINGS) for _ in range(2)]
    path = old.folder / "events"
    try:
        bench.load(old, "ndjson", ack="written", events=events, warmup=0, topics=1000, connections=4, timeout=900)
        exported = move(bench, old, "export", path)
        old.stop()
        content = content_of(path)
        exported["complete"] &= content[0] == events
        imported = move(bench, new, "import", path)
        imported["complete"] &= move(bench, new, "export", path)["complete"] and content_of(path) == content
        for way, results in (("export", exported), ("import", imported)):
            bench.record(f"{name}-{way}", contender, round_number, "0,1", "0,1", {
                "mode": way, "target": contender, "parameters": {"events": events},
                "results": results | {"events_per_second": events / results["seconds"]}})
    finally:
        for server in servers:
            server.remove()
            shutil.rmtree(server.folder, ignore_errors=True)


MEASURES = {"backup": backup, "move": export}

ROWS = [
    Row("5,000 events/s under backups: answer p99", "backup", "answer_p99_us", "µs", digits=0,
        limits=(("≤ 1.2 × without", AT_MOST, lambda v: 1.2 * v["backup-without answer_p99_us"]),)),
    Row("  without backups", "backup-without", "answer_p99_us", "µs", digits=0),
    Row("  the longest backup", "backup", "backup_seconds", "s", worst=True),
    Row("  lost of what was acknowledged before one", "backup-restored", "lost", digits=0, limits=(("0", AT_MOST, lambda v: 0),)),
    Row("tidings export", "move-export", "events_per_second", "/s", digits=0,
        limits=(("≥ 200,000", AT_LEAST, lambda v: 200_000),)),
    Row("  its memory", "move-export", "memory_bytes", "MiB", scale=1 / MIB, limits=(("≤ 64", AT_MOST, lambda v: 64),)),
    Row("  growth of the broker", "move-export", "broker_bytes", "MiB", scale=1 / MIB, limits=(("≤ 64", AT_MOST, lambda v: 64),)),
    Row("tidings import", "move-import", "events_per_second", "/s", digits=0,
        limits=(("≥ 200,000", AT_LEAST, lambda v: 200_000),)),
    Row("  its memory", "move-import", "memory_bytes", "MiB", scale=1 / MIB, limits=(("≤ 64", AT_MOST, lambda v: 64),)),
    Row("  growth of the broker", "move-import", "broker_bytes", "MiB", scale=1 / MIB, limits=(("≤ 64", AT_MOST, lambda v: 64),)),
]

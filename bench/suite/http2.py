"""Streams that share connections over HTTP/2, beside HTTP/1.1 and beside a proxy that speaks it for the broker.

The other end is h2load of nghttp2: it opens the streams, takes what comes, and counts the bytes."""

import contextlib
import http.client
import re
import ssl
import subprocess
import time

from .machine import die_with_parent
from .runner import measurement
from .servers import Server
from .table import AT_MOST, Row

DATA = "x" * 200


class Client:
    """Publishes and asks for figures, over one connection."""

    def __init__(self, port, authority=None):
        self.link = http.client.HTTPConnection("127.0.0.1", port)
        if authority:
            self.link = http.client.HTTPSConnection("127.0.0.1", port, context=ssl.create_default_context(cafile=authority))
        self.wait(self.is_ready, "the broker is not ready")

    def ask(self, method, path, body=None):
        self.link.request(method, path, body)
        answer = self.link.getresponse()
        return answer.status, answer.read()

    def is_ready(self):
        with contextlib.suppress(OSError):
            return self.ask("GET", "/readyz")[0] == 200
        self.link.close()
        return False

    def wait_for(self, name, value):
        """Until /stats says so."""
        def reached():
            return int(re.search(rb'"%s":(\d+)' % name.encode(), self.ask("GET", "/stats")[1])[1]) >= value

        self.wait(reached, f"{name} does not become {value}")

    @staticmethod
    def wait(condition, complaint):
        deadline = time.monotonic() + 60
        while not condition():
            if time.monotonic() > deadline:
                raise TimeoutError(complaint)
            time.sleep(0.02)


class Streams:
    """Of one topic, `each` of them on a connection."""

    def __init__(self, port, count, each, secure):
        self.count = count
        command = ["taskset", "-c", "1", "h2load", "-n", str(count), "-c", str(count // each), "-m", str(each),
                   "-H", "Accept: text/event-stream", f"{'https' if secure else 'http'}://127.0.0.1:{port}/topics/t"]
        self.process = subprocess.Popen(command + (["--h1"] if each == 1 else []), stdout=subprocess.PIPE,
                                        stderr=subprocess.STDOUT, text=True, preexec_fn=die_with_parent)

    def received(self):
        """Bytes of all, once the broker has ended them; 0 if one has failed."""
        said, _ = self.process.communicate(timeout=60)
        succeeded, data = re.search(r"(\d+) succeeded", said), re.search(r"\(([\d]+)\) data", said)
        return int(data[1]) if succeeded and data and int(succeeded[1]) == self.count else 0


def make_certificate(folder):
    """A certificate and its key."""
    made = folder / "certificate.pem", folder / "key.pem"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "30",
                    "-subj", "/CN=localhost", "-addext", "subjectAltName=IP:127.0.0.1", "-out", made[0], "-keyout", made[1]],
                   check=True, capture_output=True)
    return made


def cpu_seconds(servers):
    """User and system time of all their threads."""
    return sum(time.clock_gettime((~int(server.pids()) << 3) | 2) for server in servers)


def rss_bytes(server):
    with open(f"/proc/{server.pids()}/status") as status:
        return int(re.search(r"VmRSS:\s+(\d+)", status.read())[1]) * 1024


def deliver(bench, each, secure=False, behind_proxy=False):
    """Events at a fixed rate to 1,000 streams. All that serves them is on one core, and counts."""
    streams, events = 1000, bench.pick(1000, 100)
    files = make_certificate(bench.work)
    speaks_tls = secure and not behind_proxy
    settings = ["topics.level=written"]
    if speaks_tls:
        settings += [f"tls.certificate={files[0]}", f"tls.key={files[1]}"]
    servers = [Server(bench, "tidings", "0", settings, heartbeat=0, wait=False)]
    try:
        client = Client(servers[0].port, files[0] if speaks_tls else None)
        if behind_proxy:
            servers.append(Server(bench, "http2_proxy", "0", (servers[0].port, *files)))
        readers = Streams(servers[-1].port, streams, each, secure)
        client.wait_for("connected_clients", streams)
        begin, cpu = time.monotonic(), cpu_seconds(servers)
        for number in range(events):
            time.sleep(max(0.0, begin + number / 100 - time.monotonic()))
            client.ask("POST", "/topics/t", DATA)
        client.wait_for("delivered", streams * events)
        cpu = cpu_seconds(servers) - cpu
        servers[0].stop()
        complete = readers.received() >= streams * events * len(DATA)
    finally:
        for server in servers:
            server.remove()
    return {"results": {"complete": complete, "server_cpu_us_per_delivery": cpu * 1e6 / streams / events}}


def compare(seconds, **ways):
    """Two ways of delivering the same, each in fresh processes, and the cost of the second in terms of the first."""

    @measurement(seconds)
    def measure(bench, name, contender, round_number):
        found = []
        for way, options in ways.items():
            found.append(bench.record(f"{name}-{way}", contender, round_number, "0", "1", deliver(bench, **options)))
        first, second = (x["results"]["server_cpu_us_per_delivery"] for x in found)
        bench.record(name, contender, round_number, "0", "1", {"results": {"complete": True, "ratio": second / first}})

    return measure


@measurement(seconds=20)
def idle(bench, name, contender, round_number):
    """What one more idle stream takes on connections that are there."""
    held = []
    for each in (10, 50):
        server = Server(bench, "tidings", "0", ("topics.level=written",), heartbeat=0)
        try:
            client = Client(server.port)
            before = rss_bytes(server)
            readers = Streams(server.port, 100 * each, each, secure=False)
            client.wait_for("connected_clients", 100 * each)
            held.append(rss_bytes(server) - before)
            server.stop()
            complete = readers.received() > 0
        finally:
            server.remove()
    bench.record(name, contender, round_number, "0", "1",
                 {"results": {"complete": complete, "rss_per_stream_bytes": (held[1] - held[0]) / 4000}})


MEASURES = {
    "http2-shared": compare(40, apart={"each": 1}, shared={"each": 10}),
    "http2-tls": compare(45, proxy={"each": 10, "secure": True, "behind_proxy": True}, direct={"each": 10, "secure": True}),
    "http2-idle": idle,
}

ROWS = [
    Row("1,000 streams over 100 connections ÷ over 1,000: CPU", "http2-shared", "ratio",
        limits=(("≤ 1.0", AT_MOST, lambda v: 1.0),)),
    Row("  over 1,000, HTTP/1.1: CPU per delivery", "http2-shared-apart", "server_cpu_us_per_delivery", "µs"),
    Row("  over 100, HTTP/2", "http2-shared-shared", "server_cpu_us_per_delivery", "µs"),
    Row("HTTP/2 over TLS ÷ nginx with it in front: CPU", "http2-tls", "ratio", limits=(("< 1.0", AT_MOST, lambda v: 1.0),)),
    Row("  nginx and the broker: CPU per delivery", "http2-tls-proxy", "server_cpu_us_per_delivery", "µs"),
    Row("  the broker alone", "http2-tls-direct", "server_cpu_us_per_delivery", "µs"),
    Row("memory per idle stream on a shared connection", "http2-idle", "rss_per_stream_bytes", "bytes", digits=0,
        limits=(("≤ 3072", AT_MOST, lambda v: 3072),)),
]

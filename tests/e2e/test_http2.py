"""HTTP/2, with clients that others wrote: every route is the same, and streams share a connection."""

import collections
import json
import os
import signal
import subprocess
import threading
import time

from support import outside_clients, settings
from support.broker import environment, temporary_folder
from support.case import OwnBrokerTest
from support.http2_frames import END_HEADERS, END_STREAM, HEADERS, PING, PREFACE, RST_STREAM, SETTINGS, WINDOW_UPDATE, frame, request, setting
from support.page import PageServer
from support.waiting import eventually
from support.webdriver import Browser


class Curl(OwnBrokerTest):
    """Without TLS, as proxies and services do it."""

    def curl(self, broker, path, *arguments, body=None):
        """Status, body."""
        done = subprocess.run(["curl", "-sS", "--http2-prior-knowledge", "--max-time", "60", "-w", "\n%{http_version} %{http_code}",
                               *(["--data-binary", "@-"] if body is not None else []), *arguments, broker.url + path],
                              input=body, capture_output=True, check=True, env=environment())
        text, _, said = done.stdout.rpartition(b"\n")
        version, status = said.split()
        self.assertEqual(version, b"2")
        return int(status), text

    def test_each_kind_of_request(self):
        broker = self.broker(options={"limits.body-bytes": "1MiB"})
        status, text = self.curl(broker, "/topics/t", body=b"one")
        self.assertEqual((status, json.loads(text)["topic"]), (201, "t"))
        self.assertEqual(self.curl(broker, "/events", "-H", "Content-Type: application/json", body=b'[{"topic":"t","data":2}]')[0], 201)
        status, text = self.curl(broker, "/topics/t?since=earliest", "-H", "Accept: application/json")
        self.assertEqual([x["data"] for x in json.loads(text)["events"]], ["one", 2])
        self.assertEqual(self.curl(broker, "/topics/t", "--head")[0], 200)
        self.assertEqual(self.curl(broker, "/nowhere")[0], 404)
        self.assertEqual(self.curl(broker, "/topics/t", "-X", "PUT", body=b"x")[0], 405)
        self.assertEqual(self.curl(broker, "/topics/t", body=b"x" * 2**21)[0], 413)
        self.assertEqual(self.curl(broker, "/topics/t", "-H", "X-Long: " + "x" * 60_000)[0], 431)
        self.assertEqual(self.curl(broker, "/topics/t", "-H", "Expect: 100-continue", body=b"x" * 200_000)[0], 201)
        status, text = self.curl(broker, "/topics/t?since=earliest", "-H", "Accept: application/json", "--compressed")
        self.assertEqual(len(json.loads(text)["events"]), 3)

    def test_lines_in_both_directions(self):
        broker = self.broker()
        lines = b"".join(b'{"topic":"t","data":"%d"}\n' % i for i in range(30_000))
        status, text = self.curl(broker, "/events", "-H", "Content-Type: application/x-ndjson", body=lines)
        self.assertEqual(status, 200)
        self.assertEqual(len([x for x in text.splitlines() if b'"id"' in x]), 30_000)
        self.assertEqual(broker.get("/topics").json["topics"][0]["events"], 30_000)

    def test_a_stream(self):
        broker = self.broker(options={"stream.heartbeat-interval": "200ms"})
        command = ["curl", "-sSN", "--http2-prior-knowledge", f"{broker.url}/topics/t"]
        stream = subprocess.Popen(command, stdout=subprocess.PIPE, env=environment())
        self.addCleanup(stream.stdout.close)
        self.addCleanup(stream.kill)
        text = b""

        def read_until(end):
            nonlocal text
            while end not in text:
                piece = os.read(stream.stdout.fileno(), 65536)
                self.assertTrue(piece, f"{end} is missing")
                text += piece

        read_until(b"tidings.ready")
        broker.post("/topics/t", "x" * 200_000)
        broker.post("/topics/t", "last")
        read_until(b"data: last\n")
        broker.signal(signal.SIGTERM)
        read_until(b'{"reason":"shutdown"}')
        self.assertEqual(stream.wait(10), 0, "the stream ended in order")
        self.assertIn(b"data: " + b"x" * 200_000 + b"\n", text)


class Bounds(OwnBrokerTest):
    """What no client of others does."""

    def test_a_beginning_without_an_end_is_closed(self):
        broker = self.broker(options={"limits.header-timeout": "1s", "limits.idle-timeout": "2s"})
        starts = (PREFACE[:1], PREFACE[:20], PREFACE, PREFACE + frame(SETTINGS),
                  PREFACE + frame(SETTINGS) + frame(HEADERS, request(b"/")[:1], stream=1))
        links = [broker.connect(timeout=20) for _ in starts]
        for link, start in zip(links, starts):
            self.addCleanup(link.close)
            link.send(start)
        for link, start in zip(links, starts):
            with self.subTest(start):
                while link.socket.recv(4096):
                    pass

    def test_who_takes_an_answer_too_slowly_loses_it(self):
        broker = self.broker(options={"limits.write-timeout": "1s", "limits.transfer-rate-min": "10KiB"})
        broker.post("/topics/t", "x" * 100_000)

        with broker.connect(timeout=10) as link:
            one_byte = frame(SETTINGS, setting(4, 1))  # of each answer at a time
            link.send(PREFACE + one_byte + frame(HEADERS, request(b"/topics/t?since=earliest"), END_HEADERS | END_STREAM, 1))
            end, seen = time.monotonic() + settings.seconds(10), b""
            reset = frame(RST_STREAM, (8).to_bytes(4, "big"), stream=1)
            while reset not in seen:
                self.assertLess(time.monotonic(), end, "it may go on for ever")
                seen += link.socket.recv(4096)
                link.send(frame(WINDOW_UPDATE, (1).to_bytes(4, "big"), stream=1))
        self.assertIn(b'{', seen)

    def test_a_flood_of_questions_ends_the_connection_and_holds_up_nobody(self):
        broker = self.broker()
        with broker.connect(timeout=20) as link:
            link.send(PREFACE + frame(SETTINGS))
            with self.assertRaises(OSError):  # the answers are not read
                for _ in range(2000):
                    link.send(frame(PING, b"12345678") * 1000)
        self.assertEqual(broker.post("/topics/t", "x").status, 201)
        self.assertLess(broker.memory(), settings.memory(200 << 20))


class SharedConnection(OwnBrokerTest):
    needs_registry = True

    def follow(self, broker, count, slow=0):
        command = [str(x) for x in outside_clients.node_command("http2.mjs", broker.url, count, slow)]
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=environment())
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        said = []

        def read():
            for line in process.stdout:
                said.append(json.loads(line))

        threading.Thread(target=read, daemon=True).start()
        eventually(lambda: sum("status" in x for x in said) == count, 20, "the streams are open")
        return process, said

    def test_who_reads_nothing_holds_up_no_neighbour_and_misses_nothing(self):
        broker = self.broker(options={"limits.write-timeout": "10m", "topics.level": "written"})
        streams, slow = 20, 4
        process, said = self.follow(broker, streams, slow)
        self.assertEqual(broker.get("/stats").json["connections"], 2)
        before = broker.memory()
        rounds = settings.pick(400, 100)
        lines = "".join(json.dumps({"topic": f"t{i}", "data": f"{n} " + "x" * 20_000}) + "\n" for n in range(rounds) for i in range(streams))
        broker.post("/events", lines, {"Content-Type": "application/x-ndjson"}, timeout=60)

        def counts():
            return collections.Counter(x["i"] for x in said if "data" in x)

        eventually(lambda: sorted(counts().values()) == [rounds] * (streams - slow), 60, "the others have everything")
        self.assertEqual(set(counts()), set(range(slow, streams)))
        grown = broker.memory() - before
        process.stdin.write(b"go on\n")
        process.stdin.flush()
        eventually(lambda: sorted(counts().values()) == [rounds] * streams, 60, "those who waited have everything, too")
        for i in range(streams):
            self.assertEqual([int(x["data"].split()[0]) for x in said if x.get("i") == i and "data" in x], list(range(rounds)))
        self.note(f"{slow} of {streams} streams of a connection read nothing: the broker grew by {grown >> 20} MiB")


class OutsideClients(OwnBrokerTest):
    """Every kind of route answers each client over TLS as it answers HTTP/1.1."""

    needs_registry = True
    ITEM = json.dumps({"title": "t"})
    REQUESTS = (
        ("GET", "/", None), ("GET", "/healthz", None), ("GET", "/readyz", None), ("GET", "/metrics", None), ("GET", "/stats", None),
        ("GET", "/connections", None), ("GET", "/topics", None), ("GET", "/cluster", None), ("GET", "/revocations", None),
        ("POST", "/topics/t", "text"), ("POST", "/events", '{"topic":"t","data":1}'), ("GET", "/topics/t?since=earliest", None),
        ("GET", "/events?since=earliest", None), ("POST", "/users/42/mailbox", ITEM), ("GET", "/users/42/mailbox", None),
        ("POST", "/users/42/mailbox/read", "{}"), ("POST", "/revocations", '{"jti":"x","until":"2100-01-01T00:00:00Z"}'),
        ("DELETE", "/connections/1", None), ("POST", "/cluster/drain", None), ("PUT", "/topics/t", "x"), ("GET", "/nowhere", None),
        ("POST", "/topics/**", "x"), ("OPTIONS", "/topics/t", None), ("POST", "/topics/t", "x" * 500_000), ("POST", "/topics/t", "x" * 2_000_000))

    def statuses(self, command):
        lines = "".join(json.dumps(x) + "\n" for x in self.REQUESTS)
        done = subprocess.run([str(x) for x in command], input=lines, capture_output=True, text=True, timeout=120, env=environment())
        self.assertEqual(done.returncode, 0, done.stderr)
        return [int(x) for x in done.stdout.split()]

    def test_all_routes(self):
        certificate, key = self.certificate(temporary_folder())
        broker = self.secure_broker(certificate, key)
        url = f"https://127.0.0.1:{broker.port}"
        headers = {"Accept": "application/json"}
        with broker.connect() as link:
            expected = [link.request(method, path, headers, body).status for method, path, body in self.REQUESTS[:-1]]
        expected.append(413)
        for name, command in (("httpx", outside_clients.python_command("ask_over_http2.py", url, certificate)),
                              ("Node", outside_clients.node_command("ask_over_http2.mjs", url, certificate)),
                              ("Go", outside_clients.go_command("ask", url, certificate))):
            with self.subTest(name):
                found = self.statuses(command)
                self.assertEqual(len(found), len(expected))
                self.assertEqual([], [(x[:2], status, right) for x, status, right in zip(self.REQUESTS, found, expected) if status != right])

    def test_load_tools(self):
        """nghttp and h2load, in plain text."""
        broker = self.broker()
        body = os.path.join(temporary_folder(), "body")
        with open(body, "w") as file:
            file.write("x" * 1000)
        one = subprocess.run(["nghttp", "-v", "-d", body, f"{broker.url}/topics/t"], capture_output=True, text=True, timeout=60)
        self.assertIn(":status: 201", one.stdout)
        many = subprocess.run(["h2load", "-n", "2000", "-c", "10", "-m", "20", "-d", body, f"{broker.url}/topics/t"],
                              capture_output=True, text=True, timeout=60)
        self.assertIn("2000 succeeded, 0 failed", many.stdout)
        self.assertIn("2000 2xx", many.stdout)
        self.assertEqual(broker.get("/topics").json["topics"][0]["events"], 2001)


class ManyTabs(OwnBrokerTest):
    def test_fifty_frames_over_one_connection(self):
        frames = 50
        pages = PageServer()
        self.addCleanup(pages.close)
        broker = self.secure_broker(*self.certificate(temporary_folder()), f'[server]\ncors-origins = ["{pages.origin}"]\n'
                                    '[stream]\nretry-min = "200ms"\nretry-max = "400ms"\n')
        url = f"https://127.0.0.1:{broker.port}/topics/t"
        browser = Browser("--ignore-certificate-errors")
        self.addCleanup(browser.close)
        browser.open(f"{pages.origin}/page?url={url}")
        browser.run(f"""
          for (let i = 1; i < {frames}; i++) {{
            const frame = document.createElement("iframe");
            frame.src = location.href;
            document.body.append(frame);
          }}""")

        def seen(text):
            return browser.run(f"""return [window, ...Array.from(frames)].map((x) => x.seen.filter((y) => y.data == {json.dumps(text)}).length)""")

        eventually(lambda: broker.get("/stats").json["connected_clients"] == frames, 30,
                   lambda: f"all are connected: {broker.get('/stats').json['connected_clients']}")
        broker.post("/topics/t", "to all")
        eventually(lambda: seen("to all") == [1] * frames, 20, "each has it once")
        browser.run(f"""fetch("{url}", {{method: "POST", body: "from a page"}})""")
        eventually(lambda: seen("from a page") == [1] * frames, 20, "a page can publish meanwhile")
        broker.stop()
        broker.start()
        broker.post("/topics/t", "while away")
        eventually(lambda: seen("while away") == [1] * frames, 30, "all come back and miss nothing")
        connections = broker.get("/stats").json["connections"]
        self.assertLess(connections, 6)
        self.note(f"Chromium {browser.version}: {frames} streams over {connections - 1} connections")

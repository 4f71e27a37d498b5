"""The commands for people and scripts: publish, subscribe, and the lists. From docs/terminal.md."""

import http.server
import json
import os
import pty
import signal
import socket
import ssl
import subprocess
import threading

from support import settings
from support.broker import environment, run_tidings, temporary_folder
from support.case import BrokerTest, OwnBrokerTest
from support.relay import BreakingRelay
from support.tokens import claims, make_key, openssl, token
from support.waiting import eventually

TEXTS = ["plain", "", " two  blanks ", "a\nb\r\nc", "\n", "Grüße 🦊", '{"no":"json"}', "data: x\n\nid: 9", "\u2028", "-5"]
QUICK_RETRY = {"stream.retry-min": "10ms", "stream.retry-max": "20ms"}


def run_tidings_with(data, *arguments):
    return subprocess.run([str(settings.broker_path), *arguments], input=data, capture_output=True, env=environment(), timeout=settings.seconds(60))


class Follower:
    """`tidings subscribe` in the background, with its output in files."""

    def __init__(self, test, broker, *arguments, env=None):
        self.arguments, self.env = [str(settings.broker_path), "subscribe", "--url", broker.url, *arguments], env
        folder = temporary_folder("tidings-terminal-")
        self.output, self.errors = os.path.join(folder, "out"), os.path.join(folder, "err")
        self.process = None
        test.addCleanup(self.kill)
        self.start()

    def start(self):
        with open(self.output, "ab") as out, open(self.errors, "ab") as err:
            self.process = subprocess.Popen(self.arguments, stdin=subprocess.DEVNULL, stdout=out, stderr=err, env=environment(self.env))
        return self

    def kill(self):
        if self.process.poll() is None:
            self.process.kill()
            self.process.wait()

    def stop(self):
        self.process.send_signal(signal.SIGTERM)
        return self.wait()

    def wait(self, timeout=20):
        return self.process.wait(settings.seconds(timeout))

    def text(self):
        with open(self.output, encoding="utf-8", newline="") as file:
            return file.read()

    def lines(self):
        return self.text().split("\n")[:-1]

    def complaints(self):
        with open(self.errors, errors="replace") as file:
            return file.read()

    def wait_lines(self, count, timeout=20):
        eventually(lambda: len(self.lines()) >= count, timeout, lambda: f"{count} lines, not {len(self.lines())}: {self.complaints()}")
        return self.lines()


class Script(http.server.BaseHTTPRequestHandler):
    """A broker that answers uploads and streams as a test says."""

    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(self.server.stream.encode())

    def do_POST(self):
        self.server.uploads.append(self.rfile.read(int(self.headers["Content-Length"])).splitlines())
        body = "".join(json.dumps(x) + "\n" for x in self.server.answers[len(self.server.uploads) - 1]).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class Terminal:
    """What the tests of this file do with a broker."""

    def tidings(self, *arguments, broker=None, data=None, status=0, env=None, text=True):
        words = [arguments[0], "--url", (broker or self.shared).url, *arguments[1:]]
        done = subprocess.run([str(settings.broker_path), *words], input=data, capture_output=True, text=text,
                              env=environment({"XDG_CONFIG_HOME": "/nonexistent", **(env or {})}), timeout=settings.seconds(60))
        self.assertEqual(done.returncode, status, done.stderr)
        return done

    def listening(self, follower, topic, broker=None):
        """Returns when the broker has the stream."""
        target = f"/connections?topic={topic}&limit=0"
        eventually(lambda: (broker or self.shared).get(target).json["total"] == 1, 20, follower.complaints)
        return follower


class Publish(Terminal, BrokerTest):
    def test_data_comes_from_the_argument(self):
        for text in TEXTS:
            answer = self.tidings("publish", self.topic, "--", text)
            event = self.page(f"/topics/{self.topic}?limit=1&reverse=true")["events"][0]
            self.assertEqual((event["id"], event["data"]), (answer.stdout.strip(), text))

    def test_data_comes_from_the_standard_input(self):
        for text in TEXTS:
            self.tidings("publish", self.topic, data=text.encode() + b"\n", text=False)
        self.assertEqual(self.data(f"/topics/{self.topic}"), TEXTS)

    def test_everything_about_an_event_can_be_said(self):
        said = '{"b": 1.10, "a": [12345678901234567890123]}'
        self.tidings("publish", self.topic, said, "--json", "--type", "paid", "--id", "a-1", "--ttl", "1h", "--user", "42")
        event = self.page(f"/topics/{self.topic}")["events"][0]
        self.assertEqual((event["type"], event["event_id"], event["topics"]), ("paid", "a-1", [self.topic, "user:42"]))
        self.assertIn("expires", event)
        raw = self.shared.get(f"/topics/{self.topic}", {"Accept": "application/json"}).text
        self.assertIn('{"b":1.10,"a":[12345678901234567890123]}', raw)

    def test_names_of_commands_are_topics_too(self):
        for name in ("topics", "health", "serve"):
            self.tidings("publish", name, name)
            self.assertEqual(self.data(f"/topics/{name}"), [name])

    def test_a_repeat_publishes_nothing(self):
        for option in ("--key", "--id"):
            first, second = (self.tidings("publish", self.topic + option, "x", option, "k").stdout for _ in range(2))
            self.assertEqual(first, second)
            self.assertEqual(self.data(f"/topics/{self.topic}{option}"), ["x"])

    def test_binary_data_is_refused(self):
        for data in (b"\xff\xfe\xfd", b"a\0b"):
            done = self.tidings("publish", self.topic, data=data, status=1, text=False)
            self.assertIn(b"binary", done.stderr)
        self.assertEqual(self.data(f"/topics/{self.topic}"), [])

    def test_mistakes_are_told(self):
        for arguments, status, what in [(["a*", "x"], 1, "topic"), ([self.topic, "x", "--ttl", "soon"], 1, "ttl"),
                                        ([self.topic, "{", "--json"], 1, "JSON"), ([self.topic, "x", "--lines"], 2, "--lines"),
                                        ([self.topic, "--lines", "--id", "x"], 2, "--id"), ([], 2, "topic")]:
            with self.subTest(arguments):
                self.assertIn(what, self.tidings("publish", *arguments, status=status).stderr)

    def test_each_line_is_an_event(self):
        lines = [x.replace("\n", " ").replace("\r", " ") for x in TEXTS]
        done = self.tidings("publish", self.topic, "--lines", "--type", "log", data="\n".join(lines).encode(), text=False)
        self.assertEqual((done.stdout, done.stderr), (b"", b""))
        self.assertEqual(self.data(f"/topics/{self.topic}?type=log"), lines)

    def test_refused_lines_are_told_by_their_number(self):
        data = b"one\n\xff\nthree\n" + b"x" * 300_000 + b"\nfive\n"
        done = self.tidings("publish", self.topic, "--lines", data=data, status=1, text=False)
        self.assertEqual([x.split(b": ")[1] for x in done.stderr.splitlines()], [b"line 2", b"line 4", b"refused lines"])
        self.assertEqual(self.data(f"/topics/{self.topic}"), ["one", "three", "five"])

    def test_lines_that_cannot_be_taken_now_are_sent_again(self):
        busy = {"index": 1, "code": "overloaded", "detail": "busy", "status": 503}
        bad = {"index": 0, "code": "invalid_event", "detail": "no", "status": 400}
        with http.server.HTTPServer(("127.0.0.1", 0), Script) as server:
            server.uploads = []
            server.answers = [[{"id": "1"}, busy, {"id": "3"}, busy | {"index": 3}],
                              [{"summary": {"refused_unlisted": 1}}],  # which one was refused was not told
                              [bad, {"summary": {"refused_unlisted": 0}}]]
            threading.Thread(target=server.serve_forever, daemon=True).start()
            done = run_tidings_with(b"a\nb\nc\nd\n", "publish", "t", "--lines", "--url", "http://127.0.0.1:%d" % server.server_port)
            server.shutdown()
        first, *others = server.uploads
        self.assertEqual(others, [[first[1], first[3]]] * 2)
        self.assertEqual((done.returncode, done.stderr), (1, b"tidings: line 2: no\ntidings: refused lines: 1, published: 3\n"))

    def test_lines_are_published_as_they_come(self):
        words = [str(settings.broker_path), "publish", self.topic, "--lines", "--url", self.shared.url]
        with subprocess.Popen(words, stdin=subprocess.PIPE, env=environment()) as process:
            for i in range(3):
                process.stdin.write(b"%d\n" % i)
                process.stdin.flush()
                eventually(lambda i=i: len(self.data(f"/topics/{self.topic}")) == i + 1)
        self.assertEqual(process.returncode, 0)

    def test_progress_is_shown_on_a_terminal(self):
        screen, terminal = pty.openpty()
        words = [str(settings.broker_path), "publish", self.topic, "--lines", "--url", self.shared.url]
        subprocess.run(words, input=b"a\nb\n", stderr=terminal, env=environment(), check=True, timeout=settings.seconds(60))
        self.assertIn(b"2 events published", os.read(screen, 4096))
        os.close(screen)
        os.close(terminal)

    def test_broken_connections_double_nothing(self):
        relay = BreakingRelay(self, self.shared.address)
        count = settings.pick(50_000, 20_000)
        words = [str(settings.broker_path), "publish", self.topic, "--lines", "--url", relay.url]
        path = os.path.join(temporary_folder(), "lines")
        with open(path, "w") as file:
            file.writelines(f"{i}\n" for i in range(count))
        with open(path) as file:
            process = subprocess.Popen(words, stdin=file, stderr=subprocess.PIPE, env=environment())
        self.addCleanup(process.kill)
        breaks = 0
        while process.poll() is None and breaks < 5:
            before = self.shared.get("/stats").json["published"]
            eventually(lambda before=before: process.poll() is not None or self.shared.get("/stats").json["published"] > before, 30)
            breaks += relay.cut()
        _, complaints = process.communicate(timeout=settings.seconds(60))
        self.assertEqual(process.returncode, 0, complaints)
        self.assertGreater(breaks, 0)
        self.assertEqual([int(x["data"]) for x in self.shared.log_events(f"/topics/{self.topic}")], list(range(count)))
        self.note(f"{count} lines over {breaks} breaks")


class Subscribe(Terminal, BrokerTest):
    options = QUICK_RETRY

    def test_data_arrives_as_it_was_published(self):
        for text in TEXTS:
            self.publish(self.topic, text, headers={"Content-Type": "text/plain"})
        done = self.tidings("subscribe", self.topic, "--since", "earliest", "--count", str(len(TEXTS)), "--format", "data", text=False)
        self.assertEqual(done.stdout.decode(), "".join(x + "\n" for x in TEXTS))

    def test_each_format_has_an_event_a_line(self):
        self.publish(self.topic, "a\n\x1b[2J", "?type=paid")
        self.publish(self.topic, '{\n"b":1.10}', headers={"Content-Type": "application/json"})
        text = self.tidings("subscribe", self.topic, "--until-now").stdout.splitlines()
        self.assertEqual([x.split("  ", 1)[1] for x in text], [f"{self.topic}  paid  a\\n\\x1b[2J", f'{self.topic}  message  {{ "b":1.10}}'])
        events = [json.loads(x) for x in self.tidings("subscribe", self.topic, "--until-now", "--format", "json").stdout.splitlines()]
        self.assertEqual([(x["type"], x["data"]) for x in events], [("paid", "a\n\x1b[2J"), ("message", {"b": 1.1})])

    def test_until_now_ends(self):
        self.assertEqual(self.tidings("subscribe", self.topic, "--until-now").stdout, "")
        for i in range(3):
            self.publish(self.topic, str(i), f"?type=t{i}")
            self.publish(self.topic + "-other")
        self.assertEqual(self.tidings("subscribe", self.topic, "--until-now", "--format", "data").stdout, "0\n1\n2\n")
        picked = self.tidings("subscribe", self.topic, "--until-now", "--format", "data", "--type", "t0", "--type", "t2")
        self.assertEqual(picked.stdout, "0\n2\n")

    def test_control_events_are_not_printed(self):
        follower = self.listening(Follower(self, self.shared, self.topic, "--format", "data"), self.topic)
        self.publish(self.topic, "x")
        follower.wait_lines(1)
        connection = self.shared.get(f"/connections?topic={self.topic}").json["connections"][0]["id"]
        self.shared.request("DELETE", f"/connections/{connection}")
        self.publish(self.topic, "y")
        self.assertEqual(follower.wait_lines(2), ["x", "y"])
        self.assertEqual(follower.stop(), 0)

    def test_gaps_are_told(self):
        done = self.tidings("subscribe", self.topic, "--since", "c1.AAAA", "--until-now")
        self.assertEqual(done.stdout, "")
        self.assertIn("unknown_cursor", done.stderr)

    def test_trouble_in_a_cluster_is_told(self):
        envelope = '{"id":"e1.AA","topic":"t","time":"2026-11-21T10:00:00.000Z","data":"x"}'
        frames = [("tidings.ready", '{"recovered":true}'), ("tidings.trouble", '{"reason":"catching_up"}'),
                  ("tidings.trouble", '{"reason":null}'), ("", envelope)]
        with http.server.HTTPServer(("127.0.0.1", 0), Script) as server:
            server.stream = "".join(f"event: {name}\ndata: {data}\n\n" for name, data in frames)
            threading.Thread(target=server.serve_forever, daemon=True).start()
            done = run_tidings("subscribe", "t", "--count", "1", "--format", "data", "--url", "http://127.0.0.1:%d" % server.server_port)
            server.shutdown()
        self.assertEqual((done.returncode, done.stdout), (0, "x\n"))
        late, again = done.stderr.splitlines()
        self.assertIn("catching_up", late)
        self.assertIn("again", again)

    def test_a_closed_pipe_ends_it_quietly(self):
        for i in range(3):
            self.publish(self.topic, str(i))
        command = f"'{settings.broker_path}' subscribe {self.topic} --since earliest --format data --url {self.shared.url} | head -n 1"
        follower = subprocess.Popen(["/bin/sh", "-c", command], stdout=subprocess.PIPE, stderr=subprocess.PIPE, env=environment())
        self.addCleanup(follower.kill)
        self.assertEqual(follower.stdout.readline(), b"0\n")
        self.listening_ended(self.topic)
        self.assertEqual(follower.communicate(timeout=settings.seconds(20)), (b"", b""))

    def listening_ended(self, topic):
        """Who writes into a closed pipe notices with the next event."""
        def ended():
            self.publish(topic)
            return self.shared.get(f"/connections?topic={topic}&limit=0").json["total"] == 0

        eventually(ended, 20)

    def test_a_command_runs_for_each_event(self):
        out = os.path.join(temporary_folder(), "out")
        self.publish(self.topic, "a\nb", "?type=paid")
        identity = self.publish(self.topic, "")["id"]
        command = f'printf "%s %s %s [" "$TIDINGS_TOPIC" "$TIDINGS_TYPE" "$TIDINGS_ID" >>{out}; cat >>{out}; echo "]" >>{out}'
        self.tidings("subscribe", self.topic, "--until-now", "--exec", command)
        with open(out) as file:
            first, second, third = file.read().splitlines()
        self.assertEqual(first.split()[:2] + [second], [self.topic, "paid", "b]"])
        self.assertEqual(third, f"{self.topic} message {identity} []")

    def test_an_event_whose_command_fails_is_tried_again(self):
        folder = temporary_folder()
        state, out, bad = (os.path.join(folder, x) for x in ("state", "out", "bad"))
        for i in range(4):
            self.publish(self.topic, str(i))
        open(bad, "w").close()
        arguments = ["subscribe", self.topic, "--until-now", "--state", state, "--exec",
                     f'x=$(cat); [ "$x" = 2 ] && [ -e {bad} ] && exit 7; echo $x >>{out}']
        for _ in range(2):
            self.assertIn("exited with 7", self.tidings(*arguments, status=1).stderr)
        os.remove(bad)
        for _ in range(2):
            self.tidings(*arguments)
        with open(out) as file:
            self.assertEqual(file.read(), "0\n1\n2\n3\n")

    def test_mistakes_are_told(self):
        for arguments, status, what in [(["--count", "0"], 2, "from 1"), (["--format", "xml"], 2, "text,json,data"), (["--since", "soon"], 1, "since"),
                                        (["a b*"], 1, "pattern"), (["--exec"], 2, "--exec")]:
            with self.subTest(arguments):
                self.assertIn(what, self.tidings("subscribe", *arguments, status=status).stderr)

    def test_a_foreign_file_is_no_state(self):
        path = os.path.join(temporary_folder(), "diary")
        with open(path, "w") as file:
            file.write("dear diary")
        self.assertIn("no position", self.tidings("subscribe", self.topic, "--state", path, status=2).stderr)


class Restarts(Terminal, OwnBrokerTest):
    def test_each_event_comes_once(self):
        """Both ends are ended and killed in turns, while events are published."""
        broker = self.broker(options=QUICK_RETRY)
        state = os.path.join(temporary_folder(), "state")
        follower = self.listening(Follower(self, broker, "t", "--state", state, "--format", "data"), "t", broker)
        count = 0
        for i in range(settings.pick(6, 3, longest=100)):
            for _ in range(20):
                broker.post("/topics/t", str(count))
                count += 1
            if i % 2:
                follower.wait_lines(count if i % 4 == 1 else count - 19)  # the first of this round
                self.assertEqual(follower.stop(), 0, follower.complaints())
                follower.start()
            elif i % 4:
                broker.stop()
                broker.start()
            else:
                broker.kill()
                broker.start()
        broker.post("/topics/t", str(count))
        self.assertEqual(follower.wait_lines(count + 1), [str(i) for i in range(count + 1)])
        self.assertEqual(follower.stop(), 0)
        self.note(f"{count} events")


class Access(Terminal, OwnBrokerTest):
    def test_a_token_is_needed_where_one_signs_in(self):
        key = make_key("HS256", "terminal")
        broker = self.broker(config=f'[[auth.key]]\nid = "k"\nalgorithm = "HS256"\nsecret = "{key.secret.decode()}"\n')
        good = token(key, claims(publish=["t"], subscribe=["t"], admin=True))
        for command in (["publish", "t", "x"], ["subscribe", "t", "--until-now"], ["topics"], ["connections"], ["mailbox", "me"], ["revoke", "bob"]):
            with self.subTest(command):
                self.assertIn("answers 401", self.tidings(*command, broker=broker, status=1).stderr)
                self.assertIn("answers 401", self.tidings(*command, "--token", "a.b.c", broker=broker, status=1).stderr)
                self.tidings(*command, broker=broker, env={"TIDINGS_TOKEN": good})
        # Of a stream that is open, too.
        follower = self.listening_as(good, broker)
        self.tidings("revoke", "alice", broker=broker, env={"TIDINGS_TOKEN": token(key, claims("root", admin=True))})
        self.assertEqual(follower.wait(), 1)
        self.assertIn("answers 401", follower.complaints())

    def listening_as(self, good, broker):
        follower = Follower(self, broker, "t", "--since", "earliest", env={"TIDINGS_TOKEN": good})
        follower.wait_lines(1)
        return follower

    def test_a_broker_that_is_not_there_is_told(self):
        unknown = f"http://{'x' * 64}.invalid"  # too long for a name: no server is asked for it
        with socket.socket() as silent:  # does not listen
            silent.bind(("127.0.0.1", 0))
            for url in (unknown, "http://127.0.0.1:%d" % silent.getsockname()[1]):
                done = run_tidings("publish", "t", "x", "--url", url)
                self.assertEqual((done.returncode, done.stdout), (1, ""))
                self.assertIn(url, done.stderr)
        self.assertEqual(run_tidings("subscribe", "t", "--url", unknown).returncode, 1)

    def test_certificates_are_checked(self):
        folder = temporary_folder()
        certificate, key = os.path.join(folder, "cert.pem"), os.path.join(folder, "key.pem")
        openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-days", "2", "-subj", "/CN=localhost",
                "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate)
        broker = self.broker(options={"tls.certificate": certificate, "tls.key": key}, start=False)
        broker.tls = ssl.create_default_context(cafile=certificate)
        broker.start()
        url = f"https://127.0.0.1:{broker.port}"
        self.assertEqual(run_tidings("publish", "t", "x", "--url", url, "--authority", certificate).returncode, 0)
        done = run_tidings("publish", "t", "x", "--url", url)
        self.assertEqual(done.returncode, 1)
        self.assertIn("certificate", done.stderr)
        os.makedirs(os.path.join(folder, "tidings"))
        profile = os.path.join(folder, "tidings", "own.toml")
        with open(profile, "w") as file:
            file.write(f'url = "{url}"\nauthority = "{certificate}"\n')
        done = run_tidings("subscribe", "t", "--count", "1", "--since", "earliest", "--format", "data", "--profile", "own",
                           env={"XDG_CONFIG_HOME": folder})
        self.assertEqual((done.returncode, done.stdout), (0, "x\n"), done.stderr)


class Lists(Terminal, BrokerTest):
    def rows(self, *arguments):
        return [json.loads(x) for x in self.tidings(*arguments, "--json").stdout.splitlines()]

    def test_topics(self):
        names = {f"{self.topic}:{i:04}" for i in range(1100)}
        events = [{"topic": x, "data": ""} for x in sorted(names)]
        self.post_events(events)
        self.assertEqual({x["topic"] for x in self.rows("topics", self.topic)}, names)
        table = self.tidings("topics", self.topic + ":0000").stdout.splitlines()
        self.assertEqual([x.split()[:2] for x in table], [["topic", "events"], [f"{self.topic}:0000", "1"]])

    def test_connections(self):
        follower = self.listening(Follower(self, self.shared, self.topic), self.topic)
        self.assertEqual([x["topics"] for x in self.rows("connections", "--topic", self.topic)], [[self.topic]])
        self.assertIn(self.topic, self.tidings("connections").stdout)
        self.assertEqual(follower.stop(), 0)

    def test_mailbox(self):
        for i in range(60):
            self.tidings("publish", "", str(i), "--user", self.topic) if i < 2 else self.post_events({"users": [self.topic], "data": str(i)})
        self.assertEqual([x["data"] for x in self.rows("mailbox", self.topic)], [str(59 - i) for i in range(60)])
        self.assertEqual(self.rows("mailbox", self.topic, "--state", "read"), [])
        self.assertIn("unread", self.tidings("mailbox", self.topic).stdout)

    def test_revoke(self):
        self.assertIn("revoked until", self.tidings("revoke", self.topic).stdout)
        self.tidings("revoke", "--token-id", "3f9c")
        entries = self.rows("revoke", "--list")
        self.assertIn(self.topic, [x.get("user") for x in entries])
        self.assertIn("3f9c", [x.get("jti") for x in entries])
        self.assertIn("name a user", self.tidings("revoke", status=2).stderr)

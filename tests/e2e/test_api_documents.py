"""/openapi.json and /asyncapi.json: complete, up to date, and held against a running broker."""

import contextlib
import json
import os
import pathlib
import re
import subprocess
import threading
import unittest
import urllib.parse

from support import outside_clients, settings
from support.broker import environment, temporary_folder
from support.case import BrokerTest, OwnBrokerTest
from support.mailbox import JSON
from support.waiting import eventually
from support.wire import Closed
from test_identity import api_key_table

OPENAPI = settings.ROOT / "web/openapi.json"
ASYNCAPI = settings.ROOT / "web/asyncapi.json"
ADMIN_KEY = "admin-0123456789abcdef0123456789abcdef"
# What a fresh broker on its own does not have. It has the event of the examples, which one of them imports.
MISSING = (
    "/backups/{id}",
    "/backups/{id}/{file}",
    "/connections/{id}",
    "/cluster",
    "/cluster/members",
    "/cluster/members/{name}",
    "/cluster/drain",
)
# Everything else is answered there as before one could erase.
ONLY_ERASED = ("/events/{id}", "/users/{user}")


def operations():
    """Method, path and description of each."""
    for path, methods in json.loads(OPENAPI.read_text())["paths"].items():
        for method, operation in methods.items():
            if method != "parameters":
                yield method.upper(), path, operation


def parameters(operation, place):
    return {x["name"]: x for x in operation.get("parameters", []) if x["in"] == place}


def target_of(path, operation):
    """The path with the examples of its names."""
    names = parameters(operation, "path")
    return re.sub(r"\{(\w+)\}", lambda x: urllib.parse.quote(str(names[x[1]]["example"]), safe=""), path)


def sources():
    return {x: x.read_text() for x in sorted((settings.ROOT / "http").rglob("*.cpp"))}


class Documents(unittest.TestCase):
    """What can be seen without a broker."""

    def test_they_are_up_to_date(self):
        done = subprocess.run(
            [settings.ROOT / "scripts/api-documents", "--check"],
            capture_output=True,
            text=True,
            stdin=subprocess.DEVNULL,
        )
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_every_event_of_the_broker_is_described(self):
        text = "".join(x.read_text() for x in sorted((settings.ROOT / "actors").rglob("*.cpp")))
        known = {"tidings.mailbox", "tidings.erased", "tidings.presence", *re.findall(r'append_control\([^;]*?"(tidings\.\w+)"', text)}
        self.assertGreater(len(known), 4)
        described = {x["name"] for x in json.loads(ASYNCAPI.read_text())["components"]["messages"].values()}
        self.assertEqual({x for x in described if x.startswith("tidings.")}, known)

    def test_every_header_is_described(self):
        known = set(
            re.findall(
                r'"((?:X|Idempotency|Last|Retry|WWW|Referrer|Content-Security)-[\w-]+)"', "".join(sources().values())
            )
        )
        known -= {x for x in known if x.startswith(("X-Forwarded", "X-Real"))}  # between proxies and the broker
        text = OPENAPI.read_text()
        self.assertGreater(len(known), 10)
        self.assertEqual([x for x in sorted(known) if x.lower() not in text.lower()], [])


class Described(BrokerTest):
    """An open broker does what its document says."""

    options = {"limits.wait-max": "1s"}

    def ask(self, method, target, headers=None, body=None):
        """What is answered; of a stream its head is enough."""
        with self.shared.connect() as link:
            link.send_request(method, target, {"X-User-Id": "42", **(headers or {})}, body)
            head = link.read_head()
            return head, b"" if head.header("content-length") is None else b"".join(iter(link.body(head).piece, None))

    def test_every_method(self):
        described = {}
        for method, path, operation in operations():
            described.setdefault((path, target_of(path, operation)), set()).add(method)
        for (path, target), methods in described.items():
            if path.endswith(".json"):
                continue  # a file, which the broker serves like its pages
            with self.subTest(path):
                head, _ = self.ask("PATCH", target, body="")
                if path in ONLY_ERASED:
                    self.assertEqual(head.status, 404)
                    continue
                self.assertEqual(head.status, 405)
                allowed = set(head.header("allow").split(", "))
                self.assertEqual(methods, allowed)

    def test_every_parameter(self):
        """Each route takes those that its description names, and no other that any route knows."""
        lists = re.findall(r"check_names\(\{([^}]*)\}(?:,\s*\{([^}]*)\})?", "".join(sources().values()))
        known = {name for both in lists for names in both for name in re.findall(r'"(\w+)"', names)}
        self.assertGreater(len(known), 20)
        described = {name for _, _, operation in operations() for name in parameters(operation, "query")}
        self.assertLessEqual(known, described)
        read = set(re.findall(r'query\.first\("(\w+)"\)', "".join(sources().values())))
        self.assertLessEqual(read, described)
        for method, path, operation in operations():
            if path.endswith(".json"):
                continue
            target = target_of(path, operation)
            with self.subTest(f"{method} {path}"):
                if not self.refuses(method, target, "unheard_of"):
                    continue  # looks at none
                taken = {x for x in known if not self.refuses(method, target, x)}
                ignored = {"last_event_id", "lastEventId"} if operation["tags"] == ["Profiles"] else set()
                self.assertEqual(taken - ignored, set(parameters(operation, "query")) - ignored)

    def refuses(self, method, target, name):
        """Whether it is unknown there, in whatever form is asked for."""
        forms = (
            [{"Accept": x} for x in ("text/event-stream", "application/json")]
            if method == "GET"
            else [{"Content-Type": x} for x in ("application/json", "application/cloudevents+json")]
        )
        for form in forms:
            _, body = self.ask(method, f"{target}?{name}=x", form, "{}" if method == "POST" else None)
            if not re.search(f"there is no query parameter '{name}' here|: {name} makes no sense here", body.decode()):
                return False
        return True

    def test_every_example(self):
        """Each request that an example shows does what it is for."""
        count = 0
        for method, path, operation in operations():
            if path.endswith(".json"):
                continue
            query = urllib.parse.urlencode(
                {
                    name: x["example"] if not isinstance(x["example"], list) else ",".join(x["example"])
                    for name, x in parameters(operation, "query").items()
                    if "example" in x
                }
            )
            target = target_of(path, operation) + (f"?{query}" if query else "")
            for media_type, value in self.bodies(operation):
                with self.subTest(f"{method} {path} {media_type or ''}"):
                    head, answer = self.ask(method, target, {"Content-Type": media_type} if media_type else None, value)
                    self.assertIn(str(head.status), operation["responses"], answer)
                    self.assertIn(head.status, (404,) if path in MISSING else (200, 201, 202, 204), answer)
                    count += 1
        self.note(f"{count} requests")

    def bodies(self, operation):
        content = operation.get("requestBody", {}).get("content")
        if not content:
            yield None, None
            return
        for media_type, described in content.items():
            examples = [x["value"] for x in described.get("examples", {}).values()]
            if "example" in described:
                examples.append(described["example"])
            for value in examples:
                if media_type == "application/x-www-form-urlencoded":
                    yield media_type, urllib.parse.urlencode(value)
                else:
                    yield media_type, value if isinstance(value, str) else json.dumps(value)


class OutsideTest(OwnBrokerTest):
    """With tools that others wrote."""

    needs_registry = True

    def run_tool(self, command, timeout=300, input="", **more):
        done = subprocess.run(
            [str(x) for x in command],
            input=input,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
            timeout=settings.seconds(timeout),
            **more,
        )
        self.assertEqual(done.returncode, 0, done.stdout[-6000:])
        return done.stdout

    def closed_broker(self):
        """Administrators may do everything here, and nobody else anything."""
        return self.broker(
            config=api_key_table("admin", ADMIN_KEY, publish=["**"], subscribe=["**"], admin=True),
            options={"limits.wait-max": "100ms", "topics.level": "written"},
        )


class Linters(OutsideTest):
    def test_redocly(self):
        rules = outside_clients.node("linters") / "redocly.yaml"
        self.run_tool(
            outside_clients.linter_command("redocly", "lint", "--config", rules, OPENAPI, ASYNCAPI),
            env=environment({"REDOCLY_TELEMETRY": "off", "REDOCLY_SUPPRESS_UPDATE_NOTICE": "true"}),
        )

    def test_spectral(self):
        rules = outside_clients.node("linters") / "spectral.yaml"
        self.run_tool(
            outside_clients.linter_command(
                "spectral", "lint", "--fail-severity=warn", "--ruleset", rules, OPENAPI, ASYNCAPI
            )
        )


class Schemathesis(OutsideTest):
    """No answer that the document does not describe."""

    checks = (
        "not_a_server_error",
        "status_code_conformance",
        "content_type_conformance",
        "response_headers_conformance",
        "response_schema_conformance",
        "unsupported_method",
        "codes_and_lines",
    )

    def test_open(self):
        self.check(self.broker(options={"limits.wait-max": "100ms", "topics.level": "written"}), {"X-User-Id": "42"})

    def test_signed_in(self):
        self.check(self.closed_broker(), {"X-API-Key": ADMIN_KEY})

    def test_not_signed_in(self):
        self.check(self.closed_broker(), {}, {"X-API-Key": ADMIN_KEY})

    def check(self, broker, headers, to_end_streams=None):
        folder, program = outside_clients.schemathesis()
        long = bool(os.environ.get("TIDINGS_LONG"))
        command = [
            program,
            "--config-file",
            folder / "schemathesis.toml",
            "run",
            OPENAPI,
            "--url",
            broker.url,
            "--no-color",
            "--checks",
            ",".join(self.checks),
            "--phases",
            "examples,coverage,fuzzing" if long else "examples,fuzzing",
            "--max-examples",
            settings.pick(10, 5, 100),
            "--seed",
            settings.seed,
            "--warnings",
            "off",
        ]
        for name, value in headers.items():
            command += ["-H", f"{name}: {value}"]
        with self.ended_streams(broker, to_end_streams or headers):
            said = self.run_tool(
                command,
                550 if long else 300,
                cwd=broker.folder,
                env=environment(
                    {"SCHEMATHESIS_HOOKS": "hooks", "PYTHONPATH": str(folder), "API_DOCUMENT": str(OPENAPI)}
                ),
            )
        self.note(said.strip().splitlines()[-1].strip("= "))

    @contextlib.contextmanager
    def ended_streams(self, broker, headers):
        """Ends each stream soon: schemathesis reads answers to their end."""
        over = threading.Event()

        def end_them():
            while not over.wait(0.02):
                for x in broker.get("/connections?limit=1000", headers).json["connections"]:
                    broker.request("DELETE", f"/connections/{x['id']}", headers)

        thread = threading.Thread(target=end_them, daemon=True)
        thread.start()
        try:
            yield
        finally:
            over.set()
            thread.join()


class Events(OutsideTest):
    """Streams carry what /asyncapi.json says."""

    def test_events(self):
        broker = self.broker(options={"stream.heartbeat-interval": "200ms"})
        # What the events are there, beside the broker's own.
        names = {
            "/users/42/stream?last_event_id=c1.x&heartbeat_shape=event": {"build": "item"},
            "/events?topics=$presence/orders": {},
            "/events?envelope=true&topics=orders": {"paid": "envelope"},
            "/events/stream": {"paid": "event"},
            "/sse/build": {"build": "notification"},
            "/api/sse/stream": {"connection_established": "greeting", "paid": "event", "build": "event"},
        }
        streams = {target: broker.stream(target, {"X-User-Id": "42"}) for target in names}
        eventually(lambda: broker.get("/connections?limit=0").json["total"] == len(streams), 10, "all are open")
        # Changes are told from when it is known who is there.
        self.assertEqual(broker.get("/presence?topic=orders").json["total"], 1)
        broker.stream("/topics/orders", {"X-User-Id": "43"}).ready()
        for event in (
            {"users": [42], "type": "build", "title": "t", "data": 1},
            {"topics": ["orders", "user:42"], "type": "paid", "data": "x"},
        ):
            stored = broker.post("/events", json.dumps(event), JSON)
            self.assertEqual(stored.status, 201)
        self.assertEqual(broker.post("/users/42/mailbox/read").status, 200)
        self.assertEqual(broker.request("DELETE", f"/events/{stored.json['id']}").status, 200)
        seen = {}
        for stream, own in zip(streams.values(), ({"heartbeat", "tidings.mailbox", "tidings.erased"}, {"tidings.presence"})):
            seen[stream] = []
            while not own <= {x.type for x in seen[stream]}:
                seen[stream].append(stream.event(control=True))
        for x in broker.get("/connections").json["connections"]:
            self.assertEqual(broker.request("DELETE", f"/connections/{x['id']}").status, 204)
        messages = []
        for target, stream in streams.items():
            for x in [*seen.get(stream, []), *self.rest_of(stream)]:
                name = (
                    x.type.removeprefix("tidings.")
                    if x.type.startswith("tidings.")
                    else {"heartbeat": "heartbeat", **names[target]}.get(x.type, "event")
                )
                messages.append([name, x.data if name in ("event", "heartbeat") else json.loads(x.data)])
        folder, _ = outside_clients.schemathesis()
        self.run_tool(
            [folder / "environment/bin/python", folder / "conform.py", ASYNCAPI],
            input="".join(json.dumps(x) + "\n" for x in messages),
        )
        described = set(json.loads(ASYNCAPI.read_text())["components"]["messages"])
        # Only a cluster is in trouble, and two are taken rather than sent.
        self.assertEqual({x for x, _ in messages}, described - {"trouble", "data", "newEvent"})

    def rest_of(self, stream):
        with contextlib.suppress(Closed):
            while True:
                yield stream.event(control=True)


class GeneratedClients(OutsideTest):
    """Clients that are made from the document publish an event."""

    def check(self, make):
        broker = self.closed_broker()
        command = make(OPENAPI, pathlib.Path(temporary_folder()))
        answer = json.loads(self.run_tool([*command, broker.url, ADMIN_KEY]))
        (event,) = broker.page("/topics/orders", {"X-API-Key": ADMIN_KEY})["events"]
        self.assertEqual((event["id"], event["type"], event["data"]), (answer["id"], "paid", {"total": 12}))

    def test_typescript(self):
        self.check(outside_clients.typescript_publisher)

    def test_go(self):
        self.check(outside_clients.go_publisher)

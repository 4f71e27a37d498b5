"""What requests leave behind: a line of the log for each that is refused, ids, numbers, and what is made of these."""

import contextlib
import hashlib
import json
import os
import re
import shutil
import subprocess
import time
import urllib.parse

from support import settings
from support.broker import free_port, temporary_folder
from support.case import OwnBrokerTest
from support.cluster import Cluster
from support.waiting import eventually
from support.wire import Connection

JSON = {"Content-Type": "application/json"}
KEY = "printer-0123456789abcdef0123456789abcdef"
SIGN_IN = f"""
[[auth.api-key]]
name = "printer"
sha256 = "{hashlib.sha256(KEY.encode()).hexdigest()}"
publish = ["orders"]
"""


def refusals(broker):
    """The lines about refused requests, as objects."""
    lines = [json.loads(x) for x in broker.log().splitlines()]
    return [x for x in lines if x["message"] == "request refused"]


class Refusals(OwnBrokerTest):
    def schema(self, broker):
        path = f"{broker.folder}/order.json"
        with open(path, "w") as file:
            json.dump({"type": "object"}, file)
        return f'[[schema]]\ntype = "order"\nfile = "{path}"\n'

    def test_each_refused_publish_has_a_line_that_says_why(self):
        broker = self.broker(config="", options={"log.format": "json", "log.refusals-per-second": "100", "limits.event-bytes": "1KiB"},
                             start=False)
        broker.write_config(SIGN_IN + self.schema(broker))
        broker.start()
        signed = {"X-API-Key": KEY}
        cases = [(400, "invalid_parameter", "/topics/orders?ttl=long", "x", signed),
                 (401, "unauthorized", "/topics/orders", "x", {}),
                 (403, "forbidden", "/topics/other", "x", signed),
                 (413, "payload_too_large", "/topics/orders", "x" * 2000, signed),
                 (415, "unsupported_media_type", "/topics/orders", "x", {**signed, "Content-Type": "multipart/form-data; boundary=b"}),
                 (422, "schema_violation", "/topics/orders?type=order", "1", {**signed, **JSON})]
        for status, code, target, body, headers in cases:
            with self.subTest(code):
                answer = broker.post(target, body, {**headers, "X-Request-ID": f"test-{status}"})
                problem = self.assert_problem(answer, status, code)
                self.assertEqual((problem["request_id"], answer.header("x-request-id")), (f"test-{status}",) * 2)
                line = refusals(broker)[-1]
                self.assertEqual(line["request_id"], f"test-{status}")
                self.assertEqual((line["level"], line["status"], line["code"], line["method"], line["route"], line["address"]),
                                 ("info", status, code, "POST", "/topics/{topic}", "127.0.0.1"))
                self.assertEqual(line["caller"], "printer" if status != 401 else "")
                self.assertIn(line["reason"][:50], problem["detail"])
        self.assertEqual(broker.post("/topics/orders", "x", signed).status, 201)
        self.assertEqual(len(refusals(broker)), len(cases), "none for what is not refused")

    def test_a_flood_gets_few_lines_that_count_the_others(self):
        broker = self.broker(options={"log.format": "json", "log.refusals-per-second": "2"})
        begin = time.monotonic()
        with broker.connect() as link:
            for _ in range(300):
                self.assertEqual(link.request("GET", "/nowhere").status, 404)

        def told():
            self.assertEqual(broker.get("/nowhere").status, 404)
            lines = refusals(broker)
            return len(lines) + sum(x["suppressed"] for x in lines) >= 300 and lines

        lines = eventually(told, 20, "all are told of")
        self.assertLessEqual(len(lines), 3 + 2 * (time.monotonic() - begin))

    def test_none_if_nobody_wants_them(self):
        broker = self.broker(options={"log.refusals-per-second": "0"})
        self.assertEqual(broker.get("/nowhere").status, 404)
        self.assertNotIn("request refused", broker.log())


class RequestIds(OwnBrokerTest):
    TRACE = "4bf92f3577b34da6a3ce929d0e0e4736"

    def test_a_request_keeps_its_id(self):
        broker = self.broker()
        parent = {"traceparent": f"00-{self.TRACE}-00f067aa0ba902b7-01"}
        for headers, expected in (({"X-Request-ID": "one"}, "one"), (parent, self.TRACE), ({"X-Request-ID": "a b", **parent}, self.TRACE),
                                  ({}, None), ({"X-Request-ID": "x" * 200}, None)):
            with self.subTest(headers):
                self.assertEqual(broker.post("/topics/t", "x", headers).header("x-request-id"), expected)
                self.assertEqual(broker.request("HEAD", "/topics/t", headers).header("x-request-id"), expected)
                self.assertEqual(broker.post("/events", '{"topic":"t"}\n', {**headers, "Content-Type": "application/x-ndjson"})
                                 .header("x-request-id"), expected)
                refused = broker.get("/nowhere", headers)
                self.assertEqual(refused.header("x-request-id"), refused.json["request_id"])
                self.assertRegex(refused.json["request_id"], "^%s$" % (expected or "[0-9a-f]{16}"))

    def test_over_http2_too(self):
        broker = self.broker()
        for target, expected in (("/topics/t", 201), ("/nowhere", 404)):
            done = subprocess.run(["curl", "-sS", "--http2-prior-knowledge", "--max-time", "20", "-D", "-", "-d", "x", "-H", "X-Request-ID: two",
                                   broker.url + target], capture_output=True, check=True, text=True)
            self.assertIn(f"HTTP/2 {expected}", done.stdout)
            self.assertIn("x-request-id: two", done.stdout)
        self.assertIn('"request_id":"two"', done.stdout)
        self.assertIn('route=other request_id="two"', broker.log())

    def test_what_is_no_request_gets_an_id_as_well(self):
        broker = self.broker()
        with broker.connect() as link:
            link.send(b"GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n")
            answer = link.read_response()
        self.assertEqual(answer.status, 400)
        self.assertIn(f'request_id="{answer.json["request_id"]}"', broker.log())


class Numbers(OwnBrokerTest):
    @staticmethod
    def samples(broker):
        """{name with labels: value}"""
        lines = [x.rsplit(" ", 1) for x in broker.get("/metrics").text.splitlines() if x and x[0] != "#"]
        return {name: float(value) for name, value in lines}

    def test_requests_are_counted_by_pattern_method_and_status(self):
        broker = self.broker()
        for i in range(20):
            broker.post(f"/topics/t{i}", "x")
            broker.get(f"/{i}")
        broker.post("/topics/t?ttl=long", "x")
        stream = broker.stream("/users/7/stream")
        stream.ready()
        found = {k: v for k, v in self.samples(broker).items() if k.startswith("tidings_http_requests_total") and "readyz" not in k}
        name = 'tidings_http_requests_total{{method="{}",route="{}",status="{}"}}'
        self.assertEqual(found, {name.format("POST", "/topics/{topic}", 201): 20, name.format("POST", "/topics/{topic}", 400): 1,
                                 name.format("GET", "other", 404): 20, name.format("GET", "/users/{user}/stream", 200): 1})

    def test_how_long_publishes_and_deliveries_take(self):
        broker = self.broker(options={"topics.level": "none"})
        streams = [broker.stream("/topics/t") for _ in range(3)]
        for stream in streams:
            stream.ready()
        for i in range(10):
            self.assertEqual(broker.post("/topics/t?ack=fsync", str(i)).status, 201)
            self.assertEqual(broker.post("/topics/u", str(i)).status, 202)
        for stream in streams:
            for _ in range(10):
                stream.event()
        counts = {"publish_store": 20, "publish_answer": 20, "delivery": 30}

        def counted():
            samples = self.samples(broker)
            return {x: samples[f"tidings_{x}_seconds_count"] for x in counts} == counts and samples

        samples = eventually(counted, 10, lambda: {k: v for k, v in self.samples(broker).items() if k.endswith("_seconds_count")})
        for name, count in counts.items():
            self.assertEqual(samples[f'tidings_{name}_seconds_bucket{{le="+Inf"}}'], count)
            self.assertTrue(0 < samples[f"tidings_{name}_seconds_sum"] < 10 * count)


class Packaging(OwnBrokerTest):
    """Rules and dashboard ask for numbers that there are."""

    RULES = settings.ROOT / "packaging/prometheus/tidings.rules.yml"
    DASHBOARD = settings.ROOT / "packaging/grafana/tidings.json"

    # Of a member of a cluster, with a certificate; of one that is alone there are none.
    ELSEWHERE = {"tidings_tls_certificate_end_timestamp_seconds", "tidings_cluster_linked", "tidings_cluster_quorum",
                 "tidings_cluster_lag_records", "tidings_cluster_alarms_total"}

    def test_every_metric_that_they_name_is_there(self):
        broker = self.broker()
        broker.post("/topics/t", "x")
        there = set(re.findall(r"^(\w+)", broker.get("/metrics").text, re.M)) | self.ELSEWHERE
        for path in (self.RULES, self.DASHBOARD):
            named = set(re.findall(r"\b(?:tidings|process)_\w+", path.read_text()))
            self.assertGreater(len(named), 10)
            self.assertLessEqual(named, there, path)
        source = (settings.ROOT / "http/metrics.cpp").read_text()
        for name in self.ELSEWHERE:
            self.assertIn(f'"{name}"', source)

    def test_the_dashboard_is_one(self):
        board = json.loads(self.DASHBOARD.read_text())
        ids = [x["id"] for x in board["panels"]]
        self.assertEqual(len(ids), len(set(ids)))
        for panel in board["panels"]:
            self.assertTrue(panel["title"])
            for target in panel.get("targets", []):
                self.assertEqual(target["datasource"]["uid"], "${source}")

    def test_promtool_takes_the_rules(self):
        promtool = shutil.which("promtool")
        if not promtool:
            self.skipTest("no promtool: the Debian package prometheus has it")
        for words in (["check", "rules"], ["test", "rules"]):
            path = self.RULES if words[0] == "check" else settings.ROOT / "tests/e2e/support/alerts.yml"
            done = subprocess.run([promtool, *words, path], capture_output=True, text=True)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        broker = self.broker()
        broker.post("/topics/t", "x")
        done = subprocess.run([promtool, "check", "metrics"], input=broker.get("/metrics").text, capture_output=True, text=True)
        self.note(done.stderr.strip() or "the metrics are in order")
        self.assertNotIn("error", done.stderr)


class Prometheus(OwnBrokerTest):
    """A real one asks a cluster, and a broker with a certificate: every panel and every alert has something to show or to judge."""

    COMPARISON = re.compile(r" (?:==|<|>) [^=<>]*$")

    def setUp(self):
        super().setUp()
        if not shutil.which("prometheus"):
            self.skipTest("no prometheus: the Debian package has it")
        self.folder = temporary_folder()
        self.port = free_port()

    def start(self, targets):
        config = {"global": {"scrape_interval": "1s", "evaluation_interval": "1s"}, "rule_files": [str(Packaging.RULES)],
                  "scrape_configs": [{"job_name": "tidings", "tls_config": {"insecure_skip_verify": True}, "static_configs": targets}]}
        path = os.path.join(self.folder, "prometheus.json")
        with open(path, "w") as file:
            json.dump(config, file)
        with open(os.path.join(self.folder, "log"), "wb") as log:
            process = subprocess.Popen(["prometheus", f"--config.file={path}", f"--storage.tsdb.path={self.folder}/data",
                                        f"--web.listen-address=127.0.0.1:{self.port}"], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)

    def ask(self, path, **query):
        with Connection(("127.0.0.1", self.port)) as link:
            answer = link.request("GET", f"/api/v1/{path}?{urllib.parse.urlencode(query)}")
        self.assertEqual(answer.status, 200, (query, answer))
        return answer.json["data"]

    def is_ready(self):
        with contextlib.suppress(OSError), Connection(("127.0.0.1", self.port)) as link:
            return link.request("GET", "/-/ready").status == 200
        return False

    def is_up(self):
        return self.ask("query", query='sum(up{job="tidings"})')["result"]

    def test_every_panel_and_alert_has_data(self):
        cluster = Cluster(self).start()
        secure = self.secure_broker(*self.certificate(self.folder))
        for broker in (*cluster, secure):
            stream = broker.stream("/topics/t")
            self.addCleanup(stream.close)
            stream.ready()
            self.assertEqual(broker.post("/topics/t", "x").status, 201)
            self.assertEqual(broker.post("/topics/t?nope=1", "x").status, 400)
        self.start([{"targets": ["%s:%d" % x.address for x in cluster]},
                    {"targets": ["%s:%d" % secure.address], "labels": {"__scheme__": "https"}}])
        eventually(self.is_ready, 30, "it has started")
        eventually(self.is_up, 30, "it has asked them")

        board = json.loads(Packaging.DASHBOARD.read_text())
        queries = {x["expr"].replace("$instance", ".*").replace("$__rate_interval", "1m") for panel in board["panels"] for x in panel.get("targets", [])}
        alerts = {x["name"]: x for x in self.ask("rules")["groups"][0]["rules"]}
        del alerts["TidingsClusterAlarm"]  # there is none until something is wrong: see alerts.yml
        queries |= {self.COMPARISON.sub("", x["query"]) for x in alerts.values()}
        self.assertGreater(len(queries), 40)

        def without_data():
            return [x for x in queries if not self.ask("query", query=x)["result"]]

        eventually(lambda: not without_data(), 30, lambda: without_data())
        for name, alert in alerts.items():
            self.assertEqual((alert["health"], alert.get("lastError")), ("ok", None), name)
        self.note(f"{len(queries)} queries of the dashboard and of {len(alerts)} alerts have data")

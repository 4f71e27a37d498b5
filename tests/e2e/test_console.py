"""The console (docs/console.md), in a real browser."""

import contextlib
import json
import os
import signal
import time
import unittest

from support import outside_clients, settings
from support.broker import free_port, temporary_folder
from support.case import BrokerTest, OwnBrokerTest
from support.clock import Clock
from support.cluster import Cluster
from support.crowd import Crowd
from support.disk import MIB, SmallDisk
from support.identity import api_key_table, key_table
from support.mailbox import JSON, Mailbox
from support.proxy import Nginx
from support.tokens import bearer, claims, make_key, token
from support.waiting import eventually
from support.webdriver import Browser

PAGE = {"Accept": "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"}
KEY = "admin-0123456789abcdef0123456789abcdef"
VIEWS = ("now", "topics", "live", "publish", "connections", "mailbox", "nodes", "refused", "help?kind=disk")
MARKUP = "<img src=x onerror=document.title='run'><script>document.title='run'</script>"
LONG = "a-very-long-name-without-a-place-to-break-it" * 4
PICTURES = settings.ROOT / "build/console"
NDJSON = {"Content-Type": "application/x-ndjson"}


class FrontPage(BrokerTest):
    def test_who_is_led_where(self):
        answer = self.shared.get("/", PAGE)
        self.assertEqual((answer.status, answer.header("location")), (303, "console"))
        for accept in ("*/*", "application/json", "text/plain"):
            answer = self.shared.get("/", {"Accept": accept})
            self.assertEqual((answer.status, answer.header("content-type")), (200, "text/plain; charset=utf-8"))
        page = self.shared.get("/console", PAGE)
        self.assertEqual((page.status, page.header("content-type")), (200, "text/html; charset=utf-8"))
        for rule in ("default-src 'self'", "frame-ancestors 'none'", "require-trusted-types-for 'script'"):
            self.assertIn(rule, page.header("content-security-policy"))

    def test_where_somebody_has_to_sign_in(self):
        closed = self.broker(config=api_key_table("admin", KEY, admin=True))
        page = closed.get("/", PAGE)
        self.assertEqual(page.status, 200)
        self.assertIn("The first event", page.text)
        self.assertEqual(closed.get("/", {**PAGE, "X-API-Key": KEY}).status, 303)

    def test_operators_have_it_alone(self):
        operators = free_port()
        broker = self.broker(options={"server.operators-listen": f"127.0.0.1:{operators}"})
        for path in ("/console", "/console/main.js"):
            self.assertEqual(broker.get(path).status, 404)
        self.assertIn("The first event", broker.get("/", PAGE).text)
        broker.door = ("127.0.0.1", operators)
        self.assertEqual([broker.get(x, PAGE).status for x in ("/", "/console", "/console/main.js")], [303, 200, 200])


class ConsoleTest(OwnBrokerTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.browser = Browser("--ignore-certificate-errors")

    @classmethod
    def tearDownClass(cls):
        cls.browser.close()
        super().tearDownClass()

    def setUp(self):
        super().setUp()
        before = self.browser.tab()
        tab = self.browser.new_tab()  # each test begins as a stranger
        self.browser.go_to(before)
        self.browser.close_tab()
        self.browser.go_to(tab)

    def open(self, broker, view="now"):
        self.browser.open(f"{broker.url}/console#{view}")
        self.see("h1", timeout=20)

    def text(self, selector="body"):
        return self.browser.run(f"return [...document.querySelectorAll({json.dumps(selector)})].map((x) => x.innerText).join('\\n')")

    def see(self, selector, text="", timeout=10):
        return eventually(lambda: text in (found := self.text(selector)) and found, timeout, lambda: f"{text!r} in {selector}: {self.text()[:2000]}")

    def click(self, selector):
        self.browser.run(f"document.querySelector({json.dumps(selector)}).click()")

    def fill(self, name, value):
        self.browser.run(f"const x = document.querySelector('[name={name}]'); x.focus(); x.value = {json.dumps(value)}; "
                         "x.dispatchEvent(new Event('input', { bubbles: true }))")

    def press(self, key, code=0, text=""):
        for kind in ("keyDown", "keyUp"):
            self.browser.devtools("Input.dispatchKeyEvent", type=kind, key=key, code=key, windowsVirtualKeyCode=code,
                                  **({"text": text} if text and kind == "keyDown" else {}))


class Views(ConsoleTest):
    def test_texts_of_users_stay_texts(self):
        broker = self.broker(options={"topics.level": "written"})
        for topic in (MARKUP.replace("/", "."), LONG):
            event = {"topic": topic, "type": MARKUP, "data": MARKUP}
            self.assertEqual(broker.post("/events", json.dumps(event), JSON).status, 201)
        Mailbox(broker, "ann").send(title=MARKUP, message=MARKUP)
        stream = broker.stream("/events", {"X-User-Id": MARKUP.replace("/", "")})
        self.addCleanup(stream.close)
        stream.ready()
        self.open(broker)
        for view, selector in (("topics", "table"), ("connections", "table"), ("mailbox?user=ann", ".events")):
            self.open(broker, view)
            self.see(selector, "<img src=x")
        self.open(broker, "topics")
        self.see("table", "<img")
        self.click("td a")
        self.see(".events pre", MARKUP)
        self.open(broker, "live")
        self.click("form button")
        self.see(".notice", "Waiting")
        eventually(lambda: broker.get("/connections").json["total"] == 2, 10, "the console follows")
        broker.post("/events", json.dumps({"topic": "t", "data": MARKUP}), JSON)
        self.see(".events pre", MARKUP)
        self.assertEqual(self.browser.run("return document.querySelectorAll('img, main script').length"), 0)
        self.assertNotEqual(self.browser.run("return document.title"), "run")

    def test_publishes_and_shows_the_command(self):
        broker = self.broker()
        self.open(broker, "publish?topic=order:17")
        self.fill("data", '{"total": 12}')
        self.fill("type", "paid")
        self.see(".command", f"{broker.url}/topics/order:17?type=paid")
        self.click("form button")
        self.see(".notice", "Published")
        event, = broker.page("/topics/order:17")["events"]
        self.assertEqual((event["type"], event["data"]), ("paid", {"total": 12}))
        self.fill("topic", "$no")
        self.click("form button")
        self.see(".notice", "$")

    def test_finds_and_ends_connections(self):
        broker = self.broker()
        streams = {x: broker.stream("/topics/t", {"X-User-Id": x}) for x in ("ann", "bob")}
        for x in streams.values():
            self.addCleanup(x.close)
            x.ready()
        self.open(broker, "connections?of=ann")
        self.assertNotIn("bob", self.see("table", "ann"))
        self.click("td button")
        self.see("td button", "Ended")
        self.assertEqual(streams["ann"].control("tidings.closing", 10)["reason"], "closed")
        self.assertEqual(broker.get("/connections").json["total"], 1)
        self.open(broker, "connections?state=ended")
        self.see("table", "closed")

    def test_behind_a_proxy_under_a_path(self):
        proxy = Nginx(self, self.broker())
        self.browser.open("http://%s:%d/plain/" % proxy.address)
        self.see(".state", "All is well")
        self.assertIn("/plain/console", self.browser.run("return location.pathname"))

    def test_the_keyboard_is_enough(self):
        broker = self.broker()
        broker.post("/topics/orders", "x")
        self.open(broker)
        self.see(".state", "All is well")
        self.browser.run("document.activeElement.blur()")
        for _ in range(20):
            self.press("Tab", 9)
            if self.browser.run("return document.activeElement.textContent") == "Topics":
                break
        self.press("Enter", 13, "\r")
        self.see("h1", "Topics")
        self.assertEqual(self.browser.run("return document.activeElement.tagName"), "H1")
        self.see("table", "orders")
        for _ in range(20):
            self.press("Tab", 9)
            if self.browser.run("return document.activeElement.textContent") == "orders":
                break
        self.press("Enter", 13, "\r")
        self.see("h1", "orders")


class SignIn(ConsoleTest):
    def test_by_key_for_the_tab_alone(self):
        broker = self.broker(config=api_key_table("admin", KEY, admin=True) + api_key_table("shop", "shop-" + KEY, publish=["**"]))
        self.open(broker)
        self.assertEqual(self.text("h1"), "Sign in")
        self.assertEqual(self.browser.run("return document.querySelectorAll('nav, table, .chart').length"), 0)
        for wrong in ("nonsense-0123456789abcdef0123456789", "shop-" + KEY):
            self.fill("secret", wrong)
            self.click("form button")
            self.see(".state", "You cannot go on")
        self.fill("secret", KEY)
        self.click("form button")
        self.see(".state", "All is well")
        self.browser.open(broker.url + "/console#topics")
        self.see("h1", "Topics")
        self.browser.new_tab()
        self.open(broker)
        self.assertEqual(self.text("h1"), "Sign in")


class Faults(ConsoleTest):
    """The first screen names each fault within five seconds, and its link leads to what to do."""

    @contextlib.contextmanager
    def fault(self, broker, kind, text, quiet=True):
        """The fault is made inside."""
        self.open(broker)
        self.see(".state", "All is well" if quiet else "")
        yield
        begun = time.monotonic()
        self.see(f"[data-kind={kind}]", text, 5)
        self.note(f"{text}: after {time.monotonic() - begun:.1f} s")
        self.assertNotIn("All is well", self.text(".state"))
        PICTURES.mkdir(parents=True, exist_ok=True)
        self.browser.screenshot(PICTURES / f"fault-{kind}.png")
        self.click(f"[data-kind={kind}] a")
        self.see("h2", "What to do")
        self.see(".steps li")

    def test_no_answer(self):
        broker = self.broker()
        with self.fault(broker, "lost", "does not answer"):
            broker.kill()
        broker.start()
        self.browser.run("location.hash = 'now'")
        self.see(".state", "All is well")

    def test_a_configuration_that_is_refused(self):
        broker = self.broker(config="[limits]\n")
        with self.fault(broker, "reload", "configuration was refused"):
            broker.write_config("[limits]\nnonsense = 1\n")
            broker.signal(signal.SIGHUP)

    def test_refused_publishes(self):
        broker = self.broker()
        with self.fault(broker, "refused", "Publishes were refused: 3"):
            for _ in range(3):
                self.assertEqual(broker.post("/events", "{", JSON).status, 400)
        self.click(".steps a")
        self.see("table", "POST /events")

    def test_clients_that_come_too_late(self):
        broker = self.broker(config='[[topic]]\npattern = "t"\nkeep = 1\n')
        position = broker.post("/topics/t", "0").json["id"]
        with self.fault(broker, "gaps", "after their events were gone"):
            for i in range(5):
                broker.post("/topics/t", str(i))
            stream = broker.stream("/topics/t", {"Last-Event-ID": position})
            self.addCleanup(stream.close)
            stream.ready()

    def test_a_slow_reader(self):
        broker = self.broker(options={"stream.queue-events": "10", "topics.level": "written"})
        stream = broker.stream("/topics/t?overflow=disconnect", receive_buffer=4096)
        self.addCleanup(stream.close)
        stream.ready()
        with self.fault(broker, "slow", "because nobody read them"):
            with broker.connect() as link:
                while broker.get("/stats").json["slow_readers"] == 0:
                    for _ in range(20):
                        self.assertEqual(link.request("POST", "/topics/t", body="x" * 60_000).status, 201)

    @unittest.skipUnless(os.geteuid() == 0, "mounting a small disk needs root")
    def test_a_disk_that_fills(self):
        disk = SmallDisk(self, 400)
        broker = self.broker(options={"storage.write-buffer-bytes": "8MiB", "storage.reserve": "100MiB"}, data_dir=disk.folder())
        with self.fault(broker, "disk", "nearly full"):
            disk.fill(150 * MIB)
        with self.fault(broker, "disk", "is full", quiet=False):
            disk.fill(60 * MIB)

    def test_a_wrong_clock(self):
        if settings.sanitizer:
            self.skipTest("libfaketime is called before a sanitizer is ready, and both wait for each other")
        clock = Clock()
        broker = self.broker(env=clock.env)
        with self.fault(broker, "clock", "ahead of that of this computer"):
            clock.set(3600)

    def test_a_certificate_that_ends(self):
        broker = self.secure_broker(*self.certificate(temporary_folder()))
        broker.url = broker.url.replace("http:", "https:")
        with self.fault(broker, "certificate", "ends in", quiet=False):
            pass

    def test_a_token_that_ended(self):
        key = make_key("HS256", "console")
        broker = self.broker(config=key_table("k", key, None), options={"auth.leeway": "0s"})
        made = token(key, claims("ann", seconds=15, admin=True))
        self.open(broker)
        self.fill("secret", made)
        self.click("form button")
        self.see(".state")
        self.see("[data-kind=token]", "Your token ends")
        eventually(lambda: broker.get("/stats", bearer(made)).status == 401, 20, "it has ended")
        self.see(".state", "Your token ended", 5)
        self.assertEqual(self.browser.run("return document.querySelectorAll('nav, .chart').length"), 0)
        self.click("summary")
        self.see(".command", "tidings token make")

    def test_members_that_are_gone(self):
        cluster = Cluster(self, 3).start()
        with self.fault(cluster["a"], "member", "Member c is gone"):
            cluster["c"].kill()
        with self.fault(cluster["a"], "member", "Too few members", quiet=False):
            cluster["b"].kill()

    def test_a_node_that_was_drained(self):
        cluster = Cluster(self, 2).start()
        with self.fault(cluster["a"], "draining", "takes no new work"):
            self.assertEqual(cluster["a"].post("/cluster/drain").status, 200)


class Accessible(ConsoleTest):
    """Every view and state, as axe sees it, and pictures of them to look at, in build/console."""

    needs_registry = True

    def test_every_view(self):
        axe = (outside_clients.node("axe") / "node_modules/axe-core/axe.min.js").read_text()
        PICTURES.mkdir(parents=True, exist_ok=True)
        broker = self.broker(options={"topics.level": "written"})
        closed = self.broker(config=api_key_table("admin", KEY, admin=True))
        looks = {"light": ("light", 1100), "dark": ("dark", 1100), "narrow": ("light", 340)}
        count = 0
        for state in ("empty", "busy"):
            if state == "busy":
                self.make_busy(broker)
            for look, (scheme, width) in looks.items() if state == "busy" else [("light", looks["light"])]:
                self.browser.devtools("Emulation.setDeviceMetricsOverride", width=width, height=900, deviceScaleFactor=1, mobile=False)
                self.browser.devtools("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])
                pages = [(x, f"{broker.url}/console#{x}") for x in (*VIEWS, "topic?name=orders", "mailbox?user=ann")]
                if state == "empty":
                    pages += [("sign-in", f"{closed.url}/console"), ("welcome", f"{closed.url}/")]
                for name, address in pages:
                    with self.subTest(f"{state} {look} {name}"):
                        self.browser.open("about:blank")
                        self.browser.open(address)
                        self.see("h1")
                        eventually(lambda: not {"Loading …", "Looking …"} & set(self.text(".notice, .state").split("\n")), 10, "it is there")
                        self.browser.screenshot(PICTURES / f"{state}-{look}-{name.split('?')[0]}{'-one' if '?user' in name else ''}.png")
                        self.assertEqual(self.violations(axe), [])
                        self.assertLessEqual(self.browser.run("return document.documentElement.scrollWidth"), width)
                        count += 1
        self.note(f"{count} pages without a violation; pictures in build/console")

    def make_busy(self, broker):
        lines = [json.dumps({"topic": x, "type": "paid", "data": {"total": 12}}) for x in ("orders", LONG, MARKUP.replace("/", "."), "order:17") * 20]
        broker.post("/events", "\n".join(lines), NDJSON)
        for priority in ("NORMAL", "CRITICAL"):
            Mailbox(broker, "ann").send(title="Disk nearly full", message="web-3 has 2 % left.\nPublishing stops at 1 %.", priority=priority)
        for user in ("ann", LONG[:120], "bob"):
            stream = broker.stream("/events?topics=orders,order:*", {"X-User-Id": user})
            self.addCleanup(stream.close)
            stream.ready()
        broker.post("/events", "{", JSON)

    def violations(self, axe):
        self.browser.devtools("Runtime.evaluate", expression=axe)  # past the page's policy
        found = self.browser.devtools("Runtime.evaluate", awaitPromise=True, returnByValue=True, expression=(
            "axe.run(document, { resultTypes: ['violations'] }).then((x) => x.violations.map((y) => [y.id, y.nodes.map((z) => z.html).slice(0, 3)]))"))
        return found["result"].get("value", found)


class Large(ConsoleTest):
    def test_much_of_everything(self):
        topics, streams = settings.pick(10_000, 10_000, 100_000), settings.pick(1_000, 1_000, 10_000)
        broker = self.broker(options={"topics.level": "written", "limits.connections": str(streams + 100), "limits.streams-per-address": "0"})
        for begin in range(0, topics, 10_000):
            lines = "\n".join(f'{{"topic":"topic:{i}","data":{i}}}' for i in range(begin, begin + 10_000))
            self.assertEqual(broker.post("/events", lines, NDJSON, timeout=60).status, 200)
        crowd = Crowd(self, broker.address)
        for _ in range(0, streams, 500):
            crowd.add(500, lambda i: f"/topics/topic:{i}")
            crowd.connect()
            crowd.until(crowd.placed, 60, "the streams are open")
        PICTURES.mkdir(parents=True, exist_ok=True)
        self.open(broker)
        self.see(".state", "All is well")
        for view, selector in (("now", ".chart strong"), ("topics", "td"), ("connections", "td")):
            self.browser.open("about:blank")
            begun = time.monotonic()
            self.browser.open(f"{broker.url}/console#{view}")
            self.see(selector)
            took = time.monotonic() - begun
            self.note(f"{topics} topics, {streams} streams: {view} after {took * 1000:.0f} ms")
            self.browser.screenshot(PICTURES / f"large-{view}.png")
        if not os.environ.get("TIDINGS_LONG"):
            return
        self.open(broker)
        self.see(".state", "All is well")
        with_it = self.load(broker)
        self.browser.open("about:blank")
        without = self.load(broker)
        self.note(f"an open console costs {100 * (with_it - without):.2f} % of a core")

    def load(self, broker, seconds=20):
        """Of a core, while nothing else is asked."""
        begun, used = time.monotonic(), broker.processor_seconds()
        time.sleep(seconds)  # what is measured
        return (broker.processor_seconds() - used) / (time.monotonic() - begun)

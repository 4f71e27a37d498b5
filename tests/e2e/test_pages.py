"""What pages get from the broker (docs/pages.md), in real browsers: the files, and `tidings.js`, which shares one stream among all tabs."""

import gzip
import threading
import time

from support import runner, settings
from support.case import BrokerTest
from support.firefox import Firefox
from support.mailbox import JSON
from support.pages import PageTest
from support.waiting import eventually

FOLLOW = """<!doctype html><meta charset="utf-8"><title>Tab</title>
<script>{first}</script>
<script type="module">
  import {{ Tidings }} from "{broker}/tidings.js";
  window.seen = [];
  window.begun = 0;
  window.tidings = new Tidings();
  tidings.subscribe(["feed", "feed/*"], (event) => seen.push(event.data), () => (begun += 1));
  // Whether this tab holds the stream.
  window.holds = () => navigator.locks.request(`${{Math.random()}}`, async (mine) => {{
    const {{ held }} = await navigator.locks.query();
    const {{ clientId }} = held.find((x) => x.name === mine.name);
    return held.some((x) => x.name.startsWith("tidings ") && x.clientId === clientId);
  }});
</script>"""


class Files(BrokerTest):
    def test_files_are_sent_with_what_browsers_need(self):
        for name in ("tidings.js", "tidings-inbox.js", "tidings-inbox-texts.js"):
            with self.subTest(name):
                answer = self.shared.get(f"/{name}")
                self.assertEqual((answer.status, answer.header("content-type")), (200, "text/javascript; charset=utf-8"))
                self.assertEqual(answer.header("cache-control"), "no-cache")
                self.assertIn("default-src 'self'", answer.header("content-security-policy"))
                self.assertEqual(answer.header("x-content-type-options"), "nosniff")
                tag = answer.header("etag")
                for known in (tag, f'"other", W/{tag}', "*"):
                    again = self.shared.get(f"/{name}", {"If-None-Match": known})
                    self.assertEqual((again.status, again.body, again.header("etag")), (304, b"", tag))
                self.assertEqual(self.shared.get(f"/{name}", {"If-None-Match": '"other"'}).status, 200)
                self.assert_problem(self.shared.post(f"/{name}"), 405, "method_not_allowed")
        self.assertEqual(self.shared.get("/tests/package.json").status, 404)

    def test_the_script_is_small(self):
        body = self.shared.get("/tidings.js").body
        size = len(gzip.compress(body, mtime=0))
        self.note(f"/tidings.js: {len(body)} bytes, {size} compressed")
        self.assertLess(size, 6 * 1024)


class OneStream(PageTest):
    """Over HTTP/1.1, where a browser has six connections to the broker for all tabs together."""

    def setUp(self):
        super().setUp()
        for path, first in {
            "/": "",
            "/no-locks": "delete Navigator.prototype.locks",
            "/no-channel": "delete window.BroadcastChannel",
            "/no-end": "const real = fetch; window.fetch = (url, { signal, ...how }) => real(url, how)",
        }.items():
            self.pages.html[path] = FOLLOW.format(broker=self.the_broker.url, first=first)
        self.over = threading.Event()
        self.published = 0

    def open_follower(self, path="/"):
        tab = self.open_tab(path)
        eventually(lambda: self.browser.run("return window.begun"), 30, "the tab follows")
        return tab

    def publish(self):
        """A hundred events a second."""
        begin = time.monotonic()
        with self.the_broker.connect() as link:
            while not self.over.wait(max(0, begin + self.published / 100 - time.monotonic())):
                answer = link.request("POST", f"/topics/feed{'/x' if self.published % 2 else ''}", JSON, str(self.published))
                self.assertEqual(answer.status, 201)
                self.published += 1

    def end(self, tab, number):
        """Every other time its process dies, where a browser can be told to."""
        if number % 2 and hasattr(self.browser, "crash_tab"):
            self.browser.crash_tab(tab, self.tabs[0])
        else:
            self.close_tab(tab)

    def test_twelve_tabs_share_it_and_each_gets_each_event_once(self):
        tabs = [self.open_follower() for _ in range(12)]
        self.assertEqual(self.streams(), 1)
        publisher = threading.Thread(target=self.publish)
        publisher.start()
        try:
            ends = settings.pick(4, 3, 50)
            for number in range(ends):
                holder = eventually(lambda: next((x for x in tabs if self.in_tab(x, "return holds()")), None), 20, "a tab holds the stream")
                tabs.remove(holder)
                self.end(holder, number)
                tabs.append(self.open_follower())
                runner.going_on()
        finally:
            self.over.set()
            publisher.join()
        for tab in tabs:
            self.browser.go_to(tab)
            eventually(lambda: self.browser.run("return seen.at(-1)") == self.published - 1, 30, "the last event")
            seen = self.browser.run("return seen")
            self.assertEqual(seen, list(range(seen[0], self.published)))
            self.assertEqual(self.browser.run("return begun"), 1)
        eventually(lambda: self.streams() == 1, 10, "one stream")
        self.note(f"{type(self.browser).__name__} {self.browser.version}: {self.published} events, "
                  f"the tab that holds the stream ended {ends} times: each tab has each event once")

    def test_without_locks_or_channels_it_works_too(self):
        for path, streams in (("/no-locks", 1), ("/no-channel", 3)):
            with self.subTest(path):
                tabs = [self.open_follower(path) for _ in range(3)]
                eventually(lambda: self.streams() == streams, 20, f"{streams} streams")
                self.the_broker.post("/topics/feed", "1", JSON)
                for tab in tabs:
                    eventually(lambda: self.in_tab(tab, "return seen") == [1], 20, "the event")
                for tab in tabs:
                    self.close_tab(tab)
                eventually(lambda: self.streams() == 0, 20, "no stream")

    def test_a_tab_that_is_put_to_sleep_hands_it_on(self):
        holder = self.open_follower("/no-end")  # asleep it does not get to the end of what it was about
        eventually(lambda: self.in_tab(holder, "return holds()"), 20, "it holds the stream")
        other = self.open_follower()  # without a clock it sees only what it is told
        self.in_tab(other, "for (let i = setTimeout(() => {}); i; --i) clearTimeout(i)")
        self.browser.go_to(holder)
        self.browser.devtools("Page.setWebLifecycleState", state="frozen")
        eventually(lambda: self.in_tab(other, "return holds()"), 30, "the other one holds it")

    def test_it_comes_back_after_restarts(self):
        tabs = [self.open_follower() for _ in range(3)]
        for number, how in enumerate(("kill", "stop", "kill")):
            getattr(self.the_broker, how)()
            for tab in tabs:
                eventually(lambda: self.in_tab(tab, "return tidings.state") == "disconnected", 20, "it is told")
            self.the_broker.start()
            self.the_broker.post("/topics/feed", str(number), JSON)
            for tab in tabs:
                eventually(lambda: self.in_tab(tab, "return seen") == list(range(number + 1)), 30, f"after the {how}")
                self.assertEqual(self.browser.run("return tidings.state"), "connected")


class OneStreamInFirefox(OneStream):
    test_a_tab_that_is_put_to_sleep_hands_it_on = None  # nothing outside Firefox can do that

    def new_browser(self):
        if not Firefox.program():
            self.skipTest("this system has no package firefox-esr")
        return Firefox()

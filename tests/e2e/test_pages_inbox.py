"""The bell of docs/pages.md, <tidings-inbox>, in a real browser."""

import json
import re
import shlex
from functools import partial

from support import runner, settings
from support.broker import run_tidings
from support.mailbox import JSON, PRIORITIES, Mailbox, counts_of
from support.mailbox_model import Entry, Model
from support.pages import INBOX, ROOT, BellTest, look_at, take_picture, violations
from support.proxy import Nginx
from support.waiting import eventually

# What a page of docs/pages.md adds to the two lines: nothing. Its policy permits no script or style in the page itself.
POLICY = "default-src 'none'; script-src {0}; connect-src {0}; require-trusted-types-for 'script'"


class Inbox(BellTest):
    def press(self, text):
        self.browser.run(ROOT + f"[...root.querySelectorAll('button')].find((x) => (x.ariaLabel ?? x.textContent) === {json.dumps(text)}).click()")

    def test_two_lines_put_it_on_a_page_whose_policy_is_strict(self):
        self.pages.policy = POLICY.format(self.the_broker.url)
        box = Mailbox(self.the_broker, "ann")
        box.send(title="<img src=x onerror=alert(1)>", message="a\nb & <b>c</b>", priority="CRITICAL")
        first, second = self.open_bell(), self.open_bell()
        for tab in (first, second):
            self.browser.go_to(tab)
            eventually(lambda: self.count() == 1, 20, "the count")
        self.ring()
        self.assertEqual(self.titles(), ["<img src=x onerror=alert(1)>"])
        self.assertEqual(self.browser.run(ROOT + "return getComputedStyle(root.querySelector('[part=panel]')).position"), "absolute")
        self.press("Mark as read: <img src=x onerror=alert(1)>")
        for tab in (first, second):
            self.browser.go_to(tab)
            eventually(lambda: self.count() == 0, 20, "it is read everywhere")
        self.assertEqual(box.counts()["read"], 1)
        self.press("Archive: <img src=x onerror=alert(1)>")
        eventually(lambda: self.titles() == [], 20, "it left the list")
        self.press("Archived")
        eventually(lambda: len(self.titles()) == 1, 20, "the archive")
        self.press("Dismiss: <img src=x onerror=alert(1)>")
        eventually(lambda: box.counts()["total"] == 0, 20, "gone for good")

    def test_the_readme_as_it_stands(self):
        text = (settings.ROOT / "README.md").read_text()
        page, command = re.search(r"```html\n(.*?)```.*?`build/release/tidings (publish '' [^`]+)`", text, re.DOTALL).groups()
        self.pages.html["/"] = page.replace("http://127.0.0.1:7300", self.the_broker.url)
        self.open_tab()
        done = run_tidings(*shlex.split(command), "--url", self.the_broker.url)
        self.assertEqual(done.returncode, 0, done)
        eventually(lambda: self.count() == 1, 20, "the count")
        shown = self.browser.run(ROOT + "return root.querySelector('li .title').textContent")
        self.assertEqual(shown, shlex.split(command)[-1])

    def test_behind_the_path_of_a_proxy(self):
        proxy = Nginx(self, self.the_broker)
        self.open_bell(broker="http://%s:%d/unbuffered" % proxy.address)
        self.ring()
        for number in range(3):
            Mailbox(self.the_broker, "ann").send(title=str(number))
            eventually(lambda: self.count() == number + 1, 20, "the count")

    def test_the_keyboard_is_enough(self):
        box = Mailbox(self.the_broker, "ann")
        for i in range(3):
            box.send(title=str(i))
        self.open_bell()
        eventually(lambda: self.count() == 3, 20)
        focus = lambda: self.browser.run(ROOT + "const x = root.activeElement; return x && (x.ariaLabel ?? x.textContent)")
        self.browser.press("Tab")
        self.assertEqual(focus(), "Notifications, 3 unread")
        self.browser.press("Enter", "Tab")
        self.assertEqual(focus(), "Mark all as read")
        self.browser.press("Tab", "Tab")
        self.assertEqual(focus(), "2")
        self.browser.press("ArrowDown")
        self.assertEqual(focus(), "1")
        # What has the focus leaves: the next one gets it.
        self.browser.press("Tab", "Tab", "Tab")
        self.assertEqual(focus(), "Dismiss: 1")
        self.browser.press("Enter")
        eventually(lambda: focus() == "0", 20, "the focus moved")
        self.browser.press("Enter")
        eventually(lambda: box.counts()["read"] == 1, 20, "it is read")
        self.browser.press("Escape")
        self.assertEqual(focus(), "Notifications, 1 unread")
        self.assertTrue(self.browser.run(ROOT + "return root.querySelector('[part=panel]').hidden"))

    def test_what_a_screen_reader_says(self):
        box = Mailbox(self.the_broker, "ann")
        box.send(title="Disk nearly full", message="2 % left", priority="CRITICAL")
        self.open_bell()
        eventually(lambda: self.count() == 1, 20)
        self.ring()
        said = lambda: self.said(self.browser.devtools("Accessibility.getFullAXTree")["nodes"])
        texts = said()
        wanted = [("button", "Notifications, 1 unread"), ("region", "Notifications"), ("button", "Mark all as read"), ("button", "Archived"),
                  ("button", "Disk nearly full"), ("StaticText", "2 % left"), ("StaticText", "Urgent"), ("StaticText", "unread"),
                  ("button", "Mark as read: Disk nearly full"), ("button", "Archive: Disk nearly full"), ("button", "Dismiss: Disk nearly full")]
        self.assertEqual([x for x in texts if x in wanted], wanted, texts)
        box.send(title="Disk full")
        eventually(lambda: ("StaticText", "Notifications: Disk full") in said(), 20, "it is announced")

    def said(self, nodes):
        """Role and name of each, in the order in which it is read."""
        by_id, found = {x["nodeId"]: x for x in nodes}, []

        def walk(node):
            if not node["ignored"] and node.get("name", {}).get("value"):
                found.append((node["role"]["value"], node["name"]["value"]))
            for x in node.get("childIds", ()):
                if x in by_id:
                    walk(by_id[x])

        walk(nodes[0])
        return found

    def test_more_than_a_page(self):
        self.the_broker.post("/events", json.dumps([{"users": "ann", "title": str(i)} for i in range(120)]), JSON)
        self.open_bell()
        eventually(lambda: self.browser.run(ROOT + "return root.querySelector('[part=count]').textContent") == "99+", 20)
        self.ring()
        for shown in (50, 100, 120):
            eventually(lambda: len(self.titles()) == shown, 20, f"{shown} items")
            if shown < 120:
                self.press("Load more")
        self.assertEqual(self.titles(), [str(i) for i in reversed(range(120))])


class AgainstAModel(BellTest):
    """Tabs of two users, whatever happens, show what a simple model says."""

    USERS = ("ann", "bob")

    def setUp(self):
        super().setUp()
        for user in self.USERS:
            # Beside the bell the page has the whole mailbox.
            self.pages.html[f"/{user}"] = INBOX.format(broker=self.the_broker.url, user=user, lang="en", dir="ltr", title=user) + f"""
              <script type="module">
                import {{ Tidings }} from "{self.the_broker.url}/tidings.js";
                window.box = new Tidings({{ user: "{user}" }}).mailbox();
              </script>"""
        self.boxes = {x: Mailbox(self.the_broker, x) for x in self.USERS}
        self.model = Model()
        self.followers = [(x, self.open_user(x)) for x in ("ann", "bob", "ann", "bob", "ann")]
        self.asleep = set()

    def open_user(self, user):
        tab = self.open_tab(f"/{user}")
        eventually(lambda: self.browser.run("return !!window.box"), 20, "the page")
        return tab

    def test_all_counts_agree(self):
        steps = settings.model_steps or settings.pick(500, 150, 10_000)
        actions = {self.send: 45, self.change: 30, self.click: 15, self.sleep_or_wake: 5, self.reopen: 2, self.restart: 1, self.read_all: 2}
        for step in range(steps):
            self.step = step
            self.random.choices(list(actions), actions.values())[0]()
            if step % 50 == 49 or step == steps - 1:
                self.compare()
                runner.going_on()
        self.note(f"{steps} steps, 5 tabs of 2 users: all counts and lists agree")

    # -- steps -----------------------------------------------------------------------------------

    def send(self):
        user = self.random.choice(("*", *self.USERS, *self.USERS))
        fields = {"users": user, "title": f"t{self.step}", "priority": self.random.choice(PRIORITIES)}
        answer = self.the_broker.post("/events", json.dumps(fields), JSON)
        self.assertEqual(answer.status, 201, answer)
        self.model.add(Entry(answer.json["id"], None if user == "*" else {user}, "message", fields["priority"], fields["title"], None))

    def change(self):
        """From elsewhere."""
        user = self.random.choice(self.USERS)
        action = self.random.choice(("seen", "read", "archive", "dismiss"))
        body = {"ids": [x.id for x in self.model.visible(user)[-20:] if self.random.random() < 0.2]}
        self.boxes[user].change(action, body)
        self.model.apply(user, action, self.model.rises(user, action, body))

    def click(self):
        """In a bell, which may not have heard of the last change yet."""
        user, tab = self.random.choice(self.followers)
        if tab in self.asleep:
            return
        label = self.in_tab(tab, ROOT + f"""
          const all = [...root.querySelectorAll("li button[aria-label]")].filter((x) => !x.hidden).slice(0, 30);
          const one = all[{self.random.randrange(30)} % all.length];
          one?.click();
          return one?.ariaLabel""")
        if label:
            verb, title = label.split(": ")
            action = {"Mark as read": "read", "Archive": "archive", "Dismiss": "dismiss"}[verb]
            self.model.apply(user, action, [x for x in self.model.rises(user, action, None) if x.title == title])

    def read_all(self):
        user, tab = self.random.choice(self.followers)
        if tab in self.asleep:
            return
        self.settle()
        if self.in_tab(tab, ROOT + "const x = root.querySelector('.head .small'); if (!x.hidden) x.click(); return !x.hidden"):
            self.model.apply(user, "read", self.model.rises(user, "read", None))
            self.settle()

    def sleep_or_wake(self):
        _, tab = self.random.choice(self.followers)
        self.settle()
        if tab in self.asleep:
            self.wake(tab)
        else:
            self.browser.go_to(tab)
            self.browser.devtools("Page.setWebLifecycleState", state="frozen")
            self.asleep.add(tab)

    def reopen(self):
        user, tab = self.random.choice(self.followers)
        self.settle()
        self.followers.remove((user, tab))
        self.wake(tab)
        self.close_tab(tab)
        self.followers.append((user, self.open_user(user)))

    def restart(self):
        self.the_broker.kill()
        self.the_broker.start()

    # -- what holds ------------------------------------------------------------------------------

    def wake(self, tab):
        if tab in self.asleep:
            self.browser.go_to(tab)
            self.browser.devtools("Page.setWebLifecycleState", state="active")
            self.asleep.remove(tab)
            self.browser.go_to(self.tabs[0])  # the tab that was in front is not shown again by itself

    def expected(self, user):
        return counts_of(x.states[user] for x in self.model.visible(user))

    def settle(self):
        """Waits for what was clicked."""
        for user, box in self.boxes.items():
            eventually(lambda: box.counts() == self.expected(user), 40, lambda: f"{user}: {self.expected(user)}, not {box.counts()}")

    def compare(self):
        self.settle()
        for user, tab in self.followers:
            self.wake(tab)
            counts = self.expected(user)
            items = self.model.visible(user)[::-1]
            listed = [x.title for x in items if x.states[user] != "archived"][:50]
            unread = counts["unread"] + counts["seen"]
            wanted = [counts, [[x.title, x.states[user]] for x in items[:50]], f"{min(unread, 99)}{'+' if unread > 99 else ''}", listed]
            shown = partial(self.in_tab, tab, ROOT + """
              return [box.counts, box.items.slice(0, 50).map((x) => [x.title, x.state]), root.querySelector("[part=count]").textContent,
                [...root.querySelectorAll("li [part=title]")].slice(0, 50).map((x) => x.textContent)]""")
            eventually(lambda: shown() == wanted, 40, lambda: f"{user} after step {self.step}: {wanted}, not {shown()}")


LONG = "Donaudampfschifffahrtselektrizitätenhauptbetriebswerkbauunterbeamtengesellschaft"
FEW = (
    {"title": "Welcome", "message": "Here is what happened while you were away."},
    {"title": "Build 1284 done", "message": "All 3,112 tests are green.", "priority": "HIGH"},
    {"title": "Disk nearly full", "message": "web-3 has 2 % left. Publishing stops at 1 %.", "priority": "CRITICAL"},
)
ARABIC = (
    {"title": "مرحبا", "message": "هذا ما حدث أثناء غيابك."},
    {"title": "Build 1284 done", "message": "All 3,112 tests are green.", "priority": "HIGH"},
    {"title": "القرص ممتلئ تقريبًا", "message": "بقي 2 ٪ على web-3.", "priority": "CRITICAL"},
)
MARKUP = ({"title": "<b>Bold</b> &amp; <script>alert(1)</script>", "message": "<img src=x onerror=alert(1)>\n<!-- not a comment -->"},)
LENGTHY = ({"title": f"{LONG} {LONG}", "message": "A " + "very " * 90 + "long text"}, {"title": LONG[:1], "message": LONG * 3, "priority": "HIGH"})
MANY = tuple({"title": f"Order {i} has been paid", "priority": PRIORITIES[i % 4]} for i in range(120))

# name: (items, language, direction, colours, width)
LOOKS = {
    "empty": ((), "en", "ltr", "light", 480),
    "few": (FEW, "en", "ltr", "light", 480),
    "dark": (FEW, "fr", "ltr", "dark", 480),
    "narrow": (FEW, "de", "ltr", "dark", 320),
    "right-to-left": (ARABIC, "ar", "rtl", "light", 480),
    "markup": (MARKUP, "es", "ltr", "light", 480),
    "long": (LENGTHY, "en", "ltr", "light", 400),
    "busy": (MANY, "en", "ltr", "light", 480),
    "offline": (FEW, "en", "ltr", "light", 480),
}


class Looks(BellTest):
    """Pictures of every state in build/pages/, and what pictures cannot show: axe finds nothing."""

    needs_registry = True

    def test_every_state(self):
        for name, (items, lang, direction, scheme, width) in LOOKS.items():
            with self.subTest(name):
                if items:
                    self.the_broker.post("/events", json.dumps([{**x, "users": name} for x in items]), JSON)
                tab = self.open_bell(name, lang, direction)
                look_at(self.browser, width, scheme)
                eventually(lambda: len(self.titles()) == min(len(items), 50), 20, "the list")
                if len(items) == 3:
                    Mailbox(self.the_broker, name).change("read", {"ids": Mailbox(self.the_broker, name).ids()[2:]})
                    eventually(lambda: self.count() == 2, 20, "the count")
                if name == "offline":
                    self.the_broker.kill()
                    eventually(lambda: self.browser.run(ROOT + "return !!root.querySelector('.offline')"), 20, "it shows")
                self.ring()
                take_picture(self.browser, f"bell-{name}")
                left, right, inner, outer = self.browser.run(ROOT + """
                  const x = root.querySelector("[part=panel]"), { left, right } = x.getBoundingClientRect();
                  return [left, right, x.scrollWidth, x.clientWidth]""")
                self.assertTrue(left >= 0 and right <= width and inner <= outer, (left, right, inner, outer))
                self.assertEqual(violations(self.browser), [])
                self.close_tab(tab)  # each is another user's, and has a stream
        self.note(f"build/pages/bell-*.png: {', '.join(LOOKS)}; axe finds nothing")

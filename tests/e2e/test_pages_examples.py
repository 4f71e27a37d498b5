"""The pages of examples/pages, and the npm package that apps install."""

import json
import os
import re
import shutil
import subprocess

from support import settings
from support.broker import free_port, temporary_folder
from support.case import OwnBrokerTest
from support.mailbox import JSON, Mailbox
from support.pages import ROOT, look_at, take_picture, violations
from support.waiting import eventually
from support.webdriver import Browser

EXAMPLES = "examples/pages"


def run(*words, folder, **environment):
    done = subprocess.run([str(x) for x in words], cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, timeout=300, env={**os.environ, **environment})
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(map(str, words))}: {done.stdout[-3000:]}")
    return done.stdout


def source_tree():
    """What apps install: a copy, so that nothing is written into the project."""
    folder = temporary_folder()
    for name in ("web", EXAMPLES, "docs"):
        shutil.copytree(settings.ROOT / name, os.path.join(folder, name), ignore=shutil.ignore_patterns("node_modules"))
    shutil.copy(settings.ROOT / "package.json", folder)
    return folder


class Examples(OwnBrokerTest):
    needs_registry = True

    def setUp(self):
        super().setUp()
        self.folder = os.path.join(source_tree(), EXAMPLES)
        port = free_port()
        self.origin = f"http://127.0.0.1:{port}"
        self.the_broker = self.broker(options={"server.cors-origins": self.origin, "stream.retry-min": "100ms", "stream.retry-max": "200ms"})
        for name in ("plain.html", "react.jsx", "vue.html", "package.json"):
            path = os.path.join(self.folder, name)
            with open(path) as file:
                text = file.read()
            with open(path, "w") as file:
                file.write(text.replace("http://127.0.0.1:7300", self.the_broker.url).replace("127.0.0.1:8000", f"127.0.0.1:{port}"))
        run("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", folder=self.folder)
        with open(os.path.join(self.folder, "package.json")) as file:
            command = json.load(file)["scripts"]["start"].split()
        # As `npm start` does it, but a process that can be ended.
        server = subprocess.Popen([os.path.join(self.folder, "node_modules/.bin", command[0]), *command[1:]], cwd=self.folder,
                                  stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(server.wait)
        self.addCleanup(server.terminate)
        self.browser = Browser()
        self.addCleanup(self.browser.close)

    def rows(self):
        return self.browser.run("return [...document.querySelectorAll('main li span')].map((x) => x.textContent)")

    def state(self):
        return self.browser.run("return document.querySelector('.state')?.textContent")

    def order(self, what):
        self.browser.run("document.querySelector('[name=what]').focus()")
        self.browser.press(*what, "Enter")

    def test_each_page(self):
        orders = ["<b>tea</b>"]
        self.the_broker.post("/topics/orders", json.dumps({"what": orders[0]}), JSON)
        for number, name in enumerate(("plain", "react", "vue"), 1):
            with self.subTest(name):
                eventually(lambda: self.opened(f"{self.origin}/{name}.html"), 30, "the page")
                eventually(lambda: (self.rows(), self.state()) == (orders, "connected"), 20, lambda: f"{orders}, not {self.rows()}")
                self.order(name)
                orders.insert(0, name)
                eventually(lambda: self.rows() == orders, 20, "the order")
                Mailbox(self.the_broker, "ann").send(title=name)
                count = "return root.querySelector('[part=count]').textContent"
                eventually(lambda: self.browser.run(ROOT + count) == str(number), 20, "the bell counts it")
                self.assertEqual(violations(self.browser), [])
                take_picture(self.browser, f"example-{name}")
                self.the_broker.kill()
                eventually(lambda: self.state() == "disconnected", 20, "it is told")
                take_picture(self.browser, f"example-{name}-offline")
                self.the_broker.start()
                orders.insert(0, "later")
                self.the_broker.post("/topics/orders", json.dumps({"what": "later"}), JSON)
                eventually(lambda: (self.rows(), self.state()) == (orders, "connected"), 20, lambda: f"{orders}, not {self.rows()}")
        self.note("build/pages/example-*.png")

    def test_other_states(self):
        """All three look the same."""
        url = f"{self.origin}/plain.html"
        eventually(lambda: self.opened(url), 30, "the page")
        for name, orders, scheme, width, direction in (
                ("empty", (), "light", 480, "ltr"), ("long", ("word " * 60, "W" * 200), "dark", 320, "ltr"),
                ("busy", [f"Order {x}" for x in range(30)], "light", 480, "ltr"), ("right-to-left", ("قهوتان", "شاي"), "light", 480, "rtl")):
            with self.subTest(name):
                for what in orders:
                    self.the_broker.post("/topics/orders", json.dumps({"what": what}), JSON)
                look_at(self.browser, width, scheme)
                self.browser.open(url)
                self.browser.run(f"document.dir = '{direction}'")
                eventually(lambda: self.rows()[:1] == list(orders[-1:]), 20, "the list")
                self.assertLessEqual(self.browser.run("return document.documentElement.scrollWidth"), width)
                self.assertEqual(violations(self.browser), [])
                take_picture(self.browser, f"example-{name}")

    def opened(self, url):
        try:
            self.browser.open(url)
            return True
        except AssertionError:  # the server is not there yet
            return False


class Package(OwnBrokerTest):
    needs_registry = True  # or rather npm

    def test_an_app_installs_it_from_a_file_a_folder_and_a_git_address(self):
        tree = source_tree()
        environment = {"npm_config_cache": temporary_folder(), "npm_config_offline": "true", "npm_config_audit": "false", "npm_config_fund": "false"}
        packed = json.loads(run("npm", "pack", "--json", folder=tree, **environment))[0]
        names = {x["path"] for x in packed["files"]}
        self.assertLessEqual({"package.json", "web/tidings.js", "web/tidings-inbox.js", "web/types/tidings.d.ts"}, names)
        self.assertEqual([x for x in names if re.match(r"web/tests|examples", x)], [])
        git = ("git", "-c", "user.name=x", "-c", "user.email=x@example.com", "-c", "init.defaultBranch=main")
        for words in (("init", "-q"), ("add", "."), ("commit", "-q", "-m", "x")):
            run(*git, *words, folder=tree)
        for source in (os.path.join(tree, packed["filename"]), tree, f"git+file://{tree}"):
            with self.subTest(source):
                app = temporary_folder()
                with open(os.path.join(app, "package.json"), "w") as file:
                    file.write('{"type": "module"}')
                run("npm", "install", source, folder=app, **environment)
                script = "import { Tidings } from 'tidings'; import { texts } from 'tidings/inbox-texts'; console.log(typeof Tidings, texts.en.title)"
                self.assertEqual(run("node", "--input-type=module", "-e", script, folder=app), "function Notifications\n")

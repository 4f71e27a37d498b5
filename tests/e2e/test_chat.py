"""The example of examples/chat, in a real browser: an answer is whole, whatever happens while it is written."""

import os
import shutil
import subprocess

from support import settings
from support.broker import environment, free_port, temporary_folder
from support.case import OwnBrokerTest
from support.waiting import eventually
from support.webdriver import Browser

END = "the answer goes on where it is."
SHOWN = "return [...document.querySelectorAll('p')].map((x) => x.textContent)"


class Chat(OwnBrokerTest):
    needs_registry = True  # of Node alone, which comes with the clients that do

    def setUp(self):
        super().setUp()
        self.the_broker = self.broker(options={"topics.level": "written"})
        port = free_port()
        self.origin = f"http://127.0.0.1:{port}"
        self.log_path = os.path.join(temporary_folder(), "log")
        with open(self.log_path, "wb") as log:
            app = subprocess.Popen([shutil.which("node"), str(settings.ROOT / "examples/chat/server.js")], stdin=subprocess.DEVNULL, stdout=log,
                                   stderr=log, env={**environment(), "BROKER": self.the_broker.url, "PORT": str(port)})
        self.addCleanup(app.wait)
        self.addCleanup(app.kill)
        self.browser = Browser()
        self.addCleanup(self.browser.close)
        eventually(self.app_answers, 20, "the app")

    def app_answers(self):
        self.browser.open(self.origin)
        return self.browser.run("return document.title") == "Chat"

    def ask(self, question):
        self.browser.run(f"const form = document.forms[0]; form.question.value = '{question}'; form.requestSubmit()")

    def shown(self):
        return self.browser.run(SHOWN)

    def is_written(self):
        return self.browser.run("return !!document.querySelector('[aria-busy=true]')")

    def reload(self):
        self.browser.run("window.old = true; location.reload()")
        eventually(lambda: not self.browser.run("return window.old"), 20, "the new page")

    def picture(self, name):
        self.browser.screenshot(settings.ROOT / "build" / f"chat-{name}.png")

    def test_an_answer_survives_reloads_tabs_and_a_killed_broker(self):
        self.ask("What is <b>this</b>?")
        eventually(lambda: len("".join(self.shown())) > 100, 20, "it writes")
        self.reload()
        eventually(lambda: len("".join(self.shown())) > 100, 20, "the reloaded page shows it")
        self.assertTrue(self.is_written())
        self.picture("busy")
        address = self.browser.run("return location.href")
        first = self.browser.tab()
        second = self.browser.new_tab()
        self.browser.open(address)
        self.the_broker.kill()
        self.the_broker.start()
        for tab in (first, second):
            self.browser.go_to(tab)
            eventually(lambda: self.shown() and not self.is_written(), 60, "the answer is complete")
        (text,) = self.shown()
        parts = text.split("\n\n")
        self.assertEqual(parts, parts[:1] * 3)
        self.assertTrue(text.startswith("You asked: “What is <b>this</b>?” I am") and text.endswith(END), text)
        self.browser.go_to(first)
        self.assertEqual(self.shown(), [text])

        self.ask("Another one, of which the question is as long as a question can be that somebody asks in a narrow window?")
        eventually(lambda: len(self.shown()) == 2 and len(self.shown()[1]) > 200, 20, "the second answer")
        self.reload()
        eventually(lambda: len(self.shown()) == 2 and self.is_written(), 20, "both are there")
        self.browser.run("document.forms[0].stop.click()")
        eventually(lambda: not self.is_written(), 20, "it has stopped")
        stopped = self.shown()[1]
        self.assertLess(len(stopped), len(text))
        self.reload()
        eventually(lambda: len(self.shown()) == 2 and not self.is_written(), 20, "it stays so")
        self.assertEqual(self.shown(), [text, stopped])

        for name, scheme, width in (("light", "light", 900), ("dark", "dark", 900), ("narrow", "light", 320)):
            self.browser.devtools("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])
            self.browser.devtools("Emulation.setDeviceMetricsOverride", width=width, height=700, deviceScaleFactor=1, mobile=False)
            self.assertLessEqual(self.browser.run("return document.documentElement.scrollWidth"), width)
            self.picture(name)
        self.note("build/chat-*.png")

"""Pages that use the broker, in a real browser."""

import http.server
import threading

from . import outside_clients, settings
from .case import OwnBrokerTest
from .waiting import eventually
from .webdriver import Browser

PICTURES = settings.ROOT / "build/pages"


def violations(browser):
    """What axe has against the page as it is."""
    axe = outside_clients.node("axe") / "node_modules/axe-core/axe.min.js"
    browser.devtools("Runtime.evaluate", expression=axe.read_text())  # past the page's policy
    return browser.run("return axe.run().then((x) => x.violations.map((y) => [y.id, y.nodes.map((z) => z.html + z.failureSummary)]))")


def take_picture(browser, name):
    """To look at."""
    PICTURES.mkdir(parents=True, exist_ok=True)
    browser.screenshot(PICTURES / f"{name}.png")


def look_at(browser, width, scheme):
    """On a screen of this width, with light or dark colours."""
    browser.devtools("Emulation.setDeviceMetricsOverride", width=width, height=640, deviceScaleFactor=1, mobile=False)
    browser.devtools("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])


class Pages:
    """Serves pages at an origin of its own, which is not the broker's."""

    def __init__(self):
        self.html, self.policy = {}, None
        pages = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                body = pages.html.get(self.path, "").encode()
                self.send_response(200 if body else 404)
                self.send_header("Content-Type", "text/html; charset=utf-8")
                self.send_header("Content-Length", str(len(body)))
                if pages.policy:
                    self.send_header("Content-Security-Policy", pages.policy)
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.origin = f"http://127.0.0.1:{self.server.server_port}"
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def close(self):
        self.server.shutdown()
        self.server.server_close()


class PageTest(OwnBrokerTest):
    """A broker, a browser and a site. The browser's first tab stays empty."""

    new_browser = Browser

    def setUp(self):
        super().setUp()
        self.pages = Pages()
        self.addCleanup(self.pages.close)
        self.the_broker = self.broker(options={
            "server.cors-origins": self.pages.origin, "topics.level": "written", "stream.retry-min": "100ms", "stream.retry-max": "200ms"})
        self.browser = self.new_browser()
        self.addCleanup(self.browser.close)
        self.tabs = [self.browser.tab()]

    def in_tab(self, tab, script):
        self.browser.go_to(tab)
        return self.browser.run(script)

    def open_tab(self, path="/"):
        """In a new tab."""
        self.browser.go_to(self.tabs[0])  # the one before may be closed
        self.tabs.append(self.browser.new_tab())
        self.browser.open(self.pages.origin + path)
        return self.tabs[-1]

    def close_tab(self, tab):
        self.browser.go_to(tab)
        self.browser.close_tab()
        self.browser.go_to(self.tabs[0])

    def streams(self):
        return self.the_broker.get("/stats").json["connected_clients"]


# -- the bell --------------------------------------------------------------------------------------

INBOX = """<!doctype html><html lang="{lang}" dir="{dir}"><head><meta charset="utf-8"><meta name="color-scheme" content="light dark"><title>Bell</title>
<script type="module" src="{broker}/tidings-inbox.js"></script></head>
<body><header><tidings-inbox user="{user}"></tidings-inbox></header><main><h1>{title}</h1></main></body></html>"""

# Into the element: its shadow is open.
ROOT = "const root = document.querySelector('tidings-inbox').shadowRoot; "


class BellTest(PageTest):
    def open_bell(self, user="ann", lang="en", direction="ltr", broker=None):
        path = f"/{user}-{lang}"
        self.pages.html[path] = INBOX.format(broker=broker or self.the_broker.url, user=user, lang=lang, dir=direction, title="Bell")
        tab = self.open_tab(path)
        eventually(lambda: self.browser.run("return !!document.querySelector('tidings-inbox')?.shadowRoot"), 20, "the element")
        return tab

    def count(self):
        return self.browser.run(ROOT + "const x = root.querySelector('[part=count]'); return x.hidden ? 0 : Number(x.textContent)")

    def titles(self):
        return self.browser.run(ROOT + "return [...root.querySelectorAll('li [part=title]')].map((x) => x.textContent)")

    def ring(self):
        """Presses the bell."""
        self.browser.run(ROOT + "root.querySelector('[part~=bell]').click()")

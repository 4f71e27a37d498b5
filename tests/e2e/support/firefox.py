"""Headless Firefox, driven through Marionette, the protocol that it speaks by itself. The same calls as `webdriver.Browser`."""

import atexit
import base64
import itertools
import json
import os
import shutil
import socket
import subprocess

from .broker import free_port, temporary_folder
from .waiting import eventually

# Nothing here may ask the internet.
SETTINGS = {
    "app.normandy.enabled": False, "app.update.disabledForTesting": True, "browser.region.network.url": "", "browser.safebrowsing.downloads.enabled": False,
    "browser.safebrowsing.malware.enabled": False, "browser.safebrowsing.phishing.enabled": False, "browser.shell.checkDefaultBrowser": False,
    "browser.startup.page": 0, "datareporting.policy.dataSubmissionEnabled": False, "extensions.update.enabled": False,
    "network.captive-portal-service.enabled": False, "network.connectivity-service.enabled": False, "network.proxy.type": 0,
    "services.settings.server": "data:,#remote-settings-dummy/v1", "toolkit.telemetry.server": "",
}


class Firefox:
    def __init__(self):
        self.folder = temporary_folder()
        port = free_port()
        with open(os.path.join(self.folder, "user.js"), "w") as file:
            for name, value in {**SETTINGS, "marionette.port": port}.items():
                file.write(f"user_pref({json.dumps(name)}, {json.dumps(value)});\n")
        with open(os.path.join(self.folder, "log"), "wb") as log:
            self.process = subprocess.Popen([self.program(), "--headless", "--marionette", "--no-remote", "--profile", self.folder],
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={**os.environ, "HOME": self.folder})
        self.link = None
        atexit.register(self.close)  # also if the run breaks off
        self.numbers = itertools.count(1)
        try:
            self.link = eventually(lambda: self._connect(port), 60, "Firefox")
            self._receive()  # it says who it is
            self.version = self._call("WebDriver:NewSession", capabilities={})["capabilities"]["browserVersion"]
        except BaseException:
            self.close()
            raise

    @staticmethod
    def program():
        """None: this system has none that a test can start."""
        return shutil.which("firefox-esr")

    def _connect(self, port):
        try:
            return socket.create_connection(("127.0.0.1", port), timeout=60)
        except OSError:
            return None

    def _receive(self):
        """A message is its length, a colon and JSON."""
        length = b""
        while not length.endswith(b":"):
            length += self._read(1)
        return json.loads(self._read(int(length[:-1])))

    def _read(self, size):
        data = b""
        while len(data) < size:
            piece = self.link.recv(size - len(data))
            if not piece:
                raise AssertionError("Firefox ended")
            data += piece
        return data

    def _call(self, command, **parameters):
        message = json.dumps([0, next(self.numbers), command, parameters]).encode()
        self.link.sendall(b"%d:%s" % (len(message), message))
        _, _, problem, value = self._receive()
        if problem:
            raise AssertionError(f"{command}: {problem['error']}: {problem['message']}")
        return value

    def open(self, url):
        self._call("WebDriver:Navigate", url=url)

    def run(self, script):
        return self._call("WebDriver:ExecuteScript", script=script, args=[])["value"]

    def new_tab(self):
        handle = self._call("WebDriver:NewWindow", type="tab")["handle"]
        self.go_to(handle)
        return handle

    def tab(self):
        return self._call("WebDriver:GetWindowHandle")["value"]

    def go_to(self, handle):
        self._call("WebDriver:SwitchToWindow", handle=handle)

    def close_tab(self):
        self._call("WebDriver:CloseWindow")

    def screenshot(self, path):
        with open(path, "wb") as file:
            file.write(base64.b64decode(self._call("WebDriver:TakeScreenshot", full=False)["value"]))

    def close(self):
        if self.link:
            self.link.close()
        self.process.terminate()
        self.process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)

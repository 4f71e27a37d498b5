"""Identity providers: a real one, and a server that gives any keys in any way."""

import base64
import hashlib
import http.cookiejar
import http.server
import json
import re
import secrets
import ssl
import subprocess
import threading
import time
import urllib.error
import urllib.parse
import urllib.request

from . import outside_clients
from .broker import environment, free_port
from .waiting import eventually

AUDIENCE = "https://events.example.com"  # as in provider.js


class KeyServer:
    """Answers every request as `answer` says. With a certificate it speaks TLS."""

    def __init__(self, test, *keys, certificate=None, host="127.0.0.1", port=0):
        self.asked = []  # when
        self.delay = 0
        self.publish(*keys)
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                outer.asked.append(time.monotonic())
                status, fields, body = outer.answer
                outer.leave.wait(outer.delay)
                self.send_response(status)
                for name, value in {"Content-Length": str(len(body)), **fields}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        class Server(http.server.ThreadingHTTPServer):
            daemon_threads = True

            def handle_error(self, *_):
                pass  # who hangs up is expected to

        self.leave = threading.Event()
        self.server = Server((host, port), Handler)
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*certificate)
            self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        self.port = self.server.server_address[1]
        self.url = f"http{'s' if certificate else ''}://{host}:{self.port}/keys"
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        test.addCleanup(self.close)

    def publish(self, *keys):
        """Gives these keys, each as (name, key)."""
        self.answer = (200, {}, json.dumps({"keys": [key.jwk(kid=name) for name, key in keys]}).encode())

    def close(self):
        self.leave.set()
        self.server.shutdown()
        self.server.server_close()


class Provider:
    """A provider from npm, where people and programs sign in as they do elsewhere."""

    def __init__(self, test, folder):
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.keys = f"{folder}/provider-keys.json"
        self.log_path = f"{folder}/provider.log"
        test.addCleanup(self.stop)
        self.start()

    def start(self):
        with open(self.log_path, "ab") as log:
            self.process = subprocess.Popen([str(x) for x in outside_clients.provider_command(self.port, self.keys)], stdin=subprocess.PIPE,
                                            stdout=subprocess.PIPE, stderr=log, env=environment(), text=True)
        self.key = self._read_key()
        eventually(self.is_there, 60, self.log)

    def is_there(self):
        try:
            return urllib.request.urlopen(f"{self.url}/jwks", timeout=5).status == 200
        except OSError:
            return False

    def stop(self):
        self.process.kill()
        self.process.wait()
        self.process.stdin.close()
        self.process.stdout.close()

    def log(self):
        with open(self.log_path, errors="replace") as file:
            return file.read()[-3000:]

    def rotate(self):
        """From now on it signs with a new key."""
        self.process.stdin.write("\n")
        self.process.stdin.flush()
        self.key = self._read_key()

    def _read_key(self):
        """The id of the key that it signs with. It says other things, too."""
        for line in self.process.stdout:
            if found := re.match(r"signs with (\S+)", line):
                return found[1]
        raise AssertionError(f"the provider has ended: {self.log()}")

    def _token(self, **form):
        asked = urllib.request.Request(f"{self.url}/token", urllib.parse.urlencode({"resource": AUDIENCE, **form}).encode())
        with urllib.request.urlopen(asked, timeout=20) as answer:
            return json.load(answer)["access_token"]

    def token_of_program(self, scope="news:write"):
        return self._token(grant_type="client_credentials", client_id="program", client_secret="a secret of the program", scope=scope)

    def token_of(self, user, scope="news:read"):
        """Signs in as a person does, page by page."""
        browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))
        verifier = secrets.token_urlsafe(48)
        back = f"{self.url}/signed-in"
        challenge = base64.urlsafe_b64encode(hashlib.sha256(verifier.encode()).digest()).rstrip(b"=").decode()
        page = browser.open(f"{self.url}/auth?" + urllib.parse.urlencode({
            "client_id": "page", "response_type": "code", "redirect_uri": back, "scope": f"openid {scope}", "resource": AUDIENCE,
            "code_challenge": challenge, "code_challenge_method": "S256"}), timeout=20)
        for _ in ("who it is", "what the page may"):
            text = page.read().decode()
            form = {"prompt": re.search(r'name="prompt" value="(\w+)"', text)[1], "login": user, "password": "any"}
            action = urllib.parse.urljoin(page.url, re.search(r'<form[^>]* action="([^"]+)"', text)[1])
            try:
                page = browser.open(action, urllib.parse.urlencode(form).encode(), timeout=20)
            except urllib.error.HTTPError as end:  # nothing is there but the code in its address
                code = urllib.parse.parse_qs(urllib.parse.urlparse(end.url).query)["code"][0]
        return self._token(grant_type="authorization_code", client_id="page", code=code, redirect_uri=back, code_verifier=verifier)

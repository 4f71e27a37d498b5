"""Where the broker is found: addresses, sockets of the file system, one that it is started with."""

import json
import os
import socket
import stat
import subprocess
import sys

from support.broker import environment, free_port, run_tidings, temporary_folder
from support.case import OwnBrokerTest
from support.wire import Connection

# A service manager: opens the socket, and becomes the broker.
HAND_OVER = """
import os, socket, sys
opened = socket.create_server(("127.0.0.1", int(sys.argv[1])))
os.dup2(opened.fileno(), 3)
os.set_inheritable(3, True)
os.environ.update(LISTEN_PID=str(os.getpid()), LISTEN_FDS="1")
os.execv(sys.argv[2], sys.argv[2:])
"""


class Listening(OwnBrokerTest):
    def curl(self, path, *arguments):
        """By the socket of this name: status, body."""
        done = subprocess.run(["curl", "-sS", "-w", "\\n%{http_code}", "--unix-socket", path, *arguments], capture_output=True, check=True,
                              text=True, timeout=30, env=environment())
        text, _, status = done.stdout.rpartition("\n")
        return int(status), text

    def test_several_addresses_and_a_socket(self):
        path, port = os.path.join(temporary_folder(), "http.sock"), free_port()
        broker = self.broker(options={"server.listen-also": f"127.0.0.1:{port},{path}"})
        stream = broker.stream("/topics/t")
        stream.ready()
        with Connection(("127.0.0.1", port)) as link:
            self.assertEqual(link.request("POST", "/topics/t", body="by another port").status, 201)
        self.assertEqual(self.curl(path, "-d", "by a socket", "http://x/topics/t")[0], 201)
        self.assertEqual([x.data for x in stream.events(2)], ["by another port", "by a socket"])
        subprocess.run(["curl", "-sSN", "--max-time", "1", "--unix-socket", path, "http://x/topics/t"], capture_output=True, check=False)
        # It is there again after a crash, and gone after a stop.
        broker.kill()
        self.assertTrue(stat.S_ISSOCK(os.stat(path).st_mode))
        broker.start()
        self.assertEqual(self.curl(path, "http://x/healthz")[0], 200)
        self.assertEqual(broker.stop(), 0)
        self.assertFalse(os.path.exists(path))

    def test_a_file_or_a_socket_in_use_is_left_alone(self):
        path = os.path.join(temporary_folder(), "taken")
        with socket.socket(socket.AF_UNIX) as other:
            other.bind(path)
            other.listen()
            for what in ("socket", "file"):
                with self.subTest(what):
                    broker = self.broker(options={"server.listen-also": path}, start=False).start(wait=False)
                    self.assertEqual(broker.wait_exit(), 1)
                    self.assertIn(f"server.listen-also: cannot listen on {path}", broker.log())
                    self.assertTrue(os.path.exists(path))
                os.unlink(path)
                with open(path, "w"):
                    pass

    def test_a_proxy_on_the_same_machine_may_use_a_socket(self):
        """It counts as 127.0.0.1, also for trust."""
        path = os.path.join(temporary_folder(), "http.sock")
        broker = self.broker(options={"server.listen-also": path, "auth.proxies": "127.0.0.1", "auth.proxy-publish": "**"})
        self.assertEqual(self.curl(path, "-H", "X-User-Id: 42", "-d", "x", "http://x/topics/t")[0], 201)
        self.assertEqual(self.curl(path, "-d", "x", "http://x/topics/t")[0], 401)
        self.assertTrue(broker.running)

    def test_operators_have_an_address_of_their_own(self):
        path = os.path.join(temporary_folder(), "operators.sock")
        broker = self.broker(options={"server.operators-listen": path})
        for route in ("/metrics", "/stats", "/connections", "/topics", "/cluster", "/revocations"):
            with self.subTest(route):
                self.assertEqual(broker.get(route).status, 404)
                self.assertEqual(self.curl(path, f"http://x{route}")[0], 404 if route == "/cluster" else 200)
        self.assertEqual(broker.post("/topics/t", "x").status, 201)
        self.assertEqual(json.loads(self.curl(path, "http://x/topics")[1])["topics"][0]["topic"], "t")

    def test_a_socket_that_it_is_started_with(self):
        port = free_port()
        broker = self.broker(port=port, prefix=[sys.executable, "-c", HAND_OVER, str(port)])
        self.assertEqual(broker.post("/topics/t", "x").status, 201)
        self.assertIn(f"127.0.0.1:{port}", broker.log())

    def test_mistakes_are_named(self):
        for setting, value, says in (("server.listen-also", "nowhere", "is not HOST:PORT"), ("server.listen-also", "/" + "x" * 200, "at most 107 bytes"),
                                     ("server.operators-listen", "0.0.0.0:1", "can be reached by other machines")):
            with self.subTest(value):
                done = run_tidings("check-config", "--set", f"{setting}={value}")
                self.assertEqual(done.returncode, 2)
                self.assertIn(f"{setting}: " if "HOST" in says else setting, done.stderr)
                self.assertIn(says, done.stderr)

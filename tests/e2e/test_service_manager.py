"""What the broker tells the service manager that started it, such as systemd: sd_notify(3)."""

import os
import signal
import socket
import threading
import time

from support import settings
from support.broker import temporary_folder
from support.case import OwnBrokerTest
from support.disk import hanging_syncs
from support.waiting import eventually


class ServiceManager(OwnBrokerTest):
    def setUp(self):
        super().setUp()
        self.address = os.path.join(temporary_folder(), "notify")
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.addCleanup(self.socket.close)

    def managed(self, **environment):
        self.socket.bind(self.address.replace("@", "\0", 1))
        self.socket.settimeout(settings.seconds(20))
        return self.broker(config="", env={"NOTIFY_SOCKET": self.address, **environment}, start=False).start(wait=False)

    def hear(self):
        return dict(line.split("=", 1) for line in self.socket.recv(4096).decode().splitlines())

    def hears_nothing(self, seconds):
        """Of what has not been sent yet."""
        self.socket.setblocking(False)
        try:
            while self.socket.recv(4096):
                pass
        except BlockingIOError:
            pass
        self.socket.settimeout(seconds)
        try:
            return not self.socket.recv(4096)
        except TimeoutError:
            return True
        finally:
            self.socket.settimeout(settings.seconds(20))

    def test_hears_of_readiness_reloads_and_the_stop(self):
        broker = self.managed()
        self.assertEqual(self.hear(), {"READY": "1", "STATUS": f"listening on {broker.url}"})
        self.assertTrue(broker.is_ready(), "as soon as it says so")
        for text, state in (("[topics]\nttl = '1d'\n", f"listening on {broker.url}"),
                            ("[topics]\nttl = 'long'\n", f"listening on {broker.url}, the last reload was refused")):
            broker.write_config(text)
            broker.signal(signal.SIGHUP)
            begun = self.hear()
            self.assertEqual(begun["RELOADING"], "1")
            self.assertLess(abs(int(begun["MONOTONIC_USEC"]) / 1e6 - time.monotonic()), settings.seconds(20))
            self.assertEqual(self.hear(), {"READY": "1", "STATUS": state})
        broker.signal(signal.SIGTERM)
        self.assertEqual(self.hear()["STOPPING"], "1")
        self.assertEqual(broker.wait_exit(), 0)

    def test_is_found_at_an_address_without_a_file(self):
        self.address = f"@tidings-e2e-{os.getpid()}"
        self.managed()
        self.assertEqual(self.hear()["READY"], "1")

    def test_that_cannot_be_told_stops_nobody(self):
        broker = self.broker(env={"NOTIFY_SOCKET": self.address})
        self.assertIn("the service manager cannot be told", broker.log())
        self.assertEqual(broker.stop(), 0)

    def test_watchdog_of_another_process_is_left_alone(self):
        self.managed(WATCHDOG_USEC="100000", WATCHDOG_PID="1")
        self.assertEqual(self.hear()["READY"], "1")
        self.assertTrue(self.hears_nothing(0.5))

    def test_watchdog_is_fed_only_while_events_can_be_stored(self):
        broker = self.managed(WATCHDOG_USEC="200000")
        self.assertEqual(self.hear()["READY"], "1")
        for _ in range(5):
            self.assertEqual(self.hear(), {"WATCHDOG": "1"})
        publisher = threading.Thread(target=broker.post, args=("/topics/t", "x"), daemon=True)
        with hanging_syncs(broker):
            publisher.start()
            eventually(lambda: self.hears_nothing(1), 20, "no word from a broker that hangs")
            self.assertEqual(broker.get("/healthz").status, 200)
        self.assertEqual(self.hear(), {"WATCHDOG": "1"})
        publisher.join(20)
        self.assertEqual(broker.stop(), 0)

"""Clients of HTTP/2 that mean harm."""

import json
import subprocess
import sys
import threading
import time

from support import settings
from support.case import OwnBrokerTest, fault
from support.crowd import Crowd, Member
from support.http2_floods import __file__ as floods


class Reader(Member):
    def deliver(self, item):
        self.received.append(time.monotonic() - float(item.data))


class Floods(OwnBrokerTest):
    @fault("H22")
    def test_h22_floods_over_http2(self):
        """In each round the same without floods and with them: what others get then is compared."""
        seconds, rate = settings.pick(20, 2), 100
        count = seconds * rate
        broker = self.broker(options={"topics.level": "written"})
        crowd = Crowd(self, broker.address)
        crowd.kind = Reader
        crowd.add(20, "/topics/ticks")
        crowd.connect()
        crowd.until(crowd.placed, 20, "the streams are open")
        delays, sent, memory = {False: [], True: []}, {}, [broker.memory()]
        for _ in self.rounds(2, 1):
            for is_flooded in (False, True):
                attack = None
                if is_flooded:
                    attack = subprocess.Popen([sys.executable, floods, str(broker.port), str(seconds), "2000"], stdout=subprocess.PIPE, text=True)
                    self.addCleanup(attack.kill)
                for member in crowd.members:
                    member.received.clear()
                publisher = threading.Thread(target=self.publish, args=(broker, count, rate))
                publisher.start()
                crowd.until(lambda: all(len(x.received) == count for x in crowd.members), settings.seconds(seconds + 20), "everybody has everything")
                publisher.join()
                delays[is_flooded] += [x for member in crowd.members for x in member.received]
                memory.append(broker.memory())
                if attack:
                    for kind, shots in json.loads(attack.communicate()[0]).items():
                        sent[kind] = sent.get(kind, 0) + shots
        self.assertTrue(sent and all(sent.values()), sent)
        self.assertLess(max(memory) - memory[0], settings.memory(64 << 20))
        calm, flooded = (sorted(delays[x])[int(len(delays[x]) * 0.99)] * 1000 for x in (False, True))
        self.note(f"{sum(sent.values())} hostile frames: p99 of others {flooded:.2f} ms, without {calm:.2f} ms, "
                  f"memory at most {(max(memory) - memory[0]) / 2**20:.1f} MiB more")

    @staticmethod
    def publish(broker, count, rate):
        begin = time.monotonic()
        with broker.connect() as link:
            for number in range(count):
                time.sleep(max(0.0, begin + number / rate - time.monotonic()))
                link.request("POST", "/topics/ticks", body=str(time.monotonic()))

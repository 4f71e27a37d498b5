"""Sign-in with the tokens of an identity provider: its keys change, it is away, and it gives something else than keys."""

import json
import threading
import time

from support import settings
from support.broker import run_tidings, temporary_folder
from support.case import OwnBrokerTest
from support.clock import Clock
from support.identity_provider import AUDIENCE, KeyServer, Provider
from support.tokens import Key, b64, bearer, claims, make_key, token
from support.waiting import eventually

RETRY = 0.3  # seconds
SETTINGS = f"""[auth]
anonymous-subscribe = ["public"]
user-publish = ["chat"]
keys-retry-interval = "{int(RETRY * 1000)}ms"
"""


class ProviderTest(OwnBrokerTest):
    def settings(self, url, more="", interval="1h", **words):
        table = "".join(f"{k} = {json.dumps(v)}\n" for k, v in {"id": "provider", "url": url, **words}.items())
        return f'{SETTINGS}keys-interval = "{interval}"\n{more}\n[[auth.key]]\n{table}'

    def publishes(self, broker, text, topic="chat"):
        return broker.post(f"/topics/{topic}", "x", bearer(text)).status

    def key(self, name):
        return name, make_key("ES256", f"provider {name}")

    def signed(self, key, **more):
        name, pair = key
        return token(pair, claims(**more), kid=name)

    def failures(self, broker, headers):
        text = broker.get("/metrics", headers).text
        return int(text.split("\ntidings_auth_key_fetches_failed_total ")[1].split()[0])


class Keys(ProviderTest):
    def test_keys_come_from_a_url_each_for_its_own_algorithm(self):
        keys = {x: (x, make_key(x, "published")) for x in ("ES256", "RS256", "EdDSA")}
        server = KeyServer(self, *keys.values())
        broker = self.broker(config=self.settings(server.url, issuer="https://login.test"))
        for key in keys.values():
            self.assertEqual(self.publishes(broker, self.signed(key, iss="https://login.test")), 201, key[0])
            self.assertEqual(self.publishes(broker, self.signed(key, iss="https://other.test")), 401, key[0])
        # What is public signs nothing.
        public = keys["RS256"][1].public_pem.encode()
        for secret in (public, public.strip()):
            self.assertEqual(self.publishes(broker, self.signed(("RS256", Key("HS256", secret=secret)), iss="https://login.test")), 401)
        self.assertEqual(len(server.asked), 1, "one fetch is enough")

    def test_a_new_key_is_fetched_and_the_request_waits(self):
        old, new, newest = (self.key(x) for x in ("old", "new", "newest"))
        server = KeyServer(self, old)
        broker = self.broker(config=self.settings(server.url))
        stream = broker.stream("/topics/public", bearer(self.signed(old)))
        self.addCleanup(stream.close)
        stream.ready()
        for key, others in ((new, [old]), (newest, [old, new])):
            server.publish(key, *others)
            # In every way that a request comes: with a body, without, as a stream, with the token in its URL.
            text = self.signed(key, seconds=60)
            answers = []
            asks = [lambda: broker.post("/topics/chat", "x" * 50000, bearer(text)).status,
                    lambda: broker.post("/events", '{"topic":"chat","data":1}\n' * 2000, {**bearer(text), "Content-Type": "application/x-ndjson"}).status,
                    lambda: broker.get("/users/me/mailbox", {"Cookie": f"tidings={text}"}).status,
                    lambda: broker.stream(f"/topics/public?access_token={text}").head.status]
            threads = [threading.Thread(target=lambda ask=ask: answers.append(ask())) for ask in asks]
            for x in threads:
                x.start()
            for x in threads:
                x.join(30)
            self.assertEqual(sorted(answers), [200, 200, 200, 201])
        self.assertEqual(self.publishes(broker, self.signed(old)), 201)
        # A key that the provider takes back is good for nothing any more.
        server.publish(newest)
        broker.signal(1)
        self.assertEqual(stream.control("tidings.closing", 15)["reason"], "revoked")
        self.assertEqual(self.publishes(broker, self.signed(old)), 401)
        self.assertEqual(self.publishes(broker, self.signed(newest)), 201)

    def test_keys_that_nobody_has_lead_to_few_fetches(self):
        good = self.key("good")
        server = KeyServer(self, good)
        broker = self.broker(config=self.settings(server.url))
        begin = time.monotonic()
        statuses = []

        def forge(number):
            for i in range(5):
                statuses.append(self.publishes(broker, self.signed((f"none-{number}-{i}", good[1]))))

        threads = [threading.Thread(target=forge, args=(i,)) for i in range(20)]
        for x in threads:
            x.start()
        while any(x.is_alive() for x in threads):
            self.assertEqual(self.publishes(broker, self.signed(good)), 201)
        self.assertEqual(set(statuses), {401})
        self.assertLessEqual(len(server.asked), 3 + (time.monotonic() - begin) / RETRY)
        self.note(f"{len(statuses)} forged tokens, {len(server.asked)} fetches")

    def test_without_keys_it_starts_and_asks_to_come_back(self):
        key = self.key("only")
        server = KeyServer(self, key)
        server.answer = (500, {}, b"")
        admin = make_key("HS256", "admin")
        broker = self.broker(config=self.settings(server.url) + f'\n[[auth.key]]\nid = "own"\nalgorithm = "HS256"\nsecret = "{admin.secret.decode()}"\n')
        root = bearer(token(admin, claims("root", admin=True)))
        answer = broker.post("/topics/chat", "x", bearer(self.signed(key)))
        self.assert_problem(answer, 503, "keys_unavailable")
        self.assertGreater(int(answer.header("retry-after")), 0)
        self.assertEqual(broker.stream("/topics/public").head.status, 200, "nobody else is concerned")
        eventually(lambda: self.failures(broker, root) >= 3)
        self.assertEqual(broker.log().count("does not give its keys"), 1)
        server.publish(key)
        eventually(lambda: self.publishes(broker, self.signed(key)) == 201)
        self.assertEqual(self.publishes(broker, self.signed(self.key("other"))), 401)
        self.assertRegex(broker.get("/metrics", root).text, r"\ntidings_auth_keys_age_seconds [0-9]\n")

    def test_keys_are_renewed_and_kept_while_the_provider_is_away(self):
        first, second = self.key("first"), self.key("second")
        server = KeyServer(self, first)
        broker = self.broker(config=self.settings(server.url, interval="1s"))
        eventually(lambda: len(server.asked) >= 2, 10, "it is asked again by itself")
        server.close()
        eventually(lambda: "does not give its keys" in broker.log(), 10)
        for _ in range(20):
            self.assertEqual(self.publishes(broker, self.signed(first)), 201)
        self.assert_problem(broker.post("/topics/chat", "x", bearer(self.signed(second))), 503, "keys_unavailable")
        KeyServer(self, first, second, port=server.port)
        eventually(lambda: self.publishes(broker, self.signed(second)) == 201)
        self.assertEqual(self.publishes(broker, self.signed(first)), 201)

    def test_nobody_is_refused_while_keys_rotate_and_the_provider_is_away_for_an_hour(self):
        if settings.sanitizer:
            self.skipTest("libfaketime is called before a sanitizer is ready, and both wait for each other")
        clock = Clock()
        keys = [self.key(f"rotated {i}") for i in range(7)]
        server = KeyServer(self, keys[0])
        broker = self.broker(config=self.settings(server.url, interval="1s"), env=clock.env)
        in_use, answers, over = [keys[0]], [], threading.Event()

        def publish():
            made = {}
            while not over.is_set():
                for key in in_use[-2:]:  # who has signed in before a rotation goes on
                    now = int(clock.now()) // 60 * 60
                    if (key, now) not in made:
                        made[key, now] = self.signed(key, iat=now - 700, exp=now + 1300)
                    answers.append((self.publishes(broker, made[key, now]), key[0]))

        def go_on(key, times=20):
            """Until there are so many more answers to people with this key."""
            count = lambda: sum(x[1] == key[0] for x in list(answers))
            before = count()
            eventually(lambda: count() >= before + times, 60, key[0])

        threads = [threading.Thread(target=publish) for _ in range(4)]
        for x in threads:
            x.start()
        try:
            for i in range(1, 6):
                go_on(in_use[-1])
                server.publish(*keys[:i + 1])
                in_use.append(keys[i])
            go_on(keys[5])
            server.close()
            eventually(lambda: "does not give its keys" in broker.log(), 20)
            for minutes in range(10, 61, 10):
                clock.set(60 * minutes)
                clock.wait(broker)
                go_on(keys[5])
            KeyServer(self, *keys, port=server.port)
            in_use.append(keys[6])
            go_on(keys[6])
        finally:
            over.set()
            for x in threads:
                x.join(30)
        self.assertEqual({x[0] for x in answers}, {201})
        self.note(f"{len(answers)} publishes by people with {len(in_use)} keys, none refused")

    def test_a_provider_that_says_nothing_holds_up_nobody_else(self):
        key = self.key("slow")
        server = KeyServer(self, key)
        server.delay = 60
        broker = self.broker(config=self.settings(server.url, 'keys-timeout = "1s"'))
        late = []
        waiting = threading.Thread(target=lambda: late.append(self.publishes(broker, self.signed(key))))
        waiting.start()
        eventually(lambda: server.asked)
        others = 0
        while waiting.is_alive():
            self.assertEqual(broker.page("/topics/public")["events"], [])
            others += 1
        self.assertEqual(late, [503])
        self.assertGreater(others, 10)
        begin = time.monotonic()
        self.assertEqual(broker.stop(), 0)
        self.assertLess(time.monotonic() - begin, 5)


class WrongAnswers(ProviderTest):
    """None of these gives a key, and none does harm."""

    def check(self, server, says, **words):
        key = self.key("good")
        broker = self.broker(config=self.settings(server.url, **words))
        self.assertEqual(self.publishes(broker, self.signed(key)), 503)
        self.assertIn(says, broker.log())
        done = run_tidings("check-config", "--config", broker.config_path)
        self.assertEqual(done.returncode, 0, done)
        self.assertIn("warning", done.stderr)
        self.assertIn(says, done.stderr)

    def test_answers_that_are_no_keys(self):
        key = self.key("good")
        good = json.dumps({"keys": [key[1].jwk(kid="good")]}).encode()
        secret = json.dumps({"keys": [{"kty": "oct", "kid": "good", "k": b64("s" * 40)}]}).encode()
        for name, answer, says in (("404", (404, {}, good), "answers 404"), ("500", (500, {}, good), "answers 500"),
                                   ("empty", (200, {}, b""), "is not JSON"), ("a page", (200, {}, b"<html>"), "is not JSON"),
                                   ("no keys", (200, {}, b'{"keys":[]}'), "holds no key"), ("a secret", (200, {}, secret), "holds no key"),
                                   ("half of it", (200, {}, good[:-9]), "is not JSON"),
                                   ("less than it says", (200, {"Content-Length": "5000"}, good), "does not answer"),
                                   ("more than anybody needs", (200, {}, good[:-1] + b" " * (1 << 20) + b"}"), "more than 256KiB")):
            with self.subTest(name):
                server = KeyServer(self)
                server.answer = answer
                self.check(server, says)

    def test_it_goes_nowhere_else(self):
        elsewhere = KeyServer(self, self.key("good"))
        for status in (301, 302, 303, 307, 308):
            with self.subTest(status):
                server = KeyServer(self)
                server.answer = (status, {"Location": elsewhere.url}, b"")
                self.check(server, f"leads to {elsewhere.url}")
        self.assertEqual(elsewhere.asked, [])

    def test_certificates(self):
        key = self.key("good")
        mine, other = temporary_folder(), temporary_folder()
        certificate = self.certificate(mine)
        strange = self.certificate(other)
        server = KeyServer(self, key, certificate=certificate)
        self.check(server, "certificate")  # which nobody known has signed
        self.check(server, "certificate", authority=strange[0])
        self.check(KeyServer(self, key, certificate=certificate, host="127.0.0.2"), "certificate", authority=certificate[0])  # of another host
        broker = self.broker(config=self.settings(server.url, authority=certificate[0]))
        self.assertEqual(self.publishes(broker, self.signed(key)), 201)

    def test_check_config_says_what_it_found(self):
        server = KeyServer(self, self.key("a"), ("b", make_key("RS256", "published")))
        broker = self.broker(config=self.settings(server.url), start=False)
        done = run_tidings("check-config", "--config", broker.config_path)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertIn(f'[[auth.key]] "provider": {server.url} has a (ES256), b (RS256)\n', done.stdout)
        for key, status in ((self.key("a"), 0), (self.key("c"), 1)):
            done = run_tidings("token", "check", "--config", broker.config_path, self.signed(key))
            self.assertEqual(done.returncode, status, done)


class RealProvider(ProviderTest):
    """oidc-provider from npm, which people sign in to page by page."""

    needs_registry = True

    def setUp(self):
        super().setUp()
        self.provider = Provider(self, temporary_folder())
        roles = "".join(f'\n[[auth.role]]\nname = "news:{x}"\n{right} = ["news"]\n' for x, right in (("read", "subscribe"), ("write", "publish")))
        self.config = self.settings(f"{self.provider.url}/jwks", f'audience = "{AUDIENCE}"\n', "1s", issuer=self.provider.url) + roles

    def logs(self):
        return super().logs() + f"\n--- log of the provider\n{self.provider.log()}"

    def test_sign_in_publish_and_subscribe(self):
        broker = self.broker(config=self.config)
        reader, writer = self.provider.token_of("alice"), self.provider.token_of("bob", "news:write")
        stream = broker.stream("/topics/news", bearer(reader))
        self.addCleanup(stream.close)
        stream.ready()
        self.assertEqual([self.publishes(broker, x, "news") for x in (reader, writer)], [403, 201])
        self.assertEqual(stream.event().data, "x")
        self.assertEqual(broker.get("/users/alice/mailbox", bearer(reader)).status, 200, "the subject is the user")
        self.assertEqual(broker.get("/users/alice/mailbox", bearer(writer)).status, 403)

    def test_it_rotates_its_keys_under_load_and_nobody_is_refused(self):
        broker = self.broker(config=self.config)
        statuses, signed_by, over = [], set(), threading.Event()
        texts = [self.provider.token_of_program()]

        def sign_in():
            while not over.is_set():
                texts.append(self.provider.token_of_program())

        def publish():
            while not over.is_set():
                for text in texts[-3:]:  # those from before stay good
                    statuses.append(self.publishes(broker, text, "news"))
                    signed_by.add(text.split(".")[0])

        threads = [threading.Thread(target=x) for x in (sign_in, publish, publish, publish, publish)]
        for x in threads:
            x.start()
        try:
            for number in range(2, 8):
                self.provider.rotate()
                eventually(lambda: len(signed_by) >= number, 30, "tokens with the new key are in use")
        finally:
            over.set()
            for x in threads:
                x.join(30)
        self.assertEqual(set(statuses), {201})
        self.note(f"{len(statuses)} publishes with tokens of {len(signed_by)} keys, none refused")

    def test_it_is_away_for_a_while(self):
        broker = self.broker(config=self.config)
        text = self.provider.token_of("alice")
        stream = broker.stream("/topics/news", bearer(text))
        self.addCleanup(stream.close)
        stream.ready()
        writer = self.provider.token_of_program()
        self.assertEqual(self.publishes(broker, writer, "news"), 201)
        self.provider.stop()
        eventually(lambda: "does not give its keys" in broker.log(), 10)
        for _ in range(50):
            self.assertEqual(self.publishes(broker, writer, "news"), 201)
        self.assertEqual([stream.event().data for _ in range(51)], ["x"] * 51)
        self.provider.start()
        self.provider.rotate()
        self.assertEqual(self.publishes(broker, self.provider.token_of_program(), "news"), 201)
        self.assertEqual(self.publishes(broker, writer, "news"), 201)

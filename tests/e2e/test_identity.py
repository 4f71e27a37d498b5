"""Ways to sign in, and the attacks on them. From docs/security.md and the settings of [auth]."""

import hashlib
import json
import socket
import time

from support import settings, tokens
from support.broker import temporary_folder
from support.case import OwnBrokerTest, fault
from support.identity import (
    ALGORITHMS,
    API_KEYS,
    AUDIENCE,
    ISSUER,
    LEEWAY,
    PROXY,
    IdentityTest,
    api_key_table,
    good_claims,
    key_table,
)
from support.mailbox import JSON
from support.tokens import bearer, claims, header, make_key, signed, token
from support.waiting import eventually
from support.wire import Closed, Connection


class Tokens(IdentityTest):
    def test_good_ones_of_every_algorithm(self):
        for algorithm, key in self.keys.items():
            with self.subTest(algorithm):
                user = f"user of {algorithm}"
                self.seed(None, None, [user], title="hello")
                for text in (token(key, good_claims(user)), token(key, good_claims(user), kid=algorithm.lower()),
                             token(key, good_claims(user), typ="at+jwt"), token(key, good_claims(user), typ="jwt"),
                             token(key, good_claims(user, aud=["other", AUDIENCE])),
                             token(key, good_claims(user, jti="j", nbf=int(time.time()), extra={"a": [1]}))):
                    answer = self.shared.get("/users/me/mailbox", bearer(text))
                    self.assertEqual((answer.status, [x["title"] for x in answer.json["items"]]), (200, ["hello"]), answer)
                scheme = self.shared.get("/users/me/mailbox", {"Authorization": f"bearer {token(key, good_claims(user))}"})
                self.assertEqual(scheme.status, 200)
        self.seed(None, None, [4711], title="number")
        answer = self.shared.get("/users/4711/mailbox", bearer(token(self.keys["ES256"], good_claims(4711))))
        self.assertEqual((answer.status, len(answer.json["items"])), (200, 1), answer)

    @fault("A1")
    def test_a1_without_a_signature(self):
        count = self.assert_all_unknown((f"{x}: {name}", text) for x in ALGORITHMS for name, text in tokens.unsigned(self.keys[x], good_claims()))
        self.note(f"{count} tokens, all refused")

    @fault("A2")
    def test_a2_a_public_key_as_a_secret(self):
        count = 0
        for algorithm in ("EdDSA", "ES256", "RS256"):
            for name, text in tokens.confused(self.keys[algorithm], good_claims()):
                self.assert_unknown(text, name)
                for kid in [x.lower() for x in ALGORITHMS]:
                    forger = make_key("HS256", "forger")
                    self.assert_unknown(signed(forger, {"alg": "HS256", "typ": "JWT", "kid": kid}, good_claims()))
                    count += 1
                count += 1
        # One key's signature under the name of another algorithm, or of another key.
        for algorithm, key in self.keys.items():
            for other in ALGORITHMS:
                if other != algorithm:
                    self.assert_unknown(signed(key, {"alg": other, "typ": "JWT"}, good_claims()), f"{algorithm} as {other}")
                    self.assert_unknown(signed(key, {"alg": algorithm, "typ": "JWT", "kid": other.lower()}, good_claims()),
                                        f"{algorithm} with the kid of {other}")
                    self.assert_unknown(signed(key, {"alg": other, "typ": "JWT", "kid": other.lower()}, good_claims()))
                    count += 3
        self.note(f"{count} tokens, all refused")

    @fault("A3")
    def test_a3_ids_of_keys(self):
        count = 0
        for algorithm, forger in self.forgers.items():
            for name, text in tokens.strange_key_ids(forger, good_claims()):
                self.assert_unknown(text, f"{algorithm}: {name}")
                count += 1
            self.assert_unknown(signed(forger, header(forger, kid=algorithm.lower()), good_claims()), "the right kid, the wrong key")
        # With the right signature: what is no id at all.
        key = self.keys["EdDSA"]
        for kid in (0, -1, 1.5, True, None, [], ["eddsa"], {}, {"eddsa": 1}, "x" * 513, "y" * 5000):
            if kid is not None:
                self.assert_unknown(signed(key, {"alg": "EdDSA", "typ": "JWT", "kid": kid}, good_claims()), f"kid {str(kid)[:20]}")
        self.assert_unknown(signed(key, {"alg": "EdDSA", "typ": "JWT", "kid": None}, good_claims()), "kid null")
        huge = self.shared.get("/users/me/mailbox", bearer(signed(key, header(key, kid="z" * (1 << 20)), good_claims())))
        self.assertEqual(huge.status, 431, huge)
        self.note(f"{count} tokens, all refused")

    @fault("A4")
    def test_a4_keys_that_a_token_brings_along_are_ignored_and_nothing_is_fetched(self):
        with socket.socket() as trap:
            trap.bind(("127.0.0.1", 0))
            trap.listen(64)
            port = trap.getsockname()[1]
            urls = [f"http://127.0.0.1:{port}/keys.json", f"https://127.0.0.1:{port}/keys.json", f"http://localhost:{port}/k"]
            for algorithm in ALGORITHMS:
                forger, key = self.forgers[algorithm], self.keys[algorithm]
                brought = [{"jku": x} for x in urls] + [{"x5u": x} for x in urls]
                brought += [{"jwk": forger.jwk()}, {"jwk": forger.jwk(kid=algorithm.lower()), "kid": algorithm.lower()},
                            {"x5c": ["AAAA"]}, {"x5t": "AAAA"}, {"kid": urls[0]}, {"jwks": {"keys": [forger.jwk()]}}]
                for more in brought:
                    self.assert_unknown(signed(forger, header(forger, **more), good_claims()), f"{algorithm} {list(more)}")
                    # Ignored: it does not make a good token a bad one.
                    if "kid" not in more:
                        answer = self.shared.get("/users/me/mailbox", bearer(signed(key, header(key, **more), good_claims())))
                        self.assertEqual(answer.status, 200, (list(more), answer))
            trap.settimeout(0.5)
            with self.assertRaises(TimeoutError, msg="the broker fetched a key that a token named"):
                trap.accept()

    @fault("A5", "T5")
    def test_a5_times(self):
        for algorithm in ("EdDSA", "HS256"):
            key = self.keys[algorithm]
            count = 0
            for name, text in tokens.wrong_times(key, leeway=LEEWAY):
                head, body, _ = text.split(".")
                payload = tokens.unb64(body).decode()
                full = payload[:-1] + f',"iss":{json.dumps(ISSUER)},"aud":{json.dumps(AUDIENCE)}}}'
                self.assert_unknown(signed(key, header(key), full), name)
                count += 1
            now = int(time.time())
            for name, times in {"fractions": {"exp": now + 60.5, "iat": now - 0.25}, "no iat": {"iat": None},
                                "exponents": {"exp": float(now + 60), "iat": float(now)}, "just begun": {"nbf": now},
                                "a day": {"exp": now + 86400, "iat": now}}.items():
                with self.subTest(f"{algorithm} {name}"):
                    answer = self.shared.get("/users/me/mailbox", bearer(token(key, {k: v for k, v in good_claims(**times).items() if v is not None})))
                    self.assertEqual(answer.status, 200, answer)
            for name, times in {"a day and a bit": {"exp": now + 86400 + 60, "iat": now}, "two days, no iat": {"exp": now + 2 * 86400, "iat": None}}.items():
                body = {k: v for k, v in {**good_claims(), **times}.items() if v is not None}
                self.assert_unknown(token(key, body), name)
        self.note(f"{count} tokens per algorithm, all refused")

    @fault("A5", "T5")
    def test_a5_a_token_is_good_until_its_end_and_not_longer(self):
        text = self.token(seconds=2)
        end = time.time() + 2 + LEEWAY
        self.assertEqual(self.shared.get("/users/me/mailbox", bearer(text)).status, 200)
        # Also one that the broker remembers to be good.
        eventually(lambda: self.shared.get("/users/me/mailbox", bearer(text)).status == 401, 10)
        self.assertGreater(time.time(), end - LEEWAY - 1)
        self.assertLess(time.time(), end + 1.5)

    @fault("A6")
    def test_a6_made_for_somebody_else(self):
        key = self.keys["ES256"]
        for name, change in {"aud of another": {"aud": "other"}, "no aud": {"aud": None}, "an empty list": {"aud": []}, "aud in part": {"aud": AUDIENCE + "."},
                             "aud in capitals": {"aud": AUDIENCE.upper()}, "aud a number": {"aud": 1}, "aud null": {"aud": [None]},
                             "aud nested": {"aud": [[AUDIENCE]]}, "aud as a pattern": {"aud": "*"}, "others": {"aud": ["a", "b"]},
                             "iss of another": {"iss": "https://evil.test"}, "no iss": {"iss": None}, "iss with a slash": {"iss": ISSUER + "/"},
                             "iss a list": {"iss": [ISSUER]}, "iss empty": {"iss": ""}, "iss a number": {"iss": 1}}.items():
            self.assert_unknown(token(key, {k: v for k, v in {**good_claims(), **change}.items() if v is not None}), name)
        for name, text in tokens.wrong_types(key, good_claims()):
            self.assert_unknown(text, name)
        untyped = signed(key, header(key, typ=None), good_claims())
        self.assertEqual(self.shared.get("/users/me/mailbox", bearer(untyped)).status, 200, "many issuers name no type")
        for sub in ("me", "", "a*", "a,b", "x" * 129, 1.5, True, None, ["alice"], {"id": 1}, "a\nb", "a\0b"):
            self.assert_unknown(token(key, {**good_claims(), "sub": sub}), f"sub {sub!r}")
        for rights in ([], "admin", True, {"admin": "true"}, {"admin": 1}, {"publish": "**"}, {"publish": [1]}, {"subscribe": {"a": 1}},
                       {"subscribe": ["a**"]}, {"subscribe": [""]}, {"publish": [None]}, {"Admin": True}, {"publishes": ["a"]}):
            self.assert_unknown(token(key, {**good_claims(), "tidings": rights}), f"rights {rights!r}")

    @fault("A7")
    def test_a7_signatures(self):
        count = 0
        for algorithm, key in self.keys.items():
            good = token(key, good_claims())
            self.assertEqual(self.shared.get("/users/me/mailbox", bearer(good)).status, 200)
            for name, text in tokens.bad_signatures(key, good):
                self.assert_unknown(text, f"{algorithm}: {name}")
                count += 1
            # The good signature of another token.
            other = token(key, good_claims("bob"))
            self.assert_unknown(good.rsplit(".", 1)[0] + "." + other.rsplit(".", 1)[1], "somebody else's signature")
        self.note(f"{count} tokens, all refused")

    @fault("A8")
    def test_a8_malformed(self):
        count = self.assert_all_unknown((f"{x}: {name}", text) for x in ("EdDSA", "HS256")
                                        for name, text in tokens.malformed(self.keys[x], good_claims()))
        self.note(f"{count} tokens, all refused")

    @fault("A8")
    def test_a8_fields_that_hold_no_token(self):
        for field in ("Bearer", "Bearer ", "", "Basic YWxpY2U6eA==", "Token " + self.token(), self.token(), "Bearer" + self.token(),
                      f"Bearer {self.token()} {self.token()}", f"Bearer {self.token()}, Bearer {self.token()}", "Digest x", "Negotiate"):
            with self.subTest(field[:20]):
                answer = self.shared.get("/users/me/mailbox", {"Authorization": field})
                self.assertEqual(answer.status, 401, answer)
        with self.shared.connect() as link:
            text = self.token()
            link.send(f"GET /users/me/mailbox HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {text}\r\nAuthorization: Bearer {text}\r\n\r\n".encode())
            self.assertIn(link.read_head().status, (400, 401))

    def test_a_refusal_tells_nothing_of_the_token(self):
        text = self.token(algorithm="HS256")[:-2] + "xx"
        answer = self.shared.get("/users/me/mailbox", bearer(text))
        self.assertEqual(answer.status, 401)
        for piece in text.split("."):
            self.assertNotIn(piece, answer.text)
        self.assertNotIn(self.keys["HS256"].secret.decode(), answer.text)
        self.assertEqual(answer.header("content-type"), "application/problem+json")

    @fault("A9")
    def test_a9_a_huge_token(self):
        for size in (1 << 20, 64 << 10, 15000, 8193):
            for body in ("x" * size, self.token(jti=None, pad="y" * size)):
                with self.shared.connect() as link:
                    try:
                        link.send_request("GET", "/users/me/mailbox", bearer(body))
                    except ConnectionError:
                        pass  # it does not want to hear the rest
                    answer = link.read_response()
                    self.assertIn((answer.status, answer.json["code"]), ((431, "header_too_large"), (401, "unauthorized")))
        cookie = self.shared.get("/users/me/mailbox", {"Cookie": "tidings=" + "x" * 15000})
        self.assertEqual(cookie.status, 401, cookie)
        long = self.shared.get("/topics/news?access_token=" + "x" * 15000)
        self.assertIn(long.status, (401, 414))

    @fault("A11")
    def test_a11_a_token_in_the_url_opens_streams(self):
        text = self.token(seconds=240, subscribe=[self.topic], publish=[self.topic])
        query = f"access_token={text}"
        stream = self.opened(f"/topics/{self.topic}?{query}")
        stream.ready()
        own = self.opened(f"/users/me/stream?{query}")
        own.ready()
        events = self.opened(f"/events?topics={self.topic}&{query}")
        self.assertEqual(set(events.ready()["topics"]), {self.topic, "user:alice", "everyone"})
        with self.shared.connect() as link:
            link.send_request("GET", f"/topics/{self.topic}?{query}", {"Accept": "application/x-ndjson"})
            self.assertEqual(link.read_head().status, 200)
        self.seed(self.topic, "heard")
        self.seed(None, None, ["alice"], title="x")
        self.assertEqual((stream.event().data, events.event().data), ("heard", "heard"))
        self.assertEqual(json.loads(own.event().data)["title"], "x")
        # Not a long-lived one, and a bad one is not passed over, also not where nobody would do.
        long = self.token(seconds=3600, subscribe=["**"])
        self.assertEqual(self.shared.get("/users/me/mailbox", bearer(long)).status, 200)
        for bad in (long, text[:-2], "", "x", API_KEYS["ops"], text + "&" + query):
            with self.subTest(bad[:10]):
                self.assertEqual(self.stream_for(f"/topics/news?access_token={bad}").head.status, 401)

    @fault("A11")
    def test_a11_a_token_in_the_url_opens_nothing_else(self):
        text = self.token(seconds=240, subscribe=[self.topic], publish=[self.topic])
        admin = self.token("boss", seconds=240, admin=True, publish=["**"], subscribe=["**"])
        opened = []
        for method, path, headers, body in (
                ("POST", f"/topics/{self.topic}", {}, "x"), ("POST", "/events", JSON, json.dumps({"topic": self.topic, "data": 1})),
                ("POST", "/users/me/mailbox/clear", {}, ""), ("POST", "/users/me/mailbox", JSON, '{"title":"x"}'),
                ("DELETE", "/connections/0000000000000000", {}, None), ("GET", "/users/me/mailbox", {}, None),
                ("GET", f"/topics/{self.topic}", {"Accept": "application/json"}, None), ("GET", "/stats", {}, None), ("GET", "/metrics", {}, None),
                ("GET", "/connections", {}, None), ("GET", "/topics", {}, None)):
            # The same path answers the same whatever the client says that it would like to have.
            accepts = ({}, {"Accept": "application/json"}, {"Accept": "*/*"}, {"Accept": "text/event-stream"}) if method == "GET" and not headers else ({},)
            for accept in accepts:
                for who in (text, admin):
                    status, problem = self.status(f"{path}?access_token={who}", {**headers, **accept}, method, body)
                    if (status, (problem or {}).get("code")) != (401, "unauthorized"):
                        opened.append((method, path, accept.get("Accept"), "administrator" if who == admin else "user", status))
        self.assertEqual(opened, [])

    @fault("A11")
    def test_a11_no_token_is_ever_logged(self):
        texts = [self.token(seconds=240, subscribe=[self.topic], algorithm=x) for x in ALGORITHMS]
        admin, long = self.token("boss", seconds=240, admin=True), self.token(seconds=3600)
        bad = texts[0][:-3] + "AAA"
        for text in texts + [admin, long, bad]:
            for target in (f"/topics/{self.topic}", "/users/me/stream", "/nowhere", "/topics/a**", f"/topics/{self.topic}?since=never", "/%zz", "/stats",
                           "/users/bob/mailbox", f"/events?topics={self.topic}"):
                joint = "&" if "?" in target else "?"
                self.status(f"{target}{joint}access_token={text}", {"Accept": "text/event-stream"})
                self.status(target, {**bearer(text), "Accept": "text/event-stream"})
                self.status(target, {"Cookie": f"tidings={text}"}, "POST", "x")
                self.status(target, {"X-API-Key": text, "Accept": "application/json"})
            # Also where requests end badly.
            for line in (f"GET /topics/x?access_token={text} HTTP/9.9", f"GET  /x?access_token={text} HTTP/1.1", f"{text} /x HTTP/1.1",
                         f"GET /x HTTP/1.1\r\nAuthorization: Bearer {text}"):
                with self.shared.connect() as link:
                    link.send(f"{line}\r\n\r\n".encode())
                    try:
                        link.read_head()
                    except (Closed, OSError):
                        pass
        for key in API_KEYS.values():
            self.shared.get("/stats", {"X-API-Key": key})
            self.shared.get("/stats", {"X-API-Key": key + "x"})
        listed = self.shared.get("/connections", self.ops).text
        log = self.shared.log()
        self.assertIn("stream", log, "it was to log all that it can")
        for text in texts + [admin, long, bad]:
            head, body, signature = text.split(".")
            # Not the header: it says nothing. Of the rest not even a piece.
            for piece in (text, f"{head}.", body, body[:20], body[-20:], signature, signature[:20], signature[-20:]):
                self.assertNotIn(piece, log, "a piece of a token is in the log")
                self.assertNotIn(piece, listed)
        for word in ("access_token", self.keys["HS256"].secret.decode(), *API_KEYS.values()):
            self.assertNotIn(word, log)
            self.assertNotIn(word, listed)
        self.note(f"{len(log.splitlines())} lines of log at the level trace, no piece of {len(texts) + 3} tokens in them")

    def test_what_is_offered_has_to_be_right_and_to_agree(self):
        alice, bob = self.token("alice"), self.token("bob")
        bad = alice[:-2]
        cases = [({**bearer(alice), "Cookie": f"tidings={bob}"}, 401), ({**bearer(alice), "Cookie": f"tidings={alice}"}, 200),
                 ({**bearer(alice), "Cookie": f"tidings={bad}"}, 401), ({**bearer(bad), "Cookie": f"tidings={alice}"}, 401),
                 ({**bearer(bad), **self.ops}, 401), ({**bearer(alice), "X-API-Key": "wrong"}, 401), ({**bearer(alice), **self.ops}, 200),
                 ({**bearer(alice), "Cookie": "other=1; tidings2=x"}, 200), ({**bearer(alice), "X-User-Id": "bob"}, 200),
                 ({"Cookie": f"tidings={alice}; tidings={alice}"}, 401), ({"Cookie": f"tidings={alice}; tidings={bob}"}, 401)]
        for headers, status in cases:
            with self.subTest({k: v[:30] for k, v in headers.items()}):
                answer = self.shared.get("/users/alice/mailbox", headers)
                self.assertEqual(answer.status, status, answer)
        self.assert_problem(self.shared.get("/users/alice/mailbox?user=bob", bearer(alice)), 400, "invalid_parameter")


class Flood(OwnBrokerTest):
    @fault("A9")
    def test_a9_many_tokens_keep_memory_bounded(self):
        folder = temporary_folder()
        key, forger = make_key("HS256", "broker"), make_key("HS256", "forger")
        broker = self.broker(config="[auth]\n" + key_table("hs", key, folder), options={"topics.level": "written", "log.level": "info"})

        def ask(count, make, expected):
            with broker.connect() as link:
                for at in range(0, count, 50):
                    for i in range(50):
                        link.send_request("GET", "/users/me/mailbox?limit=0", bearer(make(at + i)))
                    for _ in range(50):
                        self.assertEqual(link.read_response().status, expected)

        body = claims("alice", pad="p" * 500)
        good = lambda i: token(key, {**body, "jti": str(i)})
        bad = lambda i: token(forger, {**body, "jti": str(i)})
        full = settings.pick(20000, 5000)
        ask(6000, good, 200)
        ask(2000, bad, 401)
        before, log = broker.memory(), len(broker.log())
        begin = time.monotonic()
        ask(full, bad, 401)
        rate = full / (time.monotonic() - begin)
        after_bad = broker.memory()
        ask(full, good, 200)
        after = broker.memory()
        self.note(f"{full} bad and {full} good tokens, each another: memory {(after_bad - before) >> 10:+d} KiB and {(after - after_bad) >> 10:+d} "
                  f"KiB, {rate:.0f}/s by one client, log {len(broker.log()) - log:+d} bytes")
        self.assertLess(after_bad - before, settings.memory(4 << 20))
        self.assertLess(after - after_bad, settings.memory(4 << 20))
        # A log that grows with each bad request is a way to fill a disk.
        self.assertLess(len(broker.log()) - log, 1 << 20)


class Cookies(IdentityTest):
    def setUp(self):
        super().setUp()
        self.cookie = {"Cookie": f"a=b; tidings={self.token(publish=[self.topic], subscribe=[self.topic])}; c=d"}

    def test_reading_needs_no_origin(self):
        for more in ({}, {"Origin": "https://app.test"}, {"Sec-Fetch-Site": "cross-site"}):
            self.assertEqual(self.shared.get("/users/me/mailbox", {**self.cookie, **more}).status, 200)
            self.assertEqual(self.opened(f"/topics/{self.topic}", {**self.cookie, **more}).head.status, 200)
        self.assertEqual(self.shared.get("/users/me/mailbox", {"Cookie": "tidings="}).status, 401)
        self.assertEqual(self.shared.get("/users/me/mailbox", {"Cookie": "tidings=x"}).status, 401)
        # A page of another origin cannot read the answer.
        answer = self.shared.get("/users/me/mailbox", {**self.cookie, "Origin": "https://evil.test"})
        self.assertIsNone(answer.header("access-control-allow-origin"))
        answer = self.shared.get("/users/me/mailbox", {**self.cookie, "Origin": "https://app.test"})
        self.assertEqual((answer.header("access-control-allow-origin"), answer.header("access-control-allow-credentials")), ("https://app.test", "true"))

    @fault("H16")
    def test_changing_needs_an_origin_that_is_allowed(self):
        identity = self.seed(None, None, ["alice"], title="x")
        writes = [("POST", f"/topics/{self.topic}", {}, "x"), ("POST", "/events", JSON, json.dumps({"topic": self.topic, "data": 1})),
                  ("POST", "/users/me/mailbox/read", JSON, json.dumps({"ids": [identity]})), ("POST", "/users/me/mailbox/clear", {}, ""),
                  ("DELETE", "/connections/0000000000000000", {}, None)]
        forged = [{}, {"Origin": "https://evil.test"}, {"Origin": "null"}, {"Origin": "https://app.test.evil.test"}, {"Origin": "http://app.test"},
                  {"Origin": "https://app.test:8443"}, {"Origin": "https://APP.test"}, {"Origin": "https://app.test/"}, {"Origin": ""},
                  {"Sec-Fetch-Site": "cross-site"}, {"Sec-Fetch-Site": "same-site"}, {"Sec-Fetch-Site": "none"},
                  {"Origin": "https://evil.test", "Sec-Fetch-Site": "same-site"}, {"Origin": "", "Sec-Fetch-Site": "cross-site"}]
        for more in forged:
            for method, target, headers, body in writes:
                with self.subTest(f"{method} {target} {more}"):
                    answer = self.shared.request(method, target, {**self.cookie, **headers, **more}, body)
                    self.assertEqual((answer.status, answer.json["code"]), (403, "forbidden"), answer)
        self.assertEqual(self.box("alice", self.ops).page()["items"][0]["state"], "unread")
        self.assertEqual(self.shared.page(f"/topics/{self.topic}", self.ops)["events"], [])
        for more in ({"Origin": "https://app.test"}, {"Sec-Fetch-Site": "same-origin"}, {"Origin": self.shared.url},
                     {"Origin": "https://app.test", "Sec-Fetch-Site": "cross-site"},
                     {"Origin": "https://behind.a.proxy.test", "Sec-Fetch-Site": "same-origin"}):
            with self.subTest(f"{more}"):
                self.assertEqual(self.shared.post(f"/topics/{self.topic}", "x", {**self.cookie, **more}).status, 201)
        changed = self.shared.post("/users/me/mailbox/read", json.dumps({"ids": [identity]}), {**self.cookie, **JSON, "Origin": "https://app.test"})
        self.assertEqual(changed.json["changed"], [identity])
        # A bearer token does not come by itself.
        self.assertEqual(self.shared.post(f"/topics/{self.topic}", "x", self.who(publish=[self.topic])).status, 201)

    def test_an_unlisted_cookie_does_not_lock_anybody_out(self):
        self.assertEqual(self.shared.get("/users/me/mailbox", {**self.who(), "Cookie": "TIDINGS=x; tidings-other=y; xtidings=z"}).status, 200)


class OpenToAllPages(OwnBrokerTest):
    @fault("H16")
    def test_a_star_lets_no_page_write_with_somebodys_cookie(self):
        key = make_key("HS256", "broker")
        broker = self.broker(config='[server]\ncors-origins = ["*"]\n\n[auth]\n' + key_table("hs", key, temporary_folder()),
                             options={"topics.level": "written"})
        cookie = {"Cookie": f"tidings={token(key, claims('alice', publish=['t']))}"}
        for origin in ("https://evil.test", "null"):
            answer = broker.post("/topics/t", "x", {**cookie, "Origin": origin})
            self.assert_problem(answer, 403, "forbidden")
            answer = broker.post("/users/me/mailbox/clear", "", {**cookie, "Origin": origin})
            self.assert_problem(answer, 403, "forbidden")
        self.assertEqual(broker.post("/topics/t", "x", {**cookie, "Origin": broker.url}).status, 201)


class ApiKeys(IdentityTest):
    def test_rights_of_a_program(self):
        for headers in ({"X-API-Key": API_KEYS["shop"]}, {"Authorization": f"ApiKey {API_KEYS['shop']}"}, {"Authorization": f"apikey {API_KEYS['shop']}"}):
            with self.subTest(list(headers)):
                self.assertEqual(self.shared.post("/topics/order:1", "x", headers).status, 201)
                self.assert_problem(self.shared.post("/topics/stock", "x", headers), 403, "forbidden")
                self.assert_problem(self.shared.post("/topics/order:1:2", "x", headers), 403, "forbidden")
                self.assertEqual(self.opened("/topics/stock", headers).head.status, 200)
                self.assertEqual(self.stream_for("/topics/order:1", headers).head.status, 403)
                self.assert_problem(self.shared.get("/stats", headers), 403, "forbidden")
                # A program is no user.
                self.assert_problem(self.shared.get("/users/me/mailbox", headers), 401, "unauthorized")
                self.assert_problem(self.shared.get("/users/alice/mailbox", headers), 403, "forbidden")
                self.assertEqual(self.stream_for("/users/shop/stream", headers).head.status, 403)
        self.assertEqual(self.shared.get("/stats", self.ops).status, 200)
        self.assertEqual(self.box("alice", self.ops).ask().status, 200)

    def test_keys_that_are_none(self):
        right = API_KEYS["ops"]
        stored = hashlib.sha256(right.encode()).hexdigest()
        for bad in (right[:-1], right + "x", right.upper(), " ", stored, "ops", "*", "x" * 600, "\u00e9", right + "\t" + right):
            with self.subTest(bad[:20]):
                self.assertEqual(self.shared.get("/stats", {"X-API-Key": bad}).status, 401)
                self.assertEqual(self.shared.get("/stats", {"Authorization": f"ApiKey {bad}"}).status, 401)
        self.assertEqual(self.shared.get("/stats", {"X-API-Key": ""}).status, 401)
        self.assertEqual(self.shared.get("/stats", {"Authorization": f"Bearer {right}"}).status, 401)
        self.assertEqual(self.shared.get("/stats", {"X-API-Key": right, "Authorization": f"ApiKey {API_KEYS['shop']}"}).status, 401)
        self.assertEqual(self.shared.get("/stats", {"Cookie": f"tidings={right}"}).status, 401)
        with self.shared.connect() as link:
            link.send(f"GET /stats HTTP/1.1\r\nHost: x\r\nX-API-Key: {right}\r\nX-API-Key: {right}\r\n\r\n".encode())
            self.assertIn(link.read_head().status, (400, 401))


class Metrics(OwnBrokerTest):
    def test_a_right_for_metrics_alone(self):
        key, scraper = make_key("EdDSA", "broker"), "scraper-0123456789abcdef0123456789"
        broker = self.broker(config=key_table("k", key, temporary_folder()) + api_key_table("scraper", scraper, metrics=True))
        for headers in ({"X-API-Key": scraper}, bearer(token(key, claims(None, tidings={"metrics": True})))):
            answer = broker.get("/metrics", headers)
            self.assertEqual(answer.status, 200)
            self.assertIn("tidings_build_info", answer.text)
            for path in ("/stats", "/connections", "/topics", "/revocations", "/cluster", "/events", "/topics/t", "/users/alice/mailbox"):
                with self.subTest(path):
                    self.assert_problem(broker.get(path, {"Accept": "application/json", **headers}), 403, "forbidden")
            self.assert_problem(broker.post("/topics/t", "x", headers), 403, "forbidden")
        self.assert_problem(broker.get("/metrics", bearer(token(key, claims()))), 403, "forbidden")
        self.assert_problem(broker.get("/metrics"), 401, "unauthorized")


class Idempotency(IdentityTest):
    def test_keys_are_the_callers_own(self):
        users = [self.who("alice", publish=["t"]), self.who("bob", publish=["t"]), self.ops]
        answers = {}
        for name, target, headers in (("header", "/topics/t", {"Idempotency-Key": "k1"}), ("body", "/events", JSON),
                                      ("lines", "/events", {"Content-Type": "application/x-ndjson"})):
            body = {"header": "x", "body": '{"topic":"t","data":1,"key":"k2"}', "lines": '{"topic":"t","data":1,"key":"k3"}\n'}[name]
            ids = []
            for who in users + users:
                answer = self.shared.post(target, body, {**headers, **who})
                self.assertIn(answer.status, (200, 201), answer)
                ids.append(json.loads(answer.body)["id"])
            self.assertEqual(len(set(ids[:3])), 3, name)
            self.assertEqual(ids[:3], ids[3:], name)
            answers[name] = ids
        conflict = self.shared.post("/topics/t", "other", {"Idempotency-Key": "k1", **users[0]})
        self.assertEqual(conflict.status, 409, conflict)
        self.assertEqual(self.shared.post("/topics/t", "other", {"Idempotency-Key": "k1", **self.who("carol", publish=["t"])}).status, 201)


class Proxies(IdentityTest):
    def ask(self, source, target, headers, method="GET", body=None):
        with Connection(self.shared.address, source=source) as link:
            link.send_request(method, target, headers, body)
            head = link.read_head()
            return head.status

    def test_the_header_counts_from_listed_addresses_only(self):
        user = {"X-User-Id": "alice"}
        self.seed(None, None, ["alice"], title="x")
        self.assertEqual(self.ask(PROXY, "/users/me/mailbox", user), 200)
        self.assertEqual(self.ask(PROXY, "/users/alice/mailbox", user), 200)
        self.assertEqual(self.ask(PROXY, "/users/bob/mailbox", user), 403)
        self.assertEqual(self.ask(PROXY, "/users/me/stream", user), 200)
        self.assertEqual(self.ask(PROXY, "/users/me/mailbox/read", user, "POST", ""), 200)
        self.assertEqual(self.ask(PROXY, "/topics/chat:1", user, "POST", "x"), 201)
        self.assertEqual(self.ask(PROXY, "/topics/chat:1", user), 200)
        self.assertEqual(self.ask(PROXY, "/topics/user:alice", user), 200)
        self.assertEqual(self.ask(PROXY, "/topics/user:bob", user), 403)
        self.assertEqual(self.ask(PROXY, "/topics/other", user, "POST", "x"), 403)
        self.assertEqual(self.ask(PROXY, "/stats", user), 403)
        self.assertEqual(self.ask(PROXY, "/stats", {"X-User-Id": "root"}), 200)
        for source in ("127.0.0.1", "127.0.0.3", "127.0.0.20"):
            for headers in (user, {"X-User-Id": "root"}, {**user, "X-Forwarded-For": PROXY}, {**user, "Forwarded": f"for={PROXY}"},
                            {**user, "X-Real-IP": PROXY}, {**user, "Host": PROXY}):
                self.assertEqual(self.ask(source, "/users/me/mailbox", headers), 401, f"{source} {headers}")
                self.assertEqual(self.ask(source, "/users/alice/mailbox", headers), 401, f"{source} {headers}")
                self.assertEqual(self.ask(source, "/stats", headers), 401)
                self.assertEqual(self.ask(source, "/topics/chat:1", headers, "POST", "x"), 401)

    def test_what_a_listed_proxy_may_not_say(self):
        for bad in ("me", "a*", "a,b", "x" * 129, "a?b", "alice, bob", "\u00ff"):
            with self.subTest(bad[:10]):
                self.assertIn(self.ask(PROXY, "/users/me/mailbox", {"X-User-Id": bad}), (400, 401))
        # Nobody named: nobody.
        self.assertEqual(self.ask(PROXY, "/users/me/mailbox", {}), 401)
        self.assertEqual(self.ask(PROXY, "/users/me/mailbox", {"X-User-Id": ""}), 401)
        self.assertEqual(self.ask(PROXY, "/topics/news", {}), 200)
        with Connection(self.shared.address, source=PROXY) as link:
            link.send(b"GET /users/alice/mailbox HTTP/1.1\r\nHost: x\r\nX-User-Id: alice\r\nX-User-Id: bob\r\n\r\n")
            self.assertIn(link.read_head().status, (400, 401))
        # A token beside it has to mean the same user.
        self.assertEqual(self.ask(PROXY, "/users/me/mailbox", {"X-User-Id": "alice", **self.who("alice")}), 200)
        self.assertEqual(self.ask(PROXY, "/users/me/mailbox", {"X-User-Id": "alice", **self.who("bob")}), 401)

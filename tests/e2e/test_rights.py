"""Who may do what, and when that ends. From docs/security.md."""

import json
import os
import re
import signal
import threading
import time
import urllib.parse

from checker import matches
from support import settings
from support.broker import temporary_folder
from support.case import OwnBrokerTest, fault
from support.identity import API_KEYS, IdentityTest, api_key_table, good_claims, key_table
from support.mailbox import JSON
from support.tokens import bearer, claims, make_key, token
from support.waiting import eventually
from support.wire import Closed


class Rights(IdentityTest):
    def test_nobody_may_what_the_settings_say(self):
        self.assertEqual(self.shared.post("/topics/guestbook", "hi").status, 201)
        self.assertEqual(self.opened("/topics/news").head.status, 200)
        self.assertEqual(self.opened("/topics/public/a:b").head.status, 200)
        for target, method, body in (("/topics/news", "POST", "x"), ("/topics/other", "POST", "x"), ("/topics/other", "GET", None), ("/topics/guestbook", "GET", None),
                                     ("/events?topics=news,other", "GET", None), ("/topics/user:alice", "GET", None), ("/topics/everyone", "GET", None),
                                     ("/users/alice/mailbox", "GET", None), ("/users/alice/stream", "GET", None), ("/users/me/stream", "GET", None),
                                     ("/users/alice/mailbox/clear", "POST", ""), ("/stats", "GET", None), ("/metrics", "GET", None),
                                     ("/connections", "GET", None), ("/topics", "GET", None), ("/connections/0000000000000001", "DELETE", None),
                                     ("/topics/$mailbox/alice", "GET", None), ("/topics/public", "GET", None)):
            with self.subTest(f"{method} {target}"):
                status, problem = self.status(target, {}, method, body)
                self.assertEqual((status, problem and problem["code"]), (401, "unauthorized"))
        answer = self.shared.post("/users/alice/mailbox", '{"title":"x"}', JSON)
        self.assert_problem(answer, 401, "unauthorized")
        answer = self.shared.post("/events", json.dumps([{"topic": "guestbook", "data": 1}, {"topic": "other", "data": 1}]), JSON)
        self.assertEqual(answer.status, 401, answer)
        answer = self.shared.post("/events", '{"topic":"guestbook","data":1}\n{"topic":"other","data":1}\n', {"Content-Type": "application/x-ndjson"})
        self.assertEqual([x.get("code") for x in answer.lines], [None, "unauthorized"])
        # Several topics: every one has to be permitted.
        answer = self.shared.post("/events", json.dumps({"topics": ["guestbook", "other"], "data": 1}), JSON)
        self.assert_problem(answer, 401, "unauthorized")
        for path in ("/healthz", "/readyz"):
            self.assertEqual(self.shared.get(path).status, 200)
        self.assertEqual(self.shared.request("OPTIONS", "/events", {"Origin": "https://app.test", "Access-Control-Request-Method": "POST"}).status, 204)

    @fault("H21")
    def test_every_route_of_operations_is_for_administrators(self):
        """As the tables in docs/operator-api.md list them, so that one that is new is asked here too."""
        user, admin = self.who(subscribe=["**"], publish=["**"]), self.who("boss", admin=True)
        text = (settings.ROOT / "docs/operator-api.md").read_text(encoding="utf-8")
        routes = re.findall(r"^\| `(GET|POST|DELETE) (/[^` ]*)` \|", text, re.M)
        public = {"/", "/healthz", "/readyz"}
        self.assertGreaterEqual(len(routes), 12, routes)
        self.assertLess(public, {path for _, path in routes})
        for method, path in routes:
            target = re.sub(r"\{\w+\}", "0000000000000001", path)
            body = "{}" if method == "POST" else None
            ask = lambda who, method=method: self.shared.request(method, target, {**JSON, **who} if body else who, body)
            with self.subTest(f"{method} {path}"):
                if path in public:
                    self.assertEqual([ask(x).status for x in ({}, user, admin)], [200] * 3)
                    continue
                self.assert_problem(ask({}), 401, "unauthorized")
                self.assert_problem(ask(user), 403, "forbidden")
                self.assertIn(ask(admin).status, (200, 201, 400, 404), "400: there is nothing in the body; 404: it is alone")
                if method == "GET":
                    self.assertEqual([ask(x, "HEAD").status for x in ({}, user)], [401, 403])

    @fault("H21")
    def test_admin_routes(self):
        user, admin = self.who(subscribe=["**"], publish=["**"]), self.who("boss", admin=True)
        stream = self.opened("/topics/news")
        connection = stream.ready()["connection"]
        for path in ("/metrics", "/stats", "/connections", "/topics"):
            with self.subTest(path):
                self.assert_problem(self.shared.get(path), 401, "unauthorized")
                self.assert_problem(self.shared.get(path, user), 403, "forbidden")
                self.assertEqual(self.shared.get(path, admin).status, 200)
                self.assertEqual(self.shared.request("HEAD", path, user).status, 403)
        self.assert_problem(self.shared.request("DELETE", f"/connections/{connection}"), 401, "unauthorized")
        self.assert_problem(self.shared.request("DELETE", f"/connections/{connection}", user), 403, "forbidden")
        self.assertTrue(stream.silent(0.2))
        self.assertEqual(self.shared.request("DELETE", f"/connections/{connection}", admin).status, 204)
        self.assertEqual(stream.control("tidings.closing")["reason"], "closed")
        # To administrate is not to publish.
        self.assert_problem(self.shared.post("/topics/order:1", "x", admin), 403, "forbidden")
        # Mailboxes are open to them.
        identity = self.seed(None, None, ["carl"], title="x")
        self.assertEqual(self.box("carl", admin).ids(), [identity])
        self.assertEqual(self.box("carl", admin).change("read")["changed"], [identity])
        self.assertEqual(self.opened("/users/carl/stream", admin).head.status, 200)

    def test_somebody_elses_mailbox_and_stream_are_refused(self):
        identity = self.seed(None, None, ["bob"], title="secret")
        alice = self.who(subscribe=["**"], publish=["**"])
        foreign = self.box("bob", alice)
        for answer in [foreign.ask(), foreign.ask(limit=0)] + [foreign.attempt(x, {"ids": [identity]}) for x in ("seen", "read", "archive", "dismiss", "clear")]:
            self.assert_problem(answer, 403, "forbidden")
            self.assertNotIn("secret", answer.text)
        for accept in ("text/event-stream", "application/json", "application/x-ndjson"):
            with self.subTest(accept):
                self.assertEqual(self.status("/users/bob/stream", {**alice, "Accept": accept})[0], 403)
        for name in ("%62ob", "b%6Fb"):
            self.assertEqual(self.status(f"/users/{name}/mailbox", alice)[0], 403)
        for target in ("/topics/$mailbox/bob", "/events?topics=$mailbox/bob", "/events?topic=$mailbox%2Fbob", "/topics/%24mailbox%2Fbob"):
            with self.subTest(target):
                self.assertIn(self.status(target, {**alice, "Accept": "text/event-stream"})[0], (400, 403))
                self.assertIn(self.status(target, {**alice, "Accept": "application/json"})[0], (400, 403))
        # Their own they may always, also without any rights.
        poor = self.who("dora")
        self.assertEqual(self.box("dora", poor).ask().status, 200)
        self.assertEqual(self.box("me", poor).change("clear")["changed"], [])
        self.assertEqual(self.opened("/users/dora/stream", poor).head.status, 200)
        self.assertEqual(self.opened("/topics/user:dora", poor).head.status, 200)
        self.assertEqual(self.opened("/topics/everyone", poor).head.status, 200)
        self.assertEqual(self.stream_for("/topics/user:bob", poor).head.status, 403)
        self.assertEqual(self.stream_for("/topics/orders", poor).head.status, 403)
        # What is open to everybody is open to who has signed in, too.
        self.assertEqual(self.opened("/topics/news", poor).head.status, 200)
        # Sending is publishing: to oneself, too.
        self.assert_problem(self.shared.post("/users/me/mailbox", '{"title":"x"}', {**JSON, **poor}), 403, "forbidden")
        sender = self.who("sam", publish=["user:*"])
        self.assertEqual(self.shared.post("/users/dora/mailbox", '{"title":"x"}', {**JSON, **sender}).status, 201)
        self.assert_problem(self.shared.post("/events", '{"users":"*","title":"x"}', {**JSON, **sender}), 403, "forbidden")
        self.assert_problem(self.shared.post("/events", '{"users":["dora","*"],"title":"x"}', {**JSON, **sender}), 403, "forbidden")
        self.assert_problem(self.shared.post("/events", '{"users":["dora"],"topic":"x","title":"x"}', {**JSON, **sender}), 403, "forbidden")

    def test_a_batch_is_refused_for_one_topic_that_is_not_permitted(self):
        alice = self.who(publish=["a:*"])
        answer = self.shared.post("/events", json.dumps([{"topic": "a:1", "data": 1}, {"topic": "b", "data": 2}]), {**JSON, **alice})
        problem = self.assert_problem(answer, 403, "forbidden")
        self.assertEqual([(x["index"], x["code"]) for x in problem["errors"]], [(1, "forbidden")])
        self.assertEqual(self.shared.page("/topics/a:1", self.ops)["events"], [])
        answer = self.shared.post("/events", '{"topic":"a:1","data":1}\n{"topic":"b","data":2}\n{"topic":"a:2","data":3}\n',
                                  {**alice, "Content-Type": "application/x-ndjson"})
        self.assertEqual([x.get("code") for x in answer.lines], [None, "forbidden", None])
        event = {"specversion": "1.0", "id": "1", "source": "s", "type": "b"}
        answer = self.shared.post("/events", json.dumps(event), {"Content-Type": "application/cloudevents+json", **alice})
        self.assert_problem(answer, 403, "forbidden")
        answer = self.shared.post("/events?topic=b", "x", {"ce-specversion": "1.0", "ce-id": "2", "ce-source": "s", "ce-type": "a:1", "Content-Type": "text/plain", **alice})
        self.assert_problem(answer, 403, "forbidden")

    def test_somebodys_key_opens_no_topic(self):
        first = self.shared.post("/topics/a:1", "x", {**self.who(publish=["a:*"]), "Idempotency-Key": self.topic})
        self.assertEqual(first.status, 201)
        other = self.who("bob", publish=["b:*"])
        answer = self.shared.post("/topics/a:1", "x", {**other, "Idempotency-Key": self.topic})
        self.assert_problem(answer, 403, "forbidden")
        self.assertNotIn(first.json["id"], answer.text)
        answer = self.shared.post("/topics/b:1", "x", {**other, "Idempotency-Key": self.topic})
        self.assertNotIn(first.json["id"], answer.text)

    def test_events_of_the_user_are_added_to_what_is_asked_for(self):
        alice = self.who(subscribe=["chat:*"])
        stream = self.opened("/events?topics=chat:1", alice)
        self.assertEqual(set(stream.ready()["topics"]), {"chat:1", "user:alice", "everyone"})
        self.seed("chat:2", "no")
        self.seed("user:alice", "mine")
        self.seed("everyone", "all")
        self.seed("user:bob", "no")
        self.seed("chat:1", "chat")
        self.assertEqual([x.data for x in stream.events(3)], ["mine", "all", "chat"])
        one = self.opened("/topics/chat:1", alice)
        self.assertEqual(one.ready()["topics"], ["chat:1"])

    @fault("C8")
    def test_rights_hold_for_live_and_for_replayed_events_and_pages(self):
        t = self.topic
        alice = self.who("ria", subscribe=[f"{t}:a:*", f"{t}:shared"])
        asked = {"": None, "topics=**": None, f"topics={t}:*": [f"{t}:*"], f"topics={t}:**": [f"{t}:**"],
                 f"topics={t}:b:*": [f"{t}:b:*"], f"topics={t}:a:*": [f"{t}:a:*"], f"topics={t}:*:1": [f"{t}:*:1"]}
        permitted = lambda x: x in (f"{t}:shared", "user:ria", "everyone") or matches(f"{t}:a:*", x)
        streams = []
        for query, patterns in asked.items():
            stream = self.opened(f"/events?{query}", alice)
            stream.ready()
            streams.append((query, patterns, stream))
        topics = [f"{t}:a:1", f"{t}:a:2", f"{t}:a:1:x", f"{t}:b:1", f"{t}:b:2", f"{t}:shared", f"{t}:c", "user:ria", "user:other", f"{t}.a.1"]
        log = []
        for number in range(60):
            chosen = self.random.sample(topics, self.random.choice((1, 1, 1, 2, 3)))
            self.seed(chosen, f"{t} {number}")
            log.append((f"{t} {number}", chosen))
        self.seed(["user:ria", f"{t}:shared"], "end")
        total = 0
        for query, patterns, stream in streams:
            with self.subTest(query or "everything"):
                # An event comes for a topic that was asked for and may be read, both at once. The user's own are added.
                wanted = lambda x: permitted(x) and (patterns is None or x in ("user:ria", "everyone") or any(matches(p, x) for p in patterns))
                expected = [n for n, names in log if any(wanted(x) for x in names)]
                total += len(expected)
                got = []
                while (event := stream.event()).data != "end":
                    if event.data.startswith(t):
                        got.append(event.data)
                self.assertEqual(got, expected, "live")
                with self.shared.stream(f"/events?{query}&since=earliest", alice) as replay:
                    got = []
                    while (event := replay.event()).data != "end":
                        if event.data.startswith(t):
                            got.append(event.data)
                    self.assertEqual(got, expected, "replayed")
                page = self.shared.page(f"/events?{query}&limit=1000", alice)
                self.assertEqual([x["data"] for x in page["events"] if str(x["data"]).startswith(t)], expected, "page")
        self.note(f"{len(streams)} subscriptions, {total} events permitted of {len(log) * len(streams)}; live, replayed and as pages alike")
        for target in (f"/topics/{t}:b:1", f"/events?topics={t}:a:1,{t}:b:1", f"/events?topics={t}:c", "/topics/user:other"):
            for accept in ("text/event-stream", "application/json"):
                self.assertEqual(self.status(target, {**alice, "Accept": accept})[0], 403, target)

    def test_two_users_with_the_same_question_hear_what_each_may(self):
        t = self.topic
        ann = self.opened(f"/events?topics={t}:*", self.who("ann", subscribe=[f"{t}:x"]))
        ben = self.opened(f"/events?topics={t}:*", self.who("ben", subscribe=[f"{t}:y"]))
        all_ = self.opened(f"/events?topics={t}:*", self.ops)
        nobody = self.stream_for(f"/events?topics={t}:*")
        for stream in (ann, ben, all_):
            stream.ready()
        for name in "xyzxy":
            self.seed(f"{t}:{name}", name)
        self.seed([f"{t}:x", f"{t}:y"], "end")
        for stream, expected in ((ann, "xx"), (ben, "yy"), (all_, "xyzxy")):
            got = ""
            while (event := stream.event()).data != "end":
                got += event.data
            self.assertEqual(got, expected)
        # Nobody may read some topics, and none of these is among them.
        if nobody.head.status == 200:
            nobody.ready()
            self.assertTrue(nobody.silent(0.2))
        else:
            self.assertEqual(nobody.head.status, 401)

    def test_a_stream_of_everything_for_nobody_is_what_nobody_may_read(self):
        stream = self.opened("/events")
        stream.ready()
        self.seed("other", "no")
        self.seed("everyone", "no")
        self.seed("user:alice", "no")
        self.seed("public/x", "yes")
        self.assertEqual(stream.event().data, "yes")

    @fault("A13")
    def test_a13_grants_are_never_more_than_their_letters(self):
        """Random grants and topics against the matcher of the checker."""
        pieces = ("a", "b", "ab", "*", "a*", "A", "aa", "é", "$x", "%41", " a", "a b", "-")
        separators = (":", "/", ".")

        def name(wild):
            words = [self.random.choice(pieces) for _ in range(self.random.randint(1, 4))]
            words = [x if x != "a*" else "a" for x in words]
            if not wild:
                words = [x if x != "*" else "b" for x in words]
            text = words[0]
            for word in words[1:]:
                text += self.random.choice(separators) + word
            if wild and self.random.random() < 0.3:
                text += self.random.choice(separators) + "**"
            return text.strip()

        key = self.keys["HS256"]
        checked = granted = 0
        with self.shared.connect() as link:
            for round_ in range(settings.pick(150, 40)):
                grants = [name(True) for _ in range(self.random.randint(0, 3))]
                alice = bearer(token(key, good_claims(publish=grants, subscribe=grants)))
                topics = [name(False) for _ in range(6)]
                # Neighbours of what was granted: one letter more, one segment more, another separator.
                for grant in grants:
                    base = grant.replace("**", "a").replace("*", "b")
                    topics += [base, base + "a", base + ":a", base + "/", base.replace(":", "/", 1), base.upper(), base[:-1] or "x", "x" + base]
                for topic in topics:
                    if topic != topic.strip() or topic.startswith("$") or not topic:
                        continue
                    expected = any(matches(x, topic) for x in grants)
                    path = urllib.parse.quote(topic, safe=self.random.choice(("", ":/.")))
                    answer = link.request("POST", f"/topics/{path}", alice, "x")
                    self.assertEqual(answer.status, 201 if expected else 403, f"publish to {topic!r} with {grants}: {answer!r}")
                    own = topic in ("user:alice", "everyone")
                    answer = link.request("GET", f"/topics/{path}?limit=1", {**alice, "Accept": "application/json"})
                    self.assertEqual(answer.status, 200 if expected or own else 403, f"read {topic!r} with {grants}: {answer!r}")
                    answer = link.request("POST", "/events", {**alice, **JSON}, json.dumps({"topics": [topic, "never:granted:x"], "data": 1}))
                    self.assertEqual(answer.status, 201 if any(matches(x, "never:granted:x") for x in grants) and expected else 403)
                    checked += 1
                    granted += expected
        self.note(f"{checked} topics against random grants, {granted} permitted")

    @fault("A13")
    def test_a13_letters_that_only_look_like_a_wildcard(self):
        alice = self.who(publish=["order:*", "iot/**"], subscribe=["order:*", "iot/**"])
        for path, status in (("order:1", 201), ("order%3A1", 201), ("%6Frder:1", 201), ("order%253A1", 403), ("order:1:2", 403), ("order:", 403),
                             ("order", 403), ("order.1", 403), ("order/1", 403), ("ORDER:1", 403), ("iot/a", 201), ("iot/a/b:c", 201), ("iot", 403),
                             ("iot/", 403), ("iot%2Fa", 201), ("iotx/a", 403), ("order:*", 400), ("order:%2A", 400), ("iot/**", 400), ("%2A%2A", 400),
                             ("order:%23", 400), ("order:1%2C2", 400), ("order:1%00", 400), ("iot/../order:1", 400), ("iot/%2e%2e/secret", 400),
                             ("iot/./a", 400), ("$mailbox/alice", 400), ("%24mailbox/alice", 400), ("user:alice", 403), ("everyone", 403)):
            with self.subTest(path):
                self.assertEqual(self.shared.post(f"/topics/{path}", "x", alice).status, status)
        for query, status in (("topics=order:*", 200), ("topics=order:%2A", 200), ("topics=order:**", 200), ("topics=*", 200), ("topics=**", 200), ("", 200),
                              ("topics=order:1", 200), ("topics=order:1:2", 403), ("topics=secret", 403), ("topics=order:1,secret", 403),
                              ("topic=order:1&topic=secret", 403), ("topics=iot/a", 200), ("topics=iot", 403), ("topics=secret:*", 200),
                              ("topics=", 400), ("topics=order:1,", 400), ("topics=$mailbox/alice", 200), ("topics=$mailbox/bob", 403)):
            with self.subTest(query):
                status_, _ = self.status(f"/events?{query}", {**alice, "Accept": "text/event-stream"})
                self.assertEqual(status_, status)


class Endings(OwnBrokerTest):
    CONFIG = '[auth]\nleeway = "0"\n'

    @fault("C8", "T5")
    def test_a_stream_ends_when_its_token_does(self):
        key, folder = make_key("EdDSA", "broker"), temporary_folder()
        broker = self.broker(config=self.CONFIG + key_table("k", key, folder), options={"topics.level": "written"})
        made = int(time.time())
        end = made + 4
        text = token(key, {"sub": "alice", "iat": made, "exp": end, "tidings": {"subscribe": ["t"], "publish": ["t"]}})
        ways = (("/topics/t", bearer(text)), ("/users/me/stream", {"Cookie": f"tidings={text}"}), (f"/events?access_token={text}", {}),
                ("/events?topics=t&since=earliest", bearer(text)))
        streams = [broker.stream(*x) for x in ways]
        for stream in streams:
            self.addCleanup(stream.close)
            stream.ready()
        long = broker.stream("/topics/t", bearer(token(key, claims("alice", subscribe=["t"]))))
        self.addCleanup(long.close)
        long.ready()
        broker.post("/topics/t", "1", bearer(text))
        self.assertEqual(streams[0].event().data, "1")
        for stream in streams:
            self.assertEqual(stream.control("tidings.closing", 15)["reason"], "token_expired")
            now = time.time()
            self.assertGreaterEqual(now, end - 0.05)
            self.assertLess(now, end + 3)
            with self.assertRaises(Closed) as ended:
                stream.item()
            self.assertTrue(ended.exception.clean)
        self.note(f"ended {time.time() - end:.1f} s after the token did")
        again = broker.stream("/topics/t", {**bearer(text), "Last-Event-ID": streams[0].last_event_id})
        self.assertEqual(again.head.status, 401)
        again.close()
        self.assertEqual(long.event().data, "1")
        # With a new token it goes on where it stood.
        fresh = bearer(token(key, claims("alice", subscribe=["t"], publish=["t"])))
        broker.post("/topics/t", "2", fresh)
        with broker.stream("/topics/t", {**fresh, "Last-Event-ID": streams[0].last_event_id}) as stream:
            self.assertEqual(stream.event().data, "2")
        self.assertEqual(long.event().data, "2")

    @fault("C8")
    def test_a_right_that_ends_in_a_long_replay(self):
        """A reader that stands still in the middle of a long replay reads on when it may not any more: what it gets
        then is what was under way to it, and no more."""
        key, folder, count = make_key("EdDSA", "broker"), temporary_folder(), 200
        app = {"X-API-Key": API_KEYS["ops"]}
        broker = self.broker(config=self.CONFIG + key_table("k", key, folder)
                             + api_key_table("app", API_KEYS["ops"], publish=["**"], admin=True),
                             options={"topics.level": "written"})
        with broker.connect() as link:
            for number in range(count):
                self.assertEqual(link.request("POST", "/topics/t", app, f"{number}\n{'x' * 100_000}").status, 201)
        made = int(time.time())
        for user, seconds, reason in (("brief", 6, "token_expired"), ("revoked", 600, "revoked")):
            text = token(key, {"sub": user, "iat": made, "exp": made + seconds, "tidings": {"subscribe": ["t"]}})
            stream = broker.stream("/topics/t?since=earliest", bearer(text), receive_buffer=4096, timeout=30)
            self.addCleanup(stream.close)
            stream.ready()
            got = [stream.event().data.split("\n")[0]]
            if reason == "revoked":
                self.assertEqual(broker.post("/revocations", json.dumps({"user": user}), {**JSON, **app}).status, 201)
            signed_in = {**bearer(text), "Accept": "application/json"}
            refused = lambda: broker.get("/topics/t?limit=1", signed_in).status == 401
            eventually(refused, 15, "the token has ended")
            # What comes into being now is not for it.
            self.assertEqual(broker.post("/topics/t", f"secret\n{user}", app).status, 201)
            told = None
            try:
                while True:
                    event = stream.event(20, control=True)
                    if event.type == "tidings.closing":
                        told = json.loads(event.data)["reason"]
                    else:
                        got.append(event.data.split("\n")[0])
            except (Closed, ConnectionError) as ended:
                # Who is in the middle of an event is not told: it is cut off, and may come back.
                self.assertEqual(told, reason if isinstance(ended, Closed) and ended.clean else None, ended)
            self.assertEqual(got, [str(x) for x in range(len(got))])
            self.assertLess(len(got), count // 2, "more than the sockets hold was sent after the end")
            self.note(f"{reason}: {len(got)} of {count} events of 100 KB reached a reader that stood still")

    @fault("A10")
    def test_a10_rotation_by_reload(self):
        folder = temporary_folder()
        old, new = make_key("EdDSA", "old"), make_key("ES256", "new")
        tables = {"old": key_table("old", old, folder), "new": key_table("new", new, folder)}
        broker = self.broker(config=self.CONFIG + tables["old"] + api_key_table("app", API_KEYS["shop"], publish=["t"], subscribe=["t"]),
                             options={"topics.level": "written"})
        rights = {"publish": ["t"], "subscribe": ["t"]}
        by_old, by_new = bearer(token(old, claims(**rights), kid="old")), bearer(token(new, claims(**rights), kid="new"))
        by_app = {"X-API-Key": API_KEYS["shop"]}
        status = lambda who: broker.post("/topics/t", "x", who).status
        self.assertEqual((status(by_old), status(by_new), status(by_app)), (201, 401, 201))
        first = broker.stream("/topics/t", by_old)
        app = broker.stream("/topics/t", by_app)
        for stream in (first, app):
            self.addCleanup(stream.close)
            stream.ready()

        def reload(text, holds):
            broker.write_config(text)
            broker.signal(signal.SIGHUP)
            eventually(holds, 10, "the new file is in force")

        # Both, while tokens of the old one are still about. The stream goes on.
        app_table = api_key_table("app", API_KEYS["shop"], publish=["t"], subscribe=["t"])
        reload(self.CONFIG + tables["old"] + tables["new"] + app_table, lambda: status(by_new) == 201)
        self.assertEqual(status(by_old), 201)
        second = broker.stream("/topics/t", by_new)
        self.addCleanup(second.close)
        second.ready()
        broker.post("/topics/t", "mark", by_new)
        for stream in (first, second, app):
            while stream.event().data != "mark":
                pass
        # A bad file changes nothing.
        broker.write_config(self.CONFIG + tables["new"].replace(".pem", ".nowhere"))
        size = len(broker.log())
        broker.signal(signal.SIGHUP)
        eventually(lambda: "nowhere" in broker.log()[size:], 10, "a word in the log")
        self.assertEqual((status(by_old), status(by_new), status(by_app)), (201, 201, 201))
        # The old one is gone: refused at once, and who is in by it goes.
        reload(self.CONFIG + tables["new"] + app_table, lambda: status(by_old) == 401)
        self.assertEqual(first.control("tidings.closing", 15)["reason"], "revoked")
        with self.assertRaises(Closed) as end:
            first.item()
        self.assertTrue(end.exception.clean)
        self.assertEqual(broker.stream("/topics/t", by_old).head.status, 401)
        broker.post("/topics/t", "still", by_new)
        for stream in (second, app):
            while stream.event().data != "still":
                pass
        # The same for a program's key, and for one whose rights shrink.
        reload(self.CONFIG + tables["new"] + api_key_table("app", API_KEYS["shop"], publish=["t"]), lambda: broker.page("/topics/t", by_new) and
               broker.get("/topics/t", {**by_app, "Accept": "application/json"}).status == 403)
        self.assertEqual(app.control("tidings.closing", 15)["reason"], "revoked")
        # Another key file under the same name counts, too.
        with open(os.path.join(folder, "new.pem"), "w") as file:
            file.write(make_key("ES256", "newer").public_pem)
        broker.signal(signal.SIGHUP)
        eventually(lambda: status(by_new) == 401, 10)
        self.assertEqual(second.control("tidings.closing", 15)["reason"], "revoked")
        self.assertEqual(status(bearer(token(make_key("ES256", "newer"), claims(**rights)))), 201)

    def test_who_needed_no_sign_in_does_after_a_reload(self):
        broker = self.broker(config="")
        named = broker.stream("/users/42/stream")
        named.ready()
        broker.signal(signal.SIGHUP)  # nothing has changed
        eventually(lambda: re.search(r"^tidings_reloads_total 1$", broker.get("/metrics").text, re.M), 10)
        streams = {x: broker.stream(x) for x in ("/topics/t", "/users/43/stream")}
        for stream in streams.values():
            self.addCleanup(stream.close)
            stream.ready()
        broker.post("/users/42/mailbox", '{"title":"still there"}', JSON)
        self.assertEqual(json.loads(named.event().data)["title"], "still there")
        line = json.dumps({"topic": "u", "data": "x"}) + "\n"
        with broker.connect() as link:
            link.send_request("POST", "/events", {"Content-Type": "application/x-ndjson", "Transfer-Encoding": "chunked"})
            link.send_chunk(line)
            body = link.body(link.read_head())
            self.assertIn("level", json.loads(body.piece()))
            broker.write_config(api_key_table("app", API_KEYS["ops"], publish=["**"], subscribe=["**"], admin=True))
            broker.signal(signal.SIGHUP)
            for stream in (named, *streams.values()):
                self.assertEqual(stream.control("tidings.closing", 15)["reason"], "revoked")
            link.send_chunk(line)
            self.assertEqual(json.loads(body.piece())["code"], "unauthorized")

    def test_an_administrator_who_looks_into_a_mailbox_stays_who_they_are(self):
        key, folder = make_key("EdDSA", "k"), temporary_folder()
        broker = self.broker(config=key_table("k", key, folder) + api_key_table("app", API_KEYS["ops"], publish=["**"], subscribe=["**"], admin=True)
                             + "\n[limits]\nstreams-per-user = 1\nreplace-oldest = true\n")
        ops = {**JSON, "X-API-Key": API_KEYS["ops"]}
        now = int(time.time())
        roots = bearer(token(key, claims("root", jti="r", iat=now - 60, admin=True)))
        alices = bearer(token(key, claims("alice", jti="a", iat=now - 60)))
        own = broker.stream("/users/me/stream", alices)
        own.ready()
        other = broker.stream("/users/alice/stream", roots)
        other.ready()
        self.assertEqual(broker.get("/connections?of=alice", ops).json["total"], 1)
        self.assertEqual(broker.post("/revocations", '{"user":"root"}', ops).status, 201)
        self.assertEqual(other.control("tidings.closing", 15)["reason"], "revoked")
        self.assertEqual(broker.post("/users/alice/mailbox", '{"title":"hello"}', ops).status, 201)
        self.assertEqual(json.loads(own.event().data)["title"], "hello")

    def test_a10_an_upload_that_goes_on_ends_with_its_token(self):
        key, folder = make_key("EdDSA", "k"), temporary_folder()
        broker = self.broker(config=key_table("k", key, folder) + api_key_table("app", API_KEYS["ops"], publish=["**"], subscribe=["**"], admin=True))
        alices = bearer(token(key, claims("alice", jti="a1", publish=["t"])))
        line = json.dumps({"topic": "t", "data": "x"}) + "\n"
        with broker.connect() as link:
            link.send_request("POST", "/events", {"Content-Type": "application/x-ndjson", "Transfer-Encoding": "chunked", **alices})
            link.send_chunk(line)
            body = link.body(link.read_head())
            self.assertIn("level", json.loads(body.piece()))
            self.assertEqual(broker.post("/revocations", '{"jti":"a1"}', {**JSON, "X-API-Key": API_KEYS["ops"]}).status, 201)
            link.send_chunk(line)
            self.assertEqual(json.loads(body.piece())["code"], "unauthorized")
        self.assertEqual(len(broker.get("/topics/t", {"Accept": "application/json", "X-API-Key": API_KEYS["ops"]}).json["events"]), 1)

    def test_a10_a_long_poll_that_is_revoked_is_sent_nothing(self):
        key, folder = make_key("EdDSA", "k"), temporary_folder()
        broker = self.broker(config=key_table("k", key, folder) + api_key_table("app", API_KEYS["ops"], publish=["**"], subscribe=["**"], admin=True))
        ops = {"X-API-Key": API_KEYS["ops"]}
        alices = bearer(token(key, claims("alice", jti="a1", subscribe=["t"])))
        answers = []
        poll = threading.Thread(target=lambda: answers.append(broker.get("/topics/t?wait=50s", {"Accept": "application/json", **alices}, timeout=55)))
        poll.start()
        eventually(lambda: broker.get("/stats", ops).json["connections"] >= 2, 10)
        self.assertEqual(broker.post("/revocations", '{"jti":"a1"}', {**JSON, **ops}).status, 201)

        def answered():
            broker.post("/topics/t", "secret", ops)
            poll.join(0.2)
            return answers

        answer = eventually(answered, 30)[0]
        self.assertEqual(answer.status, 401, answer)
        self.assertNotIn(b"secret", answer.body)

    def test_a10_what_is_revoked_is_refused_at_once_and_over_restarts(self):
        key, folder = make_key("EdDSA", "k"), temporary_folder()
        broker = self.broker(config=key_table("k", key, folder) + api_key_table("app", API_KEYS["ops"], publish=["**"], subscribe=["**"], admin=True)
                             + '\n[topics]\nttl = "1s"\nttl-max = "1s"\n')  # must not bound what the broker keeps for itself
        ops = {"X-API-Key": API_KEYS["ops"]}
        now = int(time.time())
        made = lambda user, jti, iat=now - 60: bearer(token(key, claims(user, jti=jti, iat=iat, exp=now + 3600, subscribe=["t"])))
        alices, another, bobs = made("alice", "a1"), made("alice", "a2"), made("bob", "b1")
        streams = {}
        for name, who in (("a1", alices), ("a2", another), ("b1", bobs)):
            streams[name] = broker.stream("/topics/t", who)
            self.addCleanup(streams[name].close)
            streams[name].ready()
        post = lambda body, who=ops: broker.post("/revocations", body if isinstance(body, str) else json.dumps(body), {**JSON, **who})
        status = lambda who: broker.get("/topics/t", {**who, "Accept": "application/json"}).status

        self.assertEqual(post({"user": "bob"}, alices).status, 403)
        self.assertEqual(broker.get("/revocations", alices).status, 403)
        for bad in ("", "[]", "{}", '{"user":"a","jti":"b"}', '{"user":7}', '{"user":""}', '{"user":"me"}', '{"jti":"b","issued_before":"2026-01-01T00:00:00Z"}',
                    '{"user":"a","issued_before":"yesterday"}', '{"name":"a"}', '{"user":"a","user":"b"}', json.dumps({"jti": "x" * 513})):
            self.assertEqual(post(bad).status, 400, bad)
        self.assertEqual(broker.get("/revocations", ops).json, {"revocations": []})
        self.assertEqual(broker.request("DELETE", "/revocations", headers=ops).status, 405)

        begin = time.monotonic()
        answer = post({"jti": "a1"})
        self.assertEqual((answer.status, answer.json["jti"]), (201, "a1"))
        self.assertEqual(status(alices), 401)
        self.assertEqual(streams["a1"].control("tidings.closing", 15)["reason"], "revoked")
        self.note(f"{(time.monotonic() - begin) * 1000:.0f} ms from the request to the end of the stream")
        with self.assertRaises(Closed) as end:
            streams["a1"].item()
        self.assertTrue(end.exception.clean)
        self.assertEqual((status(another), status(bobs)), (200, 200))

        self.assertEqual(post({"user": "bob", "issued_before": "2020-01-01T00:00:00Z"}).status, 201)
        self.assertEqual(status(bobs), 200)  # issued later
        answer = post({"user": "alice"})
        self.assertEqual((answer.status, answer.json["user"]), (201, "alice"))
        self.assertEqual(streams["a2"].control("tidings.closing", 15)["reason"], "revoked")
        self.assertEqual((status(another), status(bobs)), (401, 200))
        self.assertEqual(status(made("alice", "a3", now + 5)), 200)  # signed in again since; within the leeway
        broker.post("/topics/t", "on", ops)
        self.assertEqual(streams["b1"].event().data, "on")

        kept = broker.get("/revocations", ops).json
        self.assertEqual([x.get("user", x.get("jti")) for x in kept["revocations"]], ["alice", "bob", "a1"])
        self.assertEqual(broker.get("/topics?prefix=$", ops).json["topics"][0]["events"], 3)
        for stop in (broker.kill, broker.stop):
            stop()
            broker.start()
            self.assertEqual(broker.get("/revocations", ops).json, kept)
            self.assertEqual((status(alices), status(another), status(bobs)), (401, 401, 200))
        # Nobody reads or writes them as events.
        self.assertEqual(broker.get("/topics/$revocations", {**bobs, "Accept": "application/json"}).status, 403)
        self.assertEqual(broker.post("/topics/$revocations", "{}", ops).status, 400)

    def test_streams_end_when_a_reload_leaves_no_key(self):
        folder, key = temporary_folder(), make_key("EdDSA", "old")
        broker = self.broker(config=self.CONFIG + key_table("old", key, folder) + api_key_table("app", API_KEYS["ops"], admin=True),
                             options={"topics.level": "written"})
        stream = broker.stream("/topics/t", bearer(token(key, claims(subscribe=["t"]))))
        self.addCleanup(stream.close)
        stream.ready()
        self.assertEqual(broker.post("/topics/t", "x").status, 401)
        broker.write_config(self.CONFIG + api_key_table("app", API_KEYS["ops"], admin=True))
        broker.signal(signal.SIGHUP)
        self.assertEqual(stream.control("tidings.closing", 15)["reason"], "revoked")
        self.assertEqual(broker.post("/topics/t", "x").status, 401)

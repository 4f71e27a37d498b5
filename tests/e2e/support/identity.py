"""A broker with every way to sign in, and what its configuration says."""

import hashlib
import json
import os
import re

from .broker import temporary_folder
from .case import BrokerTest
from .mailbox import JSON, Mailbox
from .tokens import bearer, claims, make_key, token
from .wire import Stream

AUDIENCE = "tidings.test"
ISSUER = "https://login.test"
LEEWAY = 1
ALGORITHMS = ("EdDSA", "ES256", "RS256", "HS256")
API_KEYS = {"shop": "shop-0123456789abcdef0123456789abcdef", "ops": "ops-fedcba9876543210fedcba9876543210"}
PROXY = "127.0.0.2"  # all of 127/8 is this machine


def key_table(name, key, folder, issuer=None, **more):
    """The table of the configuration, and its file."""
    words = {"id": name, "algorithm": key.algorithm, **({"issuer": issuer} if issuer else {}), **more}
    if key.algorithm == "HS256":
        words["secret"] = key.secret.decode()
    else:
        words["file"] = os.path.join(folder, f"{name}.pem")
        with open(words["file"], "w") as file:
            file.write(key.public_pem)
    return "\n[[auth.key]]\n" + "".join(f"{k} = {json.dumps(v)}\n" for k, v in words.items())


def api_key_table(name, key, **rights):
    words = {"name": name, "sha256": hashlib.sha256(key.encode()).hexdigest(), **rights}
    return "\n[[auth.api-key]]\n" + "".join(f"{k} = {json.dumps(v)}\n" for k, v in words.items())


def good_claims(user="alice", **more):
    return claims(user, **{"iss": ISSUER, "aud": AUDIENCE, **more})


class IdentityTest(BrokerTest):
    """A broker with every way to sign in."""

    options = {"topics.level": "written", "log.level": "trace"}

    @classmethod
    def setUpClass(cls):
        cls.folder = temporary_folder()
        cls.keys = {x: make_key(x, "broker") for x in ALGORITHMS}
        cls.forgers = {x: make_key(x, "forger") for x in ALGORITHMS}
        cls.config = cls.settings_text()
        super().setUpClass()

    @classmethod
    def settings_text(cls):
        return ('[server]\ncors-origins = ["https://app.test"]\n\n[auth]\n'
                f'audience = "{AUDIENCE}"\nleeway = "{LEEWAY}s"\nquery-token-lifetime-max = "5m"\n'
                f'proxies = ["{PROXY}"]\nproxy-publish = ["chat:*"]\nproxy-subscribe = ["chat:*"]\nproxy-admins = ["root"]\n'
                'anonymous-publish = ["guestbook"]\nanonymous-subscribe = ["public/**", "news"]\n'
                + "".join(key_table(x.lower(), cls.keys[x], cls.folder, ISSUER) for x in ALGORITHMS)
                + api_key_table("shop", API_KEYS["shop"], publish=["order:*"], subscribe=["stock"])
                + api_key_table("ops", API_KEYS["ops"], publish=["**"], subscribe=["**"], admin=True))

    @classmethod
    def token(cls, user="alice", algorithm="EdDSA", **more):
        return token(cls.keys[algorithm], good_claims(user, **more))

    def who(self, user="alice", **more):
        return bearer(self.token(user, **more))

    @property
    def ops(self):
        return {"X-API-Key": API_KEYS["ops"]}

    def box(self, user, headers):
        return Mailbox(self.shared, user, headers)

    def status(self, target, headers=None, method="GET", body=None):
        """What is answered; a stream's head is enough."""
        with self.shared.connect() as link:
            link.send_request(method, target, headers, body)
            head = link.read_head()
            if head.header("content-type", "").startswith(("application/json", "application/problem")):
                return head.status, json.loads(link.body(head).piece() or b"null")
            return head.status, None

    def refusal_of(self, text):
        """None if nobody is signed in by this token; else the answer."""
        try:
            text.encode("latin-1")
        except UnicodeEncodeError:
            return None  # no client could send it
        answer = self.shared.get("/users/me/mailbox", bearer(text))
        # What no header field may hold is refused before anybody looks for a token.
        refusals = ((401, "unauthorized"), (431, "header_too_large"))
        if re.search(r"[^\x20-\x7e]", text):
            refusals += ((400, "invalid_request"),)
        return None if (answer.status, answer.json.get("code")) in refusals else answer

    def assert_unknown(self, text, name=""):
        answer = self.refusal_of(text)
        self.assertIsNone(answer, f"{name} was let in: {text[:300]}")

    def assert_all_unknown(self, named):
        """Of many tokens, names all that are let in."""
        count, inside = 0, []
        for name, text in named:
            count += 1
            if self.refusal_of(text):
                inside.append(name)
        self.assertEqual(inside, [], "these were let in")
        return count

    def stream_for(self, target, headers=None, **options):
        made = Stream(self.shared.address, target, headers, **options)
        self.addCleanup(made.close)
        return made

    def opened(self, target, headers=None, **options):
        made = self.stream_for(target, headers, **options)
        self.assertEqual(made.head.status, 200, made.head.headers)
        return made

    def seed(self, topic, data, users=None, **more):
        body = {"data": data, **more, **({"users": users} if users else {"topics": topic} if isinstance(topic, list) else {"topic": topic})}
        answer = self.shared.post("/events", json.dumps(body), {**JSON, **self.ops})
        self.assertEqual(answer.status, 201, answer)
        return answer.json["id"]

"""Open brokers, settings of [auth], tokens from the terminal."""

import json
import os
import signal
import subprocess

from support import settings, tokens
from support.broker import environment, free_port, run_tidings, temporary_folder
from support.case import OwnBrokerTest, fault
from support.identity import ALGORITHMS, AUDIENCE, ISSUER, api_key_table, key_table
from support.mailbox import Mailbox
from support.tokens import bearer, claims, make_key, token


class Open(OwnBrokerTest):
    """Without any way to sign in."""

    def test_everybody_may_everything_and_names_themselves(self):
        broker = self.broker(options={"topics.level": "written"})
        Mailbox(broker, "ann").send(title="x")
        self.assertEqual(broker.get("/users/ann/mailbox").status, 200)
        self.assertEqual(broker.get("/users/ann/mailbox", {"X-User-Id": "bob"}).status, 200)
        self.assertEqual(broker.get("/users/me/mailbox", {"X-User-Id": "ann"}).json["counts"]["total"], 1)
        self.assertEqual(broker.get("/users/me/mailbox?user=ann").json["counts"]["total"], 1)
        self.assertEqual(broker.get("/stats").status, 200)
        for bad in ("a*", "me", "x" * 129):
            self.assertIn(broker.get("/stats", {"X-User-Id": bad}).status, (400, 401))
        answer = broker.get("/users/me/mailbox?user=ann", {"X-User-Id": "bob"})
        self.assertEqual(answer.status, 401, answer)
        stream = broker.stream("/events?topics=t", {"X-User-Id": "ann"})
        self.addCleanup(stream.close)
        self.assertEqual(set(stream.ready()["topics"]), {"t", "user:ann", "everyone"})
        # What cannot be checked is not taken for good.
        key = make_key("HS256", "broker")
        for headers in (bearer(token(key)), {"Authorization": "Digest eA=="}, {"X-API-Key": "x"}):
            self.assertEqual(broker.get("/users/ann/mailbox", headers).status, 401, headers)


class Settings(OwnBrokerTest):
    def status(self, broker, key, headers=None):
        return broker.get("/users/me/mailbox", headers if headers is not None else bearer(key)).status

    def test_keys_in_every_form(self):
        folder = temporary_folder()
        write = lambda name, text: (open(os.path.join(folder, name), "w").write(text), os.path.join(folder, name))[1]
        table = lambda id_, algorithm, path: f'\n[[auth.key]]\nid = "{id_}"\nalgorithm = "{algorithm}"\nfile = "{path}"\n'
        keys = {x: make_key("ES256", x) for x in ("one", "two", "alone", "certified")}
        ed, hs, rsa = make_key("EdDSA", "jwk"), make_key("HS256", "jwk"), make_key("RS256", "broker")
        certificate = tokens.openssl("req", "-x509", "-new", "-key", keys["certified"]._private, "-days", "1", "-subj", "/CN=x").decode()
        jwks = {"keys": [keys["one"].jwk(kid="k1", use="sig"), keys["two"].jwk(kid="k2", alg="ES256"), rsa.jwk(kid="k3"),
                         make_key("ES256", "unwanted").jwk(kid="k4", use="enc"), {"kty": "strange"}]}
        broker = self.broker(config="[auth]\n" + table("set", "ES256", write("set.json", json.dumps(jwks)))
                             + table("jwk", "ES256", write("jwk.json", json.dumps(keys["alone"].jwk())))
                             + table("certificate", "ES256", write("cert.pem", certificate)) + table("ed", "EdDSA", write("ed.json", json.dumps(ed.jwk(), indent=2)))
                             + table("oct", "HS256", write("oct.json", json.dumps(hs.jwk()))) + table("file", "HS256", write("secret", "q" * 40 + "\n")))
        for key, kid in ((keys["one"], "k1"), (keys["one"], None), (keys["two"], "k2"), (keys["two"], None), (keys["alone"], "jwk"), (keys["alone"], None),
                         (keys["certified"], "certificate"), (ed, "ed"), (hs, None), (tokens.Key("HS256", secret=b"q" * 40), None)):
            self.assertEqual(self.status(broker, token(key, kid=kid)), 200, f"{key.algorithm} {kid}")
        for key, kid in ((keys["one"], "k2"), (keys["two"], "k1"), (rsa, "k3"), (rsa, None), (make_key("ES256", "unwanted"), "k4"), (make_key("ES256", "unwanted"), None),
                         (tokens.Key("HS256", secret=b"q" * 40 + b"\n"), None), (tokens.Key("HS256", secret=json.dumps(hs.jwk()).encode()), None)):
            self.assertEqual(self.status(broker, token(key, kid=kid)), 401, f"{key.algorithm} {kid}")

    def test_names_of_the_cookie_and_of_the_header(self):
        key = make_key("HS256", "broker")
        table = key_table("k", key, temporary_folder())
        broker = self.broker(config=f'[auth]\ncookie = "sid"\nproxy-header = "X-Remote-User"\nproxies = ["127.0.0.0/8", "::1"]\n{table}')
        text = token(key)
        self.assertEqual(self.status(broker, None, {"Cookie": f"sid={text}"}), 200)
        self.assertEqual(self.status(broker, None, {"Cookie": f"tidings={text}"}), 401)
        self.assertEqual(self.status(broker, None, {"X-Remote-User": "alice"}), 200)
        self.assertEqual(self.status(broker, None, {"X-User-Id": "alice"}), 401)
        none = self.broker(config=f'[auth]\ncookie = ""\n{table}')
        self.assertEqual(self.status(none, None, {"Cookie": f"tidings={text}"}), 401)
        self.assertEqual(self.status(none, None, {**bearer(text), "Cookie": "tidings=x"}), 200)

    def test_size_of_a_token(self):
        key = make_key("HS256", "broker")
        broker = self.broker(config="[auth]\n" + key_table("k", key, temporary_folder()))
        padded = lambda size: token(key, claims(pad="p" * size))
        size = 5900
        while len(padded(size)) <= 8192:
            size += 1
        self.assertEqual(self.status(broker, padded(size - 1)), 200)
        self.assertEqual(self.status(broker, padded(size)), 401)
        many = [f"topic:{i}" for i in range(101)]
        self.assertEqual(self.status(broker, token(key, claims(subscribe=many[:100], publish=many[:100]))), 200)
        self.assertEqual(self.status(broker, token(key, claims(subscribe=many))), 401)

    def test_roles_of_a_token_give_rights(self):
        key = make_key("ES256", "broker")
        role = lambda name, **rights: f'\n[[auth.role]]\nname = "{name}"\n' + "".join(f"{k} = {json.dumps(v)}\n" for k, v in rights.items())
        settings_of = lambda *roles: ('[auth]\nrights-claim = "realm_access.roles"\nanonymous-subscribe = ["public"]\nuser-subscribe = ["team"]\n'
                                      + key_table("k", key, temporary_folder()) + "".join(roles))
        editor = role("editor", publish=["news"], subscribe=["news"])
        broker = self.broker(config=settings_of(editor, role("boss", admin=True)))
        who = lambda *roles: bearer(token(key, claims(realm_access={"roles": roles})))
        status = lambda topic, *roles: broker.stream(f"/topics/{topic}", who(*roles)).head.status
        self.assertEqual([status(x) for x in ("public", "team", "news")], [200, 200, 403])
        self.assertEqual([status(x, "editor", "x") for x in ("public", "team", "news", "other")], [200, 200, 200, 403])
        self.assertEqual([broker.post("/topics/news", "x", who(*x)).status for x in ((), ("editor",), ("boss",))], [403, 201, 403])
        self.assertEqual([broker.get("/stats", who(*x)).status for x in ((), ("editor",), ("boss", "editor"))], [403, 403, 200])
        # What a role loses, its streams lose.
        stream = broker.stream("/topics/news", who("editor"))
        self.addCleanup(stream.close)
        stream.ready()
        broker.write_config(settings_of(role("editor", publish=["news"])))
        broker.signal(signal.SIGHUP)
        self.assertEqual(stream.control("tidings.closing", 15)["reason"], "revoked")
        self.assertEqual(status("news", "editor"), 403)

    def test_rights_of_nobody_change_with_a_reload(self):
        key = make_key("HS256", "broker")
        table = key_table("k", key, temporary_folder())
        broker = self.broker(config=f'[auth]\nanonymous-subscribe = ["t", "u"]\nanonymous-publish = ["t"]\n{table}')
        stream = broker.stream("/topics/t")
        self.addCleanup(stream.close)
        stream.ready()
        self.assertEqual(broker.post("/topics/t", "x").status, 201)
        broker.write_config(f'[auth]\nanonymous-subscribe = ["u"]\n{table}')
        broker.signal(signal.SIGHUP)
        self.assertEqual(stream.control("tidings.closing", 15)["reason"], "revoked")
        self.assertEqual(broker.stream("/topics/t").head.status, 401)
        self.assertEqual(broker.stream("/topics/u").head.status, 200)
        self.assertEqual(broker.post("/topics/t", "x").status, 401)


class TokenCommand(OwnBrokerTest):
    """`tidings token`, as docs/security.md shows it."""

    def run_token(self, *words, data=""):
        return subprocess.run([str(settings.broker_path), "token", *words], env=environment(), input=data, capture_output=True, text=True, timeout=20)

    def test_make_check_and_hash(self):
        folder = temporary_folder()
        for algorithm in ALGORITHMS:
            with self.subTest(algorithm):
                key = make_key(algorithm, "command")
                private = os.path.join(folder, f"{algorithm}.key")
                with open(private, "w") as file:
                    file.write(key.secret.decode() if algorithm == "HS256" else key.private_pem)
                path = os.path.join(folder, f"{algorithm}.toml")
                with open(path, "w") as file:
                    file.write(f'[auth]\naudience = "{AUDIENCE}"\n' + key_table("k", key, folder, ISSUER))
                words = ["make", "--key-file", private, "--algorithm", algorithm, "--issuer", ISSUER, "--audience", AUDIENCE]
                made = self.run_token(*words, "--user", "alice", "--key-id", "k", "--subscribe", "news,order:*", "--publish", "chat:*", "--ttl", "1h")
                self.assertEqual(made.returncode, 0, made)
                text = made.stdout.strip()
                head, body, signature = (tokens.unb64(x) for x in text.split("."))
                self.assertEqual(json.loads(head), {"alg": algorithm, "typ": "JWT", "kid": "k"})
                said = json.loads(body)
                self.assertEqual((said["sub"], said["iss"], said["exp"] - said["iat"]), ("alice", ISSUER, 3600))
                self.assertIn(AUDIENCE, said["aud"] if isinstance(said["aud"], list) else [said["aud"]])
                self.assertTrue(said["jti"])
                if algorithm in ("HS256", "EdDSA", "RS256"):  # those that sign the same to the same
                    self.assertEqual(signature, key.sign(text.rsplit(".", 1)[0].encode()))
                broker = self.broker(config=open(path).read(), options={"topics.level": "written"})
                self.assertEqual(broker.get("/users/alice/mailbox", bearer(text)).status, 200)
                self.assertEqual(broker.post("/topics/chat:1", "x", bearer(text)).status, 201)
                self.assertEqual(broker.post("/topics/order:1", "x", bearer(text)).status, 403)
                self.assertEqual(broker.get("/stats", bearer(text)).status, 403)
                good = self.run_token("check", "--config", path, data=text + "\n")
                self.assertEqual(good.returncode, 0, good)
                for word in ("alice", "order:*", "chat:*"):
                    self.assertIn(word, good.stdout)
                bad = self.run_token("check", "--config", path, data=text[:-4] + "AAAA\n")
                self.assertEqual(bad.returncode, 1, bad)
                self.assertNotIn(text[-20:-4], bad.stdout + bad.stderr)
                admin = self.run_token(*words, "--admin", "--ttl", "10m").stdout.strip()
                self.assertEqual(broker.get("/stats", bearer(admin)).status, 200)
                self.assertEqual(broker.get("/users/me/mailbox", bearer(admin)).status, 401)
                broker.dispose()
        for bad in ((), ("make",), ("make", "--key-file", "/nowhere", "--algorithm", "EdDSA"), ("frob",)):
            self.assertNotEqual(self.run_token(*bad).returncode, 0)

    def test_the_lines_that_a_start_prints_work(self):
        key = make_key("HS256", "k")
        broker = self.broker(config="[auth]\n" + key_table("hs", key, temporary_folder()), options={"topics.level": "written"})
        line = next(x for x in broker.log().splitlines() if x.startswith("  publish:")).partition(":")[2]
        for made, status in ((token(key, claims("alice", publish=["hello"])), "201"), ("wrong", "401")):
            done = subprocess.run(["sh", "-c", line + " -o /dev/null -s -w '%{http_code}'"], env={**os.environ, "TOKEN": made}, capture_output=True, text=True)
            self.assertEqual(done.stdout, status, done)

    def test_the_lines_for_an_api_key_work(self):
        key = "0123456789abcdef" * 4
        done = self.run_token("hash", data=key + "\n")
        self.assertEqual(done.returncode, 0, done)
        self.assertNotIn(key, done.stdout)
        table = done.stdout[done.stdout.index("[[auth.api-key]]"):].replace('name = ""', 'name = "shop"').replace("publish = []", 'publish = ["order:*"]', 1)
        broker = self.broker(config=table, options={"topics.level": "written"})
        self.assertEqual(broker.post("/topics/order:1", "x", {"X-API-Key": key}).status, 201)
        self.assertEqual(broker.post("/topics/order:1", "x", {"X-API-Key": key[:-1]}).status, 401)
        self.assertNotEqual(self.run_token("hash", data="short\n").returncode, 0)


class Start(OwnBrokerTest):
    """What the broker must not start with."""

    def check(self, text, says):
        path = os.path.join(temporary_folder(), "x.toml")
        with open(path, "w") as file:
            file.write(text)
        for command in ("check-config", "serve"):
            words = [command, "--config", path]
            if command == "serve":
                words += ["--listen", f"127.0.0.1:{free_port()}", "--data-dir", os.path.join(temporary_folder(), "data")]
            try:
                done = run_tidings(*words, timeout=10)
            except Exception as running:
                self.fail(f"{command}: it started: {running}")
            self.assertGreater(done.returncode, 0, done)
            self.assertRegex(done.stderr + done.stdout, says)
            self.assertNotIn("BEGIN PRIVATE", done.stderr + done.stdout)

    @fault("A7")
    def test_a7_weak_keys(self):
        folder = temporary_folder()
        write = lambda name, text: (open(os.path.join(folder, name), "wb").write(text if isinstance(text, bytes) else text.encode()),
                                    os.path.join(folder, name))[1]
        table = lambda algorithm, path: f'[[auth.key]]\nid = "k"\nalgorithm = "{algorithm}"\nfile = "{path}"\n'
        secret = lambda text: f'[[auth.key]]\nid = "k"\nalgorithm = "HS256"\nsecret = "{text}"\n'
        rsa, ec, ed = (make_key(x, "broker") for x in ("RS256", "ES256", "EdDSA"))
        small = {bits: make_key("RS256", f"small {bits}", f"rsa_keygen_bits:{bits}") for bits in (512, 1024)}
        cases = {
            "a secret of 31 bytes": secret("s" * 31),
            "an empty secret": secret(""),
            "a secret that is short once decoded": secret("base64:" + "QUJD" * 8),
            "a file with a short secret": table("HS256", write("short", "s" * 31 + "\n")),
            "an empty file": table("HS256", write("empty", "")),
            "a public key as a secret": table("HS256", write("public.pem", rsa.public_pem)),
            "RSA of 512 bits": table("RS256", write("512.pem", small[512].public_pem)),
            "RSA of 1024 bits": table("RS256", write("1024.pem", small[1024].public_pem)),
            "a JWK of 1024 bits": table("RS256", write("1024.json", json.dumps(small[1024].jwk()))),
            "a JWK with a short secret": table("HS256", write("oct.json", json.dumps({"kty": "oct", "k": "c2hvcnQ"}))),
            "P-384": table("ES256", write("384.pem", make_key("ES256", "384", "ec_paramgen_curve:P-384").public_pem)),
            "an RSA key for ES256": table("ES256", write("rsa.pem", rsa.public_pem)),
            "an EC key for EdDSA": table("EdDSA", write("ec.pem", ec.public_pem)),
            "an Ed25519 key for RS256": table("RS256", write("ed.pem", ed.public_pem)),
            "a JWK of another algorithm": table("EdDSA", write("ec.json", json.dumps(ec.jwk()))),
            "a JWK for encryption": table("ES256", write("enc.json", json.dumps(ec.jwk(use="enc")))),
            "a JWK with a bad point": table("ES256", write("point.json", json.dumps({**ec.jwk(), "y": ec.jwk()["x"]}))),
            "a private key": table("EdDSA", write("private.pem", ed.private_pem)),
            "no key at all": table("EdDSA", write("nothing.pem", "nothing\n")),
            "a key that is cut": table("RS256", write("cut.pem", rsa.public_pem[:200])),
            "no file": table("EdDSA", os.path.join(folder, "nowhere.pem")),
            "neither file nor secret": '[[auth.key]]\nid = "k"\nalgorithm = "HS256"\n',
            "no id": table("EdDSA", write("ed2.pem", ed.public_pem)).replace('id = "k"\n', ""),
            "an id twice": table("EdDSA", write("ed3.pem", ed.public_pem)) * 2,
            "the algorithm none": table("none", write("ed4.pem", ed.public_pem)),
            "an unknown algorithm": table("HS512", write("ed5.pem", ed.public_pem)),
            "a secret for EdDSA": secret("s" * 40).replace("HS256", "EdDSA"),
            "an API key that is no hash": '[[auth.api-key]]\nname = "a"\nsha256 = "abc"\n',
            "a bad pattern": api_key_table("a", "k" * 40, publish=["a**"]),
            "a leeway of an hour": '[auth]\nleeway = "1h"\n',
            "a bad address": '[auth]\nproxies = ["10.0.0.0/33"]\n',
            "a proxy by name": '[auth]\nproxies = ["localhost"]\n',
            "an unknown setting": '[auth]\naudiense = "x"\n',
        }
        for name, text in cases.items():
            with self.subTest(name):
                self.check(text, "auth|key|x\\.toml")
        self.note(f"{len(cases)} configurations, none accepted")

    def test_signing_in_lets_it_listen_beyond_loopback(self):
        key, folder = make_key("EdDSA", "broker"), temporary_folder()
        broker = self.broker(config="[auth]\n" + key_table("k", key, folder), start=False)
        command = broker.command
        broker.command = lambda: [x.replace("127.0.0.1:", "0.0.0.0:") for x in command()]
        broker.start()
        self.assertEqual(broker.get("/stats").status, 401)

    def test_secrets_are_in_no_output(self):
        key, folder = make_key("HS256", "broker"), temporary_folder()
        path = os.path.join(folder, "x.toml")
        with open(path, "w") as file:
            file.write("[auth]\n" + key_table("k", key, folder))
        for command in ("config", "check-config"):
            done = run_tidings(command, "--config", path)
            self.assertEqual(done.returncode, 0, done)
            self.assertNotIn(key.secret.decode(), done.stdout + done.stderr)
        os.chmod(path, 0o600)
        broker = self.broker(config=open(path).read(), options={"log.level": "trace"})
        broker.get("/users/me/mailbox", bearer(token(key)))
        self.assertNotIn(key.secret.decode(), broker.log())

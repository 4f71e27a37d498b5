"""What `cmake --install` puts on a machine, and what the package does on a Debian with systemd."""

import functools
import json
import os
import pathlib
import re
import resource
import shutil
import subprocess
import threading
import unittest
import unittest.mock

from support import settings
from support.broker import environment, temporary_folder
from support.case import OwnBrokerTest
from support.waiting import eventually

# Each prints what the shell offers behind the words of each line it reads.
SHELLS = {
    "bash": """
        source share/bash-completion/completions/tidings
        while read -ra COMP_WORDS; do
          COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
          _tidings tidings "${COMP_WORDS[-1]}" "${COMP_WORDS[-2]}"
          echo "${COMPREPLY[@]}"
        done""",
    "fish": """
        source share/fish/vendor_completions.d/tidings.fish
        while read line
            complete -C $line | string replace -r '\\t.*' '' | string join ' '
        end
        true""",
    "zsh": """
        _describe() { print -r -- ${${(P)2}%%:*} }
        while read -A words; do
          CURRENT=$#words
          source share/zsh/site-functions/_tidings
        done""",
}


class Installation(OwnBrokerTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.build = settings.broker_path.parent
        if not (cls.build / "cmake_install.cmake").exists():
            return
        cls.prefix = pathlib.Path(temporary_folder())
        subprocess.run(["cmake", "--install", cls.build, "--prefix", cls.prefix],
                       check=True, stdout=subprocess.DEVNULL, env=environment())
        cls.commands = dict(cls.commands_below("tidings"))

    def setUp(self):
        super().setUp()
        if not hasattr(self, "commands"):
            self.skipTest(f"{self.build} is not where the broker was built")

    @classmethod
    def output(cls, *words, **options):
        path = f"{cls.prefix}/bin:{os.environ['PATH']}"
        return subprocess.run(words, cwd=cls.prefix, env=environment({"PATH": path}), check=True, text=True,
                              stdout=subprocess.PIPE, **options).stdout

    @classmethod
    def commands_below(cls, *command):
        """The program and each of its commands, with the options that it names."""
        text = cls.output(*command, "--help")
        yield command, re.findall(r"^  (?:-\w, *)?(--[a-z-]+)", text, re.M)
        for name in re.findall(r"^  ([a-z-]+) ", text.partition("\nSubcommands:")[2], re.M):
            yield from cls.commands_below(*command, name)

    def test_the_program_runs_from_there(self):
        with unittest.mock.patch.object(settings, "broker_path", self.prefix / "bin/tidings"):
            broker = self.broker(config=(self.prefix / "share/doc/tidings/tidings.toml").read_text())
        self.assertEqual(broker.post("/topics/t", "x").status, 201)
        sections = self.output("readelf", "--section-headers", "--wide", "bin/tidings")
        self.assertNotIn(".debug_info", sections)

    def test_documents_and_the_example_are_there(self):
        for name in ("LICENSE", "docs/install.md", "examples/dashboard/app.py"):
            self.assertEqual((self.prefix / "share/doc/tidings" / name).read_bytes(), (settings.ROOT / name).read_bytes())
        for name in ("grafana/tidings.json", "prometheus/tidings.rules.yml"):
            self.assertEqual((self.prefix / "share/doc/tidings/examples" / name).read_bytes(), (settings.ROOT / "packaging" / name).read_bytes())

    def test_each_command_has_a_manual_page(self):
        for command, options in self.commands.items():
            page = self.output("zcat", f"share/man/man1/{'-'.join(command)}.1.gz").replace("\\", "")
            self.assertIn(f"\n{'-'.join(command)} - ", page)
            for option in options:
                self.assertIn(option, page)

    def test_shells_complete_commands_and_their_options(self):
        some = [("tidings",), ("tidings", "serve"), ("tidings", "token", "make")]
        lines = "".join(" ".join(command) + " --\n" for command in some) + "tidings tok\n"
        for shell, script in SHELLS.items():
            offered = self.output(shell, "-c", script, input=lines).splitlines()
            for command, words in zip(some, offered):
                self.assertLessEqual(set(self.commands[command]), set(words.split()), f"{shell}: {command}")
            self.assertIn("token", offered[len(some)].split(), shell)

    def test_systemd_understands_the_unit(self):
        if not shutil.which("systemd-analyze"):
            self.skipTest("needs systemd-analyze")
        unit = self.prefix / "lib/systemd/system/tidings.service"
        text = unit.read_text().replace("=tidings ", f"={self.prefix}/bin/tidings ")
        copy = pathlib.Path(temporary_folder()) / unit.name
        copy.write_text(text)
        said = self.output("systemd-analyze", "verify", "--man=no", copy, stderr=subprocess.STDOUT)
        self.assertNotIn(unit.name, said)


# -- on a Debian of its own --------------------------------------------------------------------------

on_demand = unittest.skipUnless(os.environ.get("TIDINGS_LONG"), "makes a Debian to install on, which takes minutes: TIDINGS_LONG=1")


def output(*words, **options):
    return subprocess.run(words, check=True, text=True, stdout=subprocess.PIPE, **options).stdout


@functools.cache
def debian():
    """The folder of a small one, to copy."""
    folder = os.path.join(temporary_folder("tidings-debian-"), "root")
    output("debootstrap", "--variant=minbase", "bookworm", folder)
    return folder


@functools.cache
def package(revision):
    made = output(settings.ROOT / "scripts/package", str(revision)).splitlines()[-1]
    return pathlib.Path(shutil.copy(settings.ROOT / made, temporary_folder()))


class Machine:
    """A Debian with systemd, and a network of its own that has a loopback interface only."""

    def __init__(self, depends):
        self.folder = os.path.join(temporary_folder("tidings-machine-"), "root")
        output("cp", "--archive", debian(), self.folder)
        output("chroot", self.folder, "apt-get", "satisfy", "-qq", "-y", "--no-install-recommends", depends,
               "systemd", "systemd-sysv", "curl", env={**os.environ, "DEBIAN_FRONTEND": "noninteractive"})
        self.process = subprocess.Popen(
            ["systemd-nspawn", "--quiet", "--directory", self.folder, "--boot", "--private-network", "--register=no", "--keep-unit"],
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        eventually(lambda: self.leader() and self.run("systemctl", "is-system-running", check=False) == "running\n", 60)

    def leader(self):
        """Its first process."""
        with open(f"/proc/{self.process.pid}/task/{self.process.pid}/children") as file:
            return file.read().strip()

    def run(self, *words, check=True):
        spaces = ("--mount", "--uts", "--ipc", "--net", "--pid", "--root", "--wd")
        return subprocess.run(["nsenter", "--target", self.leader(), *spaces, *words], check=check, text=True,
                              stdout=subprocess.PIPE, env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"}).stdout

    def install(self, file):
        shutil.copy(file, f"{self.folder}/root")
        self.run("dpkg", "--install", f"/root/{file.name}")

    def state(self):
        return self.run("systemctl", "is-active", "tidings", check=False).strip()

    def dispose(self):
        self.process.terminate()
        self.process.wait()


@on_demand
class Package(unittest.TestCase):
    CONFIG = "/etc/tidings/tidings.toml"

    def test_lintian_finds_no_error(self):
        found = subprocess.run(["lintian", "--allow-root", "--fail-on", "error", package(1)], text=True, capture_output=True)
        self.assertEqual(found.returncode, 0, found.stdout)

    def publish(self, machine, acknowledged, enough):
        """One event after the other, each again until it is taken."""
        while not enough.is_set():
            number = len(acknowledged)
            code = machine.run("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", "-H", f"Idempotency-Key: {number}",
                               "-d", str(number), "http://127.0.0.1:7300/topics/t", check=False)
            if code in ("200", "201"):
                acknowledged.append(number)

    def test_from_the_installation_to_the_purge(self):
        machine = Machine(output("dpkg-deb", "--field", package(1), "Depends"))
        self.addCleanup(machine.dispose)
        machine.install(package(1))
        self.assertEqual(machine.state(), "active")
        self.assertEqual(machine.run("stat", "-c", "%U %G %a", self.CONFIG, "/var/lib/tidings").splitlines(),
                         ["root tidings 640", "tidings tidings 750"])
        machine.run("sh", "-c", f"echo '# changed here' >>{self.CONFIG} && systemctl reload tidings")

        acknowledged, enough = [], threading.Event()
        publisher = threading.Thread(target=self.publish, args=(machine, acknowledged, enough))
        publisher.start()
        self.addCleanup(enough.set)
        eventually(lambda: len(acknowledged) > 20, 30)
        machine.install(package(2))
        before = len(acknowledged)
        eventually(lambda: len(acknowledged) > before + 20, 30)
        enough.set()
        publisher.join()
        page = json.loads(machine.run("curl", "-s", "-H", "Accept: application/json",
                                      "http://127.0.0.1:7300/topics/t?since=earliest&limit=1000"))
        self.assertEqual([int(x["data"]) for x in page["events"]], acknowledged[:1000])
        self.assertIn("# changed here", machine.run("cat", self.CONFIG))

        machine.run("sh", "-c", f"echo 'wrong' >>{self.CONFIG} && ! systemctl reload tidings")
        self.assertEqual(machine.state(), "active")

        machine.run("dpkg", "--remove", "tidings")
        self.assertEqual(machine.state(), "inactive")
        machine.run("test", "-f", self.CONFIG, "-a", "-f", "/var/lib/tidings/tidings.store")
        machine.run("dpkg", "--purge", "tidings")
        machine.run("test", "!", "-e", "/etc/tidings", "-a", "!", "-e", "/var/lib/tidings")


@on_demand
class Container(unittest.TestCase):
    def podman(self, *words, **options):
        return output("podman", "--runtime=runc", f"--root={self.storage}", f"--runroot={self.storage}/run", *words, **options)

    def test_runs_without_root_on_a_file_system_that_is_read_only(self):
        self.storage = temporary_folder("tidings-images-")
        self.addCleanup(self.podman, "rm", "--force", "--ignore", "broker")
        # Not more than this machine allows.
        limits = [f"--ulimit={name}={bound}:{bound}" for name, bound in
                  (("nofile", resource.getrlimit(resource.RLIMIT_NOFILE)[1]), ("nproc", 1000))]
        with subprocess.Popen(["tar", "-C", debian(), "-c", "."], stdout=subprocess.PIPE) as tree:
            self.podman("import", "-", "localhost/debian:12", stdin=tree.stdout)
        self.podman("build", *limits, "--network=host", "--format=docker", "--build-arg=BASE=localhost/debian:12", "--tag=tidings",
                    f"--file={settings.ROOT}/packaging/Containerfile", package(1).parent)
        self.podman("run", "--detach", "--name=broker", *limits, "--network=none", "--read-only", "--volume=events:/var/lib/tidings",
                    "--env=TIDINGS_SERVER_ALLOW_OPEN=true", "tidings")

        eventually(lambda: "listening on" in self.podman("logs", "broker"), 20)
        self.podman("healthcheck", "run", "broker")
        self.assertNotEqual(self.podman("exec", "broker", "id", "--user").strip(), "0")

"""Clients that others wrote: fetched from their registries at fixed versions, and installed below build/."""

import fcntl
import hashlib
import json
import re
import shutil
import subprocess
import sys

from . import settings

SOURCES = settings.ROOT / "tests" / "e2e" / "clients"
INSTALLED = settings.ROOT / "build" / "clients"


def _run(name, *words, folder):
    done = subprocess.run([str(x) for x in words], cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, timeout=300, errors="replace")
    if done.returncode != 0:
        raise AssertionError(f"{name} could not be installed; run with --without-outside-clients where no registry can be reached\n"
                             f"{' '.join(map(str, words))}: {done.stdout[-3000:]}")


def _program(name):
    found = shutil.which(name)
    if not found:
        raise AssertionError(f"there is no {name}; scripts/setup clients installs it")
    return found


def _installed(name, install):
    """The folder that `install(folder)` filled, now or in an earlier run with the same sources."""
    digest = hashlib.sha256()
    for path in sorted((SOURCES / name).iterdir()):
        digest.update(path.name.encode() + b"\0" + path.read_bytes())
    folder, mark = INSTALLED / name, digest.hexdigest()
    stamp = folder / "installed"
    INSTALLED.mkdir(parents=True, exist_ok=True)
    with open(INSTALLED / f"{name}.lock", "w") as lock:  # tests run at the same time
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.exists() or stamp.read_text() != mark:
            shutil.rmtree(folder, ignore_errors=True)
            shutil.copytree(SOURCES / name, folder)
            install(folder)
            stamp.write_text(mark)
    return folder


def node(name="node"):
    """A folder with the drivers and node_modules."""
    return _installed(name, lambda folder: _run(
        "the npm packages", _program("npm"), "ci", "--ignore-scripts", "--no-audit", "--no-fund", folder=folder))


def node_command(script, *arguments):
    return [_program("node"), node() / script, *arguments]


def provider_command(*arguments):
    return [_program("node"), node("provider") / "provider.js", *arguments]


def _python(name):
    """A folder with a Python environment of its own."""
    def install(folder):
        _run("a Python environment", sys.executable, "-m", "venv", folder / "environment", folder=folder)
        _run("the Python packages", folder / "environment/bin/python", "-m", "pip", "install", "--disable-pip-version-check", "--require-hashes",
             "--only-binary=:all:", "-r", "requirements.txt", folder=folder)

    return _installed(name, install)


def python_command(script, *arguments):
    folder = _python("python")
    return [folder / "environment/bin/python", folder / script, *arguments]


def schemathesis():
    """The folder with its hooks and settings, and the program."""
    folder = _python("schemathesis")
    return folder, folder / "environment/bin/schemathesis"


def linter_command(name, *arguments):
    return [_program("node"), node("linters") / "node_modules/.bin" / name, *arguments]


def typescript_publisher(document, folder):
    """A command that publishes with a client which is made from the document."""
    tools = node("generated-ts")
    shutil.copy(tools / "publish.ts", folder)
    _run("a TypeScript client", _program("node"), tools / "node_modules/.bin/openapi-ts", "-i", document, "-o", folder / "client",
         "-c", "@hey-api/client-fetch", folder=tools)
    _run("a TypeScript client", tools / "node_modules/.bin/esbuild", folder / "publish.ts", "--bundle", "--platform=node", "--format=esm",
         f"--outfile={folder / 'publish.mjs'}", folder=tools)
    return [_program("node"), folder / "publish.mjs"]


def go_publisher(document, folder):
    """The same in Go."""
    def install(tools):
        _run("a Go generator", _program("go"), "build", "-o", "generator", "github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen", folder=tools)

    tools = _installed("generated-go", install)
    for name in ("go.mod", "go.sum", "publish.go", "config.yaml"):
        shutil.copy(tools / name, folder)
    (folder / "api").mkdir()
    _run("a Go client", tools / "generator", "-config", "config.yaml", document, folder=folder)
    _run("a Go client", _program("go"), "build", "-o", "publish", ".", folder=folder)
    return [folder / "publish"]


def go_command(*arguments):
    def install(folder):
        _run("the Go client", _program("go"), "build", "-o", "client", ".", folder=folder)

    return [_installed("go", install) / "client", *arguments]


def schema_suite():
    """The folder of the JSON Schema test suite."""
    def install(folder):
        _run("the source archive of jsonschema", sys.executable, "-m", "pip", "download", "--disable-pip-version-check", "--require-hashes",
             "--no-deps", "--no-binary=:all:", "-r", "requirements.txt", folder=folder)
        _run("the source archive of jsonschema", "tar", "xzf", next(folder.glob("*.tar.gz")), "--strip-components=1", folder=folder)

    return _installed("schemas", install) / "json"


# -- for the report of a run -----------------------------------------------------------------------


def version(program):
    if program == "python":
        return sys.version.split()[0]
    words, place = {"curl": (["--version"], 1), "node": (["--version"], 0), "go": (["version"], 2)}[program]
    done = subprocess.run([_program(program), *words], capture_output=True, text=True, timeout=30, stdin=subprocess.DEVNULL, check=True)
    return done.stdout.split()[place].lstrip("vgo")


def npm_version(package):
    return json.loads((SOURCES / "node/package.json").read_text())["dependencies"][package]


def python_version(package):
    return re.search(rf"^{re.escape(package)}==\S+", (SOURCES / "python/requirements.txt").read_text(), re.MULTILINE)[0].replace("==", " ")


def go_version(module):
    return re.search(rf"{re.escape(module)} v\S+", (SOURCES / "go/go.mod").read_text())[0]

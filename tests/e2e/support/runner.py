"""Runs tests and tells as it goes: a line before and after each, so that a log that breaks off shows where."""

import faulthandler
import itertools
import json
import multiprocessing
import os
import pathlib
import signal
import sys
import time
import traceback
import unittest

from . import settings

TESTS = pathlib.Path(__file__).resolve().parents[2]
TEST_SECONDS = 600  # without a sanitizer; a test, or a round of one that says that it goes on, hangs if it takes longer


def _hangs(*_):
    raise TimeoutError(f"no progress within {settings.seconds(TEST_SECONDS)} s")


def going_on():
    """A test of many rounds says so after each."""
    signal.alarm(settings.seconds(TEST_SECONDS))


class Result(unittest.TestResult):
    def __init__(self):
        super().__init__()
        self.passed = []
        self.bad = []
        self.bad_skips = []

    def startTest(self, test):
        super().startTest(test)
        print(f"[ .. ] {test.id()}", flush=True)
        going_on()
        self._start = time.monotonic()

    def _end(self, word, test):
        signal.alarm(0)
        print(f"[ {word} ] {test.id()}  {time.monotonic() - self._start:.1f} s", flush=True)

    def addSuccess(self, test):
        self.passed.append(test)
        self._end("ok", test)

    def _bad(self, test, error):
        self.bad.append(test.id())
        if not hasattr(self, "_start"):
            self._start = time.monotonic()
        self._end("FAILED", test)
        logs = test.logs() if hasattr(test, "logs") else ""
        print("".join(traceback.format_exception(*error)) + logs, flush=True)

    def addError(self, test, error):
        self._bad(test, error)

    def addFailure(self, test, error):
        self._bad(test, error)

    def addSubTest(self, test, subtest, error):
        if error is not None:
            self._bad(subtest, error)
            if hasattr(test, "logs"):
                print(test.logs())

    def addSkip(self, test, reason):
        # Nothing is left out in silence.
        self.bad_skips.append(test.id())
        self._end(f"skipped: {reason}", test)


def tests_of(suite):
    for item in suite:
        if isinstance(item, unittest.TestSuite):
            yield from tests_of(item)
        else:
            yield item


def load(*folders):
    """All tests of these folders of tests/. Each file on its own: one that cannot be loaded is one failure."""
    for folder in folders:
        top = TESTS if (TESTS / folder / "__init__.py").exists() else TESTS / folder
        yield from tests_of(unittest.TestLoader().discover(str(TESTS / folder), "test_*.py", str(top)))


def _run_side_by_side(tests, result, jobs):
    """In so many processes. Each takes the next class, whose tests share what it has set up."""
    groups = [list(x) for _, x in itertools.groupby(tests, type)]
    taken = multiprocessing.Value("i", 0)

    def next_group():
        with taken.get_lock():
            taken.value += 1
            return taken.value - 1

    running = {}
    for part in range(jobs):
        end, told = os.pipe()
        child = os.fork()
        if child == 0:
            settings.part, settings.parts = part, jobs
            while (i := next_group()) < len(groups):
                unittest.TestSuite(groups[i]).run(result)
            with os.fdopen(told, "w") as out:
                json.dump([[x.id() for x in result.passed], result.bad, result.bad_skips], out)
            sys.exit()
        os.close(told)
        running[child] = end
    try:
        for child, end in list(running.items()):
            with os.fdopen(end) as told:
                text = told.read()
            os.waitpid(child, 0)
            del running[child]
            passed, bad, skipped = json.loads(text or '[[], ["a process of tests has died"], []]')
            result.passed += passed
            result.bad += bad
            result.bad_skips += skipped
    finally:
        for child in running:
            os.kill(child, signal.SIGTERM)


def run(tests, name, result=None, jobs=1):
    """Returns the result after the closing lines; the last one says how many passed."""
    faulthandler.enable()
    signal.signal(signal.SIGALRM, _hangs)
    # So that the brokers of a run that is stopped are stopped, too.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    print(f"seed {settings.seed} (TIDINGS_SEED={settings.seed} repeats this run)", flush=True)
    result = result or Result()
    start = time.monotonic()
    if jobs > 1:
        _run_side_by_side(tests, result, jobs)
    else:
        unittest.TestSuite(tests).run(result)
    print(f"{name}: {time.monotonic() - start:.0f} s, seed {settings.seed}")
    for bad in result.bad:
        print(f"FAILED: {bad}")
    return result


def close(result):
    skipped = f", {len(result.bad_skips)} skipped" if result.bad_skips else ""
    print(f"{len(result.passed)} passed, {len(result.bad)} failed{skipped}", flush=True)
    sys.exit(1 if result.bad else 0)

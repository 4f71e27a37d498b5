#!/usr/bin/env python3
"""Runs the end-to-end tests, and those of their judges, against a built broker. The last line says how many passed.

    python3 tests/e2e/run.py [--broker PATH] [--released PATH] [--quick] [--only TEXT]... [--skip TEXT]... [--crash-cycles N]
                             [--model-steps N] [--without-outside-clients] [--over-http2] [--jobs N] [--list]
"""

import argparse
import pathlib
import sys

HERE = pathlib.Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent)]

from support import runner, settings  # noqa: E402


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--broker", type=pathlib.Path, default=settings.broker_path)
    parser.add_argument("--released", type=pathlib.Path, help="an earlier broker: test_upgrade begins with it")
    parser.add_argument("--quick", action="store_true", help="small counts")
    parser.add_argument("--only", action="append", default=[], help="tests whose name contains TEXT")
    parser.add_argument("--skip", action="append", default=[], help="none of those whose name contains TEXT")
    parser.add_argument("--crash-cycles", type=int, help="kill -9 cycles of the crash test")
    parser.add_argument("--model-steps", type=int, help="steps of the test of mailboxes against a model; 10000 is the full count")
    parser.add_argument("--without-outside-clients", action="store_true",
                        help="leave out the tests that need clients from npm, PyPI and the Go module proxy")
    parser.add_argument("--over-http2", action="store_true",
                        help="ask over HTTP/2, by way of nghttpx: for tests of answers and events, not of bytes and sockets")
    parser.add_argument("--jobs", type=int, default=1, help="so many classes of tests at the same time")
    parser.add_argument("--list", action="store_true")
    options = parser.parse_args()
    settings.use_broker(options.broker)
    settings.released_path = options.released and options.released.resolve()
    settings.quick = options.quick
    settings.over_http2 = options.over_http2
    settings.cycles = options.crash_cycles
    settings.model_steps = options.model_steps

    def is_any_of(names, test):
        return any(x.lower() in test.id().lower() for x in names)

    tests = [x for x in runner.load("e2e", "checker")
             if (not options.only or is_any_of(options.only, x)) and not is_any_of(options.skip, x)]
    if options.without_outside_clients:
        outside = [x for x in tests if getattr(x, "needs_registry", False)]
        tests = [x for x in tests if x not in outside]
        print(f"left out: {len(outside)} tests with clients from registries", flush=True)
    if options.list:
        print("\n".join(x.id() for x in tests))
        return
    runner.close(runner.run(tests, "end-to-end", jobs=options.jobs))


if __name__ == "__main__":
    main()

"""What pages and the servers behind them wait for."""

import json
import os
import shutil
import subprocess
import sys

from .machine import ROOT, die_with_parent
from .runner import measurement
from .table import AT_MOST, Row


@measurement(seconds=25, rounds_max=1)
def answers(bench, name, contender, round_number):
    """A server with 50 answers of a language model appends to each of them 100 times a second."""
    if not shutil.which("node"):
        print("    answers: there is no Node.js", file=sys.stderr)
        return
    count, seconds = bench.pick((50, 20), (5, 2))
    command = ["node", str(ROOT / "bench/answers.js"), str(count), str(seconds)]
    run = subprocess.run(command, env={**os.environ, "BROKER": str(bench.broker)}, capture_output=True, text=True, preexec_fn=die_with_parent)
    results = json.loads(run.stdout) if run.returncode == 0 else {}
    bench.record(name, contender, round_number, "0", "0,1", {
        "mode": name, "target": contender, "parameters": {"answers": count, "seconds": seconds},
        "results": {"complete": run.returncode == 0, **results}})


MEASURES = {"answers": answers}

ROWS = [
    Row("50 answers, 100 appends/s to each: p50", "answers", "p50_ms", "ms"),
    Row("  p99", "answers", "p99_ms", "ms", limits=(("≤ 20", AT_MOST, lambda v: 20),)),
]

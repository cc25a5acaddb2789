#!/usr/bin/env python3
"""Checks that `explore` agrees with `run` on generated loads.

A load is *faulty* if a run with 16 clients deadlocks or breaks the invariant, and a run with one client does not.
`explore` must not call it safe. With --bare, `explore` gets the load without its invariant, and it must not call a
load safe in which `run` names a race either.

Prints the SQL of each disagreement, and then the counts. Exit status: 1 if the check fails.
"""
from __future__ import annotations

import argparse
import collections
import json
import pathlib
import subprocess
import sys
import tempfile
from typing import Any

from loads import Load

ONE_RUN = ["--warmup", "0", "--replications", "1", "--no-plot", "-o", "out"]


def ask(ccsim: pathlib.Path, load: Load, command: str, *flags: str) -> Any:
    words = [ccsim, command, "load.sql", "-a", load.product, "--level", load.level, "-j1", "--json", *flags]
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "load.sql").write_text(load.sql())
        done = subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode not in (0, 1) or not done.stdout:
        sys.exit(f"{command} fails for load {load.name}:\n{load.sql()}{done.stderr}")
    return json.loads(done.stdout)


def run_fails(ccsim: pathlib.Path, load: Load, clients: int) -> bool:
    seconds = 8 / clients  # A single client needs longer to use up the same stock.
    flags = ["-c", str(clients), "-T", str(seconds), "--certify", "no", *ONE_RUN]
    if load.product == "postgres":
        flags += ["--set", "postgres.detect=after(10ms)"]  # The default is longer than the run.
    point = ask(ccsim, load, "run", *flags)["points"][0]
    return point["audit"] == "broken" or point["deadlocks"] > 0


def run_names_race(ccsim: pathlib.Path, load: Load) -> bool:
    return "has a race" in json.dumps(ask(ccsim, load, "run", "-c", "2", "-T", "0.01", *ONE_RUN))


def judge(ccsim: pathlib.Path, load: Load, is_bare: bool) -> str:
    is_faulty = run_fails(ccsim, load, clients=16) and not run_fails(ccsim, load, clients=1)
    has_race = False
    if is_bare:
        load.drop_invariant()
        has_race = run_names_race(ccsim, load)
    if not is_faulty and not has_race:
        return "calm"

    answer = ask(ccsim, load, "explore", "--require", "safe", "--time-limit", "20s")
    if answer["safe"]:
        return "contradicted" if has_race else "missed"
    if any(finding["kind"] != "retry" for finding in answer["findings"]):
        return "found"
    return "undecided"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("ccsim", type=pathlib.Path)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=180, help="the number of loads")
    parser.add_argument("--bare", action="store_true", help="hide the invariants from explore")
    parser.add_argument("--misses", type=int, default=0, help="how many faulty loads may be called safe")
    options = parser.parse_args()

    counts: collections.Counter[str] = collections.Counter()
    for number in range(options.count):
        load = Load(options.seed, number)
        outcome = judge(options.ccsim.resolve(), load, options.bare)
        counts[outcome] += 1
        if outcome in ("missed", "contradicted"):
            print(f"-- {outcome}: load {load.name}\n{load.sql()}", flush=True)

    print(f"seed {options.seed}:", ", ".join(f"{count} {outcome}" for outcome, count in sorted(counts.items())))
    passes = counts["found"] > 0 and counts["missed"] <= options.misses and counts["contradicted"] == 0
    return 0 if passes else 1


if __name__ == "__main__":
    sys.exit(main())

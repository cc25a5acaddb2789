#!/usr/bin/env python3
"""overload.py CCSIM: compares runs of the default length with long runs, for three queues near their full load.

The capacity of a queue is the jobs a second that its workers take if they always find some."""
import json
import os
import statistics
import subprocess
import sys
import tempfile

LOADS = os.path.join(os.path.dirname(os.path.abspath(__file__)), "loads")
WORKERS = {"mailer": 2, "outbox": 1, "poller": 1}
SEEDS = range(1, 21)


def run(ccsim: str, load: str, rate: float, *flags: str) -> tuple[bool, dict[str, float]]:
    """Returns whether ccsim has accepted the load, and the metrics."""
    with tempfile.TemporaryDirectory() as out:
        words = [ccsim, "run", f"{LOADS}/{load}.sql", "--rates.send", f"{rate:.2f}/s", "--clients.work", str(WORKERS[load]),
                 *flags, "--require", "met", "--no-plot", "-j1", "-q", "--json", "-o", out]
        done = subprocess.run(words, capture_output=True, text=True)
    return done.returncode == 0, json.loads(done.stdout)["points"][0]


def mean_wait_ms(ccsim: str, load: str, rate: float, *flags: str) -> float:
    return statistics.mean(run(ccsim, load, rate, "--seed", str(seed), *flags)[1]["job_wait_ms"] for seed in SEEDS)


def main(ccsim: str) -> None:
    for load in WORKERS:
        capacity = run(ccsim, load, 200, "-T", "60s")[1]["jobs_tps"]
        for share in 0.8, 0.95, 0.99:
            rate = share * capacity
            ratio = mean_wait_ms(ccsim, load, rate) / mean_wait_ms(ccsim, load, rate, "-T", "300s", "--runs", "1")
            print(f"{load} at {share:.0%} load: the wait is {ratio:.2f} times that of long runs", flush=True)
        for share in 1.05, 1.1:
            accepted = sum(run(ccsim, load, share * capacity, "--seed", str(seed))[0] for seed in SEEDS)
            print(f"{load} at {share:.0%} load: {accepted} of {len(SEEDS)} commands pass", flush=True)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])

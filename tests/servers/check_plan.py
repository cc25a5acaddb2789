#!/usr/bin/env python3
"""Tests the answers of `ccsim plan --on` in separate runs, and prints one line. It needs a quiet machine.

The confirmed rate must meet its p99 for 30 s, and 1.3 times that rate must not. The confirmed pool must give 90% of the
best throughput of a full sweep. Each plan must take under five minutes."""
import argparse
import csv
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time

from server import OWN_MYSQL, Json


def table(name: str, rows: int) -> str:
    values = ", ".join(f"({key}, 1000000)" for key in range(1, rows + 1))
    return f"CREATE TABLE {name} (id int PRIMARY KEY, n bigint NOT NULL);\nINSERT INTO {name} VALUES {values};\n"


WORKLOADS = {
    "counter": table("counter", 1) + r"""-- transaction count
BEGIN;
UPDATE counter SET n = n + 1 WHERE id = 1;
\sleep 2 ms
COMMIT;
""",
    "transfer": table("account", 20) + r"""-- transaction transfer
\set a random(1, 20)
\set b 1 + (:a + random(0, 18)) % 20
\set low least(:a, :b)
\set high greatest(:a, :b)
BEGIN;
UPDATE account SET n = n - 1 WHERE id = :low;
\sleep 1 ms
UPDATE account SET n = n + 1 WHERE id = :high;
COMMIT;
""",
    "shop": table("stock", 100) + r"""-- transaction order, weight 1
\set id CASE WHEN random(1, 10) <= 3 THEN 1 ELSE random(2, 100) END
BEGIN;
UPDATE stock SET n = n - 1 WHERE id = :id;
\sleep 5 ms
COMMIT;
-- transaction browse, weight 4
\set id random(1, 100)
SELECT n FROM stock WHERE id = :id;
"""}
P99_MS = 100
CLIENTS = 64


def ccsim(asked: argparse.Namespace, command: str, *flags: str) -> str:
    return subprocess.run([asked.program, command, "app.sql", "--on", asked.product, "--quiet", *flags], cwd=asked.keep,
                          stdout=subprocess.PIPE, text=True, check=True).stdout


def plan(asked: argparse.Namespace, name: str, *flags: str) -> tuple[Json, float]:
    began = time.monotonic()
    text = ccsim(asked, "plan", "--json", "-o", "plan", "--search-time", f"{140 * asked.scale}s", *flags)
    (asked.keep / f"{name}.json").write_text(text)
    (asked.keep / "plan/plan.html").rename(asked.keep / f"{name}.html")
    return json.loads(text), time.monotonic() - began


def measure(asked: argparse.Namespace, name: str, seconds: float, *sets: str) -> list[dict[str, str]]:
    sets += (f"experiment.duration={seconds * asked.scale}s", "experiment.warmup=500ms")
    ccsim(asked, "run", "--skip-simulation", "--no-plot", "--seed=4711", "-o", name, *(f"--set={one}" for one in sets))
    with open(asked.keep / name / "measured/runs.csv") as file:
        return list(csv.DictReader(file))


def check_rate(asked: argparse.Namespace) -> tuple[bool, str]:
    answer, seconds = plan(asked, "rate", "--slo", f"p99 < {P99_MS}ms")
    rate = answer["value"]
    if rate is None:
        return False, f"no rate in {seconds:.0f} s"
    runs = measure(asked, "rate", 30, f"system.arrival_rate={rate:g}/s {1.3 * rate:g}/s", "experiment.replications=1")
    at, above = (float(run["response_p99_ms"] or "inf") for run in runs)
    return at < P99_MS <= above and seconds < 300, (
        f"rate {rate:g}/s (simulated {answer['server']['predicted']}) in {seconds:.0f} s, "
        f"p99 {at:.0f} ms, and {above:.0f} ms at 1.3 times (limit {P99_MS})")


def check_pool(asked: argparse.Namespace) -> tuple[bool, str]:
    clients = f"system.terminals={CLIENTS}"
    answer, seconds = plan(asked, "pool", "--vary", "system.mpl", "--set", clients, "--slo", "p99 < 5s")
    if answer["value"] is None:
        return False, f"no pool in {seconds:.0f} s"
    pool = int(answer["value"])
    sizes = sorted({1, 2, 4, 8, 16, 32, CLIENTS, pool})
    runs = measure(asked, "pool", 2, clients, "system.mpl=" + " ".join(map(str, sizes)), "experiment.replications=3")
    tps = {size: statistics.median(float(run["throughput_tps"]) for run in runs if int(run["system.mpl"]) == size)
           for size in sizes}
    best = max(sizes, key=lambda size: tps[size])
    return tps[pool] >= .9 * tps[best] and seconds < 300, (
        f"pool {pool} (simulated {answer['server']['predicted']}) in {seconds:.0f} s, "
        f"{tps[pool] / tps[best]:.0%} of the best ({tps[best]:.0f}/s with {best})")


def main() -> int:
    checks = {"rate": check_rate, "pool": check_pool}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath, help="the path of ccsim")
    parser.add_argument("product", choices=["postgres", "mysql", "mariadb"])
    parser.add_argument("workload", choices=WORKLOADS)
    parser.add_argument("--only", choices=checks, help="default: both, with one calibration")
    parser.add_argument("--keep", help="a folder for the plans, the runs and the calibration")
    parser.add_argument("--scale", type=float, default=1, help="a factor on the length of the searches and the runs")
    asked = parser.parse_args()
    if OWN_MYSQL.exists():
        os.environ.setdefault("CCSIM_MYSQL_PREFIX", str(OWN_MYSQL))
    with tempfile.TemporaryDirectory(prefix="ccsim-plan-") as folder:
        asked.keep = pathlib.Path(asked.keep or folder)
        asked.keep.mkdir(parents=True, exist_ok=True)
        (asked.keep / "app.sql").write_text(WORKLOADS[asked.workload])
        results = [check(asked) for name, check in checks.items() if asked.only in (None, name)]
    print(f"{asked.product} {asked.workload}{'' if asked.scale == 1 else f' (scale {asked.scale})'}:",
          "; ".join(f"{'ok' if good else 'MISS'} {words}" for good, words in results))
    return 0 if all(good for good, _ in results) else 1


if __name__ == "__main__":
    sys.exit(main())

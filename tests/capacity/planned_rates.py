#!/usr/bin/env python3
"""planned_rates.py CCSIM SEED COUNT: plans random, ordinary loads, and gives each rate to plan for to `run --slo`.

The objective must never be missed, and it must be met for 9 of 10 loads."""
import collections
import json
import pathlib
import random
import re
import subprocess
import sys
import tempfile


def update(key, table="item"):
    return f"UPDATE {table} SET n = n + 1 WHERE id = {key};"


# The application works between the two statements.
TRANSACTIONS = {
    "transfer": (update(":a"), update(":b")),
    "counter": (update("1"), "SELECT n FROM item WHERE id = :a;"),
    "ordered transfer": (update("least(:a, :b)"), update("greatest(:a, :b)")),
    "locked transfer": ("SELECT n FROM item WHERE id = :a FOR UPDATE;", update(":b") + "\n" + update(":a")),
    "checkout": (update(":a"), update("1 + :b % 3", "total")),
}


def sql_of(kind, rows, sleep_ms):
    first, second = TRANSACTIONS[kind]
    values = ", ".join(f"({key}, 0)" for key in range(1, rows + 1))
    return f"""CREATE TABLE item (id int PRIMARY KEY, n int);
INSERT INTO item VALUES {values};
CREATE TABLE total (id int PRIMARY KEY, n int);
INSERT INTO total VALUES (1, 0), (2, 0), (3, 0);
-- transaction work
\\set a random(1, {rows})
\\set b random(1, {rows})
BEGIN;
{first}
\\sleep {sleep_ms} ms
{second}
COMMIT;
"""


def judge(ccsim, kind, chance):
    rows, sleep_ms = chance.choice([20, 50, 100, 200]), chance.choice([2, 5, 10])
    flags = ["-a", chance.choice(["postgres", "postgres", "mysql"]), "--slo", f"p99 < {chance.choice([50, 100, 250])}ms"]
    flags += chance.choice([[], [], ["--pool", "10"], ["--pool", "50"]])

    with tempfile.TemporaryDirectory() as folder:
        def ask(command, *more):
            words = [ccsim, command, "load.sql", *flags, *more]
            return subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False).stdout

        pathlib.Path(folder, "load.sql").write_text(sql_of(kind, rows, sleep_ms))
        rate = re.search(r"Plan for ([0-9.]+) transactions", ask("plan")).group(1)
        result = json.loads(ask("run", "--rate", rate, "--no-plot", "--json"))["verdict"]["result"]
    print(f"{kind}, {rows} rows, {sleep_ms} ms, {' '.join(flags)}: {rate} a second is {result}", flush=True)
    return result


def main(ccsim, seed, count):
    print(f"seed {seed}")
    chance, kinds = random.Random(seed), list(TRANSACTIONS)
    results = collections.Counter(judge(ccsim, kinds[number % len(kinds)], chance) for number in range(count))
    print(f"{results['met']} met, {results['undecided']} undecided, {results['missed']} missed")
    return 0 if results["missed"] == 0 and 10 * results["met"] >= 9 * count else 1


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    sys.exit(main(pathlib.Path(sys.argv[1]).resolve(), int(sys.argv[2]), int(sys.argv[3])))

#!/usr/bin/env python3
"""planned_rates.py CCSIM SEED COUNT [large]: plans random, ordinary loads, and tests the first line of each answer.

The loads carry hundreds of transactions a second, or with `large` 1,000 to 30,000. A default `run` shares the blind spots
of a plan. So each rate gets a stall and a far longer run, both with another seed.

No rate may jam or miss its objective, and a tenth of the rates, or a single one, may be undecided."""
import collections
import json
import pathlib
import random
import re
import subprocess
import sys
import tempfile

LONG_RUN = 1_000_000  # transactions in each of two runs. The check of a plan has about 240,000 in all


def update(key, table="item"):
    return f"UPDATE {table} SET n = n + 1 WHERE id = {key};"


# The application works between the two statements.
TRANSACTIONS = {
    "transfer": (update(":a"), update(":b")),
    "counter": (update("1 + :b % :totals", "total"), "SELECT n FROM item WHERE id = :a;"),
    "ordered transfer": (update("least(:a, :b)"), update("greatest(:a, :b)")),
    "locked transfer": ("SELECT n FROM item WHERE id = :a FOR UPDATE;", update(":b") + "\n" + update(":a")),
    "checkout": (update(":a"), update("1 + :b % :totals", "total")),
}


def sql_of(kind, rows, totals, sleep_ms):
    first, second = TRANSACTIONS[kind]
    return f"""CREATE TABLE item (id int PRIMARY KEY, n int);
INSERT INTO item SELECT g, 0 FROM generate_series(1, {rows}) g;
CREATE TABLE total (id int PRIMARY KEY, n int);
INSERT INTO total SELECT g, 0 FROM generate_series(1, {totals}) g;
-- transaction work
\\set totals {totals}
\\set a random(1, {rows})
\\set b random(1, {rows})
BEGIN;
{first}
\\sleep {sleep_ms} ms
{second}
COMMIT;
"""


def draw_load(kind, is_large, chance):
    """Returns the arguments of sql_of, and the flags of the pool."""
    if is_large:
        size = chance.choice([2000, 5000, 20000]), chance.choice([20, 50, 100]), chance.choice([1, 2, 5])
        return (kind, *size), chance.choice([[], [], ["--pool", "32"], ["--pool", "100"]])
    size = chance.choice([20, 50, 100, 200]), chance.choice([1, 3]), chance.choice([2, 5, 10])
    return (kind, *size), chance.choice([[], [], ["--pool", "10"], ["--pool", "50"]])


def judge(ccsim, kind, is_large, chance):
    load, pool = draw_load(kind, is_large, chance)
    product = chance.choice(["postgres", "postgres", "mysql"])
    objective = f"p99 < {chance.choice([50, 100, 250])}ms"

    with tempfile.TemporaryDirectory() as folder:
        def ask(command, *more):
            words = [ccsim, command, "load.sql", "-a", product, "--json", *more]
            return json.loads(subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False).stdout)

        pathlib.Path(folder, "load.sql").write_text(sql_of(*load))
        sentence = ask("plan", *pool, "--slo", objective)["sentence"]
        line = re.match(r"Plan for (?:at least )?([0-9.]+) transactions a second(?: with a pool of ([0-9]+))?", sentence)
        run = ["run", "--rate", line[1], "--seed", "77", "--certify", "no", "--no-plot", "--runs", "2"]
        run += ["--pool", line[2]] if line[2] else pool
        recovers = ask(*run, "--stall", "1s", "-o", "stall")["recovery"][0]["recovers"]
        seconds = min(round(LONG_RUN / float(line[1])), 3600)
        result = ask(*run, "--slo", objective, "-T", f"{seconds}s", "-o", "long")["verdict"]["result"]

    print(*load, product, *pool, f"{objective}: {line[0]}; recovers: {recovers}; {result}", flush=True)
    if recovers == "no" or result == "missed":
        return "wrong"
    return "right" if recovers != "unknown" and result == "met" else "undecided"


def main(ccsim, seed, count, is_large):
    print(f"seed {seed}")
    chance, kinds = random.Random(seed), list(TRANSACTIONS)
    results = collections.Counter(judge(ccsim, kinds[number % len(kinds)], is_large, chance) for number in range(count))
    print(f"{results['right']} right, {results['undecided']} undecided, {results['wrong']} wrong")
    return 0 if results["wrong"] == 0 and results["undecided"] <= max(count // 10, 1) else 1


if __name__ == "__main__":
    if len(sys.argv) < 4 or sys.argv[4:] not in ([], ["large"]):
        sys.exit(__doc__)
    sys.exit(main(pathlib.Path(sys.argv[1]).resolve(), int(sys.argv[2]), int(sys.argv[3]), len(sys.argv) == 5))

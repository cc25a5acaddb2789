#!/usr/bin/env python3
"""score.py CCSIM [QUERIES.sql MEASURED.csv]: compares the rows that ccsim reads with the servers' rows. Needs no server.

ccsim's count includes index entries. A query is *wide* if it reads over ten times the server's rows, and 100 more.
A note on the plan is needless if the query is not wide."""
import collections, csv, os, re, subprocess, sys, tempfile

HERE = os.path.dirname(os.path.abspath(__file__))
KEY = "77"
# Only rows take time, so a query's microseconds are its rows.
COSTS = "defaults = none\n[cost]\ncpu_access = 1us\n"


def queries_of(path):
    with open(path) as file:
        return dict(re.findall(r"-- (\w+)\n(.*);", file.read()))


def simulate(ccsim, server, query):
    """Returns the rows, and whether a note speaks of the query."""
    with tempfile.TemporaryDirectory() as folder, open(f"{HERE}/schema.sql") as schema:
        with open(f"{folder}/load.ini", "w") as file:
            file.write(f"{COSTS}[workload]\nname = sql\n[sql]\n{schema.read()}-- transaction query\n\\set k {KEY}\n{query};\n")
        done = subprocess.run([ccsim, "run", f"{folder}/load.ini", "-a", server, "-c", "1", "--burst", "--runs", "1", "-j1",
                               "--certify", "no", "--no-plot", "-o", f"{folder}/out"], capture_output=True, text=True)
        if done.returncode != 0:
            sys.exit(f"{query}: {done.stderr}")
        with open(f"{folder}/out/runs.csv") as file:
            return round(1000 * float(next(csv.DictReader(file))["response_mean_ms"])), "note: in line" in done.stderr


def main(ccsim, queries=f"{HERE}/queries.sql", measured=f"{HERE}/measured.csv"):
    texts = queries_of(queries)
    count = collections.Counter()
    print(f"{'server':9}{'query':24}{'real':>8}{'model':>9}")
    with open(measured) as file:
        for point in csv.DictReader(file):
            real = int(point["rows"])
            rows, has_note = simulate(ccsim, point["server"], texts[point["query"]])
            is_wide = rows > max(10 * real, real + 100)
            count[is_wide, has_note] += 1
            print(f"{point['server']:9}{point['query']:24}{real:8}{rows:9}{' wide' * is_wide}{' note' * has_note}", flush=True)
    print(f"{count[False, False] + count[False, True]} of {sum(count.values())} right, "
          f"{count[True, False]} wide without a note, {count[False, True]} needless notes")


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) > 1 else __doc__)

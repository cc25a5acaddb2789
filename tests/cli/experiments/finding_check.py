"""Draws random sweeps, and checks the finding of each against summary.csv.

Usage: finding_check.py CCSIM SEED COUNT, in an empty folder.
"""

import csv
import json
import math
import random
import re
import subprocess
import sys
from collections import Counter, namedtuple
from pathlib import Path

CONFIG = """[experiment]
replications = 3
warmup = 200ms
duration = 1s
certify = no
[cost]
cpu_access = uniform(0.5ms, 1.5ms)
"""
ALGORITHMS = ["2pl", "occ", "si", "ssi", "no-wait", "wound-wait", "silo", "mvto", "innodb-rc"]
AXES = {
    "system.terminals": [1, 2, 4, 8, 16, 32],
    "workload.rows": [20, 50, 200, 1000, 5000],
    "system.cpus": [1, 2, 3, 4, 8],
    "system.arrival_rate": [50, 100, 200, 400, 800],
}
RANGE = r"(\d+)(?: to (\d+))? [A-Za-z ]+"
AT = r"At (\d+) [A-Za-z ]+, "
NUMBER = r"([\d.,]+)"

Point = namedtuple("Point", "algorithm x tps error is_honest row")


def draw_sweep(draw):
    axis = draw.choice([*AXES, "system.terminals"])
    settings = {key: draw.choice(values) for key, values in AXES.items()}
    del settings["system.terminals" if axis == "system.arrival_rate" else "system.arrival_rate"]
    settings[axis] = " ".join(map(str, draw.sample(AXES[axis], draw.randint(2, 4))))
    settings["algorithm"] = " ".join(draw.sample(ALGORITHMS, draw.choice([1, 2, 2, 2, 3, 4])))
    settings["workload.name"] = draw.choice(["hot_row", "bank", "ycsb"])
    if settings["workload.name"] == "bank":  # READ COMMITTED loses money without FOR UPDATE
        settings["workload.access"] = draw.choice(["for_update", "read_write"])
    settings["cost.cpu_lock"] = draw.choice(["0", "300us"])
    settings["restart.delay"] = draw.choice(["exp(2ms)", "exp(20ms)"])
    return axis, [word for key, value in settings.items() for word in ("--set", f"{key}={value}")]


def read_points(axis):
    points = []
    for row in csv.DictReader(Path("out/summary.csv").read_text().splitlines()):
        is_honest = row["audit"] != "broken" and "type starved" not in row["starvation"]
        tps, error = float(row["throughput_tps"]), float(row["throughput_tps_ci95"])
        points.append(Point(row["algorithm"], int(row[axis]), tps, error, is_honest, row))
    return points


def beats(a, b, factor=1):
    return a.tps > factor * b.tps and a.tps - b.tps >= math.hypot(a.error, b.error)


def has_clear_difference(points):
    return any(a.x == b.x and a.is_honest and beats(a, b, 1.1) for a in points for b in points)


def select(points, algorithm, first=0, last=math.inf):
    chosen = [p for p in points if p.algorithm == algorithm and float(first) <= p.x <= float(last or first)]
    assert chosen
    return chosen


def check_number(words, value):
    assert math.isclose(float(words.replace(",", "")), value, rel_tol=0.05)


def check_lead(points, *place):
    for point in select(points, *place):
        assert point.is_honest
        assert all(beats(point, other) for other in points if other.x == point.x and other != point)


def keeps_up(point):
    return point.tps > 0.7 * point.x and "overloaded" not in point.row["starvation"]


def check_overload(sentence, points):
    for clause in sentence.removesuffix("; no curve does better").split("; "):
        algorithm, claim = clause.split(" ", 1)
        if claim in ("always keeps up", "never keeps up"):
            assert all(keeps_up(p) == claim.startswith("always") for p in select(points, algorithm))
            continue
        parts = re.findall(r"(keeps up|not|not keep up) at (\d+)", claim)
        assert parts
        for verb, x in parts:
            assert keeps_up(select(points, algorithm, x, x)[0]) == (verb == "keeps up")


def p99_of(points, algorithm, x):
    [point] = select(points, algorithm, x, x)
    return point._replace(tps=float(point.row["response_p99_ms"]), error=float(point.row["response_p99_ms_ci95"]))


def check_question(sentence, points):
    """Like check, for the sentences that do not compare the throughputs of curves. Returns None for the others."""
    if match := re.match(r"The invariant breaks under ([^;]*)", sentence):
        assert set(re.split(", | and ", match[1])) == {p.algorithm for p in points if p.row["audit"] == "broken"}
        if price := re.search(rf"; (\S+) keeps it, at {NUMBER}%", sentence):
            peak = max(select(points, match[1]), key=lambda p: p.tps)
            check_number(price[2], 100 * select(points, price[1], peak.x, None)[0].tps / peak.tps)
        return "damage"
    assert all(p.row["audit"] != "broken" for p in points)

    if sentence.startswith("All points keep up"):
        assert all(keeps_up(p) for p in points)
        return "response"
    if sentence.startswith("No point keeps up"):
        assert not any(keeps_up(p) for p in points)
        return "overload"
    if "keeps up" in sentence:
        check_overload(sentence, points)
        return "overload"
    if match := re.match(rf"{AT}(\S+) has a p99 of {NUMBER} ms, against {NUMBER} ms (?:for (\S+)|at (\d+))", sentence):
        slow, quick = p99_of(points, match[2], match[1]), p99_of(points, match[5] or match[2], match[6] or match[1])
        assert beats(slow, quick, 1.2)
        check_number(match[3], slow.tps)
        check_number(match[4], quick.tps)
        return "response"

    if match := re.match(rf"From {RANGE}, (\S+) (falls|rises) from {NUMBER} to {NUMBER}", sentence):
        [start], [end] = select(points, match[3], match[1], None), select(points, match[3], match[2], None)
        assert beats(start, end) if match[4] == "falls" else beats(end, start)
        check_number(match[5], start.tps)
        check_number(match[6], end.tps)
        if lead := re.search(rf", and (\S+) leads with {NUMBER}$", sentence):
            check_lead(points, lead[1], end.x, None)
            check_number(lead[2], select(points, lead[1], end.x, None)[0].tps)
        if " clients, " not in sentence:
            return "change"
        assert start.tps == max(p.tps for p in select(points, match[3])) and beats(start, end, 2)
        return "collapse"
    return None


def check(sentence, points):
    """Returns the kind of the sentence, and fails if it is false."""
    sentence = re.sub(r"rate (\d+(?: to \d+)?)", r"\1 arrivals", sentence)
    if kind := check_question(sentence, points):
        return kind

    if match := re.fullmatch(rf"(\S+) leads at {RANGE}, and (\S+) at {RANGE}", sentence):
        check_lead(points, *match.groups()[:3])
        check_lead(points, *match.groups()[3:])
        assert match[1] != match[4]
        return "crossing"

    factor = re.fullmatch(rf"{AT}(\S+) commits {NUMBER} times as much as (\S+)", sentence)
    if match := factor or re.fullmatch(rf"{AT}(\S+) reaches {NUMBER} commits/s, and (\S+) commits nothing", sentence):
        x, winner, number, loser = match.groups()
        [high], [low] = select(points, winner, x, x), select(points, loser, x, x)
        assert high.is_honest and beats(high, low) and (factor or low.tps == 0)
        assert not any(p.x == high.x and p.is_honest and beats(p, high) and beats(p, low) for p in points)
        check_number(number, high.tps / low.tps if factor else high.tps)
        return "factor"

    if match := re.fullmatch(rf"(\S+) reaches (?:up to )?{NUMBER} commits/s at {RANGE}", sentence):
        peak = max(points, key=lambda p: p.tps)
        check_number(match[2], peak.tps)
        top = select(points, match[1], match[3], match[4])
        assert peak in top and all(1.2 * p.tps >= peak.tps for p in top)
        return "peak"

    assert sentence == "The curves show no clear difference in throughput"
    assert not has_clear_difference(points)
    assert all(a.tps <= 1.2 * b.tps for a in points for b in points if a.x == b.x)
    return "tie"


def main(ccsim, seed, count):
    draw = random.Random(int(seed))
    Path("base.ini").write_text(CONFIG)
    kinds = Counter()
    stated = []
    for _ in range(int(count)):
        axis, sets = draw_sweep(draw)
        command = [ccsim, "run", "base.ini", "-j1", "-o", "out", "--fresh", "--no-plot", "--json", *sets]
        sentence = json.loads(subprocess.run(command, capture_output=True, check=True).stdout)["finding"]
        print(sentence, sets[1::2], flush=True)

        points = read_points(axis)
        kinds[check(sentence, points) if sentence else "none"] += 1
        if has_clear_difference(points):
            stated.append(sentence is not None)

    print(dict(kinds), f"{sum(stated)} of {len(stated)} clear differences were stated")
    assert sum(stated) >= 0.9 * len(stated)
    assert all(kinds[kind] > 0 for kind in ("collapse", "crossing", "factor", "peak", "tie"))
    assert all(kinds[kind] > 0 for kind in ("damage", "overload", "response", "change"))


if __name__ == "__main__":
    main(*sys.argv[1:])

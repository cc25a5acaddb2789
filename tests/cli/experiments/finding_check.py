"""Draws random sweeps, and checks the finding of each against summary.csv: it must be true of all curves and the whole axis.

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
RANGE = r"(\d+)(?: to (\d+))?[A-Za-z ]*"
NUMBER = r"([\d.,]+)"
NAMES = r"((?:\S+, )*\S+(?: and \S+)?)"

# The value is the throughput, or the p99 under arrivals.
Point = namedtuple("Point", "x value error is_open row")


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


def read_curves(axis):
    is_open = axis == "system.arrival_rate"
    metric = "response_p99_ms" if is_open else "throughput_tps"
    curves = {}
    for row in sorted(csv.DictReader(Path("out/summary.csv").read_text().splitlines()), key=lambda row: int(row[axis])):
        value, error = float(row[metric] or "nan"), float(row[metric + "_ci95"] or "nan")
        curves.setdefault(row["algorithm"], []).append(Point(int(row[axis]), value, error, is_open, row))
    return curves


def is_better(a, b, factor):
    return b.value > factor * a.value if a.is_open else a.value > factor * b.value


def beats(a, b, factor=1.05):
    return is_better(a, b, factor) and abs(a.value - b.value) >= math.hypot(a.error, b.error)


def names_in(words):
    return set(re.split(", | and ", words))


def leaders_by_x(curves):
    return {
        points[0].x: {p.row["algorithm"] for p in points if not any(beats(other, p) for other in points)}
        for points in zip(*curves.values(), strict=True)
    }


def check_number(words, value):
    assert math.isclose(float(words.replace(",", "")), value, rel_tol=0.05)


def check_clauses(words, curves, check_claim):
    named = []
    for clause in words.split("; "):
        names, claim = re.fullmatch(rf"{NAMES} (.*)", clause).groups()
        for name in names_in(names):
            check_claim(claim, curves[name])
            named.append(name)
    assert sorted(named) == sorted(curves)


def check_overload(claim, curve):
    border = re.fullmatch(r"keeps? up with (\d+) arrivals per second, but not with (\d+)", claim)
    for point in curve:
        keeps_up = float(point.row["throughput_tps"]) > 0.7 * point.x and "overloaded" not in point.row["starvation"]
        if border:
            assert keeps_up == (abs(point.x - int(border[1])) < abs(point.x - int(border[2])))
        else:
            assert keeps_up == claim.startswith("keep")


def check_fall(claim, curve):
    lowest, highest = {"coll": (0, 0.5), "decl": (0.5, 0.84), "hold": (0.83, 1)}[claim[:4]]
    assert lowest <= curve[-1].value / max(p.value for p in curve) <= highest


def check_course(claim, curve):
    if match := re.match(rf"stays? near {NUMBER}", claim):
        quoted = [curve[0]]
        assert math.isclose(float(match[1].replace(",", "")), curve[0].value, rel_tol=0.1)
    elif match := re.match(rf"(fall|rise)s? from {NUMBER} to {NUMBER}", claim):
        quoted = [curve[0], curve[-1]]
        assert (match[1] == "fall") == (curve[0].value > curve[-1].value)
        assert beats(curve[0], curve[-1]) or beats(curve[-1], curve[0])
        check_number(match[2], curve[0].value)
        check_number(match[3], curve[-1].value)
    else:
        match = re.fullmatch(rf"(?:peaks? at|dips? to) {NUMBER}.* with {RANGE}, ending at {NUMBER}", claim)
        [peak] = [p for p in curve if p.x == int(match[2])]
        quoted = [curve[0], peak, curve[-1]]
        assert beats(peak, curve[0]) and beats(peak, curve[-1])
        check_number(match[1], peak.value)
        check_number(match[4], curve[-1].value)

    values = [p.value for p in quoted]
    assert all(min(values) / 1.2 <= p.value <= max(values) * 1.2 for p in curve)


def check_leaders(sentence, curves):
    leaders = leaders_by_x(curves)
    leads = sentence.removesuffix("; no clear lead elsewhere")
    stated = {} if leads == sentence else {x: set(curves) for x in leaders}
    for clause in re.sub(" (leads?|ha(s|ve) the lowest p99)", "", leads).split("; "):
        clause = clause.replace("at every point", f"at {min(leaders)} to {max(leaders)}")
        names, first, last = re.fullmatch(rf"{NAMES} at {RANGE}", clause).groups()
        stated |= {x: names_in(names) for x in leaders if int(first) <= x <= int(last or first)}
    is_over_clients = "system.terminals" in next(iter(curves.values()))[0].row and "client" in sentence
    if is_over_clients and len(leaders.get(1, ())) > 1:  # a tie at one client is no finding
        stated[1] = leaders[1]
    assert stated == leaders


def check_tie(names, curves):
    assert names_in(names) == set(curves)
    for points in zip(*curves.values(), strict=True):
        assert not any(is_better(a, b, 1.05) for a in points for b in points)


def check(sentence, curves):
    """Returns the kind of the sentence, and fails if it is false or incomplete."""
    broken = {name for name, curve in curves.items() if any(p.row["audit"] == "broken" for p in curve)}
    if broken:
        match = re.fullmatch(r"The invariant breaks (only )?under (.*?)(, but not at every point)?", sentence)
        assert names_in(match[2]) == broken and bool(match[1]) == (broken != set(curves))
        return "wrong data"
    if re.search("keeps? up", sentence):
        check_clauses(sentence, curves, check_overload)
        return "overload"
    if re.search("leads? at|the lowest", sentence):
        check_leaders(sentence, curves)
        return "leaders"
    if match := re.fullmatch(rf"{NAMES} have about the same (?:p99|throughput) at every point", sentence):
        check_tie(match[1], curves)
        return "tie"

    leaders = leaders_by_x(curves)
    is_crossing = len(curves) == 2 and all({name} in leaders.values() for name in curves)
    assert not is_crossing
    if match := re.fullmatch("As the load grows, (.*)", sentence):
        check_clauses(match[1], curves, check_fall)
        return "collapse"

    match = re.fullmatch(rf"(?:From|The p99 from) {RANGE}[,:] (?:the p99 of )?(.*)", sentence)
    assert (int(match[1]), int(match[2])) == (min(leaders), max(leaders))
    check_clauses(match[3], curves, check_course)
    return "course"


def main(ccsim, seed, count):
    draw = random.Random(int(seed))
    Path("base.ini").write_text(CONFIG)
    kinds = Counter()
    for _ in range(int(count)):
        axis, sets = draw_sweep(draw)
        command = [ccsim, "run", "base.ini", "-j1", "-o", "out", "--fresh", "--no-plot", "--json", *sets]
        sentence = json.loads(subprocess.run(command, capture_output=True, check=True).stdout)["finding"]
        print(sentence, sets[1::2], flush=True)

        kinds[check(sentence, read_curves(axis)) if sentence else "none"] += 1

    print(dict(kinds))
    assert kinds["none"] < 0.5 * int(count)
    assert all(kinds[kind] > 0 for kind in ("wrong data", "overload", "leaders", "tie", "collapse", "course"))


if __name__ == "__main__":
    main(*sys.argv[1:])

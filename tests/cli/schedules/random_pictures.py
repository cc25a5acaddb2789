#!/usr/bin/env python3
"""random_pictures.py CCSIM SEED COUNT [EARLIER_CCSIM]: draws random plays in the current folder.

Each picture must have every step under every algorithm. A panel must have red arrows exactly if the terminal reports a
deadlock. The picture must not change the terminal's text, which must also equal that of EARLIER_CCSIM."""
import random
import re
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

ALGORITHMS = ("2pl 2pl 2pl wait-die wound-wait no-wait 2pl-timeout occ si ssi to mvto lock-rr "
              "postgres mysql mariadb sqlserver oracle sqlite").split()
SETUP = "CREATE TABLE t (id int PRIMARY KEY, v int);\nINSERT INTO t VALUES (1, 0), (2, 0);\n"
STATEMENTS = ["UPDATE t SET v = {value} WHERE id = {row}"] * 8 + [
    "SELECT v + {value} FROM t WHERE id = {row}", "DELETE FROM t WHERE id = {row} AND v < {value}",
    "INSERT INTO t VALUES ({row} + 1, {value})", "BEGIN"]


def interleave(rng, sessions):
    steps = []
    while sessions:
        session = rng.choice(sessions)
        steps.append(session.pop(0))
        sessions = [session for session in sessions if session]
    return steps


def random_schedule(rng):
    """Returns the argument of play, and its steps."""
    sessions = []
    for txn in range(1, rng.randint(2, 3) + 1):
        accesses = [f"{rng.choice('rwwu')}{txn}({rng.choice('xy')})" for _ in range(rng.randint(2, 3))]
        sessions.append(accesses + [f"{rng.choice('ccca')}{txn}"])
    steps = interleave(rng, sessions)
    return " ".join(steps), steps


def random_sql(rng):
    sessions = []
    for name in "ABC"[:rng.randint(2, 3)]:
        work = [rng.choice(STATEMENTS).format(row=row, value=rng.randint(100, 999)) for row in rng.sample([1, 2], 2)]
        end = rng.choice([["COMMIT"], ["COMMIT"], ["ROLLBACK"], []])
        sessions.append([(name, statement) for statement in ["BEGIN"] + work + end])
    steps = interleave(rng, sessions)
    Path("play.sql").write_text(SETUP + "".join(f"{name}: {statement};\n" for name, statement in steps))
    return "play.sql", [statement for _, statement in steps]


def play(ccsim, *arguments):
    done = subprocess.run([ccsim, "play", *arguments], capture_output=True, text=True, check=False)
    return done.returncode, done.stdout, done.stderr


def red_panels(panel_count):
    """Returns the numbers of the panels with red arrows. The panels have equal widths."""
    script = next(Path("results/play").glob("*.gp"))
    heads = re.findall(r"^set arrow .* to ([\d.]+),.*#B00020", script.read_text(), re.MULTILINE)
    script.unlink()
    return {int((float(x) - 60) / 1180 * panel_count) for x in heads}


def check(rng, ccsim, earlier):
    """Returns whether the play has a deadlock."""
    argument, steps = rng.choice([random_schedule, random_sql])(rng)
    algorithms = list(dict.fromkeys(rng.sample(ALGORITHMS, rng.randint(1, 2 if argument == "play.sql" else 3))))
    arguments = [argument, "-a", ",".join(algorithms)]
    print(arguments, steps, flush=True)

    status, text, errors = play(ccsim, *arguments)
    assert status == 0, errors
    assert earlier is None or play(earlier, *arguments) == (status, text, errors), "the output has changed"
    assert play(ccsim, *arguments, "-o", "play.svg") == (0, text + "play.svg\n", errors), "no picture, or other text"

    words = "".join("".join(ElementTree.parse("play.svg").getroot().itertext()).split())
    for step in steps:
        assert words.count(step.replace(" ", "")) >= steps.count(step) * len(algorithms), f"{step} is missing"

    alone = [play(ccsim, argument, "-a", algorithm)[1] for algorithm in algorithms]
    deadlocks = {i for i, text in enumerate(alone) if re.search(r"^ +deadlock:|\(deadlock\)|40P01|ERROR 1213", text, re.MULTILINE)}
    assert red_panels(len(algorithms)) == deadlocks, "the red arrows disagree with the deadlocks"
    return bool(deadlocks)


def main(ccsim, seed, count, earlier=None):
    rng = random.Random(int(seed))
    deadlocks = sum(check(rng, ccsim, earlier) for _ in range(int(count)))
    print(f"{count} plays, {deadlocks} with a deadlock")
    assert 0 < deadlocks < int(count)


if __name__ == "__main__":
    main(*sys.argv[1:])

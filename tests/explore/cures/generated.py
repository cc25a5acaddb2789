#!/usr/bin/env python3
"""Tests the cures of random programs against invariants that ccsim has not seen.

Each program reads, tests and writes, and keeps its invariant in every serial order. `explore --fix` gets it without the
invariant. Each safe cure is then applied from its changed lines alone, and searched with the invariant.
Exit status: 1 if a cure breaks the invariant, unless its advice names what the application must add.
"""
from __future__ import annotations

import argparse
import collections
import json
import random
import subprocess
import sys
from typing import Any, NamedTuple

Json = dict[str, Any]
LEVELS = {"postgres": ["read_committed", "read_committed", "repeatable_read"], "sqlite": ["serializable"],
          "mysql": ["repeatable_read", "repeatable_read", "read_committed"], "mariadb": ["repeatable_read", "read_committed"]}
PRODUCTS = ["postgres"] * 5 + ["mysql"] * 4 + ["mariadb"] * 2 + ["sqlite"]


class Program(NamedTuple):
    setup: str
    body: list[str]  # $team stands for the session's team, and $me for its own number
    invariant: str


def when(rng: random.Random, condition: str, *statements: str) -> list[str]:
    if rng.random() < 0.2:
        return [f"\\if NOT ({condition})", "\\else", *statements, "\\endif"]
    return [f"\\if {condition}", *statements, "\\endif"]


def members(rng: random.Random, key: str = "") -> str:
    """A table of groups of rows, with or without a foreign key and an index."""
    reference = rng.choice(["", ", FOREIGN KEY (team) REFERENCES team (id)"])
    index = rng.choice(["", "CREATE INDEX by_team ON member (team);\n"])
    return ("CREATE TABLE team (id int PRIMARY KEY, size int);\n"
            f"CREATE TABLE member (who int{key}, team int NOT NULL, n int{reference});\n{index}"
            "INSERT INTO team VALUES (1, 1), (2, 1), (9, 1);\nINSERT INTO member VALUES (90, 9, 1);\n")


def at_most(total: str, most: int) -> str:
    return " AND ".join(f"(SELECT {total} FROM member WHERE team = {team}) <= {most}" for team in (1, 2))


def limit(rng: random.Random, lock: str) -> Program:
    total = rng.choice(["count(*)", "coalesce(sum(n), 0)"])
    key = rng.choice(["", " PRIMARY KEY"])
    body = rng.choice([[], ["SELECT team FROM member WHERE who = $me;"]])
    bound = rng.choice(["1", "1", ":size"])
    if bound == ":size":
        body.append("SELECT size FROM team WHERE id = $team \\gset")
    body.append(f"SELECT {total} AS used FROM member WHERE team = $team{lock} \\gset")
    body += when(rng, f":used < {bound}", "INSERT INTO member VALUES ($me, $team, 1);")
    return Program(members(rng, key), body, at_most(total, 1))


def insert_unless_present(rng: random.Random, _lock: str) -> Program:
    insert = "INSERT INTO member SELECT $me, $team, 1 WHERE NOT EXISTS (SELECT 1 FROM member WHERE team = $team);"
    return Program(members(rng), [insert], at_most("count(*)", 1))


def next_number(rng: random.Random, lock: str) -> Program:
    latest = rng.choice(["count(*)", "coalesce(max(n), 0)"])
    body = [f"SELECT {latest} AS latest FROM member WHERE team = $team{lock} \\gset",
            *when(rng, ":latest < 9", "INSERT INTO member VALUES ($me, $team, :latest + 1);")]
    return Program(members(rng), body, "count(*) = count(DISTINCT 100 * team + n) FROM member")


def update_or_insert(rng: random.Random, lock: str) -> Program:
    setup = f"CREATE TABLE member (team int{rng.choice(['', ' PRIMARY KEY', ' UNIQUE'])}, n int);\n"
    update = "UPDATE member SET n = n + 1 WHERE team = $team;"
    insert = "INSERT INTO member VALUES ($team, 1);"
    count = f"SELECT count(*) AS found FROM member WHERE team = $team{lock} \\gset"
    body = rng.choice([[update, *when(rng, ":ROW_COUNT = 0", insert)],
                       [count, "\\if :found > 0", update, "\\else", insert, "\\endif"]])
    setup += "CREATE TABLE visit (who int);\n"
    body.append("INSERT INTO visit VALUES ($me);")
    counts_visits = "(SELECT coalesce(sum(n), 0) FROM member) >= (SELECT count(*) FROM visit)"
    return Program(setup, body, f"{at_most('count(*)', 1)} AND {counts_visits}")


def sell(rng: random.Random, lock: str) -> Program:
    stock = rng.randint(1, 3)
    setup = ("CREATE TABLE item (id int PRIMARY KEY, n int, sold int);\nCREATE TABLE sale (item int);\n"
             f"INSERT INTO item VALUES (1, {stock}, 0), (2, {stock}, 0);\n")
    writes = [f"UPDATE item SET n = {rng.choice([':n', 'n'])} - 1, sold = sold + 1 WHERE id = $team;"]
    writes += rng.choice([[], ["INSERT INTO sale VALUES ($team);"]])
    body = [f"SELECT n FROM item WHERE id = $team{lock} \\gset", *when(rng, ":n > 0", *writes)]
    invariant = f"min(n) >= 0 AND max(n + sold) = {stock} AND sum(sold) >= (SELECT count(*) FROM sale) FROM item"
    return Program(setup, body, invariant)


def count_across_write(rng: random.Random, lock: str) -> Program:
    """Only a later session meets the write between the read and the UPDATE."""
    setup = "CREATE TABLE meter (id int PRIMARY KEY, n int, runs int, busy int);\nINSERT INTO meter VALUES (1, 0, 0, 0), (2, 0, 0, 0);\n"
    between = rng.choice(["n = 0, busy = 1", "busy = 1"])
    body = [f"SELECT n FROM meter WHERE id = $team{lock} \\gset", f"UPDATE meter SET {between} WHERE id = $team AND runs > 0;",
            "UPDATE meter SET n = :n + 1, runs = runs + 1, busy = 0 WHERE id = $team;"]
    return Program(setup, body, "count(*) = 0 FROM meter WHERE busy = 0 AND n <> runs")


def leave(rng: random.Random, lock: str) -> Program:
    setup = members(rng, " PRIMARY KEY") + "INSERT INTO member VALUES (1, 1, 1), (2, 1, 1);\n"
    write = rng.choice(["UPDATE member SET n = 0 WHERE who = $me;", "DELETE FROM member WHERE who = $me;"])
    body = [f"SELECT count(*) AS active FROM member WHERE team = 1 AND n = 1{lock} \\gset", *when(rng, ":active > 1", write)]
    return Program(setup, body, "count(*) > 0 FROM member WHERE team = 1 AND n = 1")


def claim(rng: random.Random, lock: str) -> Program:
    setup = "CREATE TABLE job (id int PRIMARY KEY, worker int, runs int);\nINSERT INTO job VALUES (1, 0, 0), (2, 0, 0), (3, 0, 0);\n"
    update = "UPDATE job SET worker = $me, runs = runs + 1 WHERE id = :id;"
    body = rng.choice([[f"SELECT id FROM job WHERE worker = 0 ORDER BY id LIMIT 1{lock} \\gset", update],
                       [f"SELECT id, worker FROM job WHERE id = $team{lock} \\gset", *when(rng, ":worker = 0", update)]])
    return Program(setup, body, "max(runs) <= 1 FROM job")


FAMILIES = [limit, sell, next_number, count_across_write, update_or_insert, limit, leave, claim, insert_unless_present]


def write_file(rng: random.Random, program: Program) -> str:
    body = list(program.body)
    if rng.random() < 0.7:
        body = ["BEGIN;", *body, "COMMIT;"]
    code = "\n".join(body) + "\n"
    if rng.random() < 0.3:
        code = code.replace(" WHERE ", "\n  WHERE ")

    if rng.random() < 0.15:
        code = code.replace("$team", ":team").replace("$me", ":me")
        return f"{program.setup}-- transaction work\n\\set team random(1, 2)\n\\set me :client_id + 1\n{code}"
    source = program.setup
    for me, team in (("1", "1"), ("2", rng.choice("111112"))):
        source += f"-- session client{me}\n" + code.replace("$team", team).replace("$me", me)
    return source


def paste(source: str, change: list[Json]) -> str:
    """Applies the changed lines as a user would."""
    lines = []
    for number, line in enumerate(source.split("\n"), 1):
        here = [entry for entry in change if entry["line"] == number]
        lines += [entry["text"] for entry in here if entry["added"]]
        if all(entry["added"] for entry in here):
            lines.append(line)
    return "\n".join(lines)


def explore(command: list[str], source: str) -> Json:
    done = subprocess.run(command, input=source, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"{' '.join(command)}\n{source}{done.stdout}{done.stderr}")
    return dict(json.loads(done.stdout))


def judge(cure: Json, answer: Json) -> str:
    faults = {finding["kind"] for finding in answer["findings"]} - {"retry"}
    if not faults and not answer["warnings"]:
        return "sound"

    # Without BEGIN, the script goes on after the failed statement that the application is told to retry.
    omits_retry = faults <= {"broken"} and "must retry" in cure["outcome"] and "BEGIN" not in cure["source"]
    names_race = not faults and "If two clients run" in cure["advice"]
    return "sound with their advice" if omits_retry or names_race else "harmful"


def check(ccsim: str, seed: int, counts: collections.Counter[str]) -> None:
    rng = random.Random(seed)
    product = rng.choice(PRODUCTS)
    lock = ""
    if product in ("mysql", "mariadb"):
        lock = rng.choice(["", "", " FOR UPDATE", " LOCK IN SHARE MODE"])
    program = FAMILIES[seed % len(FAMILIES)](rng, lock)
    source = write_file(rng, program)
    command = [ccsim, "explore", "-", "-a", product, "--level", rng.choice(LEVELS[product]), "--json", "-j1", "--time-limit=1h"]

    answer = explore([*command, "--fix"], source)
    cures = [cure for cure in answer["cures"] if cure["safe"]]
    if cures:
        counts["programs with a cure"] += 1
    elif answer["safe"]:
        counts["programs that are safe as written"] += 1
    else:
        counts["programs without a cure"] += 1
        print(f"seed {seed}: no cure")

    for cure in cures:
        cured = f"{paste(source, cure['change'])}-- invariant hidden: SELECT {program.invariant}\n"
        verdict = judge(cure, explore(command, cured))
        counts[f"cures that are {verdict}"] += 1
        counts.update(f"kind {kind}" for kind in cure["kinds"])
        if verdict == "harmful":
            print(f"seed {seed}: harmful: {cure['title']}\n{' '.join(command)}\n{cured}", flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("ccsim")
    parser.add_argument("seed", type=int, help="the seed of the first program")
    parser.add_argument("count", type=int, help="the number of programs")
    asked = parser.parse_args()

    counts: collections.Counter[str] = collections.Counter()
    for seed in range(asked.seed, asked.seed + asked.count):
        check(asked.ccsim, seed, counts)
    for name, count in sorted(counts.items()):
        print(f"{name}: {count}")
    return 0 if counts["cures that are harmful"] == 0 and counts["cures that are sound"] > 0 else 1


if __name__ == "__main__":
    sys.exit(main())

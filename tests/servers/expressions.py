#!/usr/bin/env python3
"""Draws expressions from a seed, and prints them with the values that each real server gives, as cases for compare.py.

The generator knows which operators a product has, but not their precedence: it leaves most brackets out, and the server
decides what the text means. An expression that the server rejects is left out.
"""
import argparse
import json
import random
import sys

from server import Json, check_each, file_of, parser_for, play_on

SETUP = ["CREATE TABLE t (id int PRIMARY KEY, a int, b int, s varchar(9))",
         "INSERT INTO t VALUES (1, 5, 2, 'Ab_1'), (2, -3, 1, 'ab%'), (3, 0, NULL, '12')"]
STEPS = 20
# A capital letter in braces is an operand: a number, a truth value or a text.
NUMBERS = ["{N} + {N}", "{N} - {N}", "{N} * {N}", "{N} % 3", "{N} & {N}", "{N} | {N}", "{N} << 2", "{N} >> {N}", "- {N}", "~ {N}"]
TRUTHS = ["{N} = {N}", "{N} <> {N}", "{N} < {N}", "{N} >= {N}", "{B} = {B}", "{B} < {B}", "{B} AND {B}", "{B} OR {B}", "NOT {B}",
          "{N} IS NULL", "{B} IS NOT NULL", "{B} IS TRUE", "{B} IS NOT FALSE", "{N} IN (1, 2)", "{N} NOT IN (0, b)",
          "{N} BETWEEN {N} AND {N}", "{N} NOT BETWEEN {N} AND {N}", "{T} LIKE 'a%'", "{T} NOT LIKE '%1'"]
PATTERNS = ["'^a'", "'[0-9]$'", "'^[[:alpha:]]+_'", "'b(_|%)'", "'^.{{2,3}}$'", "'^[^a]*2?$'"]
INNODB = {"N": ["{N} ^ {N}", "{N} DIV 2", "{N} MOD 4", "! {N}", "{N} & 0x1f", "FIELD({N}, 2, 5)", "{B}", "{B}"],
          "B": ["{B} XOR {B}", "{B} || {B}", "{B} && {B}", "{N} <=> {N}", "{T} REGEXP {P}", "{T} NOT RLIKE {P}",
                "{T} LIKE '%!%' ESCAPE '!'", "{N}"], "T": ["s"]}
OWN = {"postgres": {"N": ["{N} # {N}", "{N} / 2", "{N} << 31", "{N} & 0x1f"],
                    "B": ["{N} IS DISTINCT FROM {N}", "{B} IS NOT DISTINCT FROM {B}", "{N} ISNULL", "{B} NOTNULL", "{T} ~ {P}",
                          "{T} !~* {P}", "{T} ~ '\\w\\d'", "{T} ILIKE 'a%'", "{T} ~~ 'a%'", "{T} LIKE '%!%' ESCAPE '!'"],
                    "T": ["{T} || {T}", "{T} || {N}", "E'\\x41\\142\\u005f\\%'"]},
       "mysql": INNODB, "mariadb": INNODB,
       "sqlite": {"N": ["{N} / 2", "{N} || 1", "{N} << -1", "{N} & 0x1f", "{B}", "{B}"],
                  "B": ["{N} == {N}", "{N} IS {N}", "{N} IS NOT {N}", "{N} NOT NULL", "{N} ISNULL", "{N}"], "T": ["{T} || {T}"]}}
LEAVES = {"N": ["a", "b", "id", "1", "2", "7"], "B": ["true", "false", "a > 0", "b = 1"], "T": ["s", "s", "'a1'"], "P": PATTERNS}


def draw(rng: random.Random, product: str, kind: str, depth: int) -> str:
    if depth == 0 or kind == "P" or rng.random() < 0.15:
        return rng.choice(LEAVES[kind]).format()
    first, *rest = rng.choice({"N": NUMBERS, "B": TRUTHS, "T": []}[kind] + OWN[product][kind]).split("{")
    text = first + "".join(draw(rng, product, part[0], depth - 1) + part[2:] for part in rest)
    return f"({text})" if rng.random() < 0.15 else text


def case_of(product: str, seed: int) -> Json:
    rng = random.Random(seed)
    steps = [{"session": "T1", "sql": f"SELECT id, {draw(rng, product, rng.choice('NBB'), rng.choice([2, 2, 3]))} FROM t"}
             for _ in range(STEPS)]
    return {"name": f"expressions-{seed}", "engine": product, "category": "expressions", "setup": SETUP, "steps": steps}


def measure(asked: argparse.Namespace, product: str) -> bool:
    cases = [case_of(product, seed) for seed in range(asked.seed, asked.seed + asked.count)]
    for case, play in zip(cases, play_on(asked.program, product, [file_of(SETUP, case["steps"]) for case in cases])):
        case["steps"] = [step | {"code": None, "rows": answer["rows"]}
                         for step, answer in zip(case["steps"], play["steps"]) if answer["code"] is None]
        print(json.dumps(case | {"final": play["final"]}, separators=(",", ":")))
    return True


if __name__ == "__main__":
    options = parser_for(__doc__, 40).parse_args()
    sys.exit(check_each(options, lambda product: measure(options, product)))

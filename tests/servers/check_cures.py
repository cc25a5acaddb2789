#!/usr/bin/python3
"""Runs the safe cures of `ccsim explore --fix` on real servers, in every order of whole statements.

No statement may hang or fail, except with a serialization failure, and ccsim must have predicted each final state.
It takes the problems of two sessions, and skips a cure with more orders than --count.
"""
import argparse
import json
import pathlib
import sys
from typing import Iterator, Optional

from measure import PLANNERS, read_case
from server import Json, check_each, file_of, parser_for, play_on

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "sql/cases"))
from compare import comparable
from cures import explore, fix, problems

Turn = list[Json]
SET_LEVEL = {"postgres": "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL"}


def turns_of(steps: list[Json]) -> list[list[Turn]]:
    """For each session. BEGIN, START and SET touch no data, so they are sent together with the next statement."""
    sessions: dict[str, list[Turn]] = {}
    for step in steps:
        turns = sessions.setdefault(step["session"], [])
        if not turns or turns[-1][-1]["sql"].split()[0] not in ("BEGIN", "START", "SET") or "IMMEDIATE" in turns[-1][-1]["sql"]:
            turns.append([])
        turns[-1].append(step)
    return list(sessions.values())


def orders(sessions: list[list[Turn]]) -> Iterator[list[Json]]:
    if not any(sessions):
        yield []
    for number, turns in enumerate(sessions):
        if turns:
            for rest in orders([*sessions[:number], turns[1:], *sessions[number + 1:]]):
                yield turns[0] + rest


def canonical(final: Json) -> str:
    return json.dumps({table: comparable(rows) for table, rows in final.items()}, sort_keys=True)


def fault_of(play: Json, predicted: Json) -> Optional[str]:
    if "error" in play:
        return play["error"]
    codes, final = {step["code"] for step in play["steps"]} - {None}, canonical(play["final"])
    if any(step["outcome"] not in ("ok", "error") for step in play["steps"]):
        return "a wait without an end"
    if codes - ({"40001", "25P02"} & set(predicted["codes"])):
        return f"the errors {sorted(codes)}"
    return None if final in map(canonical, predicted["finals"]) else f"the final rows {final}"


def files_of(product: str, cure: Json) -> list[str]:
    """One for each order."""
    case = read_case("cure", cure["source"])
    command = SET_LEVEL.get(product, "SET SESSION TRANSACTION ISOLATION LEVEL")
    levels = [{"session": session, "sql": f"{command} {cure['level'].replace('_', ' ')}"}
              for session in sorted({step["session"] for step in case["steps"]}) if cure["level"]]
    return [file_of(case["setup"] + PLANNERS[product].settings, levels + order) for order in orders(turns_of(case["steps"]))]


def check(asked: argparse.Namespace, product: str) -> bool:
    print(f"{product}: the safe cures in every order", flush=True)
    cures = [(problem.name, cure, files_of(product, cure)) for problem in problems() if problem.engine == product and problem.sessions <= 2
             for cure in fix(asked.program, problem)["cures"] if cure["safe"] and cure["orders"] <= asked.count]
    plays = iter(play_on(asked.program, product, [text for _, _, texts in cures for text in texts]))
    good = bool(cures)
    for name, cure, texts in cures:
        predicted = explore(asked.program, product, cure["source"], *(["--level", cure["level"]] if cure["level"] else []))
        faults = [f"{fault} in\n{text}" for text in texts if (fault := fault_of(next(plays), predicted))]
        print(f"  {name}: {cure['title']}: " + (faults[0] if faults else f"confirmed in {len(texts)} orders"), flush=True)
        good &= not faults
    return good


def main() -> int:
    asked = parser_for(__doc__, 300).parse_args()
    return check_each(asked, lambda product: check(asked, product))


if __name__ == "__main__":
    sys.exit(main())

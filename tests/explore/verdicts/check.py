#!/usr/bin/env python3
"""Scores `ccsim explore --fix --json` on the cases.

usage: check.py CCSIM FILE...        The exit code is 1 unless every case passes.

A case begins with header lines, which ccsim never sees:
  -- Algorithm:    for -a
  -- Verdict:      unsafe; risky (safe as written, but not with a second copy of a session);
                   retry (safe, with serialization failures); safe (no finding and no warning)
  -- Finding:      the kinds of which one must be found
  -- First cure:   the kinds that the first safe cure may have. A pair of cures needs one of them, and no forbidden one
  -- Never:        the kinds that no safe cure may have
  -- Same code:    sessions that the first cure must change alike
  -- Unchanged:    sessions that the first cure must leave alone
  -- Why, Cure, Confirmed: for the reader
"""
from __future__ import annotations

import argparse
import collections
import json
import pathlib
import re
import subprocess
import sys
from typing import Any

KINDS = {"arithmetic", "guard", "upsert", "for-update", "skip-locked", "order", "prelock", "index", "immediate",
         "lower-level", "advisory-lock", "raise-level", "lock-tables", "commit"}
CURES_MOST = 3
TIME_LIMIT = 60  # seconds, for one command with one process
Json = dict[str, Any]


def read(path: pathlib.Path) -> tuple[dict[str, list[str]], str]:
    head, _, sql = path.read_text(encoding="utf-8").partition("\n\n")
    return {key: words.split() for key, words in re.findall(r"(?m)^-- ([A-Z][a-z ]+): (.*)$", head)}, sql


def explore(ccsim: str, sql: str, algorithm: str, *flags: str) -> Json:
    command = [ccsim, "explore", "-", "-a", algorithm, "--json", "-j1", f"--time-limit={TIME_LIMIT}s", *flags]
    try:
        done = subprocess.run(command, input=sql, capture_output=True, text=True, timeout=4 * TIME_LIMIT, check=False)
        return dict(json.loads(done.stdout))
    except (subprocess.TimeoutExpired, ValueError):
        return {"error": "no answer"}


def verdict_of(answer: Json) -> str:
    kinds = {finding["kind"] for finding in answer["findings"]}
    if kinds - {"retry"}:
        return "unsafe"
    if not (answer["safe"] and answer["complete"]):
        return "incomplete"
    return "risky" if answer.get("warnings") else "retry" if kinds else "safe"


def kinds_of(cure: Json) -> set[str]:
    return set(cure["kinds"])


def sessions_of(sql: str) -> dict[str, str]:
    parts = re.split(r"(?m)^-- (?:session|transaction) (\w+).*\n", sql)
    return {name: " ".join(body.split()) for name, body in zip(parts[1::2], parts[2::2])}


def shape_of(sql: str) -> str:
    return re.sub(r"'[^']*'|\b\d+\b", "?", sql)


def judge_verdict(case: dict[str, list[str]], answer: Json) -> str | None:
    if "error" in answer:
        return f"refused: {answer['error']}"
    got, wanted = verdict_of(answer), case["Verdict"][0]
    if got != wanted:
        return f"{got}, not {wanted}"
    if "Finding" in case and not {finding["kind"] for finding in answer["findings"]} & set(case["Finding"]):
        return "no finding of the kind " + " or ".join(case["Finding"])
    return None


def judge_first(ccsim: str, case: dict[str, list[str]], sql: str, cures: list[Json]) -> str | None:
    if not cures:
        return "no cure"
    first, kinds = cures[0], kinds_of(cures[0])
    if not kinds & set(case["First cure"]) or kinds - KINDS or kinds & set(case.get("Never", [])):
        return "the first cure is " + (" + ".join(sorted(kinds)) or repr(first["title"]))
    before, after = sessions_of(sql), sessions_of(first["source"])
    if set(before) != set(after) or (before == after and sql == first["source"] and not first["level"]):
        return "the first cure drops a session, or changes nothing"
    if len({shape_of(after[name]) for name in case.get("Same code", [])}) > 1:
        return "the first cure treats equal code differently"
    if any(before[name] != after[name] for name in case.get("Unchanged", [])):
        return "the first cure changes " + " or ".join(case["Unchanged"])
    again = explore(ccsim, first["source"], case["Algorithm"][0], *(["--level", first["level"]] if first["level"] else []))
    allowed = {"safe"} if case["Verdict"] == ["retry"] else {"safe", "retry"}
    return None if "error" not in again and verdict_of(again) in allowed else "the cured file is not safe"


def judge_list(case: dict[str, list[str]], cures: list[Json]) -> str | None:
    forbidden = {kind for cure in cures for kind in kinds_of(cure)} & set(case.get("Never", []))
    if forbidden:
        return "offers " + ", ".join(sorted(forbidden))
    most = CURES_MOST if "First cure" in case else 0
    return f"offers {len(cures)} cures" if len(cures) > most else None


def judge(ccsim: str, path: pathlib.Path) -> dict[str, str | None]:
    """The fault of each test that applies, or None."""
    case, sql = read(path)
    answer = explore(ccsim, sql, case["Algorithm"][0], "--fix")
    cures = [cure for cure in answer.get("cures", []) if cure["safe"]]
    faults = {"verdict, " + ("safe cases" if case["Verdict"] == ["safe"] else "other cases"): judge_verdict(case, answer)}
    if "First cure" in case:
        faults["first cure"] = judge_first(ccsim, case, sql, cures)
    faults["no bad or needless cure"] = judge_list(case, cures)
    return faults


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("ccsim")
    parser.add_argument("files", nargs="+", type=pathlib.Path)
    arguments = parser.parse_args()
    results = collections.defaultdict(list)
    for path in arguments.files:
        faults = judge(arguments.ccsim, path)
        words = "; ".join(fault for fault in faults.values() if fault)
        print(f"{'FAIL' if words else 'ok  '} {path.stem:28} {words}".rstrip(), flush=True)
        for test, fault in {**faults, "whole cases": words}.items():
            results[test].append(not fault)
    for test, passed in sorted(results.items()):
        print(f"{test}: {sum(passed)} of {len(passed)}")
    return 0 if all(results["whole cases"]) else 1


if __name__ == "__main__":
    sys.exit(main())

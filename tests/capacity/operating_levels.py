#!/usr/bin/env python3
"""operating_levels.py CCSIM [NUMBER...]: tests the operating level of each load in levels/loads.txt, or of the given lines.

Long runs with another seed test both claims of the sentence: 1.5 times the level with the usual costs, and the level with
50% higher costs. The level must also be within 25% of the plan with --price-error 33%, or of two thirds of the usual
plan if that is lower. If a plan says that even a low rate misses the objective, a long run must miss it too."""
import collections
import json
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
from typing import Any

LOADS = pathlib.Path(__file__).resolve().parent / "levels"
FACTOR = 1.5
TOLERANCE = 0.25
LONG_RUN = 150_000  # transactions in each of three runs
TIME = re.compile(r"([0-9.]+)( ?(?:ns|us|ms|s))\b")


def raise_times(text: str) -> str:
    return TIME.sub(lambda time: f"{FACTOR * float(time[1]):g}{time[2]}", text)


class Load:
    """A line of loads.txt. The folders `usual` and `costly` have its SQL, with the usual and with longer sleeps."""

    def __init__(self, ccsim: pathlib.Path, line: str, folder: pathlib.Path) -> None:
        self.ccsim = ccsim
        self.objective, flags = line.split(" | ")
        self.flags = shlex.split(flags)
        self.usual, self.costly = folder / "usual", folder / "costly"
        self.usual.mkdir()
        self.costly.mkdir()
        for file in LOADS.glob("*.sql"):
            (self.usual / file.name).write_text(file.read_text())
            (self.costly / file.name).write_text(raise_times(file.read_text()))

    def ask(self, folder: pathlib.Path, command: str, *more: str) -> str:
        words = [str(self.ccsim), command, *self.flags, "--slo", self.objective, "-j1", "-q", *more]
        return subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False).stdout

    def plan(self, *more: str) -> str:
        return str(json.loads(self.ask(self.usual, "plan", "--json", *more))["sentence"])

    def higher_costs(self) -> list[str]:
        """Returns flags that raise the costs. They come from the config, so they do not share a fault of the planner."""
        flags, section = [], ""
        for line in self.ask(self.usual, "run", "--rate", "1", "--dry-run").splitlines():
            if line.startswith("["):
                section = line.strip("[]")
            key, _, value = (part.strip() for part in line.partition("="))
            name = key if "." in key else f"{section}.{key}"  # a database model has costs in its own section
            if name.startswith("cost.") and TIME.search(value):
                flags += ["--set", f"{name}={raise_times(value)}"]
        return flags

    def run(self, rate: float, is_costly: bool) -> str:
        """Returns `met`, `undecided` or `missed`."""
        flags = ["--rate", f"{rate:g}", "-T", f"{min(round(LONG_RUN / rate), 50_000)}s", "--runs", "3", "--seed", "77"]
        flags += ["--certify", "no", "--no-plot", "--json"]
        if is_costly:
            flags += self.higher_costs()
        answer: dict[str, Any] = json.loads(self.ask(self.costly if is_costly else self.usual, "run", *flags))
        return str(answer["verdict"]["result"])


def number_after(words: str, sentence: str) -> float:
    match = re.search(words + r" ([0-9.]*[0-9])", sentence)
    return float(match[1]) if match else 0


def judge(load: Load) -> tuple[str, list[str]]:
    """Returns the numbers of the load, and its findings."""
    sentence = load.plan()
    planned = number_after("^Plan for(?: at least)?", sentence)
    level = number_after("higher costs, stay below", sentence)
    missed = number_after("higher costs, even", sentence)
    reference = number_after("^Plan for(?: at least)?", load.plan("--price-error", "33%"))
    numbers = f"plan {planned:g}, level {level:g}, with --price-error {reference:g}"

    if missed > 0:
        is_true = load.run(missed, is_costly=True) == "missed"
        return f"{numbers}, even {missed:g}", ["true miss" if is_true else "WRONG miss"]
    if level == 0:
        return numbers, ["WRONG: no sentence"]

    findings = []
    for claim, result in ("load", load.run(FACTOR * level, is_costly=False)), ("costs", load.run(level, is_costly=True)):
        findings.append(f"WRONG for higher {claim}" if result == "missed" else f"{result} with higher {claim}")
    best = min(reference, planned / FACTOR)
    findings.append("close" if abs(level - best) <= TOLERANCE * best else "WRONG distance")
    return numbers, findings


def main(ccsim: pathlib.Path, chosen: list[int]) -> int:
    counts: collections.Counter[str] = collections.Counter()
    for number, line in enumerate((LOADS / "loads.txt").read_text().splitlines(), start=1):
        if chosen and number not in chosen:
            continue
        with tempfile.TemporaryDirectory() as folder:
            numbers, findings = judge(Load(ccsim, line, pathlib.Path(folder)))
        print(f"{number}. {line}: {numbers}; {', '.join(findings)}", flush=True)
        counts.update(findings)

    print(", ".join(f"{count} {finding}" for finding, count in sorted(counts.items())))
    return 1 if any(finding.startswith("WRONG") for finding in counts) else 0


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    sys.exit(main(pathlib.Path(sys.argv[1]).resolve(), [int(number) for number in sys.argv[2:]]))

#!/usr/bin/env python3
"""Explores files, saves the example of each finding, and checks that the printed `play` command shows that finding.

A file of measured cases (.xz) stands for a sample of its cases, each under its own engine. Any other file is explored
under postgres and mysql, unless its dialect rules one of them out.
Exit status: 0 if there are examples and `play` shows the finding in each, 1 if not.
"""
from __future__ import annotations

import argparse
import collections
import json
import pathlib
import shlex
import subprocess
import sys
import tempfile

from compare import Json, read_cases, text


def ask(program: str, arguments: list[str]) -> Json:
    done = subprocess.run([program, *arguments, "--json"], stdin=subprocess.DEVNULL, capture_output=True, text=True)
    if done.returncode not in (0, 2):
        sys.exit(f"{shlex.join(arguments)}: exit status {done.returncode}\n{done.stdout}{done.stderr}")
    return json.loads(done.stdout) if done.stdout else {"error": done.stderr}


def shows(play: Json, finding: Json) -> bool:
    if "error" in play:
        return False
    if finding["kind"] == "deadlock":
        return any(event["kind"] == "deadlock" for event in play["events"])
    if finding["kind"] == "hang":
        return any(step["outcome"] == "waits" for step in play["steps"])
    if finding["kind"] == "broken":
        return finding["name"] in play["broken"]
    if finding["kind"] == "unserializable":
        return play["serializable"] is False
    return any(step["code"] == finding["name"] for step in play["steps"])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("files", nargs="+")
    parser.add_argument("--sample", type=int, default=20, help="so many cases of each file of cases")
    parser.add_argument("--level", help="for explore")
    parser.add_argument("--time-limit", default="1s", help="for explore")
    options = parser.parse_args()
    seen: collections.Counter[str] = collections.Counter()
    with tempfile.TemporaryDirectory() as folder:
        inputs = [(name, engine) for name in options.files if not name.endswith(".xz") for engine in ("postgres", "mysql")]
        for name in (name for name in options.files if name.endswith(".xz")):
            cases = read_cases(name)
            for case in cases[::max(1, len(cases) // options.sample)]:
                path = pathlib.Path(folder, f"{case['name']}-{case['engine']}.sql")
                path.write_text(text(case))
                inputs.append((str(path), case["engine"]))
        for number, (name, engine) in enumerate(inputs):
            answer = ask(options.program, ["explore", name, "-a", engine, "-j", "1", "--time-limit", options.time_limit,
                                           "--save", f"{folder}/{number}",
                                           *(["--level", options.level] if options.level else [])])
            if "error" in answer:
                seen["refused"] += 1
                continue
            commands = answer["saved"][: len(answer["saved"]) - len(answer["queues"])]
            for finding, command in zip(answer["findings"] + answer["warnings"], commands, strict=True):
                play = ask(options.program, shlex.split(command)[1:])
                is_shown = shows(play, finding)
                seen[finding["kind"] if is_shown else "wrong"] += 1
                if not is_shown:
                    print(f"{name} under {engine}: {finding['sentence']}\n{play.get('error', '')}\n{finding['example']}")
    print(", ".join(f"{count} {kind}" for kind, count in sorted(seen.items())))
    return 0 if seen["wrong"] == 0 and seen.total() > seen["refused"] else 1


if __name__ == "__main__":
    sys.exit(main())

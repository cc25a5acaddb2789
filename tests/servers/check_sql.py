#!/usr/bin/python3
"""Draws random SQL cases, measures them on real servers, and checks that `ccsim play` predicts 99% of them exactly."""
import argparse
import json
import pathlib
import subprocess
import sys
import tempfile

from measure import lines_of, measure
from server import check_each, parser_for

HERE = pathlib.Path(__file__).resolve().parent


def check(asked: argparse.Namespace, product: str) -> bool:
    print(f"{product}: {asked.count} SQL cases from seed {asked.seed}", flush=True)
    drawn = subprocess.run([sys.executable, HERE / "generate.py", product, str(asked.seed), str(asked.count)],
                           stdout=subprocess.PIPE, check=True).stdout
    measured = measure(asked.program, product, [json.loads(line) for line in drawn.splitlines()])
    with tempfile.TemporaryDirectory(prefix="ccsim-cases-") as folder:
        cases = pathlib.Path(asked.keep or folder, f"{product}.jsonl")
        cases.write_text(lines_of(measured))
        compare = [sys.executable, HERE.parent / "sql/cases/compare.py", asked.program, cases, "--show", "2", "--share", "0.99"]
        return subprocess.run(compare).returncode == 0


def main() -> int:
    parser = parser_for(__doc__, 500)
    parser.add_argument("--keep", metavar="FOLDER", help="save the measured cases there")
    asked = parser.parse_args()
    return check_each(asked, lambda product: check(asked, product))


if __name__ == "__main__":
    sys.exit(main())

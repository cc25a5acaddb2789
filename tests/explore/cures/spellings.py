#!/usr/bin/env python3
"""Checks the first cure of each case in spellings.txt.    spellings.py CCSIM

A case begins with `== PRODUCT KINDS: TITLE`, and gets the tables below. `-- has:` and `-- lacks:` name words of the cured
file. `-- never:` names a kind that no safe cure may have.
"""
import json
import pathlib
import re
import subprocess
import sys

TABLES = """CREATE TABLE t (id int PRIMARY KEY, n int);
CREATE TABLE pair (a int, b int, n int, PRIMARY KEY (a, b));
CREATE TABLE tag (word varchar(9) UNIQUE, n int);
INSERT INTO t VALUES (1, 1), (2, 1), (3, 1);
INSERT INTO pair VALUES (1, 2, 0), (1, 1, 0);
INSERT INTO tag VALUES ('a', 3);
"""
DEMAND = re.compile(r"(?m)^-- (has|lacks|never): (.*)\n")


def passes(program: str, case: str) -> bool:
    title, _, sql = case.partition("\n")
    product, kinds = title.partition(":")[0].split()
    command = [program, "explore", "-", "-a", product, "--fix", "--json", "-j1", "--time-limit=1h"]
    answer = json.loads(subprocess.run(command, input=TABLES + DEMAND.sub("", sql), stdout=subprocess.PIPE, text=True, check=True).stdout)
    cures = [cure for cure in answer["cures"] if cure["safe"]]
    source = " ".join(cures[0]["source"].split()) if cures else ""
    good = 1 <= len(cures) <= 3 and cures[0]["kinds"] == kinds.split("+")
    for demand, words in DEMAND.findall(sql):
        good &= all(words not in cure["kinds"] for cure in cures) if demand == "never" else (words in source) == (demand == "has")
    if not good:
        print(title, *(f"  {cure['title']}: {cure['outcome']}" for cure in answer["cures"]), source[len(TABLES):], sep="\n")
    return good


if __name__ == "__main__":
    CASES = re.split(r"(?m)^== ", pathlib.Path(__file__).with_suffix(".txt").read_text())[1:]
    sys.exit(0 if CASES and sum(passes(sys.argv[1], case) for case in CASES) == len(CASES) else 1)

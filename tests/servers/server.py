"""Plays files on a temporary server with `ccsim play --on`, and has the options that all checks share."""
import argparse
import json
import os
import pathlib
import subprocess
import tempfile
from typing import Any, Callable, Iterable, Sequence

Json = dict[str, Any]
PRODUCTS = ["postgres", "mysql", "mariadb", "sqlite"]
OWN_MYSQL = pathlib.Path(__file__).resolve().parents[2] / "build-servers/mysql"


class Missing(Exception):
    """A server's program is not installed."""


def file_of(setup: Iterable[str], steps: Iterable[Json]) -> str:
    return "".join([f"{sql};\n" for sql in setup] + [f"{step['sql']}; -- {step['session']}\n" for step in steps])


def play_on(program: str, product: str, texts: Sequence[str], *flags: str) -> list[Json]:
    """Returns the JSON of each text. They share one server."""
    if not texts:
        return []
    with tempfile.TemporaryDirectory(prefix="ccsim-files-") as folder:
        names = [f"{number}.sql" for number in range(len(texts))]
        for name, text in zip(names, texts):
            pathlib.Path(folder, name).write_text(text)
        done = subprocess.run([os.path.abspath(program), "play", *names, "--on", product, "--json", *flags], cwd=folder,
                              capture_output=True, text=True)
    plays = [json.loads(line) for line in done.stdout.splitlines()]
    if not plays and f"CCSIM_{product.upper()}_PREFIX" in done.stderr:
        raise Missing(done.stderr.strip())
    if done.returncode not in (0, 1, 2) or len(plays) != len(texts):
        raise RuntimeError(f"ccsim play --on {product} exits with {done.returncode}: {done.stderr}")
    return plays


def parser_for(description: str, count: int) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("program", help="the path of ccsim")
    parser.add_argument("--server", action="append", choices=PRODUCTS, help="default: all")
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--count", type=int, default=count, help="the number of cases for each server")
    return parser


def check_each(asked: argparse.Namespace, check_one: Callable[[str], bool]) -> int:
    """Returns the exit code."""
    if OWN_MYSQL.exists():
        os.environ.setdefault("CCSIM_MYSQL_PREFIX", str(OWN_MYSQL))
    good = True
    for product in asked.server or PRODUCTS:
        try:
            good &= check_one(product)
        except Missing as reason:
            print(f"{product}: skipped. {reason}")
            good &= product == "mysql" and not asked.server  # Debian has no package of MySQL
    return 0 if good else 1

#!/usr/bin/env python3
"""Does the simulation judge a change of SQL as a server does? README.md has the method.

    changes.py score CCSIM FOLDER [PATTERN]     simulates the pairs of FOLDER/measured.csv that match, and counts the right gains
    changes.py measure CCSIM FOLDER SERVER...   prints a new measured.csv. Run nothing else meanwhile
"""
import collections
import csv
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile

VERSIONS = ('before', 'after')
LENGTH = ['--warmup', '100ms', '-T', '400ms']
LONGER = ['--warmup', '2s', '-T', '5s']


def in_dialect(sql: str, server: str) -> str:
    if server == 'postgres':
        return sql
    sql = re.sub(r'SELECT (.*) FROM generate_series\(1, (\d+)\) AS s\(i\)',
                 r'WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < \2) SELECT \1 FROM s', sql)
    if server == 'sqlite':
        return sql
    sql = re.sub(r'BEGIN (ISOLATION LEVEL .*);', r'SET TRANSACTION \1;\nBEGIN;', sql)
    return 'SET cte_max_recursion_depth = 1000000;\n' + sql.replace(' serial ', ' int AUTO_INCREMENT ')


def read_csv(path: pathlib.Path) -> list[dict[str, str]]:
    with open(path, newline='') as file:
        return list(csv.DictReader(file))


def read_words(path: pathlib.Path) -> list[str]:
    return path.read_text().split() if path.exists() else []


def run(ccsim: str, pair: pathlib.Path, server: str, arguments: list[str], runs_file: str) -> list[dict[str, str]]:
    """Runs ccsim in a folder that has both versions in the server's dialect."""
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        for version in VERSIONS:
            (folder / f'{version}.sql').write_text(in_dialect((pair / f'{version}.sql').read_text(), server))
        command = [ccsim, 'run', *arguments, '-a', server, '-q', '--no-plot', '-o', 'out', *(read_words(pair / 'flags') or ['-c', '8'])]
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True)
        if done.returncode != 0:
            sys.exit(f'{pair} on {server}: {done.stderr}')
        return read_csv(folder / 'out' / runs_file)


def simulate(ccsim: str, pair: pathlib.Path, server: str, version: str) -> float:
    machine = read_words(pair.parent.parent / f'{server}.flags')
    arguments = [f'{version}.sql', *machine, '-j1', '--runs', '1', '--certify', 'no']
    throughput = float(run(ccsim, pair, server, arguments + LENGTH, 'runs.csv')[0]['throughput_tps'])

    misses_rare_type = throughput < 500 and 'weight 49' in (pair / f'{version}.sql').read_text()
    if misses_rare_type:
        throughput = float(run(ccsim, pair, server, arguments + LONGER, 'runs.csv')[0]['throughput_tps'])
    return max(throughput, 1)


def measured_gains(folder: pathlib.Path) -> dict[tuple[str, str], list[float]]:
    rounds: dict[tuple[str, str, str], dict[str, float]] = collections.defaultdict(dict)
    for row in read_csv(folder / 'measured.csv'):
        rounds[row['server'], row['pair'], row['round']][row['version']] = float(row['throughput_tps'])

    gains = collections.defaultdict(list)
    for (server, pair, _), throughputs in sorted(rounds.items()):
        gains[server, pair].append(throughputs['after'] / throughputs['before'])
    return gains


def score(ccsim: str, folder: pathlib.Path, pattern: str) -> None:
    signs, errors = [], []
    for (server, pair), gains in measured_gains(folder).items():
        if not re.search(pattern, f'{server} {pair}'):
            continue
        before, after = (simulate(ccsim, folder / 'pairs' / pair, server, version) for version in VERSIONS)
        measured, simulated = statistics.median(gains), after / before
        print(f'{server:9}{pair:24} measured {measured:6.2f} ({min(gains):.2f} to {max(gains):.2f}), simulated {simulated:.2f}', flush=True)

        errors.append(max(measured / simulated, simulated / measured))
        if measured > 1.15 and min(gains) > 1:
            signs.append(simulated > 1.05)
        elif measured < 1 / 1.15 and max(gains) < 1:
            signs.append(simulated < 1 / 1.05)

    print(f'{signs.count(True)} of {len(signs)} signs are right')
    for factor in 1.5, 2:
        print(f'{len([error for error in errors if error <= factor])} of {len(errors)} gains are within a factor of {factor}')


def measure(ccsim: str, folder: pathlib.Path, servers: list[str]) -> None:
    print('pair,server,version,round,throughput_tps')
    for pair in sorted((folder / 'pairs').iterdir()):
        owners = [server for server in servers if pair.name.startswith(f'{server}_')]
        for server in owners or servers:
            arguments = ['before.sql', '--against', 'after.sql', '--on', server, '--runs', '5', '--compare-time', '0', *LENGTH]
            for row in run(ccsim, pair, server, arguments, 'measured/runs.csv'):
                print(pair.name, server, row['algorithm'], row['replication'], row['throughput_tps'], sep=',', flush=True)


def main() -> None:
    if len(sys.argv) < 4 or sys.argv[1] not in ('score', 'measure'):
        sys.exit(__doc__)
    ccsim, folder = str(pathlib.Path(sys.argv[2]).resolve()), pathlib.Path(sys.argv[3])
    if sys.argv[1] == 'score':
        score(ccsim, folder, ' '.join(sys.argv[4:]))
    else:
        measure(ccsim, folder, sys.argv[4:])


if __name__ == '__main__':
    main()

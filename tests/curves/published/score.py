#!/usr/bin/env python3
"""Do the assumed costs predict the peaks of published curves? README.md has the method and the sources.

    score.py CCSIM [--stated]     with --stated, the simulation also gets each machine's round trip and log flush
"""
import csv
import json
import pathlib
import subprocess
import sys
import tempfile

FOLDER = pathlib.Path(__file__).resolve().parent
FACTOR = 1.5


def run(command: list[str], seconds: float) -> dict[str, float]:
    length = ['-T', f'{round(seconds * 1e6)}us', '--warmup', f'{round(seconds * 3e5)}us']
    with tempfile.TemporaryDirectory() as folder:
        flags = [*length, '--runs', '1', '--certify', 'no', '-j1', '-q', '--no-plot', '--json', '-o', f'{folder}/out']
        done = subprocess.run(command + flags, capture_output=True, text=True)
    if done.returncode != 0:
        sys.exit(f'{" ".join(command)}: {done.stderr}')
    point: dict[str, float] = json.loads(done.stdout)['points'][0]
    return point


def simulate(command: list[str], clients: int, published_tps: int) -> float:
    """The published throughput only chooses the length of the first run."""
    wanted_commits = max(1500, 6 * clients)
    seconds = wanted_commits / published_tps
    for _ in range(3):
        point = run([*command, '-c', str(clients)], seconds)
        if point['commits'] >= max(500, 3 * clients):
            return point['throughput_tps']
        seconds *= min(20, wanted_commits / max(1, point['commits']))
    sys.exit(f'{" ".join(command)}: too few commits with {clients} clients')


def peak_ratio(ccsim: str, curve: dict[str, str], is_stated: bool) -> float:
    command = [ccsim, 'run', str(FOLDER / curve['sql']), *curve['flags'].split()]
    if is_stated:
        command += curve['stated_flags'].split()

    published, simulated = [], []
    for point in curve['throughputs'].split():
        clients, tps = map(int, point.split(':'))
        published.append(tps)
        simulated.append(simulate(command, clients, tps))
    return max(simulated) / max(published)


def main() -> None:
    if len(sys.argv) < 2 or sys.argv[2:] not in ([], ['--stated']):
        sys.exit(__doc__)

    groups: dict[str, list[float]] = {'cloud': [], 'local': [], 'all': []}
    with open(FOLDER / 'curves.csv', newline='') as file:
        for curve in csv.DictReader(file):
            ratio = peak_ratio(sys.argv[1], curve, is_stated='--stated' in sys.argv)
            print(f'{curve["name"]:22}{curve["group"]:7}{ratio:5.2f} times the published peak', flush=True)
            groups[curve['group']].append(ratio)
            groups['all'].append(ratio)

    for group, ratios in groups.items():
        near = [ratio for ratio in ratios if 1 / FACTOR <= ratio <= FACTOR]
        high = [ratio for ratio in ratios if ratio > FACTOR]
        print(f'{group}: {len(near)} of {len(ratios)} within a factor of {FACTOR}, and {len(high)} higher')


if __name__ == '__main__':
    main()

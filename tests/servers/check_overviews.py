#!/usr/bin/env python3
"""check_overviews.py CCSIM SERVER [FOLDER]: measures the three workloads on a temporary server, and scores the predictions.

The check fails if a workload lacks its finding, or gives advice on its own settings. It also fails if
under 80% of the throughputs with 2 to 64 clients are within 20%. Run nothing else meanwhile. FOLDER keeps the results.
"""
import collections
import csv
import pathlib
import re
import subprocess
import sys
import tempfile
import time

SHARE_MIN = 0.8
FINDINGS = {'hot_row': 'optimistic collapses', 'bank': 'a fixed lock order', 'job_queue': 'only with SKIP LOCKED'}
METRICS = ('throughput', 'aborts', 'waits')


def read(path):
    with open(path, newline='') as file:
        return list(csv.DictReader(file))


def judge(real, model):
    """Says for each metric whether the prediction is right. Rare aborts and short waits are left out."""
    def both(name):
        return float(real[name] or 0), float(model[name] or 0)

    measured, predicted = both('throughput_tps')
    verdicts = {'throughput': abs(predicted - measured) <= 0.2 * measured}

    aborts = both('abort_rate')
    if max(aborts) > 0.01:
        verdicts['aborts'] = abs(aborts[0] - aborts[1]) <= 0.05

    # The wait per commit is the number of blocked clients, divided by the throughput.
    blocked = both('blocked_mean')
    if max(blocked) > int(real['system.terminals']) / 20:
        verdicts['waits'] = abs(blocked[1] * measured - blocked[0] * predicted) <= 0.3 * blocked[0] * predicted
    return verdicts


def describe(counts):
    return ', '.join(f'{metric} {sum(counts[metric])} of {len(counts[metric])}' for metric in METRICS)


def score(folder, total):
    usual, crowded = collections.defaultdict(list), collections.defaultdict(list)
    for real, model in zip(read(folder / 'summary.csv'), read(folder / 'prediction.csv'), strict=True):
        clients = int(real['system.terminals'])
        if clients == 1:
            continue
        for metric, is_right in judge(real, model).items():
            if clients > 64:
                crowded[metric].append(is_right)
            else:
                usual[metric].append(is_right)
                total[metric].append(is_right)
    return f'{describe(usual)}; with 128 clients: {describe(crowded)}'


def check(ccsim, server, workload, folder, total):
    """Returns what the run lacks."""
    start = time.monotonic()
    run = subprocess.run([ccsim, 'run', '--workload', workload, '--on', server, '-o', folder], text=True,
                         stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    seconds = time.monotonic() - start
    if run.returncode != 0:
        return [f'{workload} failed:\n{run.stdout}']
    (folder / 'output.txt').write_text(run.stdout)
    print(f'{workload}, {seconds:.0f} s: {score(folder / "measured", total)}', flush=True)

    faults = []
    if FINDINGS[workload] not in (folder / 'measured/overview.svg').read_text():
        faults.append(f'the overview of {workload} lacks its finding')
    if re.search(r'\bSet (a|--)', run.stdout):
        faults.append(f'{workload} advises other settings:\n{run.stdout}')
    return faults


def main(ccsim, server, kept=None):
    total = collections.defaultdict(list)
    faults = []
    with tempfile.TemporaryDirectory() as temporary:
        for workload in FINDINGS:
            faults += check(ccsim, server, workload, pathlib.Path(kept or temporary) / workload, total)

    print(f'all, with 2 to 64 clients: {describe(total)}')
    if sum(total['throughput']) < SHARE_MIN * len(total['throughput']):
        faults.append(f'under {SHARE_MIN:.0%} of the throughputs are within 20%')
    for fault in faults:
        print(f'FAIL {fault}')
    return 1 if faults else 0


if __name__ == '__main__':
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    sys.exit(main(*sys.argv[1:]))

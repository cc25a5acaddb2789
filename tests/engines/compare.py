#!/usr/bin/env python3
"""Compares ccsim's textbook algorithms with RocksDB and Berkeley DB. Nothing is fitted.

    compare.py measure CCSIM DRIVER FOLDER    measures all points, and writes engines.csv and overview.svg
    compare.py stored CCSIM FILE              compares ccsim with the measurements of an earlier engines.csv
    compare.py draw CCSIM FILE PICTURE        draws the overview of an earlier engines.csv again
"""
import collections
import concurrent.futures
import csv
import os
import pathlib
import subprocess
import sys
import tempfile
import time

ALGORITHMS = {"rocksdb-occ": "occ", "rocksdb-version": "occ --set occ.check=version", "rocksdb-si": "si",
              "rocksdb-2pl": "2pl --set 2pl.victim=requester", "berkeley-2pl": "2pl"}
METRICS = ["throughput_tps", "abort_rate", "wait_per_commit_ms"]
THROUGHPUTS, ABORTS, WAITS = "throughputs within 15%", "abort rates within 5 points", "waits for locks within 15%"
AGREEING_SHARE = 0.9
BUSY_SHARE = 0.05

Point = collections.namedtuple("Point", "engine workload clients work cpus scale delay warmup duration")


# ---- The points ----

def sleeping_points():
    """Their times are stretched, so that a late wake-up hardly matters."""
    def points(engines, workload, clients, cpus=0, scale=20, delays=(30,)):
        return [Point(engine, workload, count, "sleep", cpus, scale, delay, warmup=20, duration=160)
                for engine in engines for delay in delays for count in clients]

    four = ["rocksdb-occ", "rocksdb-si", "rocksdb-2pl", "berkeley-2pl"]
    return (points(four, "hot_row", [1, 4, 16, 64])
            + points(["rocksdb-occ"], "hot_row", [4, 8, 16, 32, 64], cpus=4)
            + points(["rocksdb-occ"], "hot_row", [64], cpus=4, delays=[0, 100, 300, "backoff"])
            + points(["rocksdb-2pl", "berkeley-2pl"], "hot_row", [64], cpus=4)
            + points(ALGORITHMS, "bank", [4, 16, 64, 128])
            + points(four, "job_queue", [1, 4, 16, 64], scale=10)
            + points(["berkeley-2pl"], "skip_locked", [4, 16, 64], scale=10))


def burning_points(cpus):
    def points(engine, clients, warmup, duration, delays=(30,)):
        return [Point(engine, "hot_row", count, "burn", cpus, 1, delay, warmup, duration)
                for delay in delays for count in clients]

    # A collapsed point commits rarely, so it needs more time.
    curve = [1, 4, 8, 16, 32, 64]
    return (points("rocksdb-occ", curve, 2 / cpus, 13 / cpus)
            + points("rocksdb-occ", [16, 64], 2 / cpus, 13 / cpus, delays=[0, 300, "backoff"])
            + points("rocksdb-2pl", curve, 1, 2)
            + points("berkeley-2pl", [4, 16, 64], 1, 2))


# ---- One point ----

def metrics_of(row, prefix=""):
    return [float(row[prefix + metric] or 0) for metric in METRICS]


def measure(driver, point, cpus):
    flags = [f"--{name}={value}" for name, value in point._asdict().items()]
    output = subprocess.check_output(["taskset", "-c", ",".join(map(str, cpus)), driver, *flags], text=True,
                                     timeout=point.warmup + point.duration + 60)
    return metrics_of(next(csv.DictReader(output.splitlines())))


def flags_of(point):
    """The point's settings, without its algorithm, its clients and its length."""
    def ms(amount):
        return f"{float(amount) * float(point.scale):g}ms"

    if point.workload in ("hot_row", "bank"):
        flags = f"--workload {point.workload} --cpu-access uniform({ms(0.5)},{ms(1.5)})"
    else:
        flags = f"--workload job_queue --work-time uniform({ms(18)},{ms(22)})"
    if point.workload == "skip_locked":
        flags += " --claim skip_locked"

    if point.delay == "backoff":
        flags += f" --delay backoff({ms(10)},2,{ms(1000)})"
    elif float(point.delay) == 0:
        flags += " --delay 0"
    else:
        flags += f" --delay exp({ms(point.delay)})"

    return (f"{flags} --cpus {int(point.cpus) or 'unlimited'} --log-force 0"
            f" --think-time exp({ms(20)}) --round-trip exp({ms(2 if point.workload == 'bank' else 0.1)})")


def call(*command):
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"{' '.join(map(str, command))}\n{done.stderr}")


def simulate(ccsim, point, runs):
    flags = (f"{flags_of(point)} -a {ALGORITHMS[point.engine]} -c {point.clients}"
             f" --warmup {point.warmup}s -T {point.duration} --runs {runs} --certify no -j1 -q --no-plot")
    with tempfile.TemporaryDirectory() as folder:
        call(ccsim, "run", *flags.split(), "-o", folder)
        with open(f"{folder}/summary.csv", encoding="utf-8") as file:
            return metrics_of(next(csv.DictReader(file)))


# ---- All points ----

def measure_lanes(driver, lanes):
    """The lanes run side by side. Each has its CPUs, and points that run one after the other."""
    def run(lane):
        cpus, points = lane
        return [(point, measure(driver, point, cpus)) for point in points]

    with concurrent.futures.ThreadPoolExecutor(len(lanes)) as pool:
        return dict(pair for pairs in pool.map(run, lanes) for pair in pairs)


def seconds_of_others(cpus):
    """The time that these CPUs have spent on other programs and other virtual machines, plus a constant."""
    ticks = 0
    for line in pathlib.Path("/proc/stat").read_text().splitlines():
        name, *counts = line.split()
        if name in [f"cpu{cpu}" for cpu in cpus]:
            user, nice, system, _idle, _disk, _interrupts, _soft_interrupts, stolen = map(int, counts[:8])
            ticks += user + nice + system + stolen
    return ticks / os.sysconf("SC_CLK_TCK") - os.times().children_user - os.times().children_system


def measure_all(driver):
    """Returns the measurements, and the largest share of the CPUs that other programs took during a stage."""
    cpus = sorted(os.sched_getaffinity(0))[:2]
    if len(cpus) < 2:
        sys.exit("The comparison needs two CPUs.")
    stages = {"sleeping work, for 3 minutes": [(cpus, [point]) for point in sleeping_points()],
              "one CPU, for 2 minutes": [([cpu], burning_points(1)[lane::2]) for lane, cpu in enumerate(cpus)],
              "two CPUs, for 2 minutes": [(cpus, burning_points(2))]}

    measured, busiest = {}, 0
    for name, lanes in stages.items():
        print(f"Measuring with {name}. Leave the machine alone.", flush=True)
        start, before = time.monotonic(), seconds_of_others(cpus)
        measured.update(measure_lanes(driver, lanes))
        busiest = max(busiest, (seconds_of_others(cpus) - before) / len(cpus) / (time.monotonic() - start))
    return measured, busiest


def count(points, measured, simulated):
    """Returns, for each criterion, whether each point meets it."""
    results = {THROUGHPUTS: [], ABORTS: [], WAITS: []}
    for point in points:
        (real_tps, real_aborts, real_wait), (tps, aborts, wait) = measured[point], simulated[point]
        results[THROUGHPUTS].append(abs(tps - real_tps) <= 0.15 * real_tps)
        results[ABORTS].append(abs(aborts - real_aborts) <= 0.05)
        if wait > 1:  # the driver cannot tell a lock from other time inside the engine
            results[WAITS].append(abs(wait - real_wait) <= 0.15 * real_wait)
    return results


def print_counts(name, results):
    print(f"{name}:", ", ".join(f"{sum(oks)} of {len(oks)} {criterion}" for criterion, oks in results.items() if oks))


def title_of(curves, is_busy):
    """The title states the finding only if the measurements show it."""
    if is_busy:
        return "A hot row on RocksDB, disturbed by a busy machine"
    kept = {algorithm: curve[64][0] / max(tps for tps, *_ in curve.values()) for algorithm, curve in curves.items()}
    if kept["2pl"] > 0.75 and kept["occ"] < 0.33:
        return "On RocksDB too, optimistic collapses and locking holds"
    return "A hot row on RocksDB"


def draw(ccsim, measured, picture, is_busy):
    """Draws RocksDB's hot row on two real CPUs as an overlay of the simulation."""
    shown = [point for point in measured if point.work == "burn" and int(point.cpus) == 2 and str(point.delay) == "30"]
    curves = {algorithm: {int(point.clients): measured[point] for point in shown if point.engine == f"rocksdb-{algorithm}"}
              for algorithm in ("2pl", "occ")}
    caption = "Nothing is fitted. RocksDB runs in memory, and its driver burns the CPU time that the model assumes."

    with tempfile.TemporaryDirectory() as folder:
        with open(f"{folder}/RocksDB.csv", "w", encoding="utf-8") as file:
            table = csv.writer(file)
            table.writerow(["algorithm", "clients", *METRICS])
            table.writerows([algorithm, clients, *values] for algorithm, curve in curves.items() for clients, values in curve.items())
        call(ccsim, "run", *flags_of(shown[0]).split(), "-a", "2pl,occ", "--set", "2pl.victim=requester",
             "-c", ",".join(map(str, curves["occ"])), "--overlay", file.name, "--no-plot", "-o", f"{folder}/results")
        picture.unlink(missing_ok=True)
        call(ccsim, "plot", f"{folder}/results", "--title", title_of(curves, is_busy), "--set", f"caption={caption}", "-o", picture)


def write_files(ccsim, folder, measured, simulated, is_busy):
    folder.mkdir(parents=True, exist_ok=True)
    with open(folder / "engines.csv", "w", encoding="utf-8") as file:
        table = csv.writer(file, lineterminator="\n")
        table.writerow([*Point._fields, *(f"{kind}_{metric}" for kind in ("measured", "simulated") for metric in METRICS)])
        for point, values in measured.items():
            table.writerow([*point, *(f"{value:.5g}" for value in values + simulated[point])])

    draw(ccsim, measured, folder / "overview.svg", is_busy)
    print(f"Wrote {folder}/engines.csv and overview.svg.")


def conclude(ccsim, folder, measured, simulated, busy_share):
    """Returns the exit code."""
    for work, name in ("burn", "The hot row on real CPUs"), ("sleep", "All workloads with sleeping work"):
        print_counts(name, count([point for point in measured if point.work == work], measured, simulated))
    write_files(ccsim, folder, measured, simulated, busy_share > BUSY_SHARE)

    print(f"Other programs took up to {busy_share:.0%} of the CPUs.")
    if busy_share > BUSY_SHARE:
        print("The machine was busy, so there is no verdict.")
        return 0
    oks = count(measured, measured, simulated)[THROUGHPUTS]
    passes = sum(oks) >= AGREEING_SHARE * len(oks)
    print(f"{'Passed' if passes else 'Failed'}: {sum(oks)} of {len(oks)} {THROUGHPUTS}, and {AGREEING_SHARE:.0%} are expected.")
    return 0 if passes else 1


def check_engines(ccsim, driver, folder):
    simulated = {point: simulate(ccsim, point, runs=10) for point in sleeping_points() + burning_points(1) + burning_points(2)}
    measured, busy_share = measure_all(driver)
    return conclude(ccsim, pathlib.Path(folder), measured, simulated, busy_share)


def read_stored(path, prefix):
    with open(path, encoding="utf-8") as file:
        return {Point(*(row[name] for name in Point._fields)): metrics_of(row, prefix) for row in csv.DictReader(file)}


def check_stored(ccsim, path):
    """Each algorithm must pass by itself. Two runs vary more than ten, so fewer points must agree."""
    measured = read_stored(path, "measured_")
    simulated = {point: simulate(ccsim, point, runs=2) for point in measured}

    passes = True
    for algorithm in "occ", "2pl", "si":
        results = count([point for point in measured if ALGORITHMS[point.engine].split()[0] == algorithm], measured, simulated)
        print_counts(algorithm, results)
        passes &= all(sum(oks) >= 0.85 * len(oks) for oks in results.values())
    return 0 if passes else 1


if __name__ == "__main__":
    if sys.argv[1:2] == ["measure"] and len(sys.argv) == 5:
        sys.exit(check_engines(*sys.argv[2:]))
    if sys.argv[1:2] == ["stored"] and len(sys.argv) == 4:
        sys.exit(check_stored(*sys.argv[2:]))
    if sys.argv[1:2] == ["draw"] and len(sys.argv) == 5:
        sys.exit(draw(sys.argv[2], read_stored(sys.argv[3], "measured_"), pathlib.Path(sys.argv[4]), is_busy=False))
    sys.exit(__doc__)

#!/usr/bin/python3
"""Measures the queues in loads/ on private PostgreSQL and MySQL servers, and writes measured.csv. It does not use ccsim.
It needs psycopg2, PyMySQL, and the variables CCSIM_POSTGRES_PREFIX and CCSIM_MYSQL_PREFIX.

The backlog is the number of unfinished jobs, including those in work and those that wait for a retry.
Each send adds one job, so the finished jobs are those sent minus the rise of the backlog."""
import argparse
import concurrent.futures
import contextlib
import csv
import itertools
import multiprocessing
import os
import pwd
import queue
import random
import re
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import threading
import time

import psycopg2
import pymysql

HERE = os.path.dirname(os.path.abspath(__file__))
PG_BIN, MYSQL_HOME = os.environ["CCSIM_POSTGRES_PREFIX"] + "/bin", os.environ["CCSIM_MYSQL_PREFIX"]
WORKERS, SENDERS, SAMPLE_PAUSE = 2, 3, 0.2
COLUMNS = ("load,variant_of,engine,rate,workers,other_flags,verdict,sent_per_s,done_per_s,backlog_first_quarter,"
           "backlog_last_quarter,growth_per_s,backlog_mean,statement_ms").split(",")
QUEUES = {  # engine, an easy rate, 1.3 times the capacity of WORKERS, the true backlog
    "phases": ("postgres", 25, 51, "SELECT count(*) FROM render WHERE phase IN ('waiting', 'busy')"),
    "trays": ("mysql", 13, 28, "SELECT count(*) FROM letter WHERE printed_at IS NULL"),
    "hidden": ("postgres", 45, 92, "SELECT count(*) FROM beacon"),
    "stamps": ("postgres", 18, 36, "SELECT count(*) FROM errand"),
    "callbacks": ("mysql", 19, 41, "SELECT count(*) FROM callback WHERE given_up_at IS NULL"),
    "latches": ("postgres", 30, 63, "SELECT count(*) FROM export WHERE written_at IS NULL"),
}
NO_QUEUES = {"bin": ("mysql", 50, 1), "notices": ("postgres", 50, 2), "offers": ("postgres", 50, 2), "lockers": ("postgres", 50, 2)}


def connect(engine, folder, database=None):
    if engine == "mysql":
        return pymysql.connect(unix_socket=f"{folder}/mysql.sock", user="root", database=database, autocommit=True)
    link = psycopg2.connect(host=folder, port=5432, user="postgres", dbname=database or "postgres")
    link.autocommit = True
    return link


@contextlib.contextmanager
def server(engine):
    """Yields the private folder that holds the data and the socket. No TCP port is opened."""
    folder = tempfile.mkdtemp(prefix=f"{engine}-", dir=HERE)
    account, process = {}, None
    try:
        if os.getuid() == 0:
            user = pwd.getpwnam("nobody")
            os.chown(folder, user.pw_uid, user.pw_gid)
            account = {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": []}
        if engine == "postgres":
            create = [f"{PG_BIN}/initdb", "-D", "data", "-U", "postgres", "-A", "trust", "--no-sync", "--no-locale"]
            serve = [f"{PG_BIN}/postgres", "-D", "data", "-k", folder, "-p", "5432", "-c", "listen_addresses=", "-c", "fsync=off",
                     "-c", "synchronous_commit=off", "-c", "full_page_writes=off", "-c", "jit=off"]
        else:
            common = [f"{MYSQL_HOME}/bin/mysqld", "--no-defaults", f"--basedir={MYSQL_HOME}", f"--datadir={folder}/data",
                      f"--tmpdir={folder}", "--innodb-flush-log-at-trx-commit=0", "--innodb-doublewrite=OFF"]
            create = [*common, "--initialize-insecure"]
            serve = [*common, f"--socket={folder}/mysql.sock", f"--pid-file={folder}/mysql.pid", "--skip-networking",
                     "--mysqlx=OFF", "--skip-log-bin", "--performance-schema=OFF"]
        with open(f"{folder}/log", "a+") as log:
            how = {"cwd": folder, "stdin": subprocess.DEVNULL, "stdout": log, "stderr": log, "start_new_session": True, **account}
            process = subprocess.Popen(create, **how)
            if process.wait() == 0:
                process = subprocess.Popen(serve, **how)
            for attempt in itertools.count():
                if process.poll() is not None or attempt > 600:
                    log.seek(0)
                    sys.exit(f"{engine} did not start:\n{log.read()}")
                with contextlib.suppress(psycopg2.OperationalError, pymysql.OperationalError):
                    connect(engine, folder).close()
                    break
                time.sleep(0.2)
        yield folder
    finally:
        if process and process.poll() is None:
            process.send_signal(signal.SIGINT if engine == "postgres" else signal.SIGTERM)
            try:
                process.wait(60)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()
        shutil.rmtree(folder)


def read_load(name):
    """Returns the steps of the set-up and of each type. A step is (word, text)."""
    steps, pending = [], ""
    parts = {"setup": steps}
    with open(f"{HERE}/loads/{name}.sql") as file:
        for line in map(str.strip, file):
            if line.startswith("-- transaction "):
                steps = parts[line.split()[2]] = []
            elif line.startswith("\\"):
                word, _, text = line[1:].partition(" ")
                steps.append((word, text))
            elif line and not line.startswith("--"):
                pending += line + " "
                if line.endswith((";", "\\gset")):
                    text = pending.strip()
                    steps.append(("sql", text[:-1]) if line.endswith(";") else ("gset", text[:-5]))
                    pending = ""
    return parts


class Client:
    """One connection. Any SQL error stops the measurement, except a deadlock outside BEGIN, which is tried again."""

    def __init__(self, engine, folder, database, number=0):
        self.engine, self.link = engine, connect(engine, folder, database)
        self.cursor, self.random = self.link.cursor(), random.Random()
        self.variables = {"client_id": number}
        self.times, self.deadlocks, self.in_transaction = [], 0, False

    def fill(self, text):
        return re.sub(r"(?<!:):([A-Za-z_]\w*)", lambda found: str(self.variables[found[1]]), text)

    def value(self, text):
        text = re.sub(r"(?<![<>!=])=(?!=)", "==", self.fill(text))
        return eval(text, {"__builtins__": {}, "random": self.random.randint})

    def execute(self, text):
        while True:
            start = time.monotonic()
            try:
                self.cursor.execute(text)
                break
            except pymysql.OperationalError as error:
                if error.args[0] != 1213 or self.in_transaction:
                    raise
                self.deadlocks += 1
        rows = self.cursor.fetchall() if self.cursor.description else []
        self.times.append(time.monotonic() - start)
        self.variables["ROW_COUNT"] = max(self.cursor.rowcount, 0)
        if text in ("BEGIN", "COMMIT", "ROLLBACK"):
            self.in_transaction = text == "BEGIN"
        return rows

    def run(self, steps):
        branches = []  # for each open \if: "on", "looking" or "over"
        for word, text in steps:
            is_on = all(branch == "on" for branch in branches)
            if word == "if":
                branches.append("over" if not is_on else "on" if self.value(text) else "looking")
            elif word in ("elif", "else"):
                branches[-1] = "over" if branches[-1] != "looking" else "on" if word == "else" or self.value(text) else "looking"
            elif word == "endif":
                branches.pop()
            elif not is_on:
                continue
            elif word == "set":
                name, expression = text.split(None, 1)
                self.variables[name] = self.value(expression)
            elif word == "sleep":
                amount, unit = text.split()
                time.sleep(self.value(amount) * {"ms": 0.001, "s": 1}[unit])
            elif word == "sql":
                self.execute(self.fill(text))
            elif word == "gset":
                rows = self.execute(self.fill(text))
                if len(rows) == 1:
                    self.variables.update(zip((column[0] for column in self.cursor.description), rows[0]))
                elif rows or self.engine != "mysql":
                    raise RuntimeError(f"{len(rows)} rows for \\gset: {text}")
            else:
                raise RuntimeError(f"unknown command \\{word}")


def verdict_of(growth, sent, last):
    """It grows by 8% of the arrivals or more; it keeps up below 3%, if under 1.5 s of arrivals wait at the end."""
    if growth >= 0.08 * sent:
        return "grows"
    return "keeps up" if growth < 0.03 * sent and last < 1.5 * sent else "unclear"


def measure(name, engine, folder, rate, workers, backlog_query, seconds):
    parts, database = read_load(name), f"q_{name}_{rate}_{workers}"
    with contextlib.closing(connect(engine, folder)) as link:
        link.cursor().execute(f"CREATE DATABASE {database}")
    watcher = Client(engine, folder, database)
    watcher.run(parts["setup"])
    clients = [Client(engine, folder, database, number) for number in range(workers + SENDERS)]
    stop, arrivals, sent = threading.Event(), queue.Queue(), []

    def arrive():
        moment = time.monotonic()
        dice = random.Random()
        while not stop.wait(max(0, (moment := moment + dice.expovariate(rate)) - time.monotonic())):
            arrivals.put(True)

    def send(client):
        while arrivals.get() and not stop.is_set():
            client.run(parts["send"])
            sent.append(1)

    def work(client):
        time.sleep(client.random.random() * 0.05)
        while not stop.is_set():
            client.run(parts["work"])

    def backlog():
        return watcher.execute(backlog_query)[0][0]

    samples, initial = [], backlog()
    with concurrent.futures.ThreadPoolExecutor(len(clients) + 1) as pool:
        start = time.monotonic()
        tasks = [pool.submit(arrive)] + [pool.submit(work if i < workers else send, client) for i, client in enumerate(clients)]
        try:
            while time.monotonic() - start < seconds and not any(task.done() for task in tasks):
                time.sleep(SAMPLE_PAUSE)
                samples.append(backlog())
            count, elapsed = len(sent), time.monotonic() - start
        finally:
            stop.set()
            for _ in range(SENDERS):
                arrivals.put(False)
            for task, client in zip(tasks[1:], clients):
                task.add_done_callback(lambda _, link=client.link: link.close())  # frees the locks of a failed client
    for task in tasks:
        task.result()
    watcher.link.close()

    quarter = max(1, len(samples) // 4)
    first, last = statistics.mean(samples[:quarter]), statistics.mean(samples[-quarter:])
    growth = (last - first) / (0.75 * elapsed)
    row = {"load": name, "engine": engine, "rate": rate, "workers": workers, "verdict": verdict_of(growth, count / elapsed, last),
           "sent_per_s": f"{count / elapsed:.1f}", "done_per_s": f"{(count + initial - samples[-1]) / elapsed:.1f}",
           "backlog_first_quarter": f"{first:.1f}", "backlog_last_quarter": f"{last:.1f}",
           "growth_per_s": round(growth, 2) + 0.0, "backlog_mean": round(statistics.fmean(samples), 2),
           "statement_ms": round(1000 * statistics.fmean(t for client in clients for t in client.times), 2)}
    deadlocks = sum(client.deadlocks for client in clients)
    print(",".join(str(row.get(column, "")) for column in COLUMNS) + (f"  ({deadlocks} deadlocks)" if deadlocks else ""), flush=True)
    return row


def measure_queue(name, folders, seconds):
    engine, easy, hard, query = QUEUES[name]
    return [measure(name, engine, folders[engine], rate, workers, query, seconds)
            for rate, workers in ((easy, WORKERS), (hard, WORKERS), (hard, WORKERS + 1))]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=40, help="the length of one row (40)")
    parser.add_argument("--parallel", type=int, default=len(QUEUES), help="queues at the same time (6)")
    parser.add_argument("--out", default=f"{HERE}/measured.csv")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))

    with server("postgres") as postgres, server("mysql") as mysql:
        folders = {"postgres": postgres, "mysql": mysql}
        with multiprocessing.get_context("spawn").Pool(options.parallel) as pool:
            results = pool.starmap(measure_queue, [(name, folders, options.seconds) for name in QUEUES], 1)
            pool.close()
            pool.join()
        for name, (engine, rate, workers) in NO_QUEUES.items():  # only shows that the server accepts them
            with contextlib.closing(connect(engine, folders[engine])) as link:
                link.cursor().execute(f"CREATE DATABASE q_{name}")
            client = Client(engine, folders[engine], f"q_{name}")
            for steps in read_load(name).values():
                client.run(steps)
            client.link.close()
            results.append([{"load": name, "engine": engine, "rate": rate, "workers": workers, "verdict": "no queue"}])

    with open(options.out, "w", newline="") as file:
        writer = csv.DictWriter(file, COLUMNS, lineterminator="\n")
        writer.writeheader()
        writer.writerows(itertools.chain(*results))
    print("wrote", options.out)


if __name__ == "__main__":
    main()

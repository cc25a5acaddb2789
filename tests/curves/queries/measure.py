#!/usr/bin/env python3
"""measure.py QUERIES.sql: prints measured.csv, with the rows that EXPLAIN ANALYZE reports for the scans of each query.
For a query of few rows, it also measures the server's CPU time, which needs an idle machine.

It starts throw-away servers. CCSIM_POSTGRES_PREFIX and CCSIM_MYSQL_PREFIX must also have psql and mysql."""
import json, os, re, subprocess, sys

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
import memory_server
from score import HERE, KEY, queries_of


def ask(product, url, sql):
    tools = os.environ[f"CCSIM_{product.upper()}_PREFIX"] + "/bin"
    if product == "postgres":
        client = [f"{tools}/psql", "-XAtq", "-v", "ON_ERROR_STOP=1", url]
    else:
        client = [f"{tools}/mysql", "--no-defaults", "-rN", "-u", "root", "-S", url.split("socket=")[1], "test"]
    return subprocess.run(client, input=sql, stdout=subprocess.PIPE, text=True, check=True).stdout


def rows_of_node(node):
    rows = sum(rows_of_node(child) for child in node.get("Plans", []))
    if "Relation Name" in node and "Scan" in node["Node Type"]:
        rows += (node["Actual Rows"] + node.get("Rows Removed by Filter", 0)) * node["Actual Loops"]
    return rows


def rows_read(product, url, query):
    if product == "postgres":
        return rows_of_node(json.loads(ask(product, url, f"EXPLAIN (ANALYZE, FORMAT JSON) {query}"))[0]["Plan"])
    scans = re.findall(r"(?:scan|lookup) on \w.*actual time=\S+ rows=(\S+) loops=(\d+)", ask(product, url, f"EXPLAIN ANALYZE {query}"))
    return sum(float(rows) * int(loops) for rows, loops in scans)


def cpu_seconds_of_others():
    with open("/proc/stat") as file:
        busy_ticks = sum(map(int, file.readline().split()[1:4]))
    return busy_ticks / os.sysconf("SC_CLK_TCK") - sum(os.times()[:4])


def cpu_ms(product, url, query, calls=3000):
    before = cpu_seconds_of_others()
    ask(product, url, f"{query};\n" * calls)
    return 1000 * (cpu_seconds_of_others() - before) / calls


def main(queries):
    with open(f"{HERE}/schema.sql") as file:
        schema = file.read()
    tables = ", ".join(re.findall(r"CREATE TABLE (\w+)", schema))
    print("server,query,rows,cpu_ms")
    for product, analyze in ("postgres", "ANALYZE"), ("mysql", "ANALYZE TABLE"):
        with memory_server.start(product) as url:
            ask(product, url, f"{schema}{analyze} {tables};")
            for name, query in queries_of(queries).items():
                query = query.replace(":k", KEY)
                rows = rows_read(product, url, query)
                cpu = f"{cpu_ms(product, url, query):.2f}" if rows <= 12 else ""
                print(f"{product},{name},{rows:.0f},{cpu}")


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)

// The page's result files have the same bytes as those of `ccsim run`.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { Experiment, Table } from "../runtime/simulator";
import { ccsim, open, read, simulator } from "./module";

async function compare(config: string): Promise<Experiment> {
  const experiment = open(config);
  assert.equal(await experiment.run(), true);
  assert.equal(experiment.done, experiment.total);
  const folder = mkdtempSync(join(tmpdir(), "ccsim-"));
  try {
    const native = await ccsim(["run", "-", "-o", folder, "--no-plot", "--quiet"], config);
    // The algorithm `none` breaks its promise, which gives the exit code 1.
    assert.equal(native.status, experiment.problems().length > 0 ? 1 : 0, native.stderr);
    for (const problem of experiment.problems())
      assert.ok(native.stderr.includes(problem.replace("Run with", "ccsim:")), problem);
    for (const [name, header] of Object.entries(experiment.facts.headers)) {
      const path = join(folder, name);
      assert.equal(experiment.csv(name as Table), existsSync(path) ? readFileSync(path, "utf8") : header);
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
  return experiment;
}

const config = (method: string, workload = "hot_row", algorithms = "2pl occ") => `[experiment]
duration = 1s
${method}
[system]
terminals = 8
[cost]
cpu_access = exp(1ms)
[workload]
name = ${workload}
[sweep]
algorithm = ${algorithms}
`;

test("the hot row, with its figure", async () => {
  const experiment = await compare(read("configs/hot_row_minimal.ini"));
  assert.match(experiment.facts.figures[0]?.title ?? "", /\(8 CPUs\)/);
  assert.deepEqual(
    experiment.summaries().map(({ cells }) => cells),
    experiment.rows("summary.csv"),
  );
  assert.equal(simulator.label("response_p99_ms", "hot_row"), "response time, 99th percentile (ms)");
});

for (const workload of "acl87 bank doctors edit_form hot_row job_queue phantom report seats smallbank tpcc ycsb".split(
  " ",
)) {
  test(`${workload} under every algorithm`, async () => {
    // These algorithms need to know all accesses in advance.
    const unable = ["job_queue", "tpcc"].includes(workload) ? ["2pl-conservative", "vll", "calvin"] : [];
    const all = simulator.algorithms.flatMap(({ name }) => (unable.includes(name) ? [] : name)).join("\n  ");
    await compare(config("warmup = 0s\nreplications = 1\ncertify = yes", workload, all));
  });
}

test("a workload that the config defines", async () => {
  await compare(read("configs/inventory.ini").replace(/^(warmup|duration) *=.*/gm, "$1 = 100ms"));
});

test("SQL that the config holds", async () => {
  const sql = [
    "CREATE TABLE t (id int PRIMARY KEY, n int);",
    "INSERT INTO t VALUES (1, 0), (2, 0);",
    "-- transaction bump",
    "\\set id random(1, 2)",
    "UPDATE t SET n = n + 1 WHERE id = :id;",
  ];
  await compare(`${config("warmup = 0s\nreplications = 2", "sql", "postgres-rc mysql")}[sql]\n${sql.join("\n")}\n`);
});

test("a precision and an automatic warm-up", async () => {
  const experiment = await compare(config("warmup = auto\nreplications = 3\nprecision = 1%"));
  assert.ok(experiment.total > 6);
});

test("batches, series and histograms", async () => {
  const experiment = await compare(config("replications = 1\nbatches = 10\nseries = 100ms\nhistograms = yes"));
  for (const table of ["batches.csv", "series.csv", "histograms.csv"] as const) assert.ok(experiment.rows(table)[0]);
});

test("quoted cells, and a point at which nothing commits", async () => {
  const experiment = await compare(`${config("replications = 2")}cost.log_force = 1ms uniform(100s,200s)\n`);
  const [quick, slow] = experiment.summaries();
  assert.equal(quick?.starvation, "");
  assert.match(slow?.starvation ?? "", /^nothing committed, because/);
  assert.match(slow?.cells["cost.log_force"] ?? "", /^uniform\(.*,.*\)$/);
});

test("an overload hides the response times, and its CSV keeps them", async () => {
  const open = config("replications = 2\nwarmup = 0", "hot_row", "2pl").replace("terminals = 8", "mpl = 4");
  const [calm, overloaded] = (await compare(`${open}system.arrival_rate = 20/s 5000/s\n`)).summaries();
  assert.deepEqual(calm?.hidden, []);
  assert.ok(overloaded?.hidden.includes("response_p99_ms") && !overloaded.hidden.includes("throughput_tps"));
});

test("mistakes have the program's lines and sentences", async () => {
  for (const text of ["", config("sede = 1\nno value\n= 3\nwarmup: soon\n  seed = 2\n[oops")]) {
    const { mistakes } = simulator.open(text);
    const native = (await ccsim(["run", "-", "--dry-run"], text)).stderr.trimEnd().split(/\n(?=standard input)/);
    assert.deepEqual(
      mistakes.map(
        ({ line, column, sentence }) => `${["standard input", line, column].filter(Boolean).join(":")}: ${sentence}`,
      ),
      native,
    );
  }
});

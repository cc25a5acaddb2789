// The page's size and licences, and how the simulator behaves at its limits.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { NamedText } from "../runtime/embedded";
import { Instance } from "../runtime/instance";
import { Simulator } from "../runtime/simulator";
import { embedded, module, open, page, read, simulator } from "./module";

const config = (workload: string, sweep: string) =>
  `[experiment]\nwarmup = 0s\nduration = 1s\nreplications = 1\n[system]\nterminals = 2\n[cost]\ncpu_access = 1ms
[workload]\nname = ${workload}\n[sweep]\nalgorithm = 2pl\n${sweep}\n`;

test("the page is smaller than 2 MB", () => {
  assert.ok(Buffer.byteLength(page) < 2_000_000, `${Buffer.byteLength(page)} bytes`);
});

test("the page contains the licence of each part", () => {
  const licences = embedded("LICENCES") as NamedText[];
  const { dependencies } = JSON.parse(read("page/package.json")) as { dependencies: object };
  const bundled = Object.keys(dependencies).filter((name) => name !== "esbuild"); // it only builds the page
  for (const part of ["ccsim", "musl", "LLVM", "uthash", "queue.h", ...bundled]) {
    assert.match(licences.find(({ name }) => name.includes(part))?.text ?? "", /copyright.*warrant/is, part);
  }
});

test("too many rows are refused, and the other points are computed", async () => {
  const experiment = open(config("hot_row", "workload.rows = 10000001 300000000 1000000000 10000000 100"));
  await experiment.run();
  assert.equal(experiment.problems().length, 3);
  assert.match(experiment.problems()[0] ?? "", /^The table counters has 10000001 rows\..*Use fewer rows/);
  assert.deepEqual(
    experiment.summaries().map(({ point }) => point),
    [3, 4],
  );
});

test("the rows of all tables count together", async () => {
  const experiment = open(config("tpcc", "workload.warehouses = 100"));
  await experiment.run();
  assert.match(experiment.problems().join(), /in all tables together/);
});

test("schedules are played up to their limits, and refused beyond them", () => {
  const cases: [number, (index: number) => string][] = [
    [500, () => "r1(x) "],
    [50, (index) => `w${index + 1}(x) `],
    [200, () => `${"r1(x) ".repeat(10)}\n\n`],
  ];
  for (const [limit, part] of cases) {
    const play = (length: number) => simulator.play(Array.from({ length }, (_, i) => part(i)).join(""), ["2pl"]);
    assert.deepEqual(play(limit).mistakes, []);
    assert.match(play(limit + 1).mistakes[0]?.sentence ?? "", /too long for the page/);
  }
});

test("a failed check is reported, and later calls work", () => {
  const instance = new Instance(module);
  const run = (point: number) => instance.call("run", config("bank", ""), point, 1, -1n);
  const expected = run(0);
  assert.throws(() => run(1), /The simulator stopped: .*internal check failed/);
  assert.deepEqual(run(0), expected);
});

test("a zero byte does not silently end the input", () => {
  assert.notDeepEqual(simulator.play("r1(x) \0 w2(x)", ["2pl"]).mistakes, []);
});

test("a cancelled experiment takes no further results", async () => {
  const experiment = open(config("bank", "system.cpus = 1..8 +1"));
  assert.equal(await experiment.run(() => experiment.cancel()), false);
  assert.equal(experiment.done, 1);
});

test("a failed worker stops the experiment and all workers", async () => {
  let stopped = 0;
  const fail = () => Promise.reject(new Error("no worker"));
  const broken = () => ({ run: fail, call: fail, stop: () => stopped++ });
  const { experiment } = new Simulator(module, broken, 2).open(config("bank", "system.cpus = 1..8 +1"));
  assert.ok(experiment);
  await assert.rejects(experiment.run(), /no worker/);
  assert.equal(stopped, 2);
});

// Checks the sliders and the workload list against the native program.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import type { Config } from "../experiment/experiment_config";
import { axisSliders, changeAxis, fitFindings, isVaried } from "../experiment/experiment_presets";
import {
  CLIENTS,
  COST_SLIDERS,
  WORKLOADS,
  systemSliders,
  toggleAlgorithm,
  trackOf,
  workloadSliders,
} from "../experiment/experiment_settings";
import { configOf, preset, read } from "./module";

const program = `${process.env.CCSIM_BUILD_DIR ?? "build"}/ccsim`;

/** Returns the config with all defaults. Throws if the program refuses it. */
const dryRun = ({ text: input }: Config) =>
  execFileSync(program, ["run", "-", "--dry-run"], { input, encoding: "utf8", stdio: "pipe" }).replaceAll(
    "= 0%",
    "= 0",
  );

/** Without skip-locked, which sets the claim of the job queue and so disables its list. */
const locking = (workload: string) => preset(workload).with("experiment.algorithm", "2pl");

const cases = [
  {
    name: "system and costs",
    config: locking("hot_row"),
    sliders: [...systemSliders(preset("hot_row")), ...COST_SLIDERS],
  },
  ...WORKLOADS.map(({ name, sliders }) => ({ name, config: locking(name), sliders })),
];

for (const { name, config, sliders } of cases) {
  test(`${name}: each stop of each slider gives a valid and different experiment`, () => {
    for (const slider of sliders) {
      const { stops } = trackOf(config, slider);
      const experiments = new Set(stops.map(({ value }) => dryRun(config.with(slider.key, value))));
      assert.ok(stops.length > 1, slider.key);
      assert.equal(experiments.size, stops.length, slider.key);
    }
  });

  test(`${name}: the slider of a missing key shows the program's default`, () => {
    const bare = configOf(`algorithm = 2pl\nclients = 1\n[workload]\nname = ${config.workload}`);
    for (const start of [config, bare]) {
      const expected = dryRun(start);
      for (const slider of sliders) {
        const { stops, position } = trackOf(start, slider);
        assert.equal(dryRun(start.with(slider.key, stops[position]?.value ?? "")), expected, slider.key);
      }
    }
  });
}

test("a list is disabled while one of the algorithms has its own value", () => {
  const config = preset("job_queue");
  const [claim] = workloadSliders(config);
  assert.ok(claim);
  assert.equal(trackOf(config, claim).stops.length, 1);
  assert.equal(trackOf(toggleAlgorithm(config, "skip-locked"), claim).stops.length, claim.stops.length);
});

for (const { name } of WORKLOADS) {
  test(`${name}: each setting can become the only axis, and the clients bring the first experiment back`, () => {
    const first = preset(name);
    const sliders = axisSliders(first);
    let config = first;
    for (const slider of sliders) {
      config = changeAxis(config, slider, first);
      assert.deepEqual(
        sliders.filter((other) => isVaried(config, other)),
        [slider],
      );
      assert.ok(/^; axes: .*/m.exec(dryRun(config))?.[0].includes(slider.key), slider.key);
    }
    assert.equal(changeAxis(config, CLIENTS, first).text, first.text);
  });
}

test("another axis sets a typed value or list aside, and its own axis brings it back", () => {
  const typed = configOf("workload = hot_row\nclients = 8, 32\ncpus = 3\nthink_time = uniform(1ms, 3ms)\n");
  let config = typed;
  for (const slider of axisSliders(typed)) {
    config = changeAxis(config, slider, preset("hot_row"));
    dryRun(config);
  }
  assert.equal(changeAxis(config, CLIENTS, preset("hot_row")).text, typed.text);
});

test("a slider shows and changes a value in the workload's own section", () => {
  const config = configOf(read("configs/workload_any.ini"));
  const [slider] = workloadSliders(config);
  assert.ok(slider);
  const { stops, position } = trackOf(config, slider);
  assert.equal(stops[position]?.value, "20");
  assert.match(dryRun(config.with(slider.key, "50")), /^hot_customers *= 50/m);
});

test("a slider moves an axis that has a single value", () => {
  const config = configOf("workload = hot_row\n[sweep]\nsystem.terminals = 32");
  const [clients] = systemSliders(config);
  assert.ok(clients);
  const { stops, position } = trackOf(config, clients);
  assert.deepEqual(stops[position + 1], { words: "64", value: "64" });
});

test("a config keeps its arrivals while another setting varies", () => {
  const config = configOf("workload = smallbank\nrate = 100, 200");
  const [customers] = workloadSliders(config);
  assert.ok(customers);
  assert.equal(changeAxis(config, customers, preset("smallbank")).find("system.arrival_rate")?.value, "100/s");
});

test("a config in sections gets its first experiment back after another axis", () => {
  const first = configOf(read("configs/workload_hot_row.ini"));
  let config = first;
  for (const slider of [...axisSliders(first), CLIENTS]) config = changeAxis(config, slider, preset("hot_row"));
  assert.equal(dryRun(config), dryRun(first));
});

test("the finding of a config or of its defaults is left out while an algorithm is added", () => {
  for (const original of [preset("hot_row"), configOf(read("configs/workload_hot_row.ini"))]) {
    const toggle = (config: Config, name: string) => fitFindings(toggleAlgorithm(config, name), original);
    const added = toggle(original, "silo");
    assert.doesNotMatch(dryRun(added), /locking holds/);
    assert.match(dryRun(toggle(added, "silo")), /locking holds/);
    assert.match(dryRun(toggle(original, "ssi")), /locking holds/);
  }
});

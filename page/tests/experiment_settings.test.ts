// Checks the sliders and the workload list against the native program.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { removeEntries, writeValue } from "../experiment/experiment_config";
import {
  FIRST_CONFIG,
  COST_SLIDERS,
  WORKLOADS,
  changeWorkload,
  systemSliders,
  trackOf,
  workloadSliders,
} from "../experiment/experiment_settings";

const program = `${process.env.CCSIM_BUILD_DIR ?? "build"}/ccsim`;

/** Returns the config with all defaults. Throws if the program refuses it. */
const dryRun = (input: string) =>
  execFileSync(program, ["run", "-", "--dry-run"], { input, encoding: "utf8", stdio: "pipe" }).replaceAll(
    "= 0%",
    "= 0",
  );

const cases = [
  { name: "system and costs", config: FIRST_CONFIG, sliders: [...systemSliders(FIRST_CONFIG), ...COST_SLIDERS] },
  ...WORKLOADS.map(({ name, sliders }) => ({ name, config: changeWorkload(FIRST_CONFIG, name), sliders })),
];

for (const { name, config, sliders } of cases) {
  test(`${name}: each stop of each slider gives a valid and different experiment`, () => {
    for (const slider of sliders) {
      const { stops } = trackOf(config, slider);
      const experiments = new Set(stops.map(({ key, value }) => dryRun(writeValue(config, key, value))));
      assert.equal(experiments.size, stops.length, slider.key);
    }
  });

  test(`${name}: the slider of a missing key shows the program's default`, () => {
    for (const slider of sliders.filter(({ key }) => key !== "system.terminals")) {
      const bare = removeEntries(config, ({ section, key }) => `${section}.${key}` === slider.key);
      assert.equal(dryRun(writeValue(bare, slider.key, slider.fallback)), dryRun(bare), slider.key);
    }
  });
}

test("the job queue's settings leave with it, unless the user has changed them", () => {
  const queue = changeWorkload(FIRST_CONFIG, "job_queue");
  const bank = changeWorkload(FIRST_CONFIG, "bank");
  assert.equal(dryRun(changeWorkload(queue, "bank")), dryRun(bank));
  const withCpus = (config: string) => writeValue(config, "system.cpus", "2");
  assert.equal(dryRun(changeWorkload(withCpus(queue), "bank")), dryRun(withCpus(bank)));
});

test("a slider shows and changes a value in the workload's own section", () => {
  const config = `${changeWorkload(FIRST_CONFIG, "smallbank")}\n[workload smallbank]\nhot_customers = 20\n`;
  const [slider] = workloadSliders(config);
  assert.ok(slider);
  const { stops, position } = trackOf(config, slider);
  assert.equal(stops[position]?.value, "20");
  assert.match(dryRun(writeValue(config, stops[position].key, "50")), /^hot_customers *= 50/m);
});

test("a slider moves an axis that has a single value", () => {
  const config = writeValue(FIRST_CONFIG, "sweep.system.terminals", "32");
  const [clients] = systemSliders(config);
  assert.ok(clients);
  const { stops, position } = trackOf(config, clients);
  assert.deepEqual(stops[position + 1], { words: "64", key: "sweep.system.terminals", value: "64" });
});

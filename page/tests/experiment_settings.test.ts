// Checks the sliders and the workload list against the native program.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { removeEntries, writeValue } from "../experiment/experiment_config";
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
import { preset } from "./module";

const program = `${process.env.CCSIM_BUILD_DIR ?? "build"}/ccsim`;

/** Returns the config with all defaults. Throws if the program refuses it. */
const dryRun = (input: string) =>
  execFileSync(program, ["run", "-", "--dry-run"], { input, encoding: "utf8", stdio: "pipe" }).replaceAll(
    "= 0%",
    "= 0",
  );

/** A variant of the job queue sets this key, which disables its list. */
const withoutVariedClaim = (config: string) => removeEntries(config, ({ key }) => key === "workload.claim");

const HOT_ROW = preset("hot_row");
const cases = [
  { name: "system and costs", config: HOT_ROW, sliders: [...systemSliders(HOT_ROW), ...COST_SLIDERS] },
  ...WORKLOADS.map(({ name, sliders }) => ({ name, config: withoutVariedClaim(preset(name)), sliders })),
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
      const bare = removeEntries(config, ({ section, key }) => `${section.split(" ")[0]}.${key}` === slider.key);
      assert.equal(dryRun(writeValue(bare, slider.key, slider.fallback)), dryRun(bare), slider.key);
    }
  });
}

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
    assert.equal(dryRun(changeAxis(config, CLIENTS, first)), dryRun(first));
  });
}

test("a slider shows and changes a value in the workload's own section", () => {
  const config = preset("smallbank");
  const [slider] = workloadSliders(config);
  assert.ok(slider);
  const { stops, position } = trackOf(config, slider);
  assert.equal(stops[position]?.value, "20");
  assert.match(dryRun(writeValue(config, stops[position].key, "50")), /^hot_customers *= 50/m);
});

test("a slider moves an axis that has a single value", () => {
  const config = writeValue(HOT_ROW, "sweep.system.terminals", "32");
  const [clients] = systemSliders(config);
  assert.ok(clients);
  const { stops, position } = trackOf(config, clients);
  assert.deepEqual(stops[position + 1], { words: "64", key: "sweep.system.terminals", value: "64" });
});

void test("the config's finding is left out while an algorithm is added", () => {
  const original = preset("hot_row");
  const toggle = (config: string, name: string) => fitFindings(toggleAlgorithm(config, name), original);
  const added = toggle(original, "silo");
  assert.doesNotMatch(dryRun(added), /locking holds/);
  assert.match(dryRun(toggle(added, "silo")), /locking holds/);
  assert.match(dryRun(toggle(original, "ssi")), /locking holds/);
});

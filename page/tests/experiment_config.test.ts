// Tests how the sliders and lists change the text of a config.
import assert from "node:assert/strict";
import { test } from "node:test";
import { lineRange, readValue, variantsOf, writeValue } from "../experiment/experiment_config";
import {
  COST_SLIDERS,
  algorithmsOf,
  systemSliders,
  toggleAlgorithm,
  trackOf,
  workloadSliders,
} from "../experiment/experiment_settings";

const SWEEP = "[sweep]\nalgorithm = 2pl occ\nsystem.terminals = 1..128 *2";

function track(config: string, label: string) {
  const slider = [...systemSliders(config), ...workloadSliders(config), ...COST_SLIDERS].find(
    (one) => one.label === label,
  );
  assert.ok(slider, label);
  const { stops, position } = trackOf(config, slider);
  return { left: stops[position - 1], here: stops[position], right: stops[position + 1] };
}

test("a changed value keeps the comments and the other sections", () => {
  const config = (cpus: string) => `; cpus = 1\n[occ]\nsystem.cpus = 2\n[system]\ncpus   = ${cpus} ; a = b\n`;
  assert.equal(writeValue(config("128"), "system.cpus", "4"), config("4  "));
});

test("values are found as people type and save them", () => {
  for (const config of [
    "\ufeff[system]\r\ncpus = 8 \r\n",
    "[ System ] ; hardware\rCPUS: 8 # all",
    '[system]\n  cpus="8"',
    "[system]\ncpus =\n  8 ; all\n",
    "[system]\ncpus = ; all\n  8\n",
    "[system]\nmpl = 2\n[cost]\n[system]\ncpus\u00a0=\t8",
  ]) {
    assert.equal(readValue(config, "system.cpus"), "8", config);
    const changed = writeValue(config, "system.cpus", "16");
    assert.equal(readValue(changed, "system.cpus"), "16", config);
    assert.doesNotMatch(changed, /8/);
  }
});

test("a missing key follows the last entry, and a missing section comes last", () => {
  assert.equal(writeValue("[a]\nx = 1\n 2\n\n[b]\n", "a.y", "3"), "[a]\nx = 1\n 2\ny = 3\n\n[b]\n");
  assert.equal(writeValue("[a]\nx = 1", "b.y", "3"), "[a]\nx = 1\n\n[b]\ny = 3\n");
});

test("a typed value becomes a stop between its neighbours", () => {
  for (const typed of ["0.3s", "300 ms", "0.3 seconds", "0.005 minutes"]) {
    const { left, here, right } = track(`[system]\nthink_time = ${typed}`, "Think time");
    assert.deepEqual([left?.value, here?.value, right?.value], ["200ms", typed, "500ms"]);
  }
});

test("a slider keeps the shape of a distribution", () => {
  assert.equal(track("[cost]\ncpu_access = exp(1ms)", "CPU per row").right?.value, "exp(2ms)");
  const { left, here } = track("[cost]\ncpu_access = uniform(500us, 1.5ms)", "CPU per row");
  assert.deepEqual([left?.value, here?.words], ["uniform(0.25ms, 0.75ms)", "mean 1 ms"]);
});

test("a slider moves the end of a swept range, and leaves a swept list alone", () => {
  assert.deepEqual(track(SWEEP, "Clients").left, {
    words: "1 to 64",
    key: "sweep.system.terminals",
    value: "1..64 *2",
  });
  const { left, right } = track("[sweep]\nsystem.cpus = 1 3 9", "CPUs");
  assert.deepEqual([left, right], [undefined, undefined]);
});

test("a larger write share is a smaller share of reads", () => {
  const { here, right } = track("[workload]\nname = ycsb\nread_fraction = 0.9", "Write share");
  assert.deepEqual([here?.words, right?.words, right?.value], ["10%", "25%", "75%"]);
});

test("algorithms are toggled where the config lists them, and one remains", () => {
  assert.deepEqual(algorithmsOf(toggleAlgorithm(SWEEP, "si")), ["2pl", "occ", "si"]);
  const single = toggleAlgorithm("[experiment]\nalgorithm = 2pl, occ", "2pl");
  assert.equal(single, "[experiment]\nalgorithm = occ");
  assert.equal(toggleAlgorithm(single, "occ"), single);
  assert.deepEqual(variantsOf("[Algorithm Late]\n; [algorithm old]"), ["Late"]);
});

test("a line number selects that line", () => {
  assert.equal("a\nbcd\ne".slice(...lineRange("a\nbcd\ne", 2)), "bcd");
});

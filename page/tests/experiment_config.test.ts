// Tests how the sliders and lists change the text of a config.
import assert from "node:assert/strict";
import { test } from "node:test";
import { differencesOf, lineRange, openable } from "../experiment/experiment_config";
import {
  COST_SLIDERS,
  systemSliders,
  toggleAlgorithm,
  trackOf,
  workloadSliders,
} from "../experiment/experiment_settings";
import { configOf, read, simulator } from "./module";

const readValue = (text: string, name: string) => configOf(text).find(name)?.value;
const writeValue = (text: string, name: string, value: string) => configOf(text).with(name, value).text;

const SWEEP = "[sweep]\nalgorithm = 2pl occ\nsystem.terminals = 1..128 *2";

function track(text: string, label: string) {
  const config = configOf(text);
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

test("a missing key joins the lines without a section, under its short name", () => {
  const added = (text: string) => writeValue(text, "system.mpl", "3");
  assert.equal(
    added("workload = bank\nclients = 1\n 2\n\n[cost]\n"),
    "workload = bank\nclients = 1\n 2\npool = 3\n\n[cost]\n",
  );
  assert.equal(added("; Why?\n\n[workload]\nname = bank"), "; Why?\n\npool = 3\n\n[workload]\nname = bank");
});

test("a key is changed in its line, whatever that calls it", () => {
  for (const [word, name] of [
    ["threads", "system.terminals"],
    ["cores", "system.cpus"],
    ["accounts", "workload.rows"],
    ["workload.rows", "workload.rows"],
  ] as const) {
    assert.equal(writeValue(`workload = bank\n${word} = 8\n`, name, "16"), `workload = bank\n${word} = 16\n`);
  }
});

test("a slider shows the default of the config's starting point", () => {
  assert.equal(track("workload = hot_row", "CPUs").here?.words, "4");
  assert.equal(track("[workload]\nname = hot_row", "CPUs").here?.words, "unlimited");
  assert.equal(track("workload = hot_row\ndefaults = server", "CPUs").here?.words, "8");
  assert.equal(track("workload = hot_row", "Writes to other rows").here?.words, "0%");
  assert.equal(track("workload = hot_row\nrate = 50", "Arrivals").right?.value, "100/s");
});

test("a difference names the previous value, also if it was a default", () => {
  const first = configOf("workload = hot_row");
  assert.deepEqual(differencesOf(first, first.with("system.mpl", "2").with("cost.round_trip", "0")), [
    "round_trip = exp(100us)",
    "pool = unlimited",
  ]);
});

test("a stored config gets `defaults = none` only if it needs that to open", () => {
  const lesson = read("configs/lessons/09_hot_row.ini");
  assert.equal(openable(simulator, lesson), lesson);
  const bare = lesson.replace(/^(cpus|cpu_access|log_force) .*\n/gm, "");
  assert.equal(openable(simulator, bare), bare.replace("[experiment]", "defaults = none\n\n[experiment]"));
  assert.equal(openable(simulator, "workload = nothing"), "workload = nothing");
});

test("a typed value becomes a stop between its neighbours", () => {
  for (const typed of ["0.3s", "300 ms", "0.3 seconds", "0.005 minutes"]) {
    const { left, here, right } = track(`[system]\nthink_time = ${typed}`, "Think time");
    assert.deepEqual([left?.value, right?.value], ["200ms", "500ms"]);
    assert.equal(parseFloat(here?.value ?? ""), parseFloat(typed));
  }
});

test("a slider keeps the shape of a distribution", () => {
  assert.equal(track("[cost]\ncpu_access = exp(1ms)", "CPU per row").right?.value, "exp(2ms)");
  const { left, here } = track("[cost]\ncpu_access = uniform(500us, 1.5ms)", "CPU per row");
  assert.deepEqual([left?.value, here?.words], ["uniform(0.25ms, 0.75ms)", "mean 1 ms"]);
});

test("a slider moves the end of a swept range, and leaves a swept list alone", () => {
  assert.deepEqual(track(SWEEP, "Clients").left, { words: "1 to 64", value: "1..64 *2" });
  const { left, right } = track("[sweep]\nsystem.cpus = 1 3 9", "CPUs");
  assert.deepEqual([left, right], [undefined, undefined]);
});

test("the slider of the read share shows the share of the config", () => {
  const { here, right } = track("[workload]\nname = ycsb\nread_fraction = 0.9", "Read share");
  assert.deepEqual([here?.words, right?.words, right?.value], ["0.9", "95%", "95%"]);
});

test("algorithms are toggled where the config lists them, and one remains", () => {
  assert.deepEqual(toggleAlgorithm(configOf(SWEEP), "si").algorithms, ["2pl", "occ", "si"]);
  const single = toggleAlgorithm(configOf("[experiment]\nalgorithm = 2pl, occ"), "2pl");
  assert.equal(single.text, "[experiment]\nalgorithm = occ");
  assert.equal(toggleAlgorithm(single, "occ"), single);
  assert.deepEqual(configOf("[Algorithm Late]\ntype = occ\n; [algorithm old]").variants, ["Late"]);
});

test("a line number selects that line", () => {
  assert.equal("a\nbcd\ne".slice(...lineRange("a\nbcd\ne", 2)), "bcd");
});

// module.ts - runs the module of the built page in node, and the native program for comparison.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { Config } from "../experiment/experiment_config";
import { presetOf } from "../experiment/experiment_presets";
import { Instance, replyTo } from "../runtime/instance";
import { type JobWorker, runJob } from "../runtime/runner";
import { type Experiment, Simulator } from "../runtime/simulator";

export const root = fileURLToPath(new URL("../..", import.meta.url));
export const read = (...path: string[]) => readFileSync(join(root, ...path), "utf8");
export const page = read("page/ccsim.html");

/** The value of a constant that bundle.mjs has put into the page. */
export function embedded(name: string): unknown {
  const json = new RegExp(`const EMBEDDED_${name} = ([^\n]*);\n`).exec(page)?.[1];
  assert.ok(json, `the page has no ${name}`);
  return JSON.parse(json);
}

export const module = new WebAssembly.Module(gunzipSync(Buffer.from(embedded("MODULE") as string, "base64")));

/** The worker delays some jobs, so that the runs finish out of order. */
function startWorker(): JobWorker {
  const instance = new Instance(module);
  return {
    async run(job) {
      for (let turn = job.point % 3; turn < 3; turn++) await setImmediate();
      return runJob(instance, job);
    },
    call: (call) => Promise.resolve(replyTo(instance, call)),
    stop() {},
  };
}

export const simulator = new Simulator(module, startWorker, 3);

export const configOf = (text: string) => new Config(simulator, text);
/** The config that the menu of workloads loads. */
export const preset = (workload: string) => configOf(presetOf(workload));

export function open(config: string): Experiment {
  const { experiment, mistakes } = simulator.open(config);
  assert.ok(experiment, JSON.stringify(mistakes));
  return experiment;
}

/** Starts the program at once. It uses files instead of pipes, so it keeps running while the module computes. */
export async function ccsim(words: string[], input: string) {
  const program = join(process.env.CCSIM_BUILD_DIR ?? join(root, "build"), "ccsim");
  const folder = mkdtempSync(join(tmpdir(), "ccsim-"));
  try {
    writeFileSync(join(folder, "in"), input);
    const stdio = ["in", "out", "error"].map((name) => openSync(join(folder, name), name === "in" ? "r" : "w"));
    const child = spawn(program, words, { stdio, timeout: 120_000 });
    for (const file of stdio) closeSync(file);
    await once(child, "exit");
    const output = (name: string) => readFileSync(join(folder, name), "utf8");
    return { status: child.exitCode, stdout: output("out"), stderr: output("error") };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

// The page plays every schedule exactly as `ccsim play` does.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Play } from "../runtime/play";
import { ccsim, read, root, simulator } from "./module";
import { HEADER, randomSchedule } from "./random_schedule";

const all = simulator.algorithms.map(({ name }) => name);

/** Compares every field under every algorithm, and returns the page's plays. */
async function compare(text: string, options: string[] = []): Promise<Play[]> {
  const running = ccsim(["play", "-", "--json", "--sql", "-a", "all", ...options.map((set) => `--set=${set}`)], text);
  const played = simulator.play(text, all, options);
  const native = await running;
  assert.equal(native.status, 0, native.stderr);
  assert.deepEqual(played.mistakes, []);
  // The program leaves out an algorithm that cannot run one of the file's schedules.
  const omitted = played.schedules.flatMap(({ unsupported }) => unsupported.map(({ algorithm }) => algorithm));
  const plays = played.schedules.flatMap(({ plays }) => plays).filter(({ algorithm }) => !omitted.includes(algorithm));
  const warnings = played.warnings.map(({ line, sentence }) => `line ${line}: ${sentence}`);
  const lines = native.stdout.trimEnd().split("\n");
  assert.equal(plays.length, lines.length);
  for (const [index, line] of lines.entries()) {
    const actual = { ...plays[index], warnings };
    const expected: unknown = JSON.parse(line);
    // Comparing the texts is much faster. deepEqual shows where they differ.
    if (JSON.stringify(actual) !== JSON.stringify(expected)) assert.deepEqual(actual, expected);
  }
  return plays;
}

for (const folder of ["configs/schedules", "page/tests/released"]) {
  test(`the schedules of ${folder}`, async () => {
    const names = readdirSync(join(root, folder)).filter((name) => name.endsWith(".txt"));
    assert.ok(names.length > 0);
    for (const name of names) await compare(read(folder, name));
  });
}

test("random schedules", async () => {
  const count = process.env.CCSIM_LONG ? 1000 : 100;
  const kinds = new Set<string>();
  for (let first = 0; first < count; first += 20) {
    const schedules = Array.from({ length: 20 }, (_, index) => randomSchedule(first + index));
    const plays = await compare(HEADER + schedules.join("\n\n"));
    assert.equal(plays.length, schedules.length * all.length);
    for (const { events } of plays) for (const { kind } of events) kinds.add(kind);
  }
  for (const kind of ["waits", "deadlock", "killed", "timer"]) assert.ok(kinds.has(kind), kind);
});

test("options for all algorithms and for one", async () => {
  const deadlock = "w1(x) w2(y) w1(y) w2(x)";
  assert.notDeepEqual(await compare(deadlock, ["2pl.victim = oldest"]), await compare(deadlock));
  await compare(deadlock, ["victim=oldest"]);
  for (const option of ["victim", "victim=nobody", "colour=red", "occ.victim=oldest"]) {
    assert.equal(simulator.play(deadlock, ["2pl"], [option]).mistakes.length, 1, option);
  }
  assert.match(
    simulator.play(deadlock, ["postgres-sr"]).mistakes[0]?.sentence ?? "",
    /no algorithm `postgres-sr`; did you mean/,
  );
});

test("isolation levels that some algorithms lack", async () => {
  assert.ok((await compare("b1:rc r1(x) w2(x) c2 r1(x)")).length < all.length);
});

test("other writing systems, a byte order mark and Windows line ends", async () => {
  await compare("\ufeff# Кто?\r\ninit 座席=1 größe=2\r\nr₁(座席) w2(座席) w1(größe)\r\n");
});

test("mistakes have the program's places and sentences", async () => {
  const text = 'r1(x) k2(y)\nw1(x,"\\) c1\n';
  const lines = simulator
    .play(text, ["2pl"])
    .mistakes.map((at) => `standard input:${at.line}:${at.column}: ${at.sentence}\n`);
  assert.ok(lines.length > 0);
  assert.equal(lines.join(""), (await ccsim(["play", "-"], text)).stderr);
});

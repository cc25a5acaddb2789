// What the experiment draws for each choice under "Vary", and for a third setting.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import { experimentAddress } from "../ui/address";
import { experimentEnd, shown } from "./browser";
import { ccsim, folder, inBrowsers, press, PROJECTOR, replaceText, withPage } from "./student";
import { briefly, choose, TYPED } from "./work";

const addressOf = (config: string) => experimentAddress(config) ?? "";
const described = (page: Page) => page.$eval(".chart > svg", ({ ariaLabel }) => ariaLabel ?? "");
const lines = (page: Page) =>
  page.$$eval(".curve > :first-child", (paths) =>
    paths.map((path) => ({ steps: path.getAttribute("d") ?? "", colour: path.getAttribute("stroke") })),
  );

async function assertFinishes(page: Page): Promise<void> {
  assert.equal(await experimentEnd(page), "done", await shown(page, ".experiment-progress"));
}

async function assertOneRow(page: Page, count: number): Promise<void> {
  const boxes = await page.$$eval(".axes", (all) => all.map((axes) => axes.getBoundingClientRect().bottom));
  assert.equal(boxes.length, count);
  assert.ok(Math.max(...boxes) - Math.min(...boxes) < 2 && Math.max(...boxes) < PROJECTOR.height, boxes.join());
}

async function drawsReadShare(page: Page): Promise<void> {
  await choose(page, "[name=axis]", "Read share");
  await assertFinishes(page);
  await press(page, ".figure-buttons button:nth-of-type(3)");
  const chart = await described(page);
  assert.match(chart, /^Chart of .*abort.* by read fraction \(share of reads\)\./);
  const [, none, all] = /\(occ\): ([\d.]+)% at 0%, .*?([\d.]+)% at 100%/.exec(chart) ?? [];
  assert.ok(Number(none) > 20 && Number(all) === 0, chart);
}

async function joinsUnevenValues(page: Page): Promise<void> {
  await page.setViewport(PROJECTOR);
  for (const [setting, axis] of [
    ["Hot rows", /by hot rows\..* at 256\./],
    ["Think time", /by mean think time \(ms\)\..* at 2000\./],
  ] as const) {
    await choose(page, "[name=axis]", setting);
    await assertFinishes(page);
    assert.match(await described(page), axis);
    await assertOneRow(page, 4);
    for (const { steps } of await lines(page)) assert.match(steps, /^M[^M]+L/, setting);
  }
}

async function drawsPanels(page: Page): Promise<void> {
  await page.setViewport(PROJECTOR);
  await assertFinishes(page);
  await assertOneRow(page, 2);
  assert.match(await described(page), /with CPUs = 4 by clients.*with CPUs = 16 by clients/);
  const colours = (await lines(page)).map(({ colour }) => colour);
  assert.deepEqual([new Set(colours).size, colours.slice(2)], [2, colours.slice(0, 2)]);
  const ticks = await page.$$eval(".axes", (all) => all.map(({ textContent }) => textContent));
  assert.equal(ticks[0], ticks[1]);

  writeFileSync(join(folder, "panels.ini"), TYPED);
  ccsim("run", "panels.ini", "-o", "panels");
  assert.match(readFileSync(join(folder, "panels/throughput.svg"), "utf8"), />4 CPUs<.*>16 CPUs</s);

  // Five values are too many for panels, but a colour still means one algorithm.
  await replaceText(page, "[name=config]", TYPED.replace("4, 16", "1, 2, 4, 8, 16"));
  await assertFinishes(page);
  await press(page, ".figure-buttons button:nth-of-type(2)");
  const crowded = (await lines(page)).map(({ colour }) => colour);
  assert.deepEqual([crowded.length, new Set(crowded).size], [10, 2]);

  await replaceText(page, "[name=config]", `${TYPED}[figure throughput]\npanel = none\n`);
  await assertFinishes(page);
  assert.equal((await page.$$(".axes")).length, 1);
}

async function notesOnlyOwnLines(page: Page): Promise<void> {
  await assertFinishes(page);
  // The label "workers" stays, although x changes from the clients to the pool.
  await replaceText(page, "[name=config]", briefly("workload = job_queue", "job_rate = 20/s", "workers = 1, 2"));
  await assertFinishes(page);
  assert.deepEqual(await page.$$eval(".experiment-messages .note", (all) => all.map((note) => note.textContent)), []);
  assert.match(await described(page), /by workers\./);
}

inBrowsers(() => {
  void test("the menu and the axis both name the read share, with which the aborts fall", () =>
    withPage(addressOf(briefly("workload = ycsb", "clients = 8", "rows = 50")), drawsReadShare));
  void test("hot rows and think times have lines, and their graphs stand in one row", () =>
    withPage(addressOf(briefly("workload = hot_row", "clients = 8")), joinsUnevenValues));
  void test("a third setting gets panels, as in the program", () => withPage(addressOf(TYPED), drawsPanels));
  void test("a config gets no note about a label of the config before", () =>
    withPage(addressOf(briefly("workload = job_queue", "clients = 2, 8")), notesOnlyOwnLines));
});

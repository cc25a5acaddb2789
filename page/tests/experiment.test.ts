// Uses the experiment view in the browsers. The native program is the oracle.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import { WORKLOADS } from "../experiment/experiment_settings";
import { experimentAddress } from "../ui/address";
import { experimentEnd, shown, waitForText } from "./browser";
import { configOf as readConfig } from "./module";
import {
  assertAccessible,
  ccsim,
  download,
  folder,
  inBrowsers,
  isInView,
  MARKUP,
  PHONE,
  pngSize,
  press,
  PROJECTOR,
  replaceText,
  withPage,
} from "./student";

const drawn = (page: Page, selector: string) => page.$eval(selector, (element) => element.innerHTML);
const curves = (page: Page, kind = ".curve") =>
  page.$$eval(`${kind} > :first-child`, (paths) => paths.map((path) => path.getAttribute("d")));

const heightOf = (page: Page, selector: string) =>
  page.$eval(selector, (element) => element.getBoundingClientRect().height);
const configOf = (page: Page) => page.$eval("textarea", ({ value }) => value);

async function assertFinishes(page: Page): Promise<void> {
  assert.equal(await experimentEnd(page), "done", await shown(page, ".problem"));
}

async function slidesAndDownloads(page: Page): Promise<void> {
  await page.setViewport({ width: 1280, height: 720 });
  await assertFinishes(page);
  assert.equal(await shown(page, "h1"), "On a hot row, optimistic collapses and locking holds");
  assert.equal((await curves(page)).length, 4 * 4);
  assert.ok((await heightOf(page, ".axes")) > 230); // the legend takes two lines
  assert.equal(await shown(page, "#limits"), "");
  const [first, axes] = [await curves(page), await drawn(page, ".axes")];
  await page.focus('input[name="system.cpus"]');
  await page.keyboard.press("ArrowLeft");
  await assertFinishes(page);
  assert.notDeepEqual(await curves(page), first);
  // The last graph's axis grows with the response time, so its previous curves move.
  const previous = await curves(page, ".previous");
  assert.deepEqual([previous.length, previous.slice(0, 3 * 4)], [first.length, first.slice(0, 3 * 4)]);
  assert.equal(await drawn(page, ".axes"), axes);
  assert.match(await shown(page, "figcaption"), /previous run, with cpus = 4/);
  assert.ok(await page.evaluate(() => document.documentElement.scrollHeight <= innerHeight));

  assert.match(String(await download(page, "config", "experiment.ini")), /^cpus *= 2$/m);
  ccsim("run", "experiment.ini", "--no-plot", "-o", "slider");
  for (const name of ["runs.csv", "summary.csv"]) {
    assert.ok((await download(page, name, name)).equals(readFileSync(join(folder, "slider", name))), `${name} differs`);
  }
  assert.deepEqual(pngSize(await download(page, "png", "overview.png")), [1920, 1080]);
  const svg = String(await download(page, "svg", "overview.svg"));
  assert.match(svg, /<svg.*occ.*<\/svg>/s);
  assert.doesNotMatch(svg, /var\(--|light-dark|previous/);
  await page.bringToFront();
  await assertAccessible(page);
}

const oneLine = (text: string) => text.replace(/\s+/g, " ").trim();

/** Shortens the page's experiment, and compares its file and its sentences with those of `ccsim run --workload`. */
async function assertEqualsProgram(page: Page, workload: string, axis: string, values: string, ...flags: string[]) {
  const config = readConfig(await configOf(page));
  await replaceText(page, "[name=config]", config.with(axis, values).with("experiment.replications", "1").text);
  const sets = ["--set", `${axis}=${values}`, "--set", "experiment.replications=1"];
  const out = `${workload}_${axis}`;
  const printed = oneLine(ccsim("run", "--workload", workload, ...flags, ...sets, "--no-plot", "-o", out));
  await assertFinishes(page);

  const summary = String(await download(page, "summary.csv", "summary.csv"));
  assert.equal(summary, readFileSync(join(folder, out, "summary.csv"), "utf8"), workload);
  const title = await shown(page, "h1");
  const finding = title.startsWith("Throughput by ") ? "" : `${title}.`;
  const heading = await shown(page, "#limits-panel summary");
  if (heading && !(await shown(page, "#limits"))) await press(page, "#limits-panel summary");
  const limits = heading && `${heading}: ${await shown(page, "#limits")}`;
  const sentences = oneLine(`${limits} ${finding}`);
  assert.ok(printed.includes(sentences), `${sentences}\n${printed}`);
  assert.equal(sentences.includes("What limits"), printed.includes("What limits"), workload);

  const premises = (await shown(page, ".premises")).replace(/^Simulated: ./, "");
  assert.match(premises, /CPUs?, .*(transactions|pauses) of /);
  assert.ok(printed.includes(`${premises}.`), `${premises}\n${printed}`);
}

async function runsEachWorkload(page: Page): Promise<void> {
  for (const { name } of WORKLOADS) {
    await page.select("[name=workload]", name);
    await assertEqualsProgram(page, name, "system.terminals", "2,8");
  }
}

async function changesTheAxis(page: Page): Promise<void> {
  await page.select("[name=workload]", "bank");
  await page.select("[name=axis]", "workload.theta");
  await assertEqualsProgram(page, "bank", "workload.theta", "0,1.2", "-c", "32");
  assert.match(await shown(page, ".chart"), /Zipf skew/);
}

const QUEUE = `[experiment]
algorithm = postgres-rc
replications = 1
warmup = 0
duration = 1s
[workload]
name = job_queue
[sweep]
system.terminals = 1 8`;

async function statesFindings(page: Page): Promise<void> {
  const figure = `algorithm = postgres-rc 2pl occ
[figure rate]
x = system.terminals
y = throughput_tps
group = algorithm
title = Plain
only = postgres-rc 2pl
names = 2pl: ${MARKUP}
finding = {throughput_tps(postgres-rc, 8)} jobs {if throughput_tps(postgres-rc, 8) < 200}`;
  const config = `defaults = none\n${QUEUE.replace(/algorithm.*\n/, "")}\n${figure}`;
  await replaceText(page, "[name=config]", config);
  await assertFinishes(page);
  await press(page, ".figure-buttons button");
  writeFileSync(join(folder, "queue.ini"), config);
  ccsim("run", "queue.ini", "--no-plot", "-o", "queue");
  const rows = readFileSync(join(folder, "queue/summary.csv"), "utf8")
    .split("\n")
    .map((line) => line.split(","));
  const rate = Number(
    rows.find(([name, , terminals]) => name === "postgres-rc" && terminals === "8")?.[
      rows[0]?.indexOf("throughput_tps") ?? 0
    ],
  );
  assert.equal(await shown(page, "h1"), `${Math.round(rate)} jobs`);
  assert.equal((await curves(page)).length, 2);
  assert.match(await shown(page, ".chart"), /最后的座位/);
  await page.select('[name="workload.claim"]', "Skip (SKIP LOCKED)");
  await assertFinishes(page);
  assert.equal(await shown(page, "h1"), "Plain");
}

async function claimsJobs(page: Page): Promise<void> {
  const peak = async () =>
    await page.$$eval(".axes text[text-anchor=end]", (ticks) => Number(ticks.at(-1)?.textContent.replace(",", "")));
  await replaceText(page, "[name=config]", QUEUE);
  await assertFinishes(page);
  await press(page, ".figure-buttons button:nth-of-type(2)");
  const waiting = await peak();
  await page.select('[name="workload.claim"]', "Skip (SKIP LOCKED)");
  await assertFinishes(page);
  assert.ok((await peak()) > 3 * waiting);
  assert.match(await shown(page, "figcaption"), /with claim = for_update/);
  await page.select('[name="workload.claim"]', "Wait (FOR UPDATE)");
  await assertFinishes(page);
  assert.ok((await peak()) > 3 * waiting);
  await press(page, "#fit");
  assert.deepEqual([await peak(), await curves(page, ".previous")], [waiting, []]);
}

async function dropsOldLabel(page: Page): Promise<void> {
  const show = async (y: string, label: string) => {
    const figure = `[figure own]\nx = system.terminals\ny = ${y}\ny_label = ${label}\ncaption = One queue.`;
    await replaceText(page, "[name=config]", `${QUEUE}\n${figure}`);
    await assertFinishes(page);
    await press(page, ".figure-buttons button");
    return shown(page, "figure");
  };
  assert.match(await show("throughput_tps", "jobs done"), /jobs done.*One queue/s);
  assert.doesNotMatch(await show("abort_rate", "jobs done"), /jobs done/);
  assert.match(await show("abort_rate", "jobs lost"), /jobs lost\s*0%/);
}

async function opensWrittenExperiment(): Promise<void> {
  const config = resolve("configs/hot_row_minimal.ini");
  const words = [config, "--set", `experiment.title=${MARKUP}`, "--only", "system.terminals=4", "--seed", "5"];
  ccsim("run", ...words, "--html", "run.html");
  ccsim("run", ...words, "--no-plot", "-o", "written");
  const check = async (page: Page) => {
    await assertFinishes(page);
    assert.equal(await page.$("[name=workload]:enabled, [name=axis]"), null);
    assert.equal(
      String(await download(page, "runs.csv", "runs.csv")),
      readFileSync(join(folder, "written/runs.csv"), "utf8"),
    );
    await replaceText(page, "[name=config]", readFileSync(config, "utf8").replace("100000", "300000000"));
    await experimentEnd(page);
    assert.match(await shown(page, ".experiment"), /at most [\d,]+ rows/);
  };
  await withPage("", check, join(folder, "run.html"));
}

const SHORT = "workload = hot_row\nalgorithm = 2pl, occ\nclients = 8, 32\n";

const readingOf = (page: Page, key: string) =>
  page.$eval(`input[name="${key}"]`, (input) => input.getAttribute("aria-valuetext"));

/** Compares the page's summary.csv with that of `ccsim run`. */
async function assertSummary(page: Page, out: string, ...words: string[]): Promise<void> {
  ccsim("run", ...words, "--no-plot", "-o", out);
  await assertFinishes(page);
  const summary = String(await download(page, "summary.csv", "summary.csv"));
  assert.equal(summary, readFileSync(join(folder, out, "summary.csv"), "utf8"));
}

async function opensWrittenShortConfig(): Promise<void> {
  writeFileSync(join(folder, "short.ini"), SHORT);
  ccsim("run", "short.ini", "--html", "short.html");
  const check = async (page: Page) => {
    await assertSummary(page, "short", "short.ini");
    assert.equal(await page.$eval("select[name=workload]", ({ value }) => value), "hot_row");
    const checked = await page.$$eval(".algorithm-boxes input:checked", (boxes) => boxes.map(({ value }) => value));
    assert.deepEqual(checked, ["2pl", "occ"]);
    assert.equal(await readingOf(page, "system.terminals"), "varied by the config");
    assert.equal(await readingOf(page, "system.cpus"), "4");

    await page.focus('input[name="system.cpus"]');
    await page.keyboard.press("ArrowLeft");
    assert.equal(await configOf(page), `${SHORT}cpus = 2\n`);
    await assertSummary(page, "short_2", "short.ini", "--cpus", "2");
  };
  await withPage("", check, join(folder, "short.html"));
}

async function opensWrittenWorkload(): Promise<void> {
  const words = ["--workload", "hot_row", "--runs", "1"];
  ccsim("run", ...words, "--html", "workload.html");
  const check = async (page: Page) => {
    await assertSummary(page, "workload", ...words);
    await page.focus('input[name="system.terminals"]');
    await page.keyboard.press("ArrowLeft");
    await assertSummary(page, "workload_32", ...words, "-c", "1..32*2");
  };
  await withPage("", check, join(folder, "workload.html"));
}

/** It compares algorithms without CPUs and costs, so `ccsim run` asks for its defaults. */
const BARE = QUEUE.replace("postgres-rc", "2pl occ");

async function answersForLink(page: Page): Promise<void> {
  writeFileSync(join(folder, "bare.ini"), `defaults = none\n${BARE}`);
  await assertSummary(page, "bare", "bare.ini");
  assert.match(await configOf(page), /^defaults = none$/m);

  await replaceText(page, "[name=config]", BARE);
  assert.equal(await experimentEnd(page), "refused");
  assert.match(await shown(page, ".experiment"), /defaults = teaching/);
}

async function fitsPhoneAndTurns(page: Page): Promise<void> {
  await page.setViewport(PHONE);
  await assertFinishes(page);
  assert.ok(await isInView(page, "input[type=range]"));
  const curvesEnd = await page.$eval(".axes", (axes) => axes.getBoundingClientRect().bottom);
  assert.ok(curvesEnd < (await page.$eval(".experiment-controls", (card) => card.getBoundingClientRect().top)));

  await page.focus(".figure-buttons button:nth-of-type(4)");
  assert.ok(await isInView(page, ":focus"), "the row of figures hides the focus");
  await page.focus("#fit");
  assert.ok(await isInView(page, "#fit"), "the sliders cover the focus");

  await page.setViewport(PROJECTOR);
  await page.waitForFunction(() => document.documentElement.scrollHeight <= innerHeight, { polling: 50 });
}

const LINKED = QUEUE.replace("warmup", () => `title = ${MARKUP}\nwarmup`);

async function keepsEditsInAddress(page: Page): Promise<void> {
  await assertFinishes(page);
  assert.equal(await configOf(page), LINKED);
  await press(page, ".figure-buttons button:nth-of-type(2)");
  assert.equal(await shown(page, "h1"), MARKUP);

  await page.select('[name="workload.claim"]', "Skip (SKIP LOCKED)");
  await assertFinishes(page);
  const [config, address] = [await configOf(page), page.url()];
  assert.notEqual(config, LINKED);
  await press(page, "nav [href='#lessons']");
  await page.waitForSelector(".lessons");
  await press(page, "nav [href='#experiment']");
  await page.waitForSelector(".experiment");
  assert.equal(await page.evaluate(() => location.href), address);

  await page.reload();
  await assertFinishes(page);
  assert.equal(await configOf(page), config);
  assert.ok(await page.$("[name=workload]:enabled"));
  await press(page, "#copy-link");
  await waitForText(page, "#link-status", "ccsim run --html");

  await replaceText(page, "[name=config]", `${QUEUE}\n${"; a comment\n".repeat(5000)}`);
  await assertFinishes(page);
  await press(page, "#copy-link");
  await waitForText(page, "#link-status", "too long for a link");
  assert.equal(await page.evaluate(() => location.hash), "#experiment");

  await page.evaluate((hash) => (location.hash = hash), experimentAddress(QUEUE) ?? "");
  await page.waitForFunction((text) => document.querySelector("textarea")?.value === text, { polling: 50 }, QUEUE);
}

async function refusesCutLink(page: Page): Promise<void> {
  assert.match(await shown(page, "main"), /cannot be opened.*cut off or changed/s);
  assert.equal(await page.$(".experiment"), null);
  await assertAccessible(page);
  await press(page, "main a");
  await waitForText(page, "h1", "ot row");
}

inBrowsers(() => {
  void test("a phone shows a slider with its curves, and a turned screen fits", () =>
    withPage("#experiment", fitsPhoneAndTurns));
  void test("the address follows the edits, and opens them again", () =>
    withPage(experimentAddress(LINKED) ?? "", keepsEditsInAddress));
  void test("a link that was cut off loads nothing", () =>
    withPage(experimentAddress(QUEUE)?.slice(0, -20) ?? "", refusesCutLink));
  void test("a slider keeps the axes and the previous curves; downloads equal ccsim run", () =>
    withPage("#experiment", slidesAndDownloads));
  void test("each workload of the menu equals --workload", () => withPage("#experiment", runsEachWorkload));
  void test("another axis equals the program's flags", () => withPage("#experiment", changesTheAxis));
  void test("the way of claiming changes the job queue, and the axis only grows", () =>
    withPage("#experiment", claimsJobs));
  void test("a figure selects and names its curves, and states a finding while it holds", () =>
    withPage("#experiment", statesFindings));
  void test("a changed axis loses its old label", () => withPage("#experiment", dropsOldLabel));
  void test("a short config has its controls, and a slider overrides a default", opensWrittenShortConfig);
  void test("run --workload --html opens with the workload's settings", opensWrittenWorkload);
  void test("a link opens without defaults, but a typed config must choose them", () =>
    withPage(experimentAddress(BARE) ?? "", answersForLink));
  void test("run --html opens with its experiment; too many rows are refused", opensWrittenExperiment);
});

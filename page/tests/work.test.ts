// No menu, tile, reload or step back destroys what a student has typed or reached.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import { experimentAddress } from "../ui/address";
import { experimentEnd, shown, waitForText } from "./browser";
import {
  assertAccessible,
  ccsim,
  folder,
  inBrowsers,
  isInView,
  PHONE,
  playToEnd,
  press,
  PROJECTOR,
  reload,
  replaceText,
  slideTo,
  withPage,
} from "./student";
import {
  assertOwnSql,
  briefly,
  choose,
  entryOf,
  goBack,
  marksOf,
  openTab,
  PASTED,
  pasteOwnSql,
  textOf,
  TYPED,
} from "./work";

const WORKLOAD = "[name=workload]";
const VARY = "[name=axis]";
const stageOf = (page: Page) => shown(page, "#stages [aria-pressed=true]");
const clicksOf = async (page: Page) => (await page.$$(".time .mark")).length;

async function clickTile(page: Page): Promise<void> {
  await page.waitForSelector(".orders[data-map=done] .tile");
  await press(page, ".bands .tile");
  await page.waitForSelector(".scheduler");
}

async function keepsOwnSqlBesideExamples(page: Page): Promise<void> {
  await pasteOwnSql(page);
  await page.select("#algorithm", "mysql");
  await choose(page, "#examples", "lost update");
  await reload(page);
  assert.equal(await entryOf(page, "#examples"), "lost update");
  await assertOwnSql(page, "after a reload");
  assert.equal(await page.$eval("select#algorithm", ({ value }) => value), "mysql");

  // The reload comes before the pause in typing has ended.
  await choose(page, "#examples", "doctors");
  const example = await textOf(page);
  await replaceText(page, "#editor", `${example} `);
  await reload(page);
  assert.deepEqual([await entryOf(page, "#examples"), await textOf(page)], ["Your text 2", `${example} `]);
  await assertOwnSql(page, "after an edit of an example");
  await choose(page, "#examples", "doctors");
  assert.equal(await textOf(page), example);

  await goBack(page);
  assert.equal(await textOf(page), PASTED);
}

async function keepsOwnSqlBesideTiles(page: Page): Promise<void> {
  await pasteOwnSql(page);
  await openTab(page, "orders", ".orders[data-cures=done]");
  await press(page, ".fix:nth-child(2)");
  await page.waitForSelector(".change ins");
  await clickTile(page);
  assert.notEqual(await textOf(page), PASTED);
  await assertOwnSql(page, "after the tile of a cure");

  await openTab(page, "orders", ".orders");
  await page.select("#chooser select", "doctors.sql");
  await clickTile(page);
  await assertOwnSql(page, "after the tile of an example");

  await page.evaluate(() => (location.hash = "lesson=02_lost_update"));
  await page.waitForSelector(".prediction");
  await openTab(page, "orders", ".orders");
  await clickTile(page);
  await assertOwnSql(page, "after the tile of a lesson");
}

async function keepsOwnLevel(page: Page): Promise<void> {
  await pasteOwnSql(page);
  const address = await page.evaluate(() => location.hash);
  await openTab(page, "orders", ".orders[data-cures=done]");
  await press(page, ".band:last-child .tile");
  await page.waitForSelector(".scheduler");
  assert.notEqual(await page.evaluate(() => location.hash), address);
  await assertOwnSql(page, "after a tile at another level");
  assert.equal(await page.evaluate(() => location.hash), address);

  await choose(page, "#examples", "New SQL");
  await replaceText(page, "#editor", `${PASTED}-- second\n`);
  await assertOwnSql(page, "after a second paste");
}

async function showsLatestText(page: Page): Promise<void> {
  await pasteOwnSql(page);
  await openTab(page, "lessons", ".lessons");
  await openTab(page, "schedule", ".scheduler");
  await replaceText(page, "#editor", `${PASTED}-- later\n`);
  await goBack(page);
  await goBack(page);
  assert.equal(await textOf(page), `${PASTED}-- later\n`);
}

async function pastesWithoutClicks(page: Page): Promise<void> {
  await playToEnd(page);
  await replaceText(page, "#editor", PASTED);
  await waitForText(page, "#tables", "pasted");
  assert.equal(await clicksOf(page), 0);
  assert.equal(await entryOf(page, "#examples"), "Your own SQL");

  await playToEnd(page);
  await replaceText(page, "#editor", PASTED.replace("(1, 0)", "(1, 700)"));
  await waitForText(page, "#tables", "701");

  await page.select("#algorithm", "postgres");
  await replaceText(page, "#editor", `${PASTED}Bob: SELECT n DIV 2 FROM pasted;`);
  await waitForText(page, "#mistakes", "choose another product");
}

async function resumesLesson(page: Page): Promise<void> {
  await page.setViewport(PROJECTOR);
  await press(page, "a.card");
  await page.waitForSelector(".prediction");
  assert.equal(await shown(page, "#begin-again"), "");
  await press(page, ".prediction button");
  await goBack(page);
  await goBack(page);
  assert.deepEqual(await marksOf(page), ["#lesson=01_last_seat Begun"]);

  await press(page, "a.card");
  await page.waitForSelector(".scheduler");
  await playToEnd(page);
  await press(page, "#why");
  const ending = await shown(page, ".ending");
  await goBack(page);
  assert.equal(await stageOf(page), "Try");
  await reload(page);
  assert.equal(await stageOf(page), "Try");
  assert.match(await shown(page, "#goal-status"), /Goal reached/);

  await goBack(page);
  assert.deepEqual(await marksOf(page), ["#lesson=01_last_seat Finished"]);
  assert.ok(await page.evaluate(() => document.documentElement.scrollHeight <= innerHeight));
  await assertAccessible(page);
  await press(page, "a.card");
  await page.waitForSelector(".ending");
  assert.equal(await shown(page, ".ending"), ending);

  await press(page, "#begin-again");
  assert.equal(await stageOf(page), "Predict");
  assert.equal(await page.$(".prediction [aria-pressed=true]"), null);
  await openTab(page, "lessons", ".lessons");
  assert.deepEqual(await marksOf(page), []);
}

async function keepsAnswer(page: Page): Promise<void> {
  await page.keyboard.type("ababa");
  await press(page, "#answer-0");
  const sentence = await shown(page, "#sentence");
  assert.match(sentence, /^(Yes|No):/);
  await reload(page);
  assert.equal(await shown(page, "#sentence"), sentence);
}

async function listsOpenedLesson(page: Page): Promise<void> {
  await (await page.waitForSelector("input#open-lesson"))?.uploadFile(resolve("page/tests/released/04_deadlock.txt"));
  await page.waitForSelector(".prediction");
  await press(page, ".prediction button");
  await playToEnd(page);
  await openTab(page, "lessons", ".lessons");
  await reload(page);
  assert.deepEqual(await marksOf(page), ["#lesson=04_deadlock.txt Finished"]);
}

async function variesTypedList(page: Page): Promise<void> {
  const axis = async () => {
    assert.equal(await experimentEnd(page), "done");
    return page.$eval(".chart > svg", ({ ariaLabel }) => ariaLabel ?? "");
  };
  await replaceText(page, "[name=config]", TYPED);
  await choose(page, VARY, "CPUs");
  assert.match(await axis(), /^Chart of [^.]* by CPUs\. Locking \(2pl\): [\d.]+ at 4, [\d.]+ at 16\./);
  assert.match(await textOf(page), /^cpus = 4, 16$.*^; set aside .* = 8, 32$/ms);

  await reload(page);
  await choose(page, VARY, "Clients");
  assert.match(await axis(), /^Chart of [^.]* by clients\. Locking \(2pl\): [\d.]+ at 8, [\d.]+ at 32\./);
  assert.match(await textOf(page), /^clients = 8, 32$.*^; set aside .* = 4, 16$/ms);
}

async function keepsRandomThinkTime(page: Page): Promise<void> {
  await slideTo(page, "system.think_time", "0", "ArrowLeft");
  await reload(page);
  await slideTo(page, "system.think_time", "mean 5 ms", "ArrowRight");
  assert.match(await textOf(page), /^think_time = exp\(5ms\)$/m);

  await choose(page, VARY, "Think time");
  assert.match(await textOf(page), /^think_time = exp\(0\) exp\(1ms\) .* exp\(2s\)$/m);
  await choose(page, VARY, "Clients");
  assert.match(await textOf(page), /^think_time = exp\(5ms\)$/m);
}

async function keepsConfig(page: Page): Promise<void> {
  await replaceText(page, "[name=config]", TYPED);
  await choose(page, WORKLOAD, "Bank transfers");
  await reload(page);
  assert.equal(await textOf(page), "workload = bank\n");
  await choose(page, WORKLOAD, "Config 1: hot_row");
  assert.equal(await textOf(page), TYPED);

  const linked = briefly("workload = hot_row");
  await page.evaluate((hash) => (location.hash = hash), experimentAddress(linked) ?? "");
  await page.waitForFunction((text) => document.querySelector("textarea")?.value === text, { polling: 50 }, linked);
  await choose(page, WORKLOAD, "Job queue");
  await goBack(page);
  assert.equal(await textOf(page), linked);
  await goBack(page);
  assert.deepEqual([await entryOf(page, WORKLOAD), await textOf(page)], ["Config 1: hot_row", TYPED]);
}

async function followsHandout(): Promise<void> {
  const write = (text: string) => {
    writeFileSync(join(folder, "handout.sql"), text);
    ccsim("play", "handout.sql", "--html", "handout.html");
  };
  const doctors = readFileSync("configs/sql/doctors.sql", "utf8");
  write(doctors);
  const check = async (page: Page) => {
    write(PASTED);
    await reload(page);
    assert.equal(await textOf(page), PASTED);
    await choose(page, "#examples", "last seat");
    await choose(page, "#examples", "The handout");
    assert.equal(await textOf(page), PASTED);
  };
  await withPage("", check, join(folder, "handout.html"));
}

async function fitsFingers(page: Page): Promise<void> {
  await page.setViewport(PHONE);
  assert.equal(await experimentEnd(page), "done");
  const heights = await page.$$eval("nav a", (tabs) => tabs.map((tab) => tab.offsetHeight));
  assert.ok(Math.min(...heights) >= 44, heights.join());

  await page.evaluate(() => scrollTo(0, document.documentElement.scrollHeight));
  await page.click(".experiment-files > details:last-of-type > summary");
  await page.evaluate("new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))");
  assert.ok(await isInView(page, "[name=config]"));
}

const SHORT = experimentAddress(briefly("workload = hot_row", "clients = 2, 8")) ?? "";

inBrowsers(() => {
  void test("the own SQL stays beside an example, an edited example and a reload", () =>
    withPage("#schedule", keepsOwnSqlBesideExamples));
  void test("the own SQL stays beside the tile of a cure, an example or a lesson", () =>
    withPage("#schedule", keepsOwnSqlBesideTiles));
  void test("the own SQL keeps its level beside a tile, and its text beside a new one", () =>
    withPage("#schedule", keepsOwnLevel));
  void test("a step back shows the latest state of an own text", () => withPage("#schedule", showsLatestText));
  void test("pasted SQL begins without clicks, and a small edit replays them", () =>
    withPage("#schedule", pastesWithoutClicks));
  void test("a lesson steps back, resumes, is marked in the list, and begins again", () =>
    withPage("#lessons", resumesLesson));
  void test("a reload keeps the guessed victim", () => withPage("#lesson=04_deadlock", keepsAnswer));
  void test("the list has a lesson that was opened from a file", () => withPage("#lessons", listsOpenedLesson));
  void test("a typed list becomes the axis, and the other list returns", () => withPage(SHORT, variesTypedList));
  void test("a think time stays random at 0, and while it varies", () => withPage(SHORT, keepsRandomThinkTime));
  void test("a typed config stays beside another workload and a link", () => withPage(SHORT, keepsConfig));
  void test("a handout stays in the menu, and a reload shows its new version", followsHandout);
  void test("a phone has tabs for a finger, and shows the opened config", () => withPage(SHORT, fitsFingers));
});

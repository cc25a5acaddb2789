// A lesson's closing screen draws the question's run, whatever the student has changed, and labels both runs.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { parse } from "node:path";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import { experimentEnd, shown } from "./browser";
import { assertAccessible, inBrowsers, PHONE, playToEnd, press, PROJECTOR, reload, slideTo, withPage } from "./student";

/** A slider that reaches a lesson's goal: its key and label, its direction, and its words before and after. */
type Way = [key: string, label: string, arrow: "ArrowLeft" | "ArrowRight", from: string, to: string];

const WAYS: Record<string, [Way, Way]> = {
  "09_hot_row": [
    ["system.cpus", "CPUs", "ArrowRight", "8", "128"],
    ["system.mpl", "Connection pool", "ArrowLeft", "unlimited", "8"],
  ],
  "11_connection_pool": [
    ["workload.write_fraction", "Writes to other rows", "ArrowLeft", "50%", "10%"],
    ["system.terminals", "Clients", "ArrowLeft", "256", "32"],
  ],
  "12_forgotten_transaction": [
    ["workload.rows", "Accounts", "ArrowRight", "4", "20"],
    ["workload.rows", "Accounts", "ArrowRight", "4", "1000"],
  ],
};

const files = readdirSync("configs/lessons").sort();
const lessonsOf = (ending: string) => files.filter((file) => file.endsWith(ending)).map((file) => parse(file).name);

const texts = (page: Page, selector: string) => page.$$eval(selector, (all) => all.map((each) => each.textContent));
/** Where the curves of each chart start, peak and end. */
const courses = (page: Page, place: string) =>
  page.$$eval(`${place} .chart > svg`, (charts) => charts.map((chart) => chart.getAttribute("aria-label")));
const fitsScreen = (page: Page) => page.evaluate(() => document.documentElement.scrollHeight <= innerHeight);

/** Whether the sliders leave the whole x axis and its label in view. */
const isChartUncovered = (page: Page) =>
  page.evaluate(() => {
    scrollTo(0, 0);
    const chart = document.querySelector(".chart > svg")?.getBoundingClientRect();
    const sliders = document.querySelector(".experiment-controls")?.getBoundingClientRect();
    return chart && sliders && chart.bottom <= sliders.top;
  });

async function reachesInTwoWays(page: Page, ways: Way[]): Promise<void> {
  await page.setViewport(PHONE);
  await press(page, ".prediction button");
  assert.equal(await experimentEnd(page), "done");
  const [asked] = await courses(page, ".experiment");
  assert.ok(await isChartUncovered(page));
  await page.setViewport(PROJECTOR);

  for (const [key, label, arrow, from, to] of ways) {
    await slideTo(page, key, to, arrow);
    assert.equal(await experimentEnd(page), "done");
    assert.match(await shown(page, "#goal-status"), /Goal reached/, key);
    assert.ok((await shown(page, ".feedback")).includes(`(${label}: ${from})`), key);
    const [own] = await courses(page, ".experiment");
    assert.notEqual(own, asked);

    await press(page, "#why");
    await page.waitForSelector("#runs svg");
    assert.deepEqual(await texts(page, "#runs h2"), ["The question’s run", "Your run"]);
    assert.deepEqual(await texts(page, "#runs .settings"), [`${label}: ${from}`, `${label}: ${to}`]);
    assert.deepEqual(await courses(page, "#runs"), [asked, own]);
    for (const run of await page.$$("#runs section")) {
      const hasCrosses = (await run.$(".starved")) !== null;
      const words = await run.evaluate((section) => section.textContent);
      assert.ok(words.includes("Simulated: ") && words.includes("×") === hasCrosses, words);
    }
    assert.ok(await fitsScreen(page), `${key}: the closing screen scrolls`);

    // The next way must reach the goal by itself.
    await press(page, "#begin-again");
    await press(page, ".prediction button");
    assert.equal(await shown(page, "#why"), "");
  }
}

async function computesQuestionAfterReload(page: Page): Promise<void> {
  await press(page, ".prediction button");
  await slideTo(page, "workload.rows", "20", "ArrowRight");
  assert.equal(await experimentEnd(page), "done");
  await press(page, "#why");
  await page.waitForSelector("#runs svg");
  const before = await courses(page, "#runs");
  assert.equal(new Set(before).size, 2);

  await reload(page);
  await page.waitForSelector("#runs svg");
  assert.deepEqual(await courses(page, "#runs"), before);
  await assertAccessible(page);

  await press(page, "#stages button:nth-child(2)");
  assert.equal(await page.$eval('[name="workload.rows"]', (slider) => slider.ariaValueText), "20");
  await slideTo(page, "system.terminals", "2", "ArrowLeft");
  assert.match(await shown(page, "#goal-status"), /Goal reached/);
}

async function keepsGoalAtAnotherLevel(page: Page): Promise<void> {
  await page.setViewport(PROJECTOR);
  for (const lesson of lessonsOf(".sql")) {
    await page.evaluate((name) => (location.hash = `lesson=${name}`), lesson);
    await page.waitForSelector(".prediction");
    await press(page, ".prediction button");
    await playToEnd(page);
    await press(page, "#why");
    assert.deepEqual(await texts(page, "#runs h2"), ["The question’s run"], lesson);
    const [settings = ""] = await texts(page, "#runs .settings");
    const steps = await texts(page, "#runs .mark");

    await press(page, "#stages button:nth-child(2)");
    const isStrongest = settings.endsWith("SERIALIZABLE");
    await page.select("#levels", isStrongest ? "repeatable_read" : "serializable");
    assert.match(await shown(page, "#goal-status"), /Goal reached/, lesson);
    await press(page, "#why");
    const [asked, own = ""] = await texts(page, "#runs .settings");
    assert.equal(asked, settings, lesson);
    assert.match(own, isStrongest ? /REPEATABLE READ/ : /SERIALIZABLE/, lesson);
    assert.deepEqual(await texts(page, "#runs section:first-child .mark"), steps, lesson);
    assert.ok(await fitsScreen(page), `${lesson}: the closing screen scrolls`);
  }
}

void test("each experiment has two ways to its goal", () => {
  assert.deepEqual(Object.keys(WAYS), lessonsOf(".ini"));
});

inBrowsers(() => {
  for (const [lesson, ways] of Object.entries(WAYS)) {
    void test(`${lesson}: both ways to the goal close with the question's run beside the student's`, () =>
      withPage(`#lesson=${lesson}`, (page) => reachesInTwoWays(page, ways)));
  }
  void test("the closing screen computes the runs that it lacks", () =>
    withPage("#lesson=12_forgotten_transaction", computesQuestionAfterReload));
  void test("another level keeps the goal of a lesson in SQL, and the question's run", () =>
    withPage("#lessons", keepsGoalAtAnotherLevel));
});

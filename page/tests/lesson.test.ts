// The goals of the lessons can be reached, and the page says so. tests/cli/schedules/lessons.bats checks the answers.
import assert from "node:assert/strict";
import { readdirSync, writeFileSync } from "node:fs";
import { join, parse, resolve } from "node:path";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import type { Config } from "../experiment/experiment_config";
import { systemSliders, workloadSliders } from "../experiment/experiment_settings";
import { playReaches, resultsReach } from "../lesson/lesson_goal";
import { CLIENTS } from "../live/scenes";
import { Game } from "../schedule/game";
import { parseLesson } from "../ui/lesson_file";
import { experimentEnd, shown, waitForText } from "./browser";
import { configOf, open, read, simulator } from "./module";
import {
  assertAccessible,
  ccsim,
  folder,
  inBrowsers,
  MARKUP,
  PHONE,
  playToEnd,
  press,
  PROJECTOR,
  withPage,
} from "./student";

const files = readdirSync("configs/lessons").sort();
const lessonOf = (file: string) => parseLesson(read("configs/lessons", file));
const plays = files.filter((file) => file.endsWith(".sql"));

void test("the written order reaches each goal, and a serial order does not", () => {
  for (const file of plays) {
    const { text, reached } = lessonOf(file);
    const game = new Game(simulator, { text, algorithms: [], options: [], index: 0 });
    assert.ok(game.script && !playReaches(reached, game.state), file);
    for (const session of [...game.script.written].sort()) game.run(session);
    assert.ok(game.state.ended && !playReaches(reached, game.state), file);
    game.undo(Infinity);
    game.follow(Infinity);
    assert.ok(playReaches(reached, game.state), file);
  }
});

void test("each lesson has a level switch, and SERIALIZABLE keeps its rule in the same order", () => {
  for (const file of plays) {
    const game = new Game(simulator, { text: lessonOf(file).text, algorithms: [], options: [], index: 0 });
    game.follow(Infinity);
    const { level, state } = game;
    assert.ok(game.levels.includes(level), file);
    game.setLevel("serializable");
    assert.deepEqual([game.level, game.state.ended, game.state.broken], ["serializable", true, []], file);
    game.setLevel(level);
    assert.deepEqual(game.state, state, file);
  }
});

/** The slider that reaches the goal, and the point of the goal. Running only that point saves time. */
const MOVES: Record<string, [key: string, value: string, axis: string, point: string]> = {
  "09_hot_row.ini": ["system.cpus", "128", "system.terminals", "128"],
  "11_connection_pool.ini": ["workload.write_fraction", "10%", "system.mpl", "256"],
  "12_forgotten_transaction.ini": ["workload.rows", "20", "workload.pause", "4s"],
};

void test("each experiment misses its goal at first, and one slider reaches it", async () => {
  assert.deepEqual([...plays, ...Object.keys(MOVES)].sort(), files);
  for (const [file, [key, value, axis, point]] of Object.entries(MOVES)) {
    const { text, reached } = lessonOf(file);
    const first = configOf(text);
    const sliders = [...systemSliders(first), ...workloadSliders(first)];
    assert.ok(sliders.find((slider) => slider.key === key)?.stops.includes(value), file);
    const reaches = async (config: Config) => {
      const experiment = open(config.with(axis, point).with("experiment.replications", "1").text);
      await experiment.run();
      return resultsReach(reached, experiment.rows("summary.csv"));
    };
    assert.deepEqual([await reaches(first), await reaches(first.with(key, value))], [false, true], file);
  }
});

void test("in lesson 9, optimistic control rises at first", async () => {
  const experiment = open(configOf(lessonOf("09_hot_row.ini").text).with("system.terminals", "8").text);
  await experiment.run();
  const rates = experiment.rows("summary.csv").map((row) => Math.round(Number(row.throughput_tps)));
  assert.deepEqual(rates, [111, 138]);
});

void test("one row must meet all conditions, and an empty cell meets none", () => {
  const rows = [
    { a: "x", n: "1.0" },
    { a: "y", n: "5" },
    { a: "z", n: "" },
  ];
  const reaches = (words: string) => resultsReach(parseLesson(`; reached: ${words}\n[system]`).reached, rows);
  for (const words of ["a = x, n = 1", "n >= 5", "n > 4, a = y", "n < 2", "n <= 1"]) assert.ok(reaches(words), words);
  for (const words of ["a = x, n > 1", "n > 5", "a = z, n < 9", "n = 2", "m = 0"]) assert.ok(!reaches(words), words);
});

async function assertOneScreen(page: Page, place: string): Promise<void> {
  assert.ok(await page.evaluate(() => document.documentElement.scrollHeight <= innerHeight), `${place} scrolls`);
}

async function playsEveryLesson(page: Page): Promise<void> {
  assert.equal((await page.$$("a.card")).length, files.length);
  await assertAccessible(page);
  await page.setViewport({ width: 1280, height: 720 });
  await assertOneScreen(page, "the list");
  for (const file of plays) {
    const { title, goal, question } = lessonOf(file);
    await page.evaluate((name) => (location.hash = `lesson=${name}`), parse(file).name);
    await waitForText(page, "h1", title);
    await assertOneScreen(page, file);
    if (file.startsWith("06")) assert.match(await shown(page, ".lesson .note"), /such as :doctors\./);
    await press(
      page,
      `.prediction button:nth-of-type(${(question?.choices.findIndex(({ right }) => right) ?? 0) + 1})`,
    );
    assert.deepEqual([await shown(page, "h1"), await shown(page, "#why")], [goal, ""]);
    await playToEnd(page);
    assert.match(await shown(page, "#goal-status"), /Goal reached/, file);
    await assertOneScreen(page, `the end of ${file}`);
    await press(page, "#why");
    assert.match(await shown(page, ".feedback"), /was right/, file);
    await assertOneScreen(page, `the explanation of ${file}`);
  }
}

async function fitsPhone(page: Page): Promise<void> {
  await page.setViewport(PHONE);
  assert.ok((await page.$eval("a.card", (card) => card.clientHeight)) < 90);

  const places = () => page.$$eval("nav a", (tabs) => tabs.map((tab) => [tab.offsetLeft, tab.offsetTop]));
  const before = await places();
  await press(page, "nav [href='#schedule']");
  await page.waitForSelector(".scheduler");
  assert.deepEqual(await places(), before);
}

async function missesAndReaches(page: Page): Promise<void> {
  await assertAccessible(page);
  await page.keyboard.press("a"); // the first choice
  for (const key of "aaabbb") await page.keyboard.press(key as "a");
  assert.match(await shown(page, "#goal-status"), /not reached/);
  for (const key of "rbaba") await page.keyboard.press(key as "a");
  assert.match(await shown(page, "#goal-status"), /Goal reached/);
  await assertAccessible(page);
  await press(page, "#why");
  assert.match(await shown(page, ".feedback"), /You predicted: One waits.*The answer: One is aborted/s);
  assert.match(await shown(page, ".explanation"), /cycle of waits/);
  assert.match(await shown(page, "#runs section:nth-child(2)"), /sets 80\s+sets 90\s+waits.*aborted/s);
  await assertAccessible(page);
  await press(page, "nav [href='#orders']");
  await waitForText(page, "h1", "deadlock");
}

async function slidesToTheGoal(page: Page): Promise<void> {
  await page.setViewport({ width: 1280, height: 720 });
  await press(page, ".prediction button");
  assert.equal(await experimentEnd(page), "done");
  assert.match(await shown(page, ".head"), /not reached.*The answer: They slow down/s);
  await page.focus('[name="workload.rows"]');
  await page.keyboard.press("ArrowRight");
  assert.equal(await experimentEnd(page), "done");
  assert.match(await shown(page, "#goal-status"), /Goal reached/);
  await assertOneScreen(page, "the experiment");
}

/** The labels of the closing chart that are whole, and whose letters have at least 14 px on the screen. */
function readableLabels(page: Page): Promise<(string | null)[]> {
  return page.$eval("#runs .chart", (chart) => {
    const frame = chart.getBoundingClientRect();
    const readable = [...chart.querySelectorAll("text")].filter((label) => {
      const { left, right, bottom } = label.getBoundingClientRect();
      const size = parseFloat(getComputedStyle(label).fontSize) * (label.getScreenCTM()?.a ?? 0);
      const overhang = Math.max(frame.left - left, right - frame.right, bottom - frame.bottom);
      return size >= 14 && overhang <= 3; // Firefox pads the box of a text
    });
    return readable.map((label) => label.textContent);
  });
}

async function closesWithWholeChart(page: Page): Promise<void> {
  await page.setViewport(PROJECTOR);
  await press(page, ".prediction button");
  assert.equal(await experimentEnd(page), "done");
  await press(page, "#stages button:last-child");
  await page.waitForSelector("#runs svg");
  await assertOneScreen(page, "the explanation");

  for (const size of [PROJECTOR, PHONE]) {
    await page.setViewport(size);
    await page.waitForFunction(() => {
      const chart = document.querySelector("#runs .chart");
      return chart && chart.scrollWidth <= chart.clientWidth;
    });
    const labels = await readableLabels(page);
    assert.equal(labels.length, (await page.$$("#runs text")).length, labels.join());
    for (const clients of CLIENTS) assert.ok(labels.includes(String(clients)), labels.join());
  }
  await assertAccessible(page);
}

async function opensReleasedFiles(page: Page): Promise<void> {
  for (const file of readdirSync("page/tests/released")) {
    await page.evaluate(() => (location.hash = "lessons"));
    await (await page.waitForSelector("input#open-lesson"))?.uploadFile(resolve("page/tests/released", file));
    await page.waitForSelector(".prediction");
    await press(page, ".prediction button:nth-of-type(2)");
    if (file.endsWith(".ini")) assert.equal(await experimentEnd(page), "done");
    else await playToEnd(page);
    await press(page, "#why");
    assert.match(await shown(page, ".feedback"), /was right/, file);
    assert.notEqual(await shown(page, ".explanation"), "", file);
  }
}

async function opensWrittenLesson(): Promise<void> {
  const text = read("configs/lessons/03_dirty_read.sql").replace(/goal: .*/, () => `goal: ${MARKUP}`);
  writeFileSync(join(folder, "own.sql"), text);
  ccsim("play", "own.sql", "--html", "lesson.html");
  const check = async (page: Page) => {
    await page.setViewport(PROJECTOR);
    await press(page, ".prediction button");
    await playToEnd(page);
    await assertOneScreen(page, "the handout");
    assert.equal(await shown(page, "h1"), MARKUP);
    assert.match(await shown(page, "#goal-status"), /Goal reached/);
  };
  await withPage("", check, join(folder, "lesson.html"));
}

inBrowsers(() => {
  void test("every lesson in SQL reaches its goal on one screen", () => withPage("#lessons", playsEveryLesson));
  void test("a phone has short cards, and tabs that keep their places", () => withPage("#lessons", fitsPhone));
  void test("a serial order misses the goal, and a deadlock reaches it", () =>
    withPage("#lesson=04_deadlock", missesAndReaches));
  void test("a slider reaches an experiment's goal", () =>
    withPage("#lesson=12_forgotten_transaction", slidesToTheGoal));
  void test("lesson 9 closes with a chart of all clients, whose labels are readable", () =>
    withPage("#lesson=09_hot_row", closesWithWholeChart));
  void test("lessons without a goal, as released in 0.2.0, run to their explanation", () =>
    withPage("#lessons", opensReleasedFiles));
  void test("play --html opens with a lesson in SQL", opensWrittenLesson);
});

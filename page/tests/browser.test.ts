// Uses the built page as a student does, in Chromium and in Firefox. The native program is the oracle.
import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join, parse, resolve } from "node:path";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import type { Play } from "../runtime/play";
import { experimentEnd, pageFile, shown, visit, waitForText } from "./browser";
import {
  assertAccessible,
  browser,
  ccsim,
  folder,
  inBrowsers,
  MARKUP,
  press,
  replaceText,
  violations,
  withPage,
} from "./student";

const lessons = resolve("configs/lessons");
const play = (...words: string[]) => JSON.parse(ccsim("play", "--json", "--sql", ...words)) as Play;

async function assertFinishes(page: Page): Promise<void> {
  assert.equal(await experimentEnd(page), "done", await shown(page, ".problem"));
}

async function stepsForwardAndBack(page: Page): Promise<void> {
  const { events } = play(join(lessons, "04_deadlock.txt"), "-a", "2pl");
  await assertAccessible(page);
  await press(page, ".prediction button");
  const stages = [];
  for (const { sentence } of events) {
    assert.equal(await shown(page, ".explanation"), "");
    stages.push(await shown(page, ".stage"));
    await page.keyboard.press("ArrowRight");
    assert.equal(await shown(page, "#sentence"), sentence);
  }
  assert.match(await shown(page, ".explanation"), /deadlock/);
  assert.ok(new Set(stages).size >= 6);
  for (const stage of stages.reverse()) {
    await page.keyboard.press("ArrowLeft");
    assert.equal(await shown(page, ".stage"), stage);
  }
  for (let step = 0; step < 3; step++) await page.keyboard.press("ArrowRight");
  assert.match(await shown(page, "#sentence"), /wait/);
  await assertAccessible(page);
}

async function editsAndCompares(page: Page): Promise<void> {
  await replaceText(page, "#editor", "# 座位\nr1(x) z9(x) c1");
  await waitForText(page, "#mistakes", "Line 2");
  assert.match(await page.$eval(".editor mark", (mark) => mark.textContent), /^z/);
  assert.deepEqual(await violations(page), []);

  const text = "r1(x) r2(x) w1(x,$x+70) c1 w2(x,$x+800) c2";
  await replaceText(page, "#editor", text);
  await page.waitForSelector("#editor[aria-invalid=false]");
  await page.select("#algorithm", "postgres-rr");
  await page.reload();
  await page.waitForSelector("body[data-ready]");
  await page.click("#last");
  assert.equal((await shown(page, "#verdict")) + (await shown(page, "#comparison")), "");
  await press(page, ".prediction button");
  assert.equal(await shown(page, "#verdict"), play(text, "-a", "postgres-rr").conclusion);

  await page.select("#compare-with", "innodb-rr");
  const column = await page.$$eval("#comparison tr > :last-child", (cells) => cells.map((cell) => cell.textContent));
  assert.match(column.join("\n"), /^innodb-rr.*x\s?=\s?800/s);
  await assertAccessible(page);
}

async function finishesEveryLesson(page: Page): Promise<void> {
  const files = readdirSync(lessons).sort();
  assert.equal((await page.$$("a.card")).length, files.length);
  await assertAccessible(page);
  for (const file of files) {
    const text = readFileSync(join(lessons, file), "utf8");
    await press(page, `a[href="#lesson=${parse(file).name}"]`);
    await waitForText(page, "h1", text.slice(2, text.indexOf("\n")));
    const keys = Array.from(text.matchAll(/^. (choice|answer):/gm), (match) => match[1]);
    await press(page, `.prediction button:nth-of-type(${keys.indexOf("answer") + 1})`);
    if (file.endsWith(".ini")) await assertFinishes(page);
    else await press(page, "#last");
    assert.match(await shown(page, ".feedback"), /was right/, file);
    assert.notEqual(await shown(page, ".explanation"), "", file);
    assert.equal(await shown(page, ".problem"), "", file);
  }
  await press(page, 'nav a[href="#licences"]');
  await waitForText(page, "main", "wasi-libc");
  await assertAccessible(page);
}

async function opensWrittenSchedule(): Promise<void> {
  writeFileSync(join(folder, "own.txt"), `# ${MARKUP}\ninit x=1 y=1\nr1(x) r2(y) w1(y) w2(x) c1 c2\n`);
  const words = ["own.txt", "-a", "lock-rr", "--init", "x=41,y=42", "--set", "victim=oldest"];
  ccsim("play", ...words, "--html", "play.html");
  const check = async (page: Page) => {
    assert.equal(await shown(page, "h1"), MARKUP);
    assert.equal(await page.$eval("select#algorithm", (menu) => menu.value), "lock-rr");
    for (const { sentence } of play(...words).events) {
      await page.keyboard.press("ArrowRight");
      assert.equal(await shown(page, "#sentence"), sentence);
    }
  };
  await withPage("", check, join(folder, "play.html"));
}

async function noticesPlantedFaults(): Promise<void> {
  const file = join(folder, "faulty.html");
  // Firefox reports no requests for local files, so the planted request has a data address.
  writeFileSync(
    file,
    '<body data-ready><img><script>fetch("data:,planted"); console.error("planted"); absent()</script>',
  );
  const { page, faults } = await visit(browser, "", file);
  assert.match((await violations(page)).join(), /image-alt/);
  await page.close();
  for (const fault of [/console: planted/, /exception: .*absent/, /request: data:,planted/])
    assert.match(faults.join("\n"), fault);
}

void test("the page is smaller than 1.5 MB", () => {
  assert.ok(statSync(pageFile).size < 1_500_000);
});

inBrowsers(() => {
  void test("the checks notice a request, an error and a missing label", noticesPlantedFaults);
  void test("arrow keys step to the end and back", () => withPage("#lesson=04_deadlock", stepsForwardAndBack));
  void test("an edited schedule is compared with an engine", () => withPage("#schedule", editsAndCompares));
  void test("every lesson runs to its explanation", () => withPage("#lessons", finishesEveryLesson));
  void test("play --html opens with its schedule", opensWrittenSchedule);
});

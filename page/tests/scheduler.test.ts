// Plays "You are the scheduler" as a student does. The native program is the oracle.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import type { Play } from "../runtime/play";
import { parseAddress } from "../ui/address";
import { shown, waitForText } from "./browser";
import { assertAccessible, ccsim, folder, inBrowsers, MARKUP, press, replaceText, withPage } from "./student";

const play = (...words: string[]) => JSON.parse(ccsim("play", "--json", "--sql", ...words)) as Play;

async function sellsTheSeatTwice(page: Page): Promise<void> {
  await page.setViewport({ width: 1280, height: 720 });
  assert.equal(await shown(page, "h1"), "Your goal: sell the last seat twice.");
  for (const session of [0, 1, 0, 1, 1]) await page.click(`#run-${session}`);
  assert.equal(await shown(page, "#run-1"), "Bob waits");
  assert.match(await shown(page, "#tables"), /0\s+not committed.*Alice holds a write lock\s+Bob waits for/s);
  for (const key of "aab") await page.keyboard.press(key as "a");
  assert.equal(await shown(page, ".broken"), "");
  await page.click("#run-1");
  assert.match(await shown(page, ".rule.broken"), /one seat, one ticket/);
  assert.match(await shown(page, "#tables"), /-1\s+current.*Alice.*Bob/s);
  assert.equal((await page.$$(".arrow")).length, 2);
  assert.ok((await page.evaluate(() => document.documentElement.scrollHeight)) <= 720);
  await assertAccessible(page);

  await press(page, "#onward");
  assert.equal(await shown(page, "#levels [aria-pressed=true]"), "REPEATABLE READ");
  assert.match(await shown(page, "#sentence"), /^The rule holds.*40001/);
  assert.equal(await shown(page, "#run-1"), "Bob is rolled back");
  const onward = parseAddress(await page.$eval("a#onward", (link) => link.hash));
  assert.ok(onward.view === "orders");
  assert.equal(onward.setup?.order?.join(" "), "Alice Bob Alice Bob Alice Alice Bob Bob");

  await page.click("#level-read_committed");
  await page.reload();
  await waitForText(page, ".rule.broken", "one seat");
  await page.keyboard.press("z");
  assert.equal(await shown(page, ".broken"), "");
  await page.keyboard.press("r");
  assert.equal((await page.$$(".mark")).length, 0);
}

async function editsAndCompares(page: Page): Promise<void> {
  await press(page, "#open-editor");
  await replaceText(page, "#editor", readFileSync("configs/sql/doctors.sql", "utf8").replace("SET on_call", "SET hue"));
  await waitForText(page, "#mistakes", "hue");
  assert.equal(await page.$eval(".editor mark", (mark) => mark.textContent), "hue");

  const text = "r1(x) r2(x) w1(x,$x+70) c1 w2(x,$x+800) c2";
  await replaceText(page, "#editor", text);
  await page.waitForSelector("#editor[aria-invalid=false]");
  await page.select("#algorithm", "postgres-rr");
  await press(page, "#compare");
  assert.equal(await shown(page, "#verdict"), play(text, "-a", "postgres-rr").conclusion);
  await page.select("#compare-with", "innodb-rr");
  const column = await page.$$eval("#comparison tr > :last-child", (cells) => cells.map((cell) => cell.textContent));
  assert.match(column.join("\n"), /^innodb-rr.*x\s?=\s?800/s);
  await assertAccessible(page);
}

async function opensWrittenSchedule(): Promise<void> {
  writeFileSync(join(folder, "own.txt"), `# ${MARKUP}\ninit x=1 y=1\nr1(x) r2(y) w1(y) w2(x) c1 c2\n`);
  const words = ["own.txt", "-a", "lock-rr", "--init", "x=41,y=42", "--set", "victim=oldest"];
  ccsim("play", ...words, "--html", "play.html");
  const { events } = play(...words);
  const check = async (page: Page) => {
    assert.equal(await shown(page, "h1"), MARKUP);
    for (let step = 0; step < 5; step++) {
      await page.keyboard.press("ArrowRight");
      const sentences = events.filter(({ during }) => during === step).map(({ sentence }) => sentence);
      assert.equal(await shown(page, "#sentence"), sentences.join(" "));
    }
  };
  await withPage("", check, join(folder, "play.html"));
}

async function opensWrittenSql(): Promise<void> {
  const text = readFileSync("configs/sql/last_seat.sql", "utf8").replace("Night Owl", () => MARKUP);
  writeFileSync(join(folder, "own.sql"), text.replaceAll("\n", "\r\n"));
  ccsim("play", "own.sql", "-a", "mysql", "--level", "serializable", "--html", "sql.html");
  const check = async (page: Page) => {
    assert.ok((await shown(page, "#tables")).includes(MARKUP));
    for (let click = 0; click < 4; click++) await page.keyboard.press("ArrowRight");
    assert.match(await shown(page, "#sentence"), /^Deadlock.*error 1213/);
  };
  await withPage("", check, join(folder, "sql.html"));
}

inBrowsers(() => {
  void test("clicks sell the last seat twice; another level replays them", () =>
    withPage("#schedule", sellsTheSeatTwice));
  void test("the editor marks a mistake; a schedule is compared", () => withPage("#schedule", editsAndCompares));
  void test("play --html steps through a schedule", opensWrittenSchedule);
  void test("play --html opens SQL at its level", opensWrittenSql);
});

// Plays "You are the scheduler" as a student does. The native program is the oracle.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import type { Play } from "../runtime/play";
import { parseAddress, scheduleAddress, setupOf } from "../ui/address";
import { shown, waitForText } from "./browser";
import {
  assertAccessible,
  ccsim,
  chooseRare,
  download,
  folder,
  inBrowsers,
  isInView,
  MARKUP,
  PHONE,
  pngSize,
  press,
  replaceText,
  withPage,
} from "./student";

const play = (...words: string[]) => JSON.parse(ccsim("play", "--json", "--sql", ...words)) as Play;

const example = (file: string) => scheduleAddress(setupOf(readFileSync(`configs/${file}`, "utf8")));
const spoken = (page: Page) => page.$eval("figure > svg", (picture) => picture.getAttribute("aria-label"));

async function advance(page: Page, steps: number): Promise<void> {
  for (let step = 0; step < steps; step++) await page.keyboard.press("ArrowRight");
}

async function blocksAndDeadlocks(page: Page): Promise<void> {
  for (const session of [0, 1, 0]) await page.click(`#run-${session}`);
  assert.equal(await spoken(page), "gap, 10, gap locked by T1 and T2, 50, gap");
  assert.match(await shown(page, "#sentence"), /T1’s 20 cannot get past T2’s lock/);
  await assertAccessible(page);
  await page.click("#run-1");
  assert.equal(await spoken(page), "T2 waits for T1’s lock, T1 waits for T2’s lock");
  assert.doesNotMatch(await shown(page, ".stage"), /aborted/);
  await assertAccessible(page);
  await page.click("#answer-0");
  assert.match(await shown(page, "#sentence"), /^No: T2/);
  for (const control of ["#undo", "#run-1", "#answer-1"]) await page.click(control);
  assert.match(await shown(page, "#sentence"), /^Yes: T2/);
}

async function drawsAllWaits(page: Page): Promise<void> {
  await page.setViewport({ width: 390, height: 844 });
  await advance(page, 7);
  assert.equal(await spoken(page), "T2 waits for T1’s lock, T1 waits for T2’s lock, T3 waits for T1’s lock");
  await page.click("#answer-1");
  assert.equal(await spoken(page), "T2 no longer waits, T1 goes on, T3 waits for T1’s lock");
  assert.ok(await page.$eval("#next", (next) => next.getBoundingClientRect().bottom + scrollY <= innerHeight));

  assert.deepEqual(pngSize(await download(page, "png", "deadlock.png")), [1920, 1080]);
  const svg = String(await download(page, "svg", "deadlock.svg"));
  assert.match(svg, /Wait-for graph.*>T3</s);
  assert.doesNotMatch(svg, /var\(--/);
}

async function closesCycle(page: Page): Promise<void> {
  await advance(page, 3);
  assert.equal(await spoken(page), "T2 before T1");
  await advance(page, 1);
  assert.match(await shown(page, "#sentence"), /^Not conflict-serializable/);
  assert.equal((await page.$$("#graph .cycle")).length, 2);
  await page.waitForSelector(".links .arrow:nth-child(2):last-child");
  await assertAccessible(page);
}

async function queuesRequests(page: Page): Promise<void> {
  await advance(page, 7);
  assert.match(await shown(page, "#locks"), /shop\tT1 IXT2 IS\tT3 ST4 IX/);
  assert.match(await shown(page, "#sentence"), /^T4 waits for T3. Its IX fits all holders/);
  await assertAccessible(page);
  assert.match(String(await download(page, "svg", "locks.svg")), />shop<.*>T1<.*>IX</s);
}

async function sellsTheSeatTwice(page: Page): Promise<void> {
  await page.setViewport({ width: 1280, height: 720 });
  assert.equal(await shown(page, "h1"), "Your goal: sell the last seat twice.");
  for (const session of [0, 1, 0, 1, 1]) await page.click(`#run-${session}`);
  assert.equal(await shown(page, "#run-1"), "Bob waits");
  assert.equal(await shown(page, "#tables .draft"), "0");
  assert.match(await shown(page, "#turns-0"), /^[^\\]*only if seats > 0:[^\\]*$/);
  for (const key of "aab") await page.keyboard.press(key as "a");
  assert.equal(await shown(page, ".broken"), "");
  await page.click("#run-1");
  assert.match(await shown(page, "#sentence"), /^One seat, two tickets. Both saw seats\s=\s1/);
  assert.match(await shown(page, "#tables"), /1 → 0 → -1.*Alice.*Bob/s);
  await page.waitForSelector(".links .arrow:nth-child(2):last-child");
  assert.ok((await page.evaluate(() => document.documentElement.scrollHeight)) <= 720);
  await assertAccessible(page);

  await press(page, "#onward");
  assert.equal(await page.$eval("select#levels", ({ value }) => value), "repeatable_read");
  assert.match(await shown(page, "#sentence"), /^The rule holds.*40001/);
  assert.equal(await shown(page, "#run-1"), "Bob is rolled back");
  const onward = parseAddress(await page.$eval("a#onward", (link) => link.hash));
  assert.ok(onward.view === "orders");
  assert.equal(onward.setup?.order?.join(" "), "Alice Bob Alice Bob Alice Alice Bob Bob");

  await page.select("#levels", "read_committed");
  await page.reload();
  await waitForText(page, "#sentence", "One seat");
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
  await chooseRare(page, "#algorithm", "postgres-rr");
  await page.select("#algorithm", "compare");
  assert.equal(await shown(page, "#verdict"), play(text, "-a", "postgres-rr").conclusion);
  await chooseRare(page, "#compare-with", "innodb-rr");
  const column = await page.$$eval("#comparison tr > :last-child", (cells) => cells.map((cell) => cell.textContent));
  assert.match(column.join("\n"), /^innodb-rr.*x\s?=\s?800/s);
  await assertAccessible(page);
}

async function takesOwnSql(page: Page): Promise<void> {
  const level = () => page.$eval("select#levels", (menu) => menu.selectedOptions[0]?.textContent);
  const chooseOwn = async () => {
    await page.focus("#examples");
    await page.keyboard.press("Home");
  };
  await page.setViewport(PHONE);
  await chooseOwn();
  assert.equal(await shown(page, "h1"), "Your own SQL");
  assert.equal(await shown(page, "#mistakes"), "");

  // The editor has the focus, and the new text replaces the old one.
  const text = "CREATE TABLE t (n int); SELECT n FROM t;";
  await page.keyboard.type(text);
  await waitForText(page, "#mistakes", "no statement belongs to a session");
  assert.equal(await page.$(".editor mark"), null);
  assert.equal(await level(), "READ COMMITTED");
  await page.select("#algorithm", "mysql");
  assert.equal(await level(), "REPEATABLE READ");
  await page.select("#levels", "serializable");
  assert.equal(await level(), "SERIALIZABLE");

  await page.focus("#examples");
  await page.keyboard.press("ArrowDown");
  await page.waitForSelector("#editor[aria-invalid=false]");
  await chooseOwn();
  assert.equal(await page.$eval("textarea#editor", ({ value }) => value), text);
}

async function opensWrittenSchedule(): Promise<void> {
  writeFileSync(join(folder, "own.txt"), `# ${MARKUP}\ninit x=1 y=1\nr1(x) r2(y) w1(y,5) w2(x,6) c1 c2\n`);
  const words = ["own.txt", "-a", "lock-rr", "--init", "x=41,y=42", "--set", "victim=oldest"];
  ccsim("play", ...words, "--html", "play.html");
  const { events } = play(...words);
  const check = async (page: Page) => {
    assert.equal(await shown(page, "h1"), MARKUP);
    for (let step = 0; step < 3; step++) {
      await page.keyboard.press("ArrowRight");
      const sentences = events.filter(({ during }) => during === step).map(({ sentence }) => sentence);
      assert.equal(await shown(page, "#sentence"), sentences.join(" "));
    }
    await advance(page, 2);
    assert.match(await shown(page, "#sentence"), /^The victim: T1. The victim is the oldest/);
  };
  await withPage("", check, join(folder, "play.html"));
}

async function opensWrittenSql(): Promise<void> {
  const text = readFileSync("configs/sql/last_seat.sql", "utf8").replace("Night Owl", () => MARKUP);
  writeFileSync(join(folder, "own.sql"), text.replaceAll("\n", "\r\n"));
  ccsim("play", "own.sql", "-a", "mysql", "--level", "serializable", "--html", "sql.html");
  const check = async (page: Page) => {
    assert.ok((await shown(page, "#tables")).includes(MARKUP));
    await advance(page, 5);
    assert.match(await shown(page, "#sentence"), /error 1213.*InnoDB/);
  };
  await withPage("", check, join(folder, "sql.html"));
}

inBrowsers(() => {
  void test("an insert stops at a gap, and a deadlock asks for its victim", () =>
    withPage(example("sql/gap_deadlock.sql"), blocksAndDeadlocks));
  void test("a waiter outside the cycle is drawn on a phone, and the picture is downloaded", () =>
    withPage("#schedule=r4(e) w1(a) w1(d) w2(b) w3(d) w1(b) w2(a) r4(f) r4(g) r4(h) c1 c2 c3 c4", drawsAllWaits));
  void test("a step closes a cycle", () =>
    withPage("#schedule=r1(x) r2(x) w1(x) w2(x) c1 c2&algorithm=none", closesCycle));
  void test("lock requests queue", () => withPage(example("schedules/lock_requests.txt"), queuesRequests));
  void test("clicks sell the last seat twice; another level replays them", () =>
    withPage("#schedule", sellsTheSeatTwice));
  void test("the editor marks a mistake; a schedule is compared", () => withPage("#schedule", editsAndCompares));
  void test("the first example takes the user's SQL, and SQL without sessions gets no underline", () =>
    withPage("#schedule", takesOwnSql));
  void test("a phone's sentence does not cover the button that has the focus", () =>
    withPage("#schedule", async (page) => {
      await page.setViewport(PHONE);
      await page.focus("#examples");
      await page.keyboard.press("Home");
      await page.focus("#run-0");
      assert.ok(await isInView(page, "#run-0"));
    }));
  void test("play --html steps through a schedule", opensWrittenSchedule);
  void test("play --html opens SQL at its level", opensWrittenSql);
});

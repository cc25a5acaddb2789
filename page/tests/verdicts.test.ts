// The abort rates, winners, cures and endings that the browsers show are true, and are those of the program.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import { percent } from "../live/finding";
import { type Choice, CLIENTS, type Scene, SCENES, setsOf } from "../live/scenes";
import { AS_WRITTEN, scheduleAddress, setupOf } from "../ui/address";
import { shown, waitForText } from "./browser";
import { ccsim, chooseRare, folder, inBrowsers, press, withPage } from "./student";

const [hotRow, , jobQueue] = SCENES;
const texts = (page: Page, selector: string) =>
  page.$$eval(selector, (all) => all.map((element) => (element as HTMLElement).innerText));
const finished = (page: Page) => page.waitForSelector(".live[data-state=done]");
const settled = (page: Page) => page.waitForSelector(".orders[data-cures=done][data-map=done]");

/** The only row of runs.csv. */
function runOf(config: string, sets: string[]): Record<string, string | undefined> {
  ccsim("run", resolve("configs", config), ...sets.flatMap((set) => ["--set", set]), "--no-plot", "-o", "live");
  const lines = readFileSync(join(folder, "live", "runs.csv"), "utf8").split("\n");
  const [header = [], cells = []] = lines.map((line) => line.split(","));
  return Object.fromEntries(header.map((column, index) => [column, cells[index]]));
}

const laneRun = (scene: Scene, choice: Choice, clients: number) =>
  runOf(`lecture_${scene.name}.ini`, setsOf(scene, choice, clients, "rates"));

async function slideTo(page: Page, clients: number): Promise<void> {
  await page.focus("#clients");
  await page.keyboard.press("Home");
  for (let stop = 0; stop < CLIENTS.indexOf(clients); stop++) await page.keyboard.press("ArrowRight");
  await finished(page);
}

/** The words that the paused lanes draw in their next frame. */
async function drawnWords(page: Page): Promise<string[]> {
  return (await page.evaluate(`{
    const { prototype } = CanvasRenderingContext2D, { fillText } = prototype, drawn = [];
    prototype.fillText = (words) => drawn.push(words);
    dispatchEvent(new KeyboardEvent("keydown", { key: "." }));
    prototype.fillText = fillText;
    drawn;
  }`)) as string[];
}

async function showsAbortRates(page: Page, scene: Scene): Promise<void> {
  await press(page, "#pause");
  for (const clients of CLIENTS) {
    await slideTo(page, clients);
    const rates = scene.choices.map((choice) => percent(Number(laneRun(scene, choice, clients).abort_rate)));
    const labels = await page.$$eval("canvas", (all) => all.map(({ ariaLabel }) => ariaLabel ?? ""));
    assert.deepEqual(
      labels.map((label) => /(\S+) of the attempts/.exec(label)?.[1]),
      rates,
      `${clients} clients`,
    );

    // The other stages draw the wasted work and the deadlocks instead.
    if (scene !== jobQueue) continue;
    const feet = (await drawnWords(page)).filter((words) => words.endsWith("of attempts"));
    assert.deepEqual(
      feet,
      rates.map((rate) => `${rate} of attempts`),
    );
  }
}

async function countsNoRollbacks(page: Page): Promise<void> {
  await press(page, "#pause");
  for (const way of ["optimistic", "for_update"]) {
    await page.select("[aria-label^='Left: Way']", way);
    await slideTo(page, 128);
    const run = laneRun(jobQueue, { algorithm: "mvcc-rc", way }, 128);
    const words = await drawnWords(page);
    const pile = words.findIndex((each) => each === "thrown away" || each === "wasted");
    assert.ok(Number(run.rollbacks) > 0, way);
    assert.deepEqual([run.aborts, words[pile + 1], words[pile + 2]], ["0", "0", "0% of attempts"], way);
  }
}

async function namesAllDifferences(page: Page): Promise<void> {
  await slideTo(page, 32);
  assert.deepEqual(await texts(page, ".curve .name"), ["Payer first", "Lower id first"]);

  await page.select("[aria-label='Right algorithm']", "postgres");
  await finished(page);
  assert.deepEqual(await texts(page, ".curve .name"), ["Locking, Payer first", "PostgreSQL, Lower id first"]);
  assert.match(await shown(page, "h1"), /^32 clients: “PostgreSQL, Lower id first” wins\. The other /);

  await page.select("[aria-label^='Right: Order']", "random");
  await finished(page);
  assert.deepEqual(await texts(page, ".curve .name"), ["Locking", "PostgreSQL"]);
  assert.doesNotMatch(await shown(page, "h1"), /PostgreSQL wins/);

  await chooseRare(page, "[aria-label='Right algorithm']", "postgres-ser");
  await finished(page);
  assert.deepEqual(await texts(page, ".curve .name"), ["Locking", "postgres-ser"]);
}

/** The tab "Experiment" starts from configs/workload_hot_row.ini. */
async function retriesAsInExperiment(page: Page): Promise<void> {
  await page.select("[aria-label='Right algorithm']", "to");
  await slideTo(page, 64);
  const delay = /^delay *= *([^;\n]*)/m.exec(readFileSync("configs/workload_hot_row.ini", "utf8"))?.[1]?.trim();
  const sets = setsOf(hotRow, { algorithm: "to" }, 64, "rates").filter((set) => !set.startsWith("restart.delay"));
  const throughput = Number(runOf("lecture_hot_row.ini", [...sets, `restart.delay=${delay}`]).throughput_tps);
  assert.ok(throughput > 10);
  assert.equal(await shown(page, ".lane:last-child output"), `${Math.round(throughput)} commits/s`);
}

async function stepsByArrows(page: Page): Promise<void> {
  await finished(page);
  for (const [side, headline] of [
    [1, "2 clients"],
    [1, "4 clients"],
    [0, "2 clients"],
  ] as const) {
    await page.evaluate(() => Promise.all(document.getAnimations().map(({ finished }) => finished.catch(() => {}))));
    const centres = await page.$$eval(".knob ~ .arrow", (arrows) =>
      arrows
        .map((arrow) => arrow.getBoundingClientRect())
        .map(({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 })),
    );
    await page.mouse.click(centres[side]?.x ?? 0, centres[side]?.y ?? 0);
    await waitForText(page, "h1", headline);
    await finished(page);
  }
}

function lessonOrders(lesson: string): string {
  return scheduleAddress(setupOf(readFileSync(`configs/lessons/${lesson}.sql`, "utf8")), "orders");
}

async function offersSerializable(page: Page, levels: string[], algorithm: string): Promise<void> {
  await settled(page);
  const bands = await page.$$eval(".band h2", (all) => all.map(({ firstChild }) => firstChild?.textContent));
  assert.deepEqual(bands, levels);
  assert.match(await shown(page, ".band.chosen h2"), /^REPEATABLE READ/);
  assert.match(await shown(page, ".band:last-child h2"), /are safe$/);
  assert.doesNotMatch(await shown(page, ".fixes"), /None of/);

  const card = (await texts(page, ".fix b")).indexOf("Run all transactions at SERIALIZABLE");
  assert.ok(card > 0);
  await press(page, `.fix:nth-child(${card + 1})`);
  await waitForText(page, "h1", "are safe");
  await press(page, ".tiles .tile");
  await waitForText(page, "#sentence", "The rule holds");
  assert.equal(await page.$eval("select#algorithm", ({ value }) => value), algorithm);
}

async function callsSafeTextSafe(page: Page): Promise<void> {
  await settled(page);
  assert.match(await shown(page, ".fix:first-child"), /^No fix\s+[\d,]+\s+all 20 are safe$/);
  assert.equal(await page.$(".fix:first-child.unsafe"), null);
  const icon = (selector: string) => page.$eval(`${selector} svg`, ({ innerHTML }) => innerHTML);
  assert.equal(await icon(".fix:first-child"), await icon(".band.chosen h2"));
  assert.doesNotMatch(await shown(page, ".fixes"), /SNAPSHOT|is safe\./);
}

const TRANSFERS = `CREATE TABLE account (id int PRIMARY KEY, balance int);
INSERT INTO account VALUES (1, 100), (2, 100);
T1: BEGIN;
T1: UPDATE account SET balance = balance + 1 WHERE id = 1;
T2: BEGIN;
T2: UPDATE account SET balance = balance + 1 WHERE id = 2;
T1: UPDATE account SET balance = balance + 10 WHERE id = 2;
T2: UPDATE account SET balance = balance + 10 WHERE id = 1;
T1: UPDATE account SET balance = balance - 11 WHERE id = 1;
T2: UPDATE account SET balance = balance - 11 WHERE id = 2;
T1: COMMIT;
T2: COMMIT;
`;

function playedTransfers(algorithm: string, text = TRANSFERS): string {
  const sql = algorithm === "sqlserver" ? text.replaceAll("BEGIN", "BEGIN TRANSACTION") : text;
  return scheduleAddress({ ...setupOf(sql), algorithms: [algorithm], order: [AS_WRITTEN] });
}

async function tellsOfVictim(page: Page, ending: RegExp): Promise<void> {
  await page.waitForSelector("#onward");
  assert.match(await shown(page, "#sentence"), ending);
  const states = (await texts(page, ".session .run")).map((words) => words.replace(/^T\d /, ""));
  assert.deepEqual(states.sort(), ["committed", "is rolled back"]);
}

inBrowsers(() => {
  for (const scene of SCENES) {
    void test(`${scene.name}: each number of clients shows the program's abort rates`, () =>
      withPage(`#live=${scene.name}`, (page) => showsAbortRates(page, scene)));
  }
  void test("a worker that finds no job throws nothing away", () => withPage("#live=job_queue", countsNoRollbacks));
  void test("the headline and the curves name all settings that differ", () =>
    withPage("#live=bank", namesAllDifferences));
  void test("a retry has the same delay as in Experiment", () => withPage("#live=hot_row", retriesAsInExperiment));
  void test("a click on an arrow moves the slider by one stop", () => withPage("#live=hot_row", stepsByArrows));

  const levels = ["READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"];
  void test("postgres-rr has the bands and cures of PostgreSQL", () =>
    withPage(lessonOrders("06_write_skew"), (page) => offersSerializable(page, levels, "postgres")));
  void test("lock-rr has the bands and cures of its siblings", () =>
    withPage(lessonOrders("08_phantom"), (page) => offersSerializable(page, ["READ UNCOMMITTED", ...levels], "2pl")));
  void test("a safe text is safe without a fix", () => withPage(lessonOrders("07_ssi"), callsSafeTextSafe));

  const stray = /T\d was rolled back in a deadlock\. .* a later statement committed by itself\.$/;
  const rule = "-- invariant no money is lost: SELECT sum(balance) = 200 FROM account\n";
  for (const [name, address, ending] of [
    ["MySQL", playedTransfers("mysql"), stray],
    ["MySQL with a broken rule", playedTransfers("mysql", TRANSFERS + rule), stray],
    ["MySQL with a last ROLLBACK", playedTransfers("mysql", TRANSFERS.replace("T2: COMMIT", "T2: ROLLBACK")), stray],
    ["SQL Server", playedTransfers("sqlserver"), stray],
    [
      "SQL Server without a later write",
      playedTransfers("sqlserver", TRANSFERS.replace(/.* - 11 .*\n/g, "")),
      /deadlock/i,
    ],
  ] as const) {
    void test(`${name}: the ending says what became of a deadlock's victim`, () =>
      withPage(address, (page) => tellsOfVictim(page, ending)));
  }
});

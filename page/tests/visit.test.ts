// A reload and the Back button keep a student's work.
import assert from "node:assert/strict";
import { resolve } from "node:path";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import { experimentAddress } from "../ui/address";
import { experimentEnd, shown, waitForText } from "./browser";
import { inBrowsers, isInView, press, PROJECTOR, reload, replaceText, withPage } from "./student";
import { openTab } from "./work";

const TRANSFERS = `CREATE TABLE pasted (id INT PRIMARY KEY, balance INT);
INSERT INTO pasted VALUES (1, 500), (2, 300);
T1: BEGIN;
T1: UPDATE pasted SET balance = balance - 100 WHERE id = 1;
T2: BEGIN;
T2: UPDATE pasted SET balance = balance - 50 WHERE id = 2;
T1: UPDATE pasted SET balance = balance + 100 WHERE id = 2;
T2: UPDATE pasted SET balance = balance + 50 WHERE id = 1;
T1: COMMIT;
T2: COMMIT;
`;
const SHORT = "workload = hot_row\nalgorithm = 2pl, occ\nclients = 2, 8\nduration = 2s\n";

async function keepsLesson(page: Page): Promise<void> {
  await page.keyboard.type("caba");
  const steps = await shown(page, ".time .steps");
  await reload(page);
  assert.equal(await shown(page, ".time .steps"), steps);

  await page.keyboard.type("baabb");
  await press(page, "#onward");
  await press(page, "#why");
  const ending = await shown(page, ".ending");
  assert.match(ending, /You predicted: None.*READ COMMITTED.*Your run.*REPEATABLE READ.*aborted/s);
  for (const [link, view] of [
    [".onward [href^='#orders']", ".orders"],
    ["#next-lesson", ".prediction"],
  ] as const) {
    await press(page, link);
    await page.waitForSelector(view);
    await page.evaluate("history.back()");
    await page.waitForSelector(".ending");
    assert.equal(await shown(page, ".ending"), ending);
  }

  await reload(page);
  await press(page, "#stages button:nth-child(2)");
  assert.match(await shown(page, "#goal-status"), /Goal reached/);
}

async function keepsOwnLesson(page: Page): Promise<void> {
  await (await page.waitForSelector("input#open-lesson"))?.uploadFile(resolve("configs/lessons/04_deadlock.sql"));
  await page.waitForSelector(".prediction");
  await page.keyboard.type("aab");
  await reload(page);
  assert.equal((await page.$$(".mark")).length, 2);
}

async function keepsPastedSql(page: Page): Promise<void> {
  await page.setViewport(PROJECTOR);
  await press(page, "#open-editor");
  await press(page, "#close-editor");
  assert.equal(await shown(page, "#edit"), "");

  await press(page, "#open-editor");
  await replaceText(page, "#editor", TRANSFERS.replace("T2: BEGIN", "T2 BEGIN"));
  await waitForText(page, "#mistakes", "write a colon after it: `T2: BEGIN`");
  await replaceText(page, "#editor", TRANSFERS);
  await waitForText(page, "#tables", "pasted");
  for (const session of [0, 1, 0, 1]) await press(page, `#run-${session}`);
  assert.ok(await isInView(page, ".stage figure"), "the editor hides the wait-for graph");

  for (const reloadsInOtherTab of [false, true]) {
    await openTab(page, "lessons", ".lessons");
    if (reloadsInOtherTab) await reload(page);
    await openTab(page, "schedule", ".scheduler");
    await reload(page);
    assert.equal(await page.$eval("textarea#editor", ({ value }) => value), TRANSFERS);
    assert.match(await shown(page, "#sentence"), /Who is aborted/);
  }
}

async function keepsFigure(page: Page): Promise<void> {
  const figure = () => shown(page, ".figure-buttons [aria-pressed=true]");
  assert.equal(await experimentEnd(page), "done");
  assert.match(await shown(page, ".experiment figure"), /mean response time/);
  await press(page, ".figure-buttons button:nth-of-type(3)");
  assert.match(await page.evaluate(() => location.hash), /&figure=Aborts$/);

  await reload(page);
  assert.equal(await experimentEnd(page), "done");
  assert.equal(await figure(), "Aborts");

  await openTab(page, "lessons", ".lessons");
  await reload(page);
  await openTab(page, "experiment", ".figure-buttons button");
  assert.equal(await figure(), "Aborts");
  assert.equal(await page.$eval("textarea", ({ value }) => value), SHORT);
}

inBrowsers(() => {
  void test("a lesson keeps its stage, its prediction, its clicks and its goal", () =>
    withPage("#lesson=01_last_seat", keepsLesson));
  void test("a lesson from a file survives a reload", () => withPage("#lessons", keepsOwnLesson));
  void test("pasted SQL leaves room for its picture, and survives other tabs", () =>
    withPage("#schedule", keepsPastedSql));
  void test("an experiment's address has its figure", () => withPage(experimentAddress(SHORT) ?? "", keepsFigure));
});

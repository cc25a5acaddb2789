// Uses "Watch it run" in the browsers.
import assert from "node:assert/strict";
import { resolve } from "node:path";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import { SCENES, setsOf } from "../live/scenes";
import { shown, waitForText } from "./browser";
import { assertAccessible, chooseRare, ccsim, inBrowsers, press, withPage } from "./student";

const picture = (page: Page) => page.$eval("canvas", (canvas) => canvas.toDataURL());
const frames = (page: Page) =>
  page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
const finished = (page: Page) => page.waitForSelector(".live[data-state=done]");

/** Collects the words that the lanes draw from now on. */
async function listen(page: Page): Promise<(words: RegExp) => Promise<unknown>> {
  await page.evaluate(`{
    const { prototype } = CanvasRenderingContext2D, { fillText } = prototype;
    window.drawn = new Set();
    prototype.fillText = function (words, x, y) { drawn.add(words); fillText.call(this, words, x, y); };
  }; 0`);
  return (words) => page.waitForFunction(`[...drawn].some((words) => ${String(words)}.test(words))`, { polling: 50 });
}

async function opensRunning(page: Page): Promise<void> {
  await page.setViewport({ width: 1280, height: 720 });
  await waitForText(page, "h1", "32 clients: optimistic");
  await waitForText(page, "h1", "128 clients: optimistic collapses.");
  assert.equal(await page.evaluate(() => document.documentElement.scrollHeight), 720);
  const before = await picture(page);
  await frames(page);
  assert.notEqual(await picture(page), before);

  await page.keyboard.press(" ");
  for (const key of ["ArrowRight", "ArrowLeft"] as const) {
    for (let stop = 0; stop < 4; stop++) await page.keyboard.press(key);
  }
  await finished(page);
  assert.equal(await shown(page, "h1"), "8 clients: optimistic wins. Work times vary, and the luckiest commits.");
  const paused = await picture(page);
  await frames(page);
  assert.equal(await picture(page), paused);
  await page.keyboard.press(".");
  assert.notEqual(await picture(page), paused);

  const sets = setsOf(SCENES[0], { algorithm: "occ" }, 8, "rates").flatMap((set) => ["--set", set]);
  const table = ccsim("run", resolve("configs/lecture_hot_row.ini"), ...sets, "--no-plot", "-o", "live");
  const rate = Number(/^occ\D+(?:8 +)?(\d+\.\d)/m.exec(table)?.[1]);
  assert.equal(await shown(page, ".lane:last-child output"), `${Math.round(rate)} commits/s`);

  const draws = await listen(page);
  await chooseRare(page, "[aria-label='Right algorithm']", "no-wait");
  await waitForText(page, "h1", "8 clients: a draw.");
  await draws(/^\d pauses?$/);
  await assertAccessible(page);
}

async function showsDeadlockAndSkips(page: Page): Promise<void> {
  const draws = await listen(page);
  await draws(/^One holds \d+ and waits for \d+$/);
  await draws(/^Deadlock! \d wait in a cycle/);
  await waitForText(page, "h1", "and deadlocks.");

  await press(page, "#chooser button:last-child");
  await waitForText(page, "h1", "SKIP LOCKED wins. FOR UPDATE waits");
  assert.match(page.url(), /#live=job_queue$/);
  await page.focus("#clients");
  await draws(/^skipped \d+ locked jobs$/);
  await draws(/^\d+ wait$/);
  await page.select("[aria-label^='Left: Way']", "skip_locked");
  await waitForText(page, "h1", "a draw.");
  await press(page, "#pause");
  await assertAccessible(page);
}

inBrowsers(() => {
  void test("the page opens on the hot row, slides by itself, and obeys the keys", () => withPage("", opensRunning));
  void test("a deadlock forms in the bank, and workers skip or wait", () =>
    withPage("#live=bank", showsDeadlockAndSkips));
});

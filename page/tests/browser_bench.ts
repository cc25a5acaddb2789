// Measures the page against its time limits. Exits with 1 if a median is over its limit.
// The times come from the page's own clock. Run it on an idle machine.
import { statSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import type { Browser, Page } from "puppeteer-core";
import { SCENES } from "../live/scenes";
import { browserNames, experimentEnd, launch, pageFile, visit } from "./browser";

const ROUNDS = 5;

/** From a key press to the end of the layout, for the slowest click that sells the last seat twice. */
function slowestStepMs(page: Page): Promise<number> {
  return page.evaluate(async () => {
    const times = [];
    for (const key of "ababaabbl") {
      await new Promise(requestAnimationFrame);
      const start = performance.now();
      document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
      document.body.getBoundingClientRect();
      times.push(performance.now() - start);
    }
    return Math.max(...times);
  });
}

/** From a click on a cure to the layout of its map, once the worker has searched that map. */
function slowestCureMs(page: Page): Promise<number> {
  return page.evaluate(async () => {
    const cards = Array.from(document.querySelectorAll<HTMLElement>(".fix"));
    const times = [];
    for (const card of [...cards, ...cards]) {
      await new Promise(requestAnimationFrame);
      const start = performance.now();
      card.click();
      while (!document.querySelector("[data-map=done]")) await new Promise((resolve) => setTimeout(resolve));
      document.body.getBoundingClientRect();
      times.push(performance.now() - start);
    }
    return Math.max(...times.slice(cards.length));
  });
}

/** Moves the slider to 128 clients, and then watches 60 frames. */
function slideAndWatch(page: Page): Promise<{ slide: number; frame: number }> {
  return page.evaluate(async () => {
    let slide = 0;
    for (let stop = 0; stop < 8; stop++) {
      await new Promise(requestAnimationFrame);
      const start = performance.now();
      document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowRight", bubbles: true }));
      document.body.getBoundingClientRect();
      slide = Math.max(slide, performance.now() - start);
    }
    const start = await new Promise(requestAnimationFrame);
    for (let frame = 1; frame < 60; frame++) await new Promise(requestAnimationFrame);
    return { slide, frame: ((await new Promise(requestAnimationFrame)) - start) / 60 };
  });
}

/** Each time is that of the slowest scene, in milliseconds. `firstFrame` lasts until both lanes and the headline are shown. */
async function measureLive(browser: Browser) {
  const worst = { firstFrame: 0, slide: 0, frame: 0 };
  for (const { name } of SCENES) {
    const { page } = await visit(browser, `#live=${name}`);
    await page.waitForSelector(".live[data-state=shown], .live[data-state=done]");
    const firstFrame = await page.evaluate(() => performance.now());
    await page.waitForSelector(".live[data-state=done]");
    const times = { firstFrame, ...(await slideAndWatch(page)) };
    for (const key of ["firstFrame", "slide", "frame"] as const) worst[key] = Math.max(worst[key], times[key]);
    await page.close();
  }
  return worst;
}

async function measure(browser: Browser) {
  const { page } = await visit(browser, "#schedule");
  const now = () => page.evaluate(() => performance.now());
  const open = await now();
  const step = await slowestStepMs(page);
  const start = await now();
  await page.evaluate(() => (location.hash = "#experiment"));
  // The runs begin with the first of the five replications of every point.
  await page.waitForFunction(() => (document.querySelector("progress")?.value ?? 0) >= 1 / 5, { polling: 20 });
  const curve = (await now()) - start;
  if ((await experimentEnd(page)) !== "done") throw new Error("The experiment did not finish.");
  const searchStart = await now();
  await page.evaluate(() => (location.hash = "#orders"));
  await page.waitForSelector(".orders[data-cures=done]");
  const orders = (await now()) - searchStart;
  const cure = await slowestCureMs(page);
  await page.close();
  return { orders, cure, open, step, curve, ...(await measureLive(browser)) };
}

const LIMITS = [
  ["open", "opening the page", 1000],
  ["step", "the scheduler's click", 50],
  ["curve", "hot row, first curves", 2000],
  ["firstFrame", "first animated frame", 1000],
  ["slide", "slowest slider move", 50],
  ["frame", "a frame, 128 clients", 33],
  ["orders", "all orders and cures", 1000],
  ["cure", "slowest map of a cure", 50],
] as const;

console.log(`${statSync(pageFile).size} bytes, ${availableParallelism()} cores, medians of ${ROUNDS} rounds`);
for (const name of browserNames) {
  const browser = await launch(name, tmpdir());
  const rounds = [];
  try {
    console.log(await browser.version());
    while (rounds.length < ROUNDS) rounds.push(await measure(browser));
  } finally {
    await browser.close();
  }
  for (const [key, label, limit] of LIMITS) {
    const times = rounds.map((round) => Math.round(round[key]));
    const median = [...times].sort((a, b) => a - b)[Math.floor(ROUNDS / 2)] ?? Infinity;
    if (median >= limit) process.exitCode = 1;
    const verdict = median < limit ? "under" : "OVER";
    console.log(`  ${label.padEnd(22)}${String(median).padStart(5)} ms, ${verdict} ${limit} (${times.join(" ")})`);
  }
}

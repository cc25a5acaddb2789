// The rows of browser_bench.ts for "Watch it run".
import type { Browser, Page } from "puppeteer-core";
import { SCENES } from "../live/scenes";
import { visit } from "./browser";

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
export async function measureLive(browser: Browser) {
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

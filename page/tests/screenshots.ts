// Takes the pictures of the page that the README and the manual show.
import { tmpdir } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Browser } from "puppeteer-core";
import { experimentEnd, launch, visit, waitForText } from "./browser";

/** The animation needs this long to pile up the aborted attempts. */
const ANIMATION_MS = 3_000;
const TRANSITION_MS = 1_000;
const clip = { x: 0, y: 0, width: 1280, height: 720 };

async function takeHotRow(browser: Browser): Promise<void> {
  const { page } = await visit(browser, "#live=hot_row");
  await page.waitForSelector(".live[data-state=done]");
  await page.click("#next-caption");
  await page.click("#next-caption");
  await waitForText(page, "h1", "64 clients");
  await sleep(ANIMATION_MS);
  await page.screenshot({ path: "docs/reference/web-page.png", clip });
}

async function takeLastSeat(browser: Browser): Promise<void> {
  const { page } = await visit(browser, "#schedule");
  await page.keyboard.type("ababaabb", { delay: 100 });
  await waitForText(page, "#sentence", "One seat, two tickets");
  await sleep(TRANSITION_MS);
  await page.screenshot({ path: "docs/reference/scheduler.png", clip });
}

async function takeOverview(browser: Browser): Promise<void> {
  const { page } = await visit(browser, "#experiment");
  await page.setViewport({ width: clip.width, height: clip.height });
  await experimentEnd(page);
  await sleep(TRANSITION_MS);
  await page.screenshot({ path: "docs/reference/web-page-overview.png", clip });
}

const browser = await launch("Chromium", tmpdir());
try {
  await takeHotRow(browser);
  await takeLastSeat(browser);
  await takeOverview(browser);
} finally {
  await browser.close();
}

// Takes the pictures of the page that the README and the manual show.
import { tmpdir } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Browser } from "puppeteer-core";
import { launch, visit, waitForText } from "./browser";

/** The animation needs this long to pile up the aborted attempts. */
const ANIMATION_MS = 14_000;
const TRANSITION_MS = 1_000;

async function takeHotRow(browser: Browser): Promise<void> {
  const { page } = await visit(browser, "#live=hot_row");
  await page.waitForSelector(".live[data-state=done]");
  await sleep(ANIMATION_MS);
  await page.screenshot({ path: "docs/how-to/web-page.png" });
}

async function takeLastSeat(browser: Browser): Promise<void> {
  const { page } = await visit(browser, "#schedule");
  await page.keyboard.type("ababaabb", { delay: 100 });
  await waitForText(page, "#sentence", "One seat, two tickets");
  await sleep(TRANSITION_MS);
  await page.screenshot({ path: "docs/how-to/scheduler.png" });
}

const browser = await launch("Chromium", tmpdir());
try {
  await takeHotRow(browser);
  await takeLastSeat(browser);
} finally {
  await browser.close();
}

// What the browser tests share: a browser for each group of tests, the native program as the oracle, and common checks.
import type axe from "axe-core";
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, before, describe } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import type { Browser, Page } from "puppeteer-core";
import { browserNames, launch, pageFile, patienceMs, visit } from "./browser";

const program = resolve(process.env.CCSIM_BUILD_DIR ?? "build", "ccsim");
const axeSource = readFileSync("page/node_modules/axe-core/axe.min.js", "utf8");
export const MARKUP = "最后的座位 מקום </script><!-- <b>$&</b>?";

export let browser: Browser;
/** Holds the downloads and the program's output. */
export let folder: string;

export function ccsim(...words: string[]): string {
  return execFileSync(program, words, {
    cwd: folder,
    encoding: "utf8",
    stdio: "pipe",
    env: { ...process.env, CCSIM_PAGE: pageFile },
  });
}

/** Every visit must end without an error and without a request. */
export async function withPage(hash: string, use: (page: Page) => Promise<void>, file?: string): Promise<void> {
  const { page, faults } = await visit(browser, hash, file);
  try {
    await use(page);
  } finally {
    await page.close();
    assert.deepEqual(faults, []);
  }
}

/** Operates a control with the keyboard, which also works while the page scrolls. */
export async function press(page: Page, selector: string): Promise<void> {
  await page.focus(selector);
  await page.keyboard.press("Enter");
}

export const PHONE = { width: 390, height: 750 };
export const PROJECTOR = { width: 1280, height: 720 };

/** Whether the element is on the screen from its top to its bottom, and nothing lies over it. */
export function isInView(page: Page, selector: string): Promise<boolean> {
  return page.$eval(selector, (element) => {
    const { top, bottom, left, width } = element.getBoundingClientRect();
    const heights = [top + 2, (top + bottom) / 2, bottom - 2];
    return heights.every((y) => element.contains(document.elementFromPoint(left + width / 2, y)));
  });
}

export async function playToEnd(page: Page): Promise<void> {
  await page.evaluate(() => {
    for (let next; (next = document.querySelector<HTMLElement>("#next, #say.ask button"));) next.click();
  });
}

/** Chooses an algorithm that the menu has behind "More". */
export async function chooseRare(page: Page, menu: string, name: string): Promise<void> {
  assert.equal(await page.$(`${menu} [value="${name}"]`), null);
  await page.select(menu, "more");
  await page.keyboard.press("Escape");
  await page.select(menu, name);
}

/** Moves a slider stop by stop, until it shows these words. */
export async function slideTo(page: Page, key: string, words: string, arrow: "ArrowLeft" | "ArrowRight") {
  const slider = `input[name="${key}"]`;
  await page.focus(slider);
  for (let stops = 0; (await page.$eval(slider, (input) => input.ariaValueText)) !== words; stops++) {
    assert.ok(stops < 12, `${key} has no stop "${words}"`);
    await page.keyboard.press(arrow);
  }
}

export async function reload(page: Page): Promise<void> {
  await page.reload();
  await page.waitForSelector("body[data-ready]");
}

export async function replaceText(page: Page, selector: string, text: string): Promise<void> {
  await page.$eval(
    selector,
    (area, text) => {
      (area as HTMLTextAreaElement).value = text;
      area.dispatchEvent(new Event("input", { bubbles: true }));
    },
    text,
  );
}

export async function download(page: Page, kind: string, name: string): Promise<Buffer> {
  const path = join(folder, name);
  rmSync(path, { force: true });
  await press(page, `[data-download="${kind}"]`);
  // Firefox creates an empty file first. Both browsers then rename the complete file.
  for (let waitedMs = 0; !statSync(path, { throwIfNoEntry: false })?.size; waitedMs += 50) {
    assert.ok(waitedMs < patienceMs, `${name} was not downloaded`);
    await sleep(50);
  }
  return readFileSync(path);
}

export const pngSize = (png: Buffer) => [png.readUInt32BE(16), png.readUInt32BE(20)];

export async function violations(page: Page): Promise<string[]> {
  if (!(await page.evaluate("'axe' in window"))) await page.evaluate(`${axeSource};0`);
  return page.evaluate(async () => {
    const found = await (window as unknown as { axe: typeof axe }).axe.run({ resultTypes: ["violations"] });
    return found.violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
  });
}

/** Checks the current view on a phone in one theme, and on a laptop in the other. */
export async function assertAccessible(page: Page): Promise<void> {
  for (const width of [360, 1280]) {
    await page.setViewport({ width, height: 800 });
    await press(page, "#theme");
    assert.deepEqual(await violations(page), []);
    assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= width, `wider than ${width} px`);
  }
}

/** Declares the tests once for each browser. CCSIM_BROWSER=Chromium or Firefox selects one. */
export function inBrowsers(declare: () => void): void {
  for (const name of browserNames.filter((name) => name === (process.env.CCSIM_BROWSER ?? name))) {
    void describe(name, () => {
      before(async () => {
        folder = mkdtempSync(join(tmpdir(), "ccsim-page-"));
        browser = await launch(name, folder);
      });
      after(async () => {
        rmSync(folder, { recursive: true });
        await browser.close();
      });
      declare();
    });
  }
}

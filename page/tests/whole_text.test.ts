// No text is cut off, on a projector or on a phone, even in a wide font.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import { experimentAddress, scheduleAddress, setupOf } from "../ui/address";
import { experimentEnd, waitForText } from "./browser";
import { inBrowsers, PHONE, PROJECTOR, withPage } from "./student";

/** The words of the elements that are smaller than their content, or reach beyond their frame or the screen. */
function cutWords(page: Page, selector: string): Promise<string[]> {
  return page.$$eval(selector, (all) =>
    all.flatMap((element) => {
      if (!element.checkVisibility()) return [];
      const box = element.getBoundingClientRect();
      const frame = (element.closest("svg, .card") ?? document.documentElement).getBoundingClientRect();
      // Firefox gives the text of a chart a margin of some pixels.
      let isCut = box.left < frame.left - 4 || box.right > frame.right + 1 || box.bottom > frame.bottom + 1;
      let words = element.textContent;

      if (element instanceof HTMLSelectElement) {
        // A menu of its own size has room for its longest entry.
        const copy = element.parentElement?.appendChild(element.cloneNode(true) as HTMLElement);
        copy?.setAttribute("style", "position: absolute; width: auto; max-width: none");
        isCut ||= (copy?.offsetWidth ?? 0) > box.width + 1;
        words = element.name;
        copy?.remove();
      } else if (element instanceof HTMLElement) {
        isCut ||= element.scrollWidth > element.clientWidth + 1;
      }
      return isCut ? words : [];
    }),
  );
}

async function assertWhole(page: Page, selector: string): Promise<void> {
  await page.addStyleTag({ content: ':root { font-family: "DejaVu Sans" }' });
  for (const size of [PHONE, PROJECTOR]) {
    await page.setViewport(size);
    await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
    assert.ok(await page.$(selector));
    assert.deepEqual(await cutWords(page, selector), [], `${size.width} px`);
  }
}

async function choose(page: Page, side: string, algorithm: string): Promise<void> {
  const menu = `[aria-label='${side} algorithm']`;
  if (!(await page.$(`${menu} [value="${algorithm}"]`))) {
    await page.select(menu, "more");
    await page.keyboard.press("Escape");
  }
  await page.select(menu, algorithm);
}

async function keepsLanesWhole(page: Page, pairs: [string, string][]): Promise<void> {
  await page.keyboard.press(" ");
  for (const [left, right] of pairs) {
    await choose(page, "Left", left);
    await choose(page, "Right", right);
    await page.waitForSelector(".live[data-state=done]");
    await assertWhole(page, ".motto, .picker span, .lane output, .curve .name");
  }
}

inBrowsers(() => {
  void test("the lanes and curves of the hot row", () =>
    withPage("#live=hot_row", (page) =>
      keepsLanesWhole(page, [
        ["lock-rc", "wait-die"],
        ["mvto", "sqlserver-snapshot"],
      ]),
    ));
  void test("the lanes and curves of the bank", () =>
    withPage("#live=bank", (page) => keepsLanesWhole(page, [["lock-ru", "ssi"]])));

  const phantom = setupOf(readFileSync("configs/lessons/08_phantom.sql", "utf8"));
  void test("the verdict of a cure with a long title", () =>
    withPage(scheduleAddress({ ...phantom, algorithms: ["sqlserver"] }, "orders"), async (page) => {
      await waitForText(page, ".fixes", "No fix");
      await page.$eval(".fix:nth-child(2) b", (title) => title.append(", and more words that fill a further line"));
      await assertWhole(page, ".fix > *");
    }));

  const config = "workload = job_queue\nalgorithm = 2pl\nclients = 1, 2\ncpus = 1, unlimited\nreplications = 1\n";
  void test("the menus and the chart of an experiment", () =>
    withPage(experimentAddress(config) ?? "", async (page) => {
      await experimentEnd(page);
      await assertWhole(page, ".experiment-controls select, .experiment svg text");
    }));

  const endNames = `workload = hot_row
algorithm = 2pl
clients = 1, 2
cpus = 1, unlimited
replications = 1
[figure throughput]
x = system.terminals
y = throughput_tps
group = system.cpus
`;
  void test("the names of an experiment's curves", () =>
    withPage(experimentAddress(endNames, "throughput") ?? "", async (page) => {
      await experimentEnd(page);
      await assertWhole(page, ".experiment svg text");
    }));
});

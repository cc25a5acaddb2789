// The view "All orders" in the browsers.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import { scheduleAddress } from "../ui/address";
import { shown, waitForText } from "./browser";
import { assertAccessible, inBrowsers, MARKUP, press, withPage } from "./student";

const addressOf = (text: string, ...algorithms: string[]) =>
  scheduleAddress({ text, algorithms, options: [], index: 0 }, "orders");
const settled = (page: Page) => page.waitForSelector(".orders[data-cures=done][data-map=done]");
const countOf = (page: Page, selector: string) => page.$$eval(selector, (all) => all.length);
const focusedTile = (page: Page) =>
  page.$$eval(".bands button", (all) => all.findIndex((tile) => tile === document.activeElement));
/** The cards and menus that are smaller than their content. */
const clipped = (page: Page) =>
  page.$$eval(".fix, .foot select", (all) =>
    (all as HTMLElement[]).flatMap((element) => {
      const { offsetWidth, offsetHeight } = element;
      element.style.cssText = "flex:none; max-height:none";
      const grows = element.offsetWidth > offsetWidth || element.offsetHeight > offsetHeight;
      element.style.cssText = "";
      return grows ? element.textContent : [];
    }),
  );

inBrowsers(() => {
  test("the map opens on the doctors, and a click or Enter plays an order in the scheduler", () =>
    withPage("#orders", async (page) => {
      await page.setViewport({ width: 1280, height: 720 });
      await settled(page);
      assert.match(await shown(page, "h1"), /^18 of 20 orders break "/);
      assert.match(await shown(page, ".notes"), /^Why: \w+ acts on a result/);
      assert.deepEqual([await countOf(page, ".tiles .broken"), await countOf(page, ".tiles .retry")], [36, 18]);
      assert.ok(await page.evaluate(() => document.documentElement.scrollHeight <= innerHeight));
      assert.deepEqual(await clipped(page), []);
      await page.click(".band:nth-child(2) .tile.broken");
      await waitForText(page, "#sentence", "You broke");
      assert.equal(await page.$eval("select#levels", ({ value }) => value), "repeatable_read");
      await page.evaluate("history.back()");
      await settled(page);
      await press(page, ".band:nth-child(3) .retry");
      await waitForText(page, "#sentence", "The rule holds");
    }));

  test("the arrows reach every tile, and the same order is marked at each level", () =>
    withPage("#orders", async (page) => {
      await settled(page);
      await page.focus(".bands [tabindex='0']");
      await page.evaluate("window.seen = new Set(); addEventListener('focusin', (event) => seen.add(event.target))");
      for (let tile = 1; tile < 60; tile++) await page.keyboard.press("ArrowRight");
      assert.deepEqual([await page.evaluate("seen.size"), await focusedTile(page)], [59, 59]);
      for (const tile of [49, 39, 29, 19, 9, 9]) {
        await page.keyboard.press("ArrowUp");
        assert.equal(await focusedTile(page), tile);
      }
      assert.equal(await countOf(page, ".same:nth-child(10)"), 3);
    }));

  test("a cure shows its lines and its map, also after a visit to the scheduler", () =>
    withPage("#orders", async (page) => {
      await settled(page);
      assert.match(await shown(page, ".fix:nth-child(2)"), /FOR NO KEY UPDATE\s+[\d,]+\s+safe/);
      await press(page, ".fix:nth-child(2)");
      await waitForText(page, "h1", "are safe");
      assert.match(await shown(page, ".change ins"), /FOR NO KEY UPDATE/);
      await press(page, ".tiles .safe");
      await waitForText(page, ".scheduler .stage", "FOR NO KEY UPDATE");
      await page.evaluate("history.back()");
      await waitForText(page, ".change", "FOR NO KEY UPDATE");
      await page.select(".foot select", "mysql");
      await waitForText(page, ".bands", "READ UNCOMMITTED");
      await page.select("#chooser select", "opposite_transfers.sql");
      await waitForText(page, "h1", "deadlock");
      assert.match(await page.evaluate(() => location.hash), /^#orders=.*transfer/);
      await settled(page);
      await assertAccessible(page);
    }));

  test("many orders are grouped, a long search can be left, and a mistake stays text", () =>
    withPage(addressOf("r1(x) w1(x) r2(x) w2(x) r3(x) w3(x)", "none"), async (page) => {
      await settled(page);
      const counts = await page.$$eval(".group b", (all) =>
        all.map(({ textContent }) => +textContent.replace(",", "")),
      );
      assert.equal(
        counts.reduce((a, b) => a + b),
        1680,
      );
      const long = Array.from({ length: 12 }, (_, txn) => `r${txn + 1}(x) w${txn + 1}(x) w${txn + 1}(y)`).join(" ");
      await page.evaluate((hash) => (location.hash = hash), addressOf(long));
      await waitForText(page, "h1", "Searching");
      await page.evaluate((hash) => (location.hash = hash), addressOf(`a: SELECT 1;\na: SELECT * FROM "${MARKUP}";`));
      await settled(page);
      assert.match(await shown(page, ".problem"), /^Line 2: .*<\/script>/);
    }));
});

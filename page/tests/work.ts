// What the tests of a student's work share: the texts that the student types, and the ways through the page.
import assert from "node:assert/strict";
import type { Page } from "puppeteer-core";
import { waitForText } from "./browser";
import { press, replaceText } from "./student";

export const PASTED = `CREATE TABLE pasted (id INT PRIMARY KEY, n INT);
INSERT INTO pasted VALUES (1, 0);
Alice: BEGIN;
Alice: SELECT n FROM pasted WHERE id = 1 \\gset
Bob: BEGIN;
Bob: SELECT n FROM pasted WHERE id = 1 \\gset
Alice: UPDATE pasted SET n = :n + 1 WHERE id = 1;
Alice: COMMIT;
Bob: UPDATE pasted SET n = :n + 1 WHERE id = 1;
Bob: COMMIT;
`;

/** A config whose runs are short. */
export const briefly = (...lines: string[]) =>
  [...lines, "algorithm = 2pl, occ", "replications = 1", "warmup = 0", "duration = 1s\n"].join("\n");

export const TYPED = briefly("workload = hot_row", "clients = 8, 32", "cpus = 4, 16");

export const textOf = (page: Page) => page.$eval("textarea", ({ value }) => value);
export const entryOf = (page: Page, menu: string) =>
  page.$eval(menu, (element) => (element as HTMLSelectElement).selectedOptions[0]?.textContent);

/** Chooses the menu's entry that has these words. */
export async function choose(page: Page, menu: string, words: string): Promise<void> {
  const entries = await page.$$eval(`${menu} option`, (all) => all.map(({ text, value }) => ({ text, value })));
  const entry = entries.find(({ text }) => text === words);
  assert.ok(entry, `no entry "${words}" among ${entries.map(({ text }) => text).join(", ")}`);
  await page.select(menu, entry.value);
}

export async function openTab(page: Page, tab: string, view: string): Promise<void> {
  await press(page, `nav [href='#${tab}']`);
  await page.waitForSelector(view);
}

/** Presses the browser's Back button, and waits until the page has followed. */
export async function goBack(page: Page): Promise<void> {
  await page.evaluate("new Promise((resolve) => { addEventListener('popstate', () => resolve()); history.back(); })");
}

export async function pasteOwnSql(page: Page): Promise<void> {
  await choose(page, "#examples", "Your own SQL");
  await replaceText(page, "#editor", PASTED);
  await waitForText(page, "#tables", "pasted");
}

export async function assertOwnSql(page: Page, place: string): Promise<void> {
  await choose(page, "#examples", "Your own SQL");
  assert.equal(await textOf(page), PASTED, place);
}

/** What the list says about each lesson that has a mark. */
export const marksOf = (page: Page) =>
  page.$$eval("a.card:has(.progress)", (cards) =>
    cards.map((card) => `${card.hash} ${card.querySelector(".progress")?.textContent.trim() ?? ""}`),
  );

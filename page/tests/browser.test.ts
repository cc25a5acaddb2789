// Uses the built page as a student does, in Chromium and in Firefox. The native program is the oracle.
import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join, parse, resolve } from "node:path";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import { experimentEnd, pageFile, shown, visit, waitForText } from "./browser";
import { assertAccessible, browser, folder, inBrowsers, press, violations, withPage } from "./student";

const lessons = resolve("configs/lessons");

async function assertFinishes(page: Page): Promise<void> {
  assert.equal(await experimentEnd(page), "done", await shown(page, ".problem"));
}

async function finishesEveryLesson(page: Page): Promise<void> {
  const files = readdirSync(lessons).sort();
  assert.equal((await page.$$("a.card")).length, files.length);
  await assertAccessible(page);
  for (const file of files) {
    const text = readFileSync(join(lessons, file), "utf8");
    await press(page, `a[href="#lesson=${parse(file).name}"]`);
    await waitForText(page, "h1", text.slice(2, text.indexOf("\n")));
    const keys = Array.from(text.matchAll(/^. (choice|answer):/gm), (match) => match[1]);
    await press(page, `.prediction button:nth-of-type(${keys.indexOf("answer") + 1})`);
    if (file.endsWith(".ini")) await assertFinishes(page);
    else await press(page, "#compare");
    assert.match(await shown(page, ".feedback"), /was right/, file);
    assert.notEqual(await shown(page, ".explanation"), "", file);
    assert.equal(await shown(page, ".problem"), "", file);
  }
  await press(page, 'nav a[href="#licences"]');
  await waitForText(page, "main", "wasi-libc");
  await assertAccessible(page);
}

async function noticesPlantedFaults(): Promise<void> {
  const file = join(folder, "faulty.html");
  // Firefox reports no requests for local files, so the planted request has a data address.
  writeFileSync(
    file,
    '<body data-ready><img><script>fetch("data:,planted"); console.error("planted"); absent()</script>',
  );
  const { page, faults } = await visit(browser, "", file);
  assert.match((await violations(page)).join(), /image-alt/);
  await page.close();
  for (const fault of [/console: planted/, /exception: .*absent/, /request: data:,planted/])
    assert.match(faults.join("\n"), fault);
}

void test("the page is smaller than 1.5 MB", () => {
  assert.ok(statSync(pageFile).size < 1_500_000);
});

inBrowsers(() => {
  void test("the checks notice a request, an error and a missing label", noticesPlantedFaults);
  void test("every lesson runs to its explanation", () => withPage("#lessons", finishesEveryLesson));
});

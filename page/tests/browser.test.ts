// Uses the built page as a student does, in Chromium and in Firefox. The native program is the oracle.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { visit, waitForText } from "./browser";
import { assertAccessible, browser, folder, inBrowsers, violations, withPage } from "./student";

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

inBrowsers(() => {
  void test("the checks notice a request, an error and a missing label", noticesPlantedFaults);
  void test("the licences are listed", () =>
    withPage("#licences", async (page) => {
      await waitForText(page, "main", "wasi-libc");
      await assertAccessible(page);
    }));
});

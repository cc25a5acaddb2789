// A student clicks at random, reloads and steps back. The pasted SQL, the typed lists and the reached goals must stay.
// CCSIM_SEED chooses other clicks.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import type { Page } from "puppeteer-core";
import { shown } from "./browser";
import { inBrowsers, playToEnd, press, reload, replaceText, withPage } from "./student";
import { assertOwnSql, choose, entryOf, goBack, marksOf, openTab, pasteOwnSql, textOf, TYPED } from "./work";

const SEED = Number(process.env.CCSIM_SEED ?? 1);
const ROUNDS = process.env.CCSIM_LONG ? 12 : 4;
const STEPS_PER_ROUND = 30;
const LESSONS = ["01_last_seat", "04_deadlock"];
/** The first entry of the history. A step back from there would leave the page. */
const FIRST_ENTRY = "#licences";

/** "Begin again" is the one control that discards work. The others leave the page. */
const AVOIDED = "#begin-again, #copy-link, [data-download], [id^=download], [value=more]";

/** Operates one of the visible controls, and returns its words. `draw` is from 0 to 1. */
function operate(page: Page, selector: string, draw: number): Promise<string> {
  return page.evaluate(
    (selector, avoided, draw) => {
      const controls = [...document.querySelectorAll<HTMLElement>(selector)].filter(
        (each) =>
          !each.matches(`${avoided}, :disabled, [hidden]`) && (each.closest("select") ?? each).checkVisibility(),
      );
      const control = controls[Math.floor(draw * controls.length)];
      const menu = control?.closest("select");
      if (control instanceof HTMLOptionElement && menu && !menu.disabled) {
        control.selected = true;
        menu.dispatchEvent(new Event("change", { bubbles: true }));
      } else {
        control?.click();
      }
      // A link takes effect in a later task.
      return new Promise<string>((resolve) => setTimeout(() => resolve(control?.textContent ?? "nothing"), 10));
    },
    selector,
    AVOIDED,
    draw,
  );
}

/** Types into any text but the pasted one. */
async function typeBlank(page: Page): Promise<string> {
  if (!(await page.$("textarea"))) return "nothing";
  if ((await page.$("#examples")) && (await entryOf(page, "#examples")) === "Your own SQL") return "nothing";
  await replaceText(page, "textarea", `${await textOf(page)} `);
  return "a blank";
}

async function takeStep(page: Page, number: number): Promise<string> {
  const bytes = createHash("sha256").update(`${SEED} ${number}`).digest();
  const kind = bytes.readUInt16BE(0) % 20;
  const draw = bytes.readUInt16BE(2) / 2 ** 16;
  if (kind < 1) return reload(page).then(() => "reload");
  if (kind < 4) {
    if ((await page.evaluate(() => location.hash)) === FIRST_ENTRY) return "nothing";
    return goBack(page).then(() => "back");
  }
  if (kind < 6) return typeBlank(page);
  if (kind < 10) return operate(page, "nav a", draw);
  if (kind < 13) return operate(page, "#chooser :is(option, button), :is([name=workload], [name=axis]) option", draw);
  if (kind < 15) return operate(page, "main option", draw);
  return operate(page, "main :is(a, button, summary)", draw);
}

async function doWork(page: Page): Promise<void> {
  await openTab(page, "schedule", ".scheduler");
  await pasteOwnSql(page);
  await openTab(page, "experiment", ".experiment");
  await replaceText(page, "[name=config]", TYPED);

  for (const lesson of LESSONS) {
    await openTab(page, "lessons", ".lessons");
    await press(page, `[href='#lesson=${lesson}']`);
    await page.waitForSelector(".prediction");
    await press(page, ".prediction button");
    await playToEnd(page);
    assert.match(await shown(page, "#goal-status"), /Goal reached/);
  }
}

async function assertWorkStays(page: Page, steps: string): Promise<void> {
  await openTab(page, "lessons", ".lessons");
  const marks = await marksOf(page);
  for (const lesson of LESSONS) assert.ok(marks.includes(`#lesson=${lesson} Finished`), steps);

  // "Vary" may have set a list aside.
  await openTab(page, "experiment", ".experiment");
  await choose(page, "[name=workload]", "Config 1: hot_row");
  for (const list of [/= 8, 32\b/, /= 4, 16\b/]) assert.match(await textOf(page), list, steps);

  await openTab(page, "schedule", ".scheduler");
  await assertOwnSql(page, steps);
}

async function wanders(page: Page): Promise<void> {
  await doWork(page);
  for (let round = 0; round < ROUNDS; round++) {
    const steps = [];
    for (let step = 0; step < STEPS_PER_ROUND; step++) steps.push(await takeStep(page, round * STEPS_PER_ROUND + step));
    await assertWorkStays(page, `round ${round}: ${steps.join(" | ")}`);
  }
}

inBrowsers(() => {
  void test(`random clicks, reloads and steps back keep the work (seed ${SEED})`, () => withPage(FIRST_ENTRY, wanders));
});

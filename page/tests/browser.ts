// Drives the built page in the headless browsers on PATH. Shared by the browser tests and the benchmark.
import { existsSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import puppeteer, { type Browser, type Page } from "puppeteer-core";

const programs = {
  Chromium: ["chromium", "chromium-browser", "google-chrome"],
  Firefox: ["firefox-esr", "firefox"],
};
export type BrowserName = keyof typeof programs;
export const browserNames: BrowserName[] = ["Chromium", "Firefox"];

export const pageFile = resolve(process.env.CCSIM_PAGE ?? "page/ccsim.html");

/** The limit for every wait. Only a hang reaches it. */
export const patienceMs = 90_000;

function findProgram(name: BrowserName): string {
  const folders = (process.env.PATH ?? "").split(delimiter);
  const found = programs[name].flatMap((program) => folders.map((folder) => join(folder, program))).find(existsSync);
  if (found === undefined) throw new Error(`${name} is not on PATH. Install ${programs[name].join(" or ")}.`);
  return found;
}

export function launch(name: BrowserName, downloads: string): Promise<Browser> {
  const common = {
    executablePath: findProgram(name),
    timeout: patienceMs,
    defaultViewport: { width: 1280, height: 800 },
  };
  if (name === "Firefox") {
    return puppeteer.launch({
      ...common,
      browser: "firefox",
      extraPrefsFirefox: {
        // Puppeteer relaxes this rule for local files. Users' browsers enforce it.
        "security.fileuri.strict_origin_policy": true,
        "browser.download.folderList": 2,
        "browser.download.dir": downloads,
        "browser.download.alwaysOpenPanel": false,
      },
    });
  }
  return puppeteer.launch({
    ...common,
    downloadBehavior: { policy: "allow", downloadPath: downloads },
    args: [
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-sync",
      "--no-first-run",
      ...(process.getuid?.() === 0 ? ["--no-sandbox"] : []),
    ],
  });
}

export interface Visit {
  page: Page;
  /** Errors, and requests for anything but the page itself. */
  faults: string[];
}

export async function visit(browser: Browser, hash: string, file = pageFile): Promise<Visit> {
  const address = pathToFileURL(file).href;
  const page = await browser.newPage();
  const faults: string[] = [];
  page.setDefaultTimeout(patienceMs);
  page.on("pageerror", (error) => faults.push(`exception: ${String(error)}`));
  page.on("console", (message) => {
    if (message.type() === "error") faults.push(`console: ${message.text()}`);
  });
  page.on("request", (request) => {
    const url = request.url();
    // The workers, the downloads, the icon, the source of the PNG and Firefox's font for bullets come from memory.
    if (url.split("#")[0] !== address && !/^(blob:|data:,$|data:image\/svg|data:font\/)/.test(url))
      faults.push(`request: ${url}`);
  });
  await page.goto(address + hash);
  await page.waitForSelector("body[data-ready]");
  return { page, faults };
}

/** The visible text of an element, or "" if it is absent or hidden. */
export function shown(page: Page, selector: string): Promise<string> {
  return page.evaluate((selector) => {
    const element = document.querySelector<HTMLElement>(selector);
    return element?.checkVisibility() ? element.innerText : "";
  }, selector);
}

export async function waitForText(page: Page, selector: string, text: string): Promise<void> {
  await page.waitForFunction(
    (selector, text) => document.querySelector<HTMLElement>(selector)?.innerText.includes(text),
    { polling: 50 },
    selector,
    text,
  );
}

/** Waits until the experiment ends, and returns how it ended. */
export async function experimentEnd(page: Page): Promise<string | null> {
  await page.waitForFunction(() => document.querySelector(".experiment:not([data-state=running])"), { polling: 50 });
  return page.$eval(".experiment", (element) => element.getAttribute("data-state"));
}

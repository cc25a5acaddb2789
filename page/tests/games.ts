// games.ts - plays a text in the page's scheduler, and SQL in the native program.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { SqlPlay } from "../runtime/sql";
import { Game } from "../schedule/game";
import { ccsim, simulator } from "./module";

export const gameOf = (text: string, algorithm?: string, ...options: string[]) =>
  new Game(simulator, { text, algorithms: algorithm ? [algorithm] : [], options, index: 0 });

export async function nativePlays(texts: string[], algorithm: string, options: string[]): Promise<SqlPlay[]> {
  const folder = mkdtempSync(join(tmpdir(), "ccsim-"));
  const files = texts.map((text, index) => {
    writeFileSync(join(folder, `${index}.sql`), text);
    return join(folder, `${index}.sql`);
  });
  const settings = options.map((option) => `--set=${option}`);
  const { status, stdout, stderr } = await ccsim(["play", ...files, "--json", "-a", algorithm, ...settings], "");
  rmSync(folder, { recursive: true });
  assert.equal(status, 0, stderr);
  return stdout
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line, (key, value: unknown) => (key === "file" ? undefined : value)) as SqlPlay);
}

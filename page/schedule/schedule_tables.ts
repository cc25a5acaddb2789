// schedule_tables.ts - the database: each row with its versions, their readers and its locks, and the invariants.
import { el, type Child } from "../ui/dom";
import { icon } from "../ui/icon";
import type { Lock, Scene, Script, Table, Version } from "./scene";
import { colourOf } from "./schedule_sessions";

const ROWS_SHOWN = 40;
const LOCKS_SHOWN = 24;

/** One line for the locks that differ only in their place. */
function lockLines(locks: Lock[], script: Script, namesPlace: boolean): HTMLElement[] {
  const groups = new Map<string, Lock[]>();
  for (const lock of locks.slice(0, LOCKS_SHOWN)) {
    const key = [lock.waits, lock.session, lock.mode].join();
    groups.set(key, [...(groups.get(key) ?? []), lock]);
  }
  const lines = [...groups.values()].flatMap(([lock, ...others]) => {
    if (!lock) return [];
    const { session, mode, waits } = lock;
    const places = namesPlace ? ` on ${[lock, ...others].map(({ on }) => on).join(", ")}` : "";
    const words = `${script.sessions[session]?.name ?? ""} ${waits ? "waits for" : "holds"} ${mode}${places}`;
    return el("p", { class: "lock", style: colourOf(session) }, icon(waits ? "wait" : "lock"), words);
  });
  if (locks.length > LOCKS_SHOWN)
    lines.push(el("p", { class: "lock" }, `and ${locks.length - LOCKS_SHOWN} more locks`));
  return lines;
}

/** A later version shows only the cells that it changes. */
function versionLine(versions: Version[], version: Version, columns: string[], script: Script): HTMLElement {
  const { cells, writer, state, seenBy } = version;
  const index = versions.indexOf(version);
  const isOld = state === "committed" && versions.slice(index + 1).some((later) => later.state === "committed");
  const tag = isOld ? "old" : state !== "committed" ? state : versions.length > 1 ? "current" : "";
  const eyes = seenBy.map((session) => {
    const words = `${script.sessions[session]?.name ?? ""} saw this`;
    return el("span", { style: colourOf(session), role: "img", "aria-label": words, title: words }, icon("eye"));
  });
  const before = versions[index - 1]?.cells;
  const isChanged = (column: number) => cells?.[column] !== before?.[column];
  const isRepeated = columns.every((_, column) => !isChanged(column));
  const content = cells
    ? columns.map((_, column) =>
        isChanged(column) || isRepeated
          ? el("td", { dir: "auto", class: before ? "changed" : false }, el("span", {}, cells[column] ?? ""))
          : el("td"),
      )
    : [el("td", { colspan: columns.length, class: "changed" }, el("span", {}, "deleted"))];
  const author =
    writer !== undefined && el("span", { class: "offscreen" }, ` by ${script.sessions[writer]?.name ?? ""}`);
  return el(
    "tr",
    { class: isOld ? "old" : state === "committed" ? "current" : "draft", style: colourOf(writer) },
    ...content,
    el("td", { class: "tag" }, ...eyes, tag, author),
  );
}

function tableOf({ name, columns, rows, omitted }: Table, script: Script, isBroken: boolean): HTMLElement {
  const isUsed = ({ versions, locks }: Table["rows"][0]) =>
    locks.length > 0 || versions.some(({ writer }) => writer !== undefined);
  const shown = rows.filter((row, index) => index < ROWS_SHOWN / 4 || isUsed(row)).slice(0, ROWS_SHOWN);
  const wide = (...children: Child[]) => el("tr", {}, el("td", { colspan: columns.length + 1 }, ...children));
  const bodies = shown.map(({ versions, locks }) => {
    const holder = locks.find(({ waits }) => !waits);
    const isGuilty = isBroken && versions.some(({ writer, state }) => writer !== undefined && state === "committed");
    return el(
      "tbody",
      { class: isGuilty ? "guilty" : holder ? "locked" : false, style: colourOf(holder?.session) },
      ...versions.map((version) => versionLine(versions, version, columns, script)),
      locks.length > 0 && wide(...lockLines(locks, script, false)),
    );
  });
  const more = omitted + rows.length - shown.length;
  const heads = columns.map((column) => el("th", { scope: "col" }, column));
  return el(
    "table",
    {},
    name !== "" && el("caption", {}, name),
    el("thead", {}, el("tr", {}, ...heads, el("th", { scope: "col" }, el("span", { class: "offscreen" }, "version")))),
    ...bodies,
    (more > 0 || rows.length === 0) && el("tbody", { class: "empty" }, wide(more > 0 ? `${more} more` : "no rows")),
  );
}

export function database(script: Script, { tables, locks, bookkeeping, invariants, broken }: Scene): HTMLElement {
  const rules = invariants.map((name) =>
    broken.includes(name)
      ? el("p", { class: "rule broken" }, icon("no"), `Broken: ${name}`)
      : el("p", { class: "rule" }, icon("yes"), `Holds: ${name}`),
  );
  return el(
    "div",
    { class: "database" },
    el(
      "div",
      { id: "tables", role: "group", "aria-label": "Tables", tabindex: 0 },
      ...tables.map((table) => tableOf(table, script, broken.length > 0)),
      ...lockLines(locks, script, true),
      bookkeeping.length > 0 && el("pre", {}, bookkeeping.join("\n")),
    ),
    ...rules,
  );
}

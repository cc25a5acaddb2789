// schedule_tables.ts - the rows with their versions and locks, and the lock table.
import { el, type Child } from "../ui/dom";
import { icon } from "../ui/icon";
import { figure } from "./picture";
import { nameOf, type Lock, type Scene, type Script, type Table, type Version } from "./scene";
import { colourOf } from "./schedule_sessions";

const ROWS_SHOWN = 40;

/** "1 → 0 → -1". A value that is not committed has a dashed frame. */
function history(versions: Version[], column: number): Child[] {
  const valueOf = (version?: Version) => version && (version.cells?.[column] ?? "deleted");
  const changes = versions.filter((version, i) => valueOf(version) !== valueOf(versions[i - 1]));

  return changes.flatMap((version, i) => {
    const { state, writer } = version;
    const isOld = changes.slice(i + 1).some((later) => later.state === "committed");
    let kind = "";
    if (state !== "committed") kind = "draft";
    else if (isOld) kind = "old";
    else if (i > 0) kind = "changed";
    return [i > 0 && " → ", el("bdi", { class: kind, style: colourOf(writer), title: state }, valueOf(version))];
  });
}

function tableOf({ name, columns, rows, omitted, isGuilty }: Table, script: Script): HTMLElement {
  const isUsed = ({ versions, locks }: Table["rows"][0]) =>
    locks.length > 0 || versions.some(({ writer }) => writer !== undefined);
  const shown = rows.filter((row, index) => index < ROWS_SHOWN / 4 || isUsed(row)).slice(0, ROWS_SHOWN);

  const sign = ({ session, mode, waits }: Lock) => {
    const title = `${nameOf(script, session)} ${waits ? "waits for" : "holds"} the ${mode} lock`;
    return el("span", { class: "name", style: colourOf(session), role: "img", title }, icon(waits ? "wait" : "lock"));
  };
  const lines = shown.map(({ versions, locks }) =>
    el(
      "tr",
      {},
      ...columns.map((_, column) => el("td", {}, ...history(versions, column))),
      el("td", {}, ...locks.map(sign)),
    ),
  );

  const more = omitted + rows.length - shown.length;
  if (more > 0 || rows.length === 0)
    lines.push(el("tr", {}, el("td", { colspan: columns.length + 1 }, more > 0 ? `${more} more` : "no rows")));

  const heads = [...columns, el("span", { class: "offscreen" }, "locks")].map((column) =>
    el("th", { scope: "col" }, column),
  );
  return el(
    "table",
    {},
    name !== "" && el("caption", {}, name),
    el("thead", {}, el("tr", {}, ...heads)),
    el("tbody", { class: isGuilty && "guilty" }, ...lines),
  );
}

export function database(script: Script, { tables, bookkeeping, invariants, broken }: Scene): HTMLElement {
  return el(
    "figure",
    { id: "tables", "aria-label": "Tables", tabindex: 0 },
    ...tables.map((table) => tableOf(table, script)),
    bookkeeping.length > 0 && el("pre", {}, bookkeeping.join("\n")),
    broken.length === 0 && invariants.length > 0 && el("figcaption", {}, `Rule: ${invariants.join("; ")}`),
  );
}

/** The holders stand left of the bar, and the queue begins at it. */
export function lockTable(script: Script, { locks }: Scene): HTMLElement {
  const rows = script.tree ?? [...new Set(locks.map(({ on }) => on))].map((name) => ({ name, depth: 0 }));
  const pill = ({ session, mode, waits, isFresh }: Lock) => {
    let kind = "pill";
    if (waits) kind += " waits";
    if (isFresh) kind += " now";
    return el("span", { class: kind, style: colourOf(session) }, `${nameOf(script, session)} `, el("b", {}, mode));
  };

  const lines = rows.map(({ name, depth }) => {
    const own = locks.filter(({ on }) => on === name);
    const holders = own.filter(({ waits }) => !waits).sort((a, b) => a.session - b.session);
    const waiters = own.filter(({ waits }) => waits);
    const indent = Math.max(0, depth - 1) * 0.7;
    const head = el("th", { scope: "row", style: `padding-left:${indent}em` }, depth > 0 && "└\u00a0", name);
    return el("tr", {}, head, el("td", {}, ...holders.map(pill)), el("td", {}, ...waiters.map(pill)));
  });

  const heads = ["granted", "waiting, in order"].map((words) => el("th", { scope: "col" }, words));
  const isDense = rows.length > 4 || !script.sheet;
  return figure(
    "locks",
    "Lock table",
    el(
      "table",
      { class: isDense && "dense" },
      el("thead", {}, el("tr", {}, el("td"), ...heads)),
      el("tbody", {}, ...lines),
    ),
  );
}

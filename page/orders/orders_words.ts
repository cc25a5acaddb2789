// orders_words.ts - the outcomes of orders, and the short phrases of the view. It uses no DOM.
import type { Cure, Finding, Kind, Search, Tile } from "../runtime/orders";

export type Outcome = Kind | "safe";

/** The words for one order and for several. An order with several kinds is drawn as the first of them in this list. */
export const OUTCOMES: Record<Outcome, readonly [one: string, many: string]> = {
  bug: ["shows a bug of the simulator", "show a bug of the simulator"],
  broken: ["breaks the rule", "break the rule"],
  unserializable: ["is not serializable", "are not serializable"],
  deadlock: ["deadlocks", "deadlock"],
  hang: ["waits forever", "wait forever"],
  error: ["fails with an error", "fail with an error"],
  retry: ["safe: one is rolled back", "safe: one is rolled back"],
  safe: ["safe", "safe"],
};
export const WORST_FIRST = Object.keys(OUTCOMES) as Outcome[];

export function outcomeWords(outcome: Outcome, orders: number): string {
  const [one, many] = OUTCOMES[outcome];
  return orders === 1 ? one : many;
}

export function outcomeOf({ kinds }: { kinds: readonly Outcome[] }): Outcome {
  return WORST_FIRST.find((outcome) => kinds.includes(outcome)) ?? "safe";
}

export const isSafe = (outcome: Outcome) => outcome === "safe" || outcome === "retry";
/** The program's name has no capital, even at the start of a sentence. */
export function capital(words: string): string {
  if (words.startsWith("ccsim")) return words;
  return words.charAt(0).toUpperCase() + words.slice(1);
}

/** A search stops counting at 2^63, and JavaScript is exact only below 2^53. */
export function count(orders: number): string {
  if (orders < 1e9) return orders.toLocaleString("en");
  const [digits = "", power = ""] = orders.toExponential(1).split("e+");
  return `${orders >= 2 ** 63 ? "over " : ""}${digits}·10^${power}`;
}

/** The tiles with the same outcome as one, the worst first. Each keeps the first of its orders. */
export function groupsOf(tiles: readonly Tile[]): Tile[] {
  return WORST_FIRST.flatMap((outcome) => {
    const members = tiles.filter((tile) => outcomeOf(tile) === outcome);
    return members.slice(0, 1).map((first) => ({ ...first, orders: total(members) }));
  });
}

export function total(tiles: readonly Tile[]): number {
  return tiles.reduce((sum, { orders }) => sum + orders, 0);
}

/** The unsafe findings, the worst first. A broken rule also stands for "no serial order gives the result". */
export function faultsOf({ findings }: Search): Finding[] {
  const isBroken = findings.some(({ kind }) => kind === "broken");
  let outcomes = WORST_FIRST.filter((outcome) => !isSafe(outcome));
  if (isBroken) outcomes = outcomes.filter((outcome) => outcome !== "unserializable");
  return outcomes.flatMap((outcome) => findings.filter(({ kind }) => kind === outcome));
}

/** The headline as its stressed beginning and its rest. */
export function headline(search: Search): [string, string] {
  const [fault] = faultsOf(search);
  const orders = `${count(search.orders)} order${search.orders === 1 ? "" : "s"}`;
  const end = search.complete ? "." : "; not complete.";
  if (fault) {
    const [, start = "", rest = ""] = /^(.*? orders?)(.*)$/s.exec(fault.sentence) ?? [];
    return [capital(start.replace(/\d+/g, (digits) => count(+digits))), rest + end];
  }

  if (!search.complete) return ["Nothing found", ` in ${orders}${end}`];
  if (search.warnings.length > 0) return ["Safe as written", ", but not if a session runs twice at once."];
  if (search.queues?.length) return ["Safe", ", but a session can queue behind DDL that has no lock timeout."];
  if (search.calls > 0) return ["Safe for 2 sessions", `, and in ${count(search.calls)} random calls.`];
  if (!search.all_orders) return ["All orders", " are safe."];
  return search.orders === 1 ? ["The only order", " is safe."] : [`All ${orders}`, " are safe."];
}

/** The verdict of one level as its stressed beginning and its rest: "18", " of 20 break the rule". */
export function tally(search: Search, tiles: readonly Tile[]): [string, string] {
  const all = count(search.orders);
  const end = search.complete ? "" : "; not complete";
  const kinds = new Set(faultsOf(search).map(({ kind }) => kind));
  const [first, ...others] = [...kinds]
    .map((kind) => ({ kind, orders: total(tiles.filter((tile) => tile.kinds.includes(kind))) }))
    .filter(({ orders }) => orders > 0);

  if (first) {
    let rest = ` of ${all} ${outcomeWords(first.kind, first.orders)}`;
    for (const { kind, orders } of others) rest += `, ${count(orders)} ${outcomeWords(kind, orders)}`;
    return [count(first.orders), rest + end];
  }

  if (kinds.size > 0) return ["not safe", end];
  if (!search.complete) return ["nothing", ` found in ${all}${end}`];
  return ["all", search.all_orders ? ` ${all} are safe` : " are safe"];
}

/** What a cure achieves, in a few words. */
export function effectOf({ safe, unsafe, outcome, speed, retries }: Cure): string {
  if (unsafe) return "not safe";
  if (!safe) return outcome;
  if (!speed || "missing" in speed) return retries > 0 ? `safe; ${count(retries)} orders need a retry` : "safe";
  const percent = Math.round(100 * speed.retry_share);
  if (speed.retry_share === 0) return "safe; no retries";
  return `safe; ${percent < 1 ? "under 1" : percent}% of tries are rolled back`;
}

/** The first word of a SQL statement, or a whole step of a schedule. */
export function verbOf(statement: string): string {
  return /^[a-z]{2,}\b/i.exec(statement)?.[0].toUpperCase() ?? statement;
}

// scene_deadlock.ts - the moment of a deadlock, its victim, and the rule that chose it. The play decides the victim.
import { lastMark, listed, nameOf, type Deadlock, type Mark, type Scene, type Script, type Wait } from "./scene";

/** By the option `victim`. */
const VICTIMS: Record<string, string> = {
  youngest: "the youngest transaction of the cycle",
  oldest: "the oldest transaction of the cycle",
  requester: "the transaction whose wait started the search for a cycle",
  fewest_locks: "the transaction with the fewest locks",
  fewest_writes: "the transaction that has written the fewest rows",
  least_work: "the transaction that has visited the fewest rows",
  least_remaining: "the transaction with the least work left",
  random: "chosen at random",
};
const FIXED_RULES: [RegExp, string][] = [
  [
    /^(mysql|mariadb|innodb)/,
    "InnoDB aborts the transaction with the fewest changes and locks. In a tie, the order of the waits decides.",
  ],
  [/^sqlserver/, "At equal priority, SQL Server aborts the transaction that has written least."],
  [/^oracle/, "Its periodic search found the cycle first. Only its statement fails, so it keeps its locks."],
  [/^tidb/, "Its request closed the cycle."],
];

export const isSameEdge = (a: Wait, b: Wait) => a.session === b.session && a.blocker === b.blocker;

/** The scene before the victim is chosen. */
export function frozenAt(scene: Scene, { at, cycle, waits }: Deadlock): Scene {
  const marks = scene.marks.slice(0, at);
  for (const { session, turn } of cycle)
    if (lastMark({ marks }, session)?.kind !== "waits") marks.push({ session, turn, kind: "waits", brief: "waits" });

  const outside = waits.filter((wait) => !cycle.some((edge) => isSameEdge(edge, wait)));
  return {
    ...scene,
    marks,
    waits: [...cycle, ...outside],
    conflicts: [],
    undoneConflicts: [],
    abortedReads: [],
    broken: [],
  };
}

export function victimOf({ marks }: Scene, { at, cycle }: Deadlock): Mark | undefined {
  return marks
    .slice(at)
    .find(({ kind, session }) => kind === "failed" && cycle.some((wait) => wait.session === session));
}

export function victimReason(script: Script, scene: Scene, deadlock: Deadlock, algorithm: string): string {
  const victim = victimOf(scene, deadlock);
  if (!victim) return "The cycle ends without an abort.";

  if (algorithm.startsWith("postgres")) {
    const others = deadlock.cycle.flatMap(({ session }) => (session === victim.session ? [] : nameOf(script, session)));
    const isCloser = frozenAt(scene, deadlock).marks.at(-1)?.session === victim.session;
    const lead = "A waiter looks for a cycle only once.";
    if (isCloser) return `${lead} When ${listed(others)} looked, there was none yet.`;
    return `${lead} The first that finds one is aborted.`;
  }

  const rule = VICTIMS[scene.victimRule ?? ""];
  if (rule) return `The victim is ${rule}.`;

  // The server itself resolves a deadlock on metadata locks.
  const isOnRows = !deadlock.cycle.some(({ on }) => /^(table|name) (?!=)/.test(on));
  const fixed = isOnRows ? FIXED_RULES.find(([names]) => names.test(algorithm))?.[1] : undefined;
  return fixed ?? "One victim is enough to break the cycle.";
}

/** The subject of "... can go on". It names the cycle's sessions if there are other sessions too. */
export function stuckSessions(script: Script, { cycle }: Deadlock): string {
  if (cycle.length === script.sessions.length) return cycle.length > 2 ? "None" : "Neither";

  const sessions = cycle.map(({ session }) => session).sort((a, b) => a - b);
  const names = sessions.map((session) => nameOf(script, session));
  if (names.length === 2) return `Neither ${names.join(" nor ")}`;
  return `None of ${listed(names)}`;
}

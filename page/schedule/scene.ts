// scene.ts - what the view draws after some clicks. scene_sql.ts and scene_notation.ts build it from a play.
import type { Mistake } from "../runtime/simulator";
import type { Index } from "../runtime/sql";

/** What one click sends. A minor line, such as BEGIN, goes with the statement that counts. */
export type Turn = {
  text: string;
  isMinor: boolean;
  /** A condition, in words. */
  isProse?: boolean;
  /** The number of conditions around the line. */
  depth?: number;
  /** The step in a column of its transaction: "r(x)". */
  short?: string;
}[];

/** An entry of the timeline. A turn that waits has one for the wait and one for its end. */
export interface Mark {
  session: number;
  turn: number;
  kind: "reads" | "done" | "waits" | "failed" | "skipped";
  /** "sees 1" */
  brief: string;
  sentence?: string;
  /** The server's code of an error. */
  code?: string;
  ends?: "commit" | "rollback" | "abort";
  /** The statement has committed by itself, because no transaction was open. */
  autocommit?: "read" | "write";
}

export interface Lock {
  session: number;
  /** "S" or "shared" */
  mode: string;
  on: string;
  waits: boolean;
  /** The latest click has caused it. */
  isFresh?: boolean;
}

export interface Version {
  /** null: the version deletes the row. */
  cells: string[] | null;
  /** A session, or undefined for the initial row. */
  writer: number | undefined;
  state: "committed" | "not committed" | "private";
  seenBy: number[];
}

export interface Table {
  name: string;
  columns: string[];
  rows: { versions: Version[]; locks: Lock[] }[];
  omitted: number;
  /** A broken invariant reads it. */
  isGuilty?: boolean;
}

/** Two marks. The transaction `first` must precede the transaction `second`. */
export interface Arrow {
  from: number;
  to: number;
  first: number;
  second: number;
  row?: string;
  /** For the precedence graph: the mark with which the conflict arose, and its reason. */
  since?: number;
  sentence?: string;
}

/** An edge of the wait-for graph. */
export interface Wait {
  session: number;
  turn: number;
  blocker: number;
  on: string;
  /** The session waits behind the blocker's request, not for a lock that the blocker holds. */
  isQueued: boolean;
}

export interface Deadlock {
  /** The number of marks before it was found. */
  at: number;
  /** Each session waits for the next. */
  cycle: Wait[];
  /** All waits at that moment, also outside the cycle. */
  waits: Wait[];
}

export interface Scene {
  marks: Mark[];
  /** The first mark that the latest click has caused. */
  fresh: number;
  /** What the latest click has caused. */
  sentences: string[];
  tables: Table[];
  /** The lock table, in queue order. Without lock steps, it has only what is contested and is no row of `tables`. */
  locks: Lock[];
  index: Index | null;
  /** What else the algorithm keeps: "x: R-TS=1, W-TS=2". */
  bookkeeping: string[];
  invariants: string[];
  broken: string[];
  conflicts: Arrow[];
  /** The conflicts of the transactions that the latest click has rolled back. */
  undoneConflicts: Arrow[];
  /** For the precedence graph: each leads from a write that was rolled back to a read of that write. */
  abortedReads: Arrow[];
  waits: Wait[];
  deadlocks: Deadlock[];
  /** The option `victim`. */
  victimRule: string | null;
  /** The run is serializable if the remaining turns follow as written. Only for the short notation. */
  endsWell?: boolean;
  /** As an option's value: "read_committed". */
  level: string;
  /** These describe the committed transactions. In the short notation, they are known only at the end. */
  serializable: boolean | null;
  verdict: string;
  notes: string[];
  final: string;
  /** The short notation as SQL. */
  sql?: string;
}

/** A text that has been read under one algorithm. */
export interface Script {
  sessions: { name: string; turns: Turn[]; hasAddedCommit?: boolean }[];
  /** The session of each turn, in the order of the text. */
  written: number[];
  /** The isolation levels of the transactions, as values of the option. null stands for the default level. */
  levels: (string | null)[];
  /** A schedule without values, or with lock steps, is one table of steps beside this picture. */
  sheet?: "graph" | "locks";
  /** The rows of the lock table, each below its parent. */
  tree?: { name: string; depth: number }[];
  /** The comment `-- broken:` of each invariant that has one. */
  verdicts?: Map<string, string>;
  /** `order` has the session of each click. */
  play(order: number[]): Scene | Mistake[];
}

export function count<T>(items: readonly T[], test: (item: T) => boolean): number {
  return items.filter(test).length;
}

/** The locks on each resource that has a waiter. */
export function contested(locks: Lock[]): Lock[] {
  const wanted = new Set(locks.flatMap(({ on, waits }) => (waits ? on : [])));
  return locks.filter(({ on }) => wanted.has(on));
}

export const nameOf = ({ sessions }: Script, session: number | undefined) => sessions[session ?? -1]?.name ?? "";

/** "A, B, and C" */
export const listed = (items: string[]) => new Intl.ListFormat("en").format(items);

export function sentTurns(order: readonly number[], session: number): number {
  return count(order, (each) => each === session);
}

/** The turns that `order` has not sent, in the order of the text. */
export function remainder({ written }: Pick<Script, "written">, order: readonly number[]): number[] {
  const rest = [...written];
  for (const session of order) rest.splice(rest.indexOf(session), 1);
  return rest;
}

export function lastMark({ marks }: Pick<Scene, "marks">, session: number): Mark | undefined {
  return marks.filter((mark) => mark.session === session).at(-1);
}

/** The abort that has ended the session's last transaction. Later statements that commit by themselves do not hide it. */
export function finalAbort({ marks }: Pick<Scene, "marks">, session: number): Mark | undefined {
  const ending = marks.findLast((mark) => mark.session === session && mark.ends && !mark.autocommit);
  return ending?.ends === "abort" ? ending : undefined;
}

/** For each write that the session has committed by itself after an abort, that abort. */
export function abortsBeforeStrays({ marks }: Pick<Scene, "marks">, session: number): Mark[] {
  return marks.flatMap((mark, index) => {
    if (mark.session !== session || mark.autocommit !== "write") return [];
    return finalAbort({ marks: marks.slice(0, index) }, session) ?? [];
  });
}

export function canRun(script: Script, scene: Pick<Scene, "marks">, order: number[], session: number): boolean {
  return remainder(script, order).includes(session) && lastMark(scene, session)?.kind !== "waits";
}

/** Whether the transaction of this mark has been rolled back. */
export function isUndone({ marks }: Pick<Scene, "marks">, index: number): boolean {
  const ending = marks.slice(index).find(({ session, ends }) => session === marks[index]?.session && ends)?.ends;
  return ending === "abort" || ending === "rollback";
}

/** The latest conflict of each pair of transactions that are not rolled back. */
export function latestConflicts(scene: Pick<Scene, "marks" | "conflicts">): Arrow[] {
  const live = scene.conflicts.filter(({ from, to }) => !isUndone(scene, from) && !isUndone(scene, to));
  const laterMark = ({ from, to }: Arrow) => Math.max(from, to);
  const earlierMark = ({ from, to }: Arrow) => Math.min(from, to);
  live.sort((a, b) => laterMark(a) - laterMark(b) || earlierMark(a) - earlierMark(b));

  const latestByPair = new Map(live.map((arrow) => [`${arrow.first} ${arrow.second}`, arrow]));
  return [...latestByPair.values()];
}

/** A shortest cycle, or no arrows. */
export function findCycle(arrows: Arrow[]): Arrow[] {
  const paths = arrows.map((arrow) => ({ start: arrow.first, end: arrow.second, arrows: [arrow] }));
  const seen = new Set<string>();

  // A breadth-first search: the loop also visits the paths that it appends.
  for (const path of paths) {
    if (path.start === path.end) return path.arrows;
    for (const arrow of arrows.filter(({ first }) => first === path.end)) {
      const key = `${path.start} ${arrow.second}`;
      if (!seen.has(key)) paths.push({ start: path.start, end: arrow.second, arrows: [...path.arrows, arrow] });
      seen.add(key);
    }
  }
  return [];
}

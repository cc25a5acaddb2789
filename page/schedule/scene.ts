// scene.ts - what the view draws after some clicks. scene_sql.ts and scene_notation.ts build it from a play.
import type { Mistake } from "../runtime/simulator";

/** What one click sends. A minor line, such as BEGIN, goes with the statement that counts. */
export type Turn = { text: string; isMinor: boolean }[];

/** An entry of the timeline. A turn that waits has one for the wait and one for its end. */
export interface Mark {
  session: number;
  turn: number;
  kind: "reads" | "done" | "waits" | "failed" | "skipped";
  /** "sees 1" */
  brief: string;
  sentence?: string;
  ends?: "commit" | "rollback" | "abort";
}

export interface Lock {
  session: number;
  /** "a shared lock" */
  mode: string;
  on: string;
  waits: boolean;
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
}

/** Two marks. The transaction `first` must precede the transaction `second`. */
export interface Arrow {
  from: number;
  to: number;
  first: number;
  second: number;
}

export interface Scene {
  marks: Mark[];
  /** The first mark that the latest click has caused. */
  fresh: number;
  /** What the latest click has caused. */
  sentences: string[];
  tables: Table[];
  /** The locks that belong to no row of `tables`. */
  locks: Lock[];
  /** What else the algorithm keeps: "x: R-TS=1, W-TS=2". */
  bookkeeping: string[];
  invariants: string[];
  broken: string[];
  conflicts: Arrow[];
  /** The marks of each deadlock. Each waits for the next. */
  deadlocks: number[][];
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
  sessions: { name: string; turns: Turn[] }[];
  /** The session of each turn, in the order of the text. */
  written: number[];
  /** With `isWritten`, `order` is the start of `written`, and is played exactly as `ccsim play` plays the text. */
  play(order: number[], isWritten: boolean): Scene | Mistake[];
}

export function count<T>(items: readonly T[], test: (item: T) => boolean): number {
  return items.filter(test).length;
}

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
  live.sort((a, b) => Math.max(a.from, a.to) - Math.max(b.from, b.to) || a.from + a.to - b.from - b.to);
  return [...new Map(live.map((arrow) => [`${arrow.first} ${arrow.second}`, arrow])).values()];
}

/** A shortest cycle, or no arrows. */
export function findCycle(arrows: Arrow[]): Arrow[] {
  const paths = arrows.map((arrow) => ({ start: arrow.first, end: arrow.second, arrows: [arrow] }));
  const seen = new Set<string>();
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

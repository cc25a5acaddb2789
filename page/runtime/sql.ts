// sql.ts - the types of page_sql's answer. A step is a statement that was sent: an index into `play.steps`.
import type { Mistake } from "./simulator";

export type Verb = "select" | "update" | "delete" | "insert" | "commit" | "rollback" | "client" | "other";

export interface SqlStatement {
  text: string;
  verb: Verb;
  line: number;
  column: number;
  /** It ends a turn. A click sends one turn. */
  last: boolean;
}

export interface SqlStep {
  session: string;
  outcome: "not run" | "ok" | "error" | "waits" | "skipped";
  code: string | null;
  message: string | null;
  why: string | null;
  count: number | null;
  columns: string[] | null;
  rows: unknown[][] | null;
}

export interface SqlEvent {
  kind: "done" | "waits" | "resumed" | "put off" | "deadlock" | "timer" | "killed" | "broken" | "pauses";
  step: number | null;
  sentence: string;
}

/** The output of `ccsim play --json`. */
export interface SqlPlay {
  /** "READ COMMITTED" */
  level: string;
  steps: SqlStep[];
  events: SqlEvent[];
  final: Record<string, unknown[][]>;
  broken: string[];
  note: string | null;
  anomalies: string[];
  serializable: boolean | null;
}

export interface SqlLock {
  session: number;
  /** "a shared lock" */
  mode: string;
  /** "the gap before id = 5 in orders" */
  on: string;
  waits: boolean;
}

export interface SqlWait {
  step: number;
  session: number;
  blocker: number;
  on: string;
  isQueued: boolean;
}

/** An index with a locked gap. A key has a value for each column. */
export interface Index {
  table: string;
  columns: string[];
  /** The number of entries. */
  size: number;
  /** Each is on the entry number `place`, or on the gap before it. `before` is the key of the previous entry. */
  locks: {
    session: number;
    place: number;
    gap: boolean;
    waits: boolean;
    entry: string[];
    before: string[];
    inserts: string[] | null;
  }[];
}

export interface SqlVersion {
  /** null: the version deletes the row. */
  cells: string[] | null;
  /** The step that wrote it, or null for the set-up. */
  writer: number | null;
  committed: boolean;
  readers: (number | null)[];
}

export interface SqlGame {
  play: SqlPlay;
  sessions: { name: string; statements: SqlStatement[] }[];
  invariants: { name: string; query: string; line: number }[];
  index: Index | null;
  /** The option `victim`. */
  victimRule: string | null;
  /** For each step. `first` is the first row of its result. An ignored step follows the end of its transaction. */
  details: { verb: Verb; first: string[]; ignored: boolean; rollsBack: boolean; staysOpen: boolean }[];
  tables: { name: string; columns: string[]; rows: { versions: SqlVersion[]; locks: SqlLock[] }[]; omitted: number }[];
  /** The writes that were rolled back, or overwritten before their commit. `before` is the committed row. */
  undone: { table: string; writer: number; cells: string[] | null; before: string[] | null }[];
  /** The locks that belong to no row of `tables`. */
  locks: SqlLock[];
  /** Steps, and their transactions. With `range`, a search has missed a new row, which may not match its condition. */
  conflicts: { from: number; to: number; first: number; second: number; range: boolean }[];
  /** The sessions of the cycle that the certifier has found. Each must precede the next. */
  cycle: number[];
  /** `waits` is the whole wait-for graph at the moment of the deadlock. */
  deadlocks: { cycle: SqlWait[]; waits: SqlWait[] }[];
  /** The wait-for graph after the last click. */
  waits: SqlWait[];
  /** The levels at which statements have used tables: "SERIALIZABLE". */
  levels: string[];
  /** "yes", or "no: write skew (T1, T2)" */
  verdict: string;
}

export type SqlAnswer = SqlGame | { mistake: Mistake };

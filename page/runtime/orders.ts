// orders.ts - the answers of page_orders and page_cures. They extend `ccsim explore --fix --json`.

/** The kinds of findings. All but `retry` are unsafe. */
export type Kind = "bug" | "deadlock" | "hang" | "broken" | "unserializable" | "error" | "retry";

export interface Finding {
  kind: Kind;
  /** 0: no order of whole statements has it. */
  orders: number;
  sentence: string;
  /** A file that repeats it. */
  example: string;
}

export interface Turn {
  /** Of the session in the text, from 0. */
  number: number;
  session: string;
  statement: string;
}

/** An order. If a level has too many, it stands for all orders with the same kinds. */
export interface Tile {
  kinds: Kind[];
  orders: number;
  turns: Turn[];
  /** The order's own file. */
  example: string;
  /** The turns cannot describe the order: it belongs to a schedule, or to SQL with transaction types or random values. */
  needsExample: boolean;
}

export interface Search {
  algorithm: string;
  /** "READ COMMITTED", or null if the algorithm takes no level. */
  level: string | null;
  sentence: string;
  safe: boolean;
  complete: boolean;
  /** Whether the counts cover all orders. */
  all_orders: boolean;
  orders: number;
  /** The calls of the random load. Only transaction types have one. */
  calls: number;
  findings: Finding[];
  /** The faults that need a second copy of a session. */
  warnings: Finding[];
  /** The queues behind waiting DDL. */
  queues?: { advice: string }[];
  bounds: string | null;
  note: string | null;
}

/** A mistake in the options has only `error`. */
export interface Refusal {
  error: string;
  algorithm?: string;
  level?: string | null;
  line?: number;
  column?: number;
}

export type Level = (Search | Refusal) & {
  /** The name of the level: "READ COMMITTED". Null if no other levels are compared. */
  title: string | null;
  tiles: Tile[];
  /** The default level, or the one that the options name. */
  main: boolean;
  /** The text chooses its levels itself. */
  sets_level: boolean;
  /** The reason for the first finding of each kind. Only the main level of SQL has it. */
  why: Partial<Record<Kind, string>> | null;
  /** The budget of plays has ended the search. */
  stopped: boolean;
};

export interface Orders {
  sql: boolean;
  /** The weakest comes first. */
  levels: Level[];
}

export type Speed =
  { throughput: number; retry_share: number; failure_share: number; clients: number } | { missing: string };

export interface Cure {
  title: string;
  /** If the search is not complete, a cure can be neither safe nor unsafe. */
  safe: boolean;
  unsafe: boolean;
  outcome: string;
  /** What else the application must do or know. It may be empty. */
  advice: string;
  retries: number;
  /** The new value of the option `level`. */
  level: string | null;
  /** The algorithm that takes the place of a name such as postgres-rr, which includes its level. */
  algorithm: string | null;
  change: { line: number; added: boolean; text: string }[];
  source: string;
  speed?: Speed;
}

export interface Cures extends Search {
  cures: Cure[];
  /** Of the unchanged text. */
  speed?: Speed;
  costs?: string;
}

/** The number of plays after which a search stops. */
export const WALKS = 30_000;

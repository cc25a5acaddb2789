// live.ts - the two kinds of run behind the animation (page_live.c). Workers compute them.
import type { Call } from "./instance";

export type Kind = "rates" | "trace";
export type LiveAnswer = Rates | Trace | { problem: string };

/** `sets` are written as for --set. They leave one point of the config. */
export function liveCall(entry: Kind, config: string, sets: readonly string[]): Call {
  return { entry, values: [config, sets.join("\n")] };
}

/** The metrics that `ccsim run` reports for the run. A rollback by the application is no abort. */
export interface Rates {
  seconds: number;
  throughput: number;
  /** Of the throughput's confidence interval. */
  halfWidth: number;
  commits: number;
  aborts: number;
  abortRate: number;
  /** The attempts that were aborted to end a deadlock. */
  victims: number;
  /** The mean number of blocked transactions. */
  blocked: number;
  /** The shares of the CPUs that are busy, and that work for an attempt that commits. 0 with unlimited CPUs. */
  cpuBusy: number;
  cpuUseful: number;
  /** The workload's audit has failed. */
  isBroken: boolean;
}

/** How one throughput stands against another. See `struct finding_gap` in sim/experiments/analysis/finding.h. */
export interface Gap {
  beats: boolean;
  mayBeat: boolean;
  fall: "none" | "decline" | "collapse" | "unclear";
}

export interface Trace {
  /** The values of the column `what` of trace.csv. */
  states: string[];
  /** Seven numbers for each span, in the order of trace.csv. `spansOf` reads them. */
  numbers: number[];
}

export interface Span {
  client: number;
  state: string;
  /** In milliseconds from the start of the trace. */
  from: number;
  to: number;
  /** The key of the row that the attempt waits for, or has turned to last. -1 if there is none. */
  row: number;
  /** The key of the attempt's first row. -1 if `row` is. */
  firstRow: number;
  /** The span is the abort of a deadlock's victim. */
  isVictim: boolean;
}

export function* spansOf({ states, numbers }: Trace): Generator<Span> {
  const at = (index: number) => numbers[index] ?? 0;
  for (let i = 0; i < numbers.length; i += 7) {
    const state = states[at(i + 1)] ?? "";
    yield {
      client: at(i),
      state,
      from: at(i + 2) / 1e6,
      to: at(i + 3) / 1e6,
      row: at(i + 4),
      firstRow: at(i + 5),
      isVictim: at(i + 6) > 0,
    };
  }
}

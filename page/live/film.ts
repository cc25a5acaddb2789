// film.ts - turns the spans of a trace into attempts. All times are simulated milliseconds.
import { type Span, spansOf, type Trace } from "../runtime/live";

export interface Attempt {
  client: number;
  start: number;
  /** Infinity if the trace ends first. */
  end: number;
  /** A stage draws a rollback by the application as failed too. */
  outcome: "open" | "committed" | "failed";
  /** In order of time. The mark that ends the attempt is the last. */
  spans: Span[];
}

export interface Film {
  /** In order of their starts. */
  attempts: Attempt[];
  /** In order of their ends. */
  commits: Attempt[];
  /** The aborted attempts. As in the abort rate, a rollback by the application is not among them. */
  failures: Attempt[];
  /** The pauses between a failed attempt and the next. */
  delays: Span[];
  /** Less than the scene asks for if the run has too many spans. */
  length: number;
}

export function filmOf(trace: Trace): Film {
  const film: Film = { attempts: [], commits: [], failures: [], delays: [], length: 0 };
  const open = new Map<number, Attempt>();
  const hasFailed = new Set<number>();

  for (const span of spansOf(trace)) {
    const { client, state } = span;
    film.length = Math.max(film.length, span.to);
    if (state === "think" || state === "delay") {
      if (state === "delay" || hasFailed.has(client)) film.delays.push(span);
      continue;
    }

    let attempt = open.get(client);
    if (!attempt) {
      attempt = { client, start: span.from, end: Infinity, outcome: "open", spans: [] };
      open.set(client, attempt);
      film.attempts.push(attempt);
    }
    attempt.spans.push(span);

    if (state === "commit" || state === "abort" || state === "rollback") {
      attempt.end = span.to;
      open.delete(client);
      if (state === "commit") {
        attempt.outcome = "committed";
        film.commits.push(attempt);
        hasFailed.delete(client);
      } else {
        attempt.outcome = "failed";
        if (state === "abort") film.failures.push(attempt);
        hasFailed.add(client);
      }
    }
  }

  film.attempts.sort((a, b) => a.start - b.start);
  return film;
}

/** The pauses after failures, or none if they take less than a fifth of the clients' time. A waiting room for
 * short pauses would distract from the wasted work. */
export function longPausesOf({ delays, length }: Film, clients: number): Span[] {
  const paused = delays.reduce((sum, { from, to }) => sum + to - from, 0);
  return paused < 0.2 * clients * length ? [] : delays;
}

/** A frame shows the state just before its time, so the frame of a deadlock still shows the victim. */
export const covers = (from: number, to: number, time: number) => from < time && time <= to;
export const spanAt = ({ spans }: Attempt, time: number) => spans.find(({ from, to }) => covers(from, to, time));
export const isWork = ({ state }: Span) => state === "run" || state === "queue" || state === "client";

/** Gives each interval the lowest place that is free at its start. The intervals are in order of their starts. */
export function placesOf(intervals: readonly { from: number; to: number }[]): number[] {
  const freeFrom: number[] = [];
  return intervals.map(({ from, to }) => {
    const free = freeFrom.findIndex((time) => time <= from);
    const place = free < 0 ? freeFrom.length : free;
    freeFrom[place] = to;
    return place;
  });
}

/** A transfer holds the account `holds` from `from`, and asks for `wants` at `asks`. */
export interface Link {
  attempt: Attempt;
  holds: number;
  wants: number;
  from: number;
  asks: number;
}

export interface Deadlock {
  time: number;
  victim: Attempt;
  /** Each transfer waits for the next, and the last for the first. */
  cycle: Link[];
}

/** `wants` is -1 if the trace does not show the second account. Undefined if the transfer never gets its first. */
export function linkOf(attempt: Attempt): Link | undefined {
  const [cut] = attempt.spans;
  // The trace may begin after the first account.
  if (cut?.from === 0 && cut.row !== cut.firstRow)
    return { attempt, holds: cut.firstRow, wants: cut.row, from: 0, asks: 0 };

  const first = attempt.spans.find((span) => isWork(span) && span.row >= 0);
  if (!first) return undefined;
  const second = attempt.spans.find(({ row, from }) => row >= 0 && row !== first.row && from >= first.to);
  return { attempt, holds: first.row, wants: second?.row ?? -1, from: first.from, asks: second?.from ?? attempt.end };
}

/** Finds the cycle behind each victim of the bank. It follows the accounts: the transfer that closes a cycle may never
 * wait, because the victim is aborted in the same instant. */
export function deadlocksOf({ attempts, failures }: Film): Deadlock[] {
  return failures.flatMap((victim) => {
    const mark = victim.spans.at(-1);
    if (!mark?.isVictim) return [];

    const time = victim.end;
    const alive = attempts.filter(({ start, end }) => covers(start, end, time));
    const stuck = alive.flatMap((attempt) => linkOf(attempt) ?? []).filter(({ asks }) => asks <= time);

    const path: Link[] = [];
    const holderOf = (account: number) => stuck.find(({ holds }) => holds === account);
    for (let link = holderOf(mark.row); link; link = holderOf(link.wants)) {
      if (path.includes(link)) return [{ time, victim, cycle: path.slice(path.indexOf(link)) }];
      path.push(link);
    }
    return [];
  });
}

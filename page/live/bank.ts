// bank.ts - the stage of the bank. The accounts form a ring, and a transfer is a line from its first account to its
// second. A deadlock is then a closed figure.
import { type Attempt, covers, type Deadlock, type Film, isWork, type Link, linkOf, spanAt } from "./film";
import { countWithVerb } from "./finding";
import { clamp, ease, mix, type Pen, type Point } from "./pen";
import type { Stage } from "./piles";
import { BANK } from "./scenes";

/** How long before a deadlock its transfers stand out, in simulated milliseconds. */
export const SPOTLIGHT = 7;

const between = (a: Point, b: Point, share: number): Point => [mix(a[0], b[0], share), mix(a[1], b[1], share)];

/** `outside` is the distance from the ring. */
function accountAt(pen: Pen, key: number, outside = 0): Point {
  const angle = (2 * Math.PI * key) / BANK.accounts;
  const [x, y] = [(pen.pileX - pen.size * 0.5) / 2, (pen.top + pen.bottom) / 2];
  const margin = pen.size * 0.8;
  const radiusX = x - margin * 1.4 + outside;
  const radiusY = y - pen.top - margin + outside;
  return [x + radiusX * Math.sin(angle), y - radiusY * Math.cos(angle)];
}

/** A dashed arrow that ends `gap` before its goal. */
function drawRequest(pen: Pen, from: Point, to: Point, width: number, gap: number, stroke: string): void {
  const length = Math.hypot(to[0] - from[0], to[1] - from[1]);
  if (length <= gap) return;

  const tip = between(from, to, 1 - gap / length);
  const angle = Math.atan2(to[1] - from[1], to[0] - from[0]);
  pen.line(from, tip, width, stroke, true);
  for (const wing of [angle - 0.45, angle + 0.45]) {
    const size = 4 + width * 2.4;
    pen.line(tip, [tip[0] - size * Math.cos(wing), tip[1] - size * Math.sin(wing)], width, stroke);
  }
}

/** The place of each account of a cycle. Neighbours would hide each other, so the later one moves inwards. */
function cyclePlaces(pen: Pen, cycle: Link[], radius: number): Map<number, Point> {
  const places = new Map<number, Point>();
  const isCovered = (at: Point) => [...places.values()].some(([x, y]) => Math.hypot(x - at[0], y - at[1]) < radius * 4);

  for (const { holds } of cycle) {
    let at = accountAt(pen, holds);
    for (let inside = radius; inside < radius * 8; inside += radius) {
      if (!isCovered(at)) break;
      at = accountAt(pen, holds, -inside);
    }
    places.set(holds, at);
  }
  return places;
}

/** Describes a deadlock before its detection. */
function formingWords(cycle: Link[], holders: Link[], waiters: Link[]): string {
  if (waiters.length === cycle.length) return "A deadlock, not yet detected";
  if (waiters.length === 0) return `Watch account ${holders[0]?.holds}`;

  const latest = waiters.reduce((a, b) => (a.asks > b.asks ? a : b));
  return `One holds ${latest.holds} and waits for ${latest.wants}`;
}

function drawDeadlock(pen: Pen, { time: closes, cycle, victim }: Deadlock, time: number): void {
  const { colour, size } = pen;
  const isClosed = time >= closes;
  const radius = size * 0.78;
  const holders = cycle.filter(({ from }) => from < time);
  const waiters = holders.filter(({ asks }) => asks <= time);
  const places = cyclePlaces(pen, cycle, radius);
  const placeOf = (key: number) => places.get(key) ?? accountAt(pen, key);

  for (const { holds, wants, asks } of waiters) {
    const [from, to] = [placeOf(holds), placeOf(wants)];
    // The two arrows of a cycle of two run side by side.
    const shift = cycle.length === 2 ? (radius * 0.5) / Math.hypot(to[0] - from[0], to[1] - from[1]) : 0;
    const aside = ([x, y]: Point): Point => [x + (to[1] - from[1]) * shift, y - (to[0] - from[0]) * shift];
    const grown = isClosed || pen.calm ? 1 : ease((time - asks) / 0.4);
    drawRequest(pen, aside(from), aside(between(from, to, grown)), size / 6, radius + 3, colour.ink);
  }

  for (const { holds, attempt } of holders) {
    const isVictim = isClosed && attempt === victim;
    pen.dot(placeOf(holds), radius + 2.5, colour.ink);
    if (isVictim) pen.loser(placeOf(holds), radius);
    else {
      pen.dot(placeOf(holds), radius, colour["own-text"]);
      pen.text(String(holds), placeOf(holds), colour.card, "center", 700, 0.85);
    }
  }

  const at: Point = [0, pen.labelY - 1];
  const right = pen.pileX - pen.size * 0.5;
  if (!isClosed) pen.text(formingWords(cycle, holders, waiters), at, colour.ink, "left", 700);
  else if (pen.small) pen.tag(`Deadlock of ${cycle.length}: one is aborted`, at, 0, right);
  else pen.tag(`Deadlock! ${cycle.length} wait in a cycle; one is aborted`, at, 0, right);
}

const isWaiting = (attempt: Attempt, time: number) => spanAt(attempt, time)?.state === "wait";

/** Draws a transfer that holds its first account. */
function drawTransfer(pen: Pen, { attempt, holds, wants }: Link, time: number, radius: number): void {
  const { colour } = pen;
  const from = accountAt(pen, holds);
  const to = accountAt(pen, wants);
  const waits = isWaiting(attempt, time);

  const secondAccess = attempt.spans.find((span) => isWork(span) && span.row === wants && span.from < time);
  if (secondAccess) {
    pen.line(from, to, radius * 0.3, colour.own);
    pen.dot(to, radius, colour.own);

    const progress = clamp((time - secondAccess.from) / (attempt.end - secondAccess.from));
    const at = between(from, to, progress);
    if (waits) pen.hollow(at, radius * 1.2, colour.own);
    else pen.dot(at, radius * 1.2, colour.own);
  } else if (waits && wants >= 0) {
    drawRequest(pen, from, to, radius * 0.3, radius + 2, colour.soft);
  }
  pen.dot(from, radius, colour.own);
}

/** "3 work, 1 waits" */
function activityWords(film: Film, alive: Attempt[], time: number): string {
  const waiting = alive.filter((attempt) => isWaiting(attempt, time)).length;
  const pausing = film.delays.filter(({ from, to }) => covers(from, to, time)).length;

  const words = [countWithVerb(alive.length - waiting, "work"), countWithVerb(waiting, "wait")];
  if (pausing > 0) words.push(countWithVerb(pausing, "pause"));
  return words.join(", ");
}

export function bankStage(film: Film, deadlocks: readonly Deadlock[]): Stage {
  const links = new Map(film.attempts.map((attempt) => [attempt, linkOf(attempt)]));

  return (pen, time) => {
    const { colour, size, small } = pen;
    const deadlock = deadlocks.find(
      ({ time: closes, cycle }) => covers(closes - SPOTLIGHT, closes, time) && cycle.some(({ from }) => from < time),
    );
    const alive = film.attempts.filter(({ start, end }) => covers(start, end, time));
    const radius = size * 0.27;
    for (let key = 1; key <= BANK.accounts; key++) pen.dot(accountAt(pen, key), radius * 0.62, colour.line);

    // The transfers fade while a deadlock is drawn over them.
    if (deadlock) pen.context.globalAlpha = time < deadlock.time ? 0.3 : 0.18;
    const queueLengths = new Map<number, number>();
    for (const attempt of alive) {
      const link = links.get(attempt);
      if (link && time > link.from) {
        drawTransfer(pen, link, time, radius);
        continue;
      }

      // The attempt queues for its first account, outside the ring.
      const span = spanAt(attempt, time);
      const key = span && span.row >= 0 ? span.row : link?.holds;
      if (key === undefined) continue;
      const ahead = queueLengths.get(key) ?? 0;
      queueLengths.set(key, ahead + 1);
      const distance = radius * (2.1 + 1.2 * Math.log2(1 + ahead));
      pen.hollow(accountAt(pen, key, distance), radius * 0.8, colour.own);
    }
    pen.context.globalAlpha = 1;

    if (deadlock) drawDeadlock(pen, deadlock, time);
    else pen.text(activityWords(film, alive, time), [4, pen.labelY], colour.ink, "left", 700);

    pen.legend(
      [(at) => pen.dot(at, radius * 1.2, colour.own), small ? "in use" : "account in use"],
      [([x, y], r) => pen.line([x - r, y], [x + r, y], 2, colour.own), "transfer"],
      [([x, y], r) => drawRequest(pen, [x - r * 1.6, y], [x + r, y], 1.5, 0, colour.soft), "waits for"],
    );

    return (attempt: Attempt) => {
      const link = links.get(attempt);
      const key = attempt.outcome === "committed" ? link?.wants : link?.holds;
      return accountAt(pen, key ?? attempt.spans.at(-1)?.row ?? 0);
    };
  };
}

// track.ts - what the hot row and the job queue share: a waiting room, gates, and runners in grooves.
import { type Attempt, covers, type Film, isWork } from "./film";
import { countWithVerb } from "./finding";
import { clamp, ease, mix, type Pen, type Point } from "./pen";

export const GROOVES = 8;

/** Where an algorithm stops its transactions: before their work, after it, or both. */
export interface Gates {
  before: boolean;
  after: boolean;
}

/** When an attempt passes the gate before the work. Its end if it never does. */
export type Entry = (attempt: Attempt) => number;

/** An attempt that fails with fewer than `accesses` accesses has not reached the end of its work. */
export function gatesOf(films: readonly Film[], entryOf: Entry, accesses = 0): Gates {
  const attempts = films.flatMap((film) => film.attempts).filter(({ start }) => start > 0);
  const isStopped = (attempt: Attempt) => {
    const entry = entryOf(attempt);
    const failsAtEntry = attempt.outcome === "failed" && entry === attempt.end;
    return failsAtEntry || attempt.spans.some(({ state, to }) => state === "wait" && to <= entry);
  };
  const isChecked = (attempt: Attempt) =>
    attempt.outcome === "failed" &&
    entryOf(attempt) < attempt.end &&
    attempt.spans.filter(({ state }) => state === "run").length >= accesses;
  return { before: attempts.some(isStopped), after: attempts.some(isChecked) };
}

export function mottoOf({ before, after }: Gates): string {
  if (before) return after ? "wait, work, maybe fail" : "wait first, then work";
  return after ? "work first, then check" : "no waits";
}

export const firstWork: Entry = (attempt) => attempt.spans.find(isWork)?.from ?? attempt.end;

export interface Runner {
  /** The start of its tail, and its position. */
  fromX: number;
  at: Point;
  radius: number;
  state: "works" | "waits" | "lost";
}

/** `doing` is the state of the runner's current span. */
export function runnerState(isLost: boolean, doing: string | undefined): Runner["state"] {
  if (isLost) return "lost";
  return doing === "wait" ? "waits" : "works";
}

function roomRows(clients: number): number {
  if (clients <= 32) return 8;
  return clients <= 64 ? 12 : 16;
}

/** The layout of one frame. */
export class Track {
  readonly pitch: number;
  /** The grooves lie between these two. */
  readonly left: number;
  readonly right: number;
  private readonly gateWidth: number;
  private readonly roomWidth: number;

  constructor(
    private readonly pen: Pen,
    private readonly gates: Gates,
    hasRoom: boolean,
  ) {
    this.pitch = (pen.bottom - pen.top) / GROOVES;
    this.gateWidth = Math.max(pen.size, this.pitch * 0.72);
    this.roomWidth = hasRoom || gates.before ? this.pitch * 4 : 0;

    this.left = this.roomWidth;
    if (gates.before) this.left += this.gateWidth + 8;
    else if (hasRoom) this.left += 6;

    this.right = pen.pileX - pen.size * 0.8;
    if (gates.after) this.right -= this.gateWidth + 4;
  }

  grooveY(groove: number): number {
    return this.pen.top + this.pitch * (groove + 0.5);
  }

  /** Where an attempt leaves that has not passed the first gate. */
  get door(): Point {
    return [this.roomWidth, this.grooveY(GROOVES - 1)];
  }

  /** Where an attempt leaves that has worked. It passes the second gate, if it has reached it. */
  exit([x, y]: Point): Point {
    const isAtGate = this.gates.after && x > this.right - this.pitch;
    return isAtGate ? [this.pen.pileX - this.pen.size * 0.4, y] : [x, y];
  }

  /** `flash` falls from 1 to 0 after a commit. */
  drawGates(before: string, after: string, flash: number): void {
    const { pen, gateWidth } = this;
    const { context, colour, top, bottom } = pen;
    const draw = (x: number, glyph: "lock" | "yes", words: string) => {
      pen.faint(pen.calm ? 0 : flash * 0.45, () =>
        pen.box(x - 4, top - 3, gateWidth + 8, bottom - top + 6, 10, colour.own),
      );
      pen.box(x, top + 1, gateWidth, bottom - top - 2, 7, colour.ink);
      pen.glyph(glyph, [x + gateWidth / 2, this.grooveY(0)], gateWidth * 0.76, colour.card);

      const room = bottom - top - this.pitch * 1.3;
      const scale = Math.min(0.92, room / pen.textWidth(words, 700));
      context.save();
      context.translate(x + gateWidth / 2, top + this.pitch + room / 2);
      context.rotate(-Math.PI / 2);
      pen.text(words, [0, 1], colour.card, "center", 700, scale);
      context.restore();
    };

    if (this.gates.before) draw(this.roomWidth + 3, "lock", before);
    if (this.gates.after) draw(this.right + 4, "yes", after);
  }

  /** The blocked attempts stand in order of arrival. Clients that pause after a failure stand behind them.
   * `waiters` are in order of `from`. `step` is the time that the queue needs to move up.
   * Returns the x at which the label of the grooves can begin. */
  drawRoom(
    waiters: readonly { from: number; to: number }[],
    pauses: readonly { from: number; to: number }[],
    clients: number,
    time: number,
    step: number,
  ): number {
    const { pen, roomWidth } = this;
    if (!roomWidth) return this.left + 4;

    // The queue winds down one column and up the next.
    const rows = roomRows(clients);
    const cell = (pen.bottom - pen.top) / rows;
    const last = rows * Math.floor(roomWidth / cell + 0.01) - 1;
    const placeOf = (index: number): Point => {
      const column = Math.floor(index / rows);
      const inColumn = index % rows;
      const row = column % 2 === 0 ? inColumn : rows - 1 - inColumn;
      return [roomWidth - cell * (column + 0.5), pen.top + cell * (0.5 + row)];
    };

    let ahead = 0;
    let blocked = 0;
    for (const { from, to } of waiters) {
      if (from >= time) break;
      if (to < time) {
        // The gap of a waiter that has left closes gradually, so `ahead` can be a fraction.
        const gapSize = clamp((to - from) / step);
        const closed = ease((time - to) / step);
        ahead += (1 - closed) * gapSize;
        continue;
      }

      const index = Math.min(ahead, last);
      const [x0, y0] = placeOf(Math.floor(index));
      const [x1, y1] = placeOf(Math.ceil(index));
      const radius = cell * 0.3 * ease((time - from) / step + 0.3);
      pen.dot([mix(x0, x1, index % 1), mix(y0, y1, index % 1)], radius, pen.colour.own);
      blocked++;
      ahead++;
    }

    const pausing = pauses.filter(({ from, to }) => covers(from, to, time)).length;
    for (let index = 0; index < pausing; index++)
      pen.hollow(placeOf(Math.min(last, blocked + index)), cell * 0.3, pen.colour.delay);

    const hasOnlyPauses = waiters.length === 0 && pauses.length > 0;
    const words = pausing > blocked || hasOnlyPauses ? countWithVerb(pausing, "pause") : countWithVerb(blocked, "wait");
    const endX = Math.max(roomWidth - 4, pen.textWidth(words, 700));
    pen.text(words, [endX, pen.labelY], pen.colour.ink, "right", 700);
    return Math.max(this.left + 4, endX + pen.size * 0.7);
  }

  /** A runner's tail is the work that it has done. */
  drawRunners(runners: readonly Runner[], tailAlpha: number): void {
    const { pen } = this;
    const { context, colour } = pen;
    const lost = runners.filter(({ state }) => state === "lost");
    const lostFirst = [...lost, ...runners.filter(({ state }) => state !== "lost")];

    for (const { fromX, at, radius, state } of lostFirst) {
      context.globalAlpha = tailAlpha * (state === "lost" ? 0.4 : 0.55);
      context.fillStyle = state === "lost" ? colour.aborted : colour.own;
      context.beginPath();
      context.moveTo(fromX, at[1]);
      context.lineTo(at[0], at[1] - radius * 0.9);
      context.lineTo(at[0], at[1] + radius * 0.9);
      context.fill();
    }
    context.globalAlpha = 1;

    for (const { at, radius, state } of lostFirst) {
      if (state === "lost") pen.loser(at, radius);
      else if (state === "waits") pen.hollow(at, radius * 1.08, colour.own);
      else pen.dot(at, radius * 1.08, colour.own);
    }
  }

  /** Gives the eye one runner to follow in a crowd. */
  drawFavourite([x, y]: Point, words: string): void {
    const { pen, pitch } = this;
    const radius = pitch * 0.3;
    const distance = radius + pen.size * 1.3;
    // The tag stays on the grooves, because labels stand above them and on the gates.
    const isNearTop = y - distance - pen.size * 0.7 < pen.top;
    const tagY = isNearTop ? y + distance : y - distance;

    pen.line([x, y], [x, tagY], 3, pen.colour.ink);
    pen.dot([x, y], radius * 1.3, pen.colour.ink);
    pen.dot([x, y], radius * 0.98, pen.colour.own);
    pen.tag(words, [x, tagY], this.left, this.right);
  }
}

/** 1 at a commit, and 0 when `fade` has passed. */
export function flashOf({ commits }: Film, time: number, fade: number): number {
  const lastCommit = commits.findLast(({ end }) => end < time);
  if (!lastCommit) return 0;
  return 1 - clamp((time - lastCommit.end) / fade);
}

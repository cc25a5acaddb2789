// hot_row.ts - the stage of the hot row. Each groove is a CPU, and a runner's distance is the work that it has done.
//
// The simulator has one queue for all CPUs. The stage gives each attempt the first free place in the grooves.
import { type Attempt, covers, type Film, longPausesOf, placesOf, spanAt } from "./film";
import { clamp, mix, type Pen, type Point } from "./pen";
import type { Stage } from "./piles";
import { HOT_ROW } from "./scenes";
import { firstWork, flashOf, type Gates, GROOVES, runnerState, Track } from "./track";

/** Half by accesses and half by CPU time, because accesses alone would line a crowd up in columns. */
function progressOf({ spans }: Attempt, time: number): number {
  const bursts = spans.filter(({ state }) => state === "run");
  const work = bursts.reduce((sum, { from, to }) => sum + to - from, 0);

  let done = 0;
  for (const { from, to } of bursts) {
    const weight = 1 / bursts.length + (to - from) / work;
    done += clamp((time - from) / (to - from)) * weight;
  }
  return (done / 2) * clamp(bursts.length / HOT_ROW.accesses);
}

function drawCpu(pen: Pen, [x, y]: Point, size: number, isUsed: boolean, isBusy: boolean): void {
  const stroke = isUsed ? pen.colour.ink : pen.colour.line;
  const width = pen.small ? 1 : 1.6;
  for (const pin of [-size / 4, size / 4]) {
    pen.line([x - size * 0.75, y + pin], [x + size * 0.75, y + pin], width, stroke);
    pen.line([x + pin, y - size * 0.75], [x + pin, y + size * 0.75], width, stroke);
  }
  pen.box(x - size / 2, y - size / 2, size, size, 2, isBusy ? pen.colour.ink : pen.colour.groove);
  pen.context.stroke();
}

function crowdLabel(runners: number, isBrief: boolean): string {
  if (runners === 1) return "1 works";
  if (isBrief || runners === 0) return `${runners} work`;
  return runners <= GROOVES ? `${runners} work, each on its own CPU` : `${runners} work and share ${GROOVES} CPUs`;
}

/** `used` is the number of places that the film needs. `running` has the places of the runners that are on a CPU. */
function drawGrooves(pen: Pen, track: Track, used: number, running: number[]): void {
  const { pitch, left, right } = track;
  for (let groove = 0; groove < GROOVES; groove++) {
    const y = track.grooveY(groove);
    const isUsed = groove < used;
    const isBusy = used > GROOVES ? groove < running.length : running.includes(groove);
    pen.faint(isUsed ? 1 : 0.55, () =>
      pen.box(left, y - pitch * 0.45, right - left, pitch * 0.9, 6, pen.colour.groove),
    );
    drawCpu(pen, [left + pitch / 2, y], pitch * 0.44, isUsed, isBusy);
  }
}

function firstGateWords(film: Film, pauses: number, waiters: number): string {
  if (pauses > waiters) return "hot row free?";

  const waitsToBegin = ({ spans: [first] }: Attempt) => first?.state === "wait" && first.from !== 0 && first.row < 0;
  return film.attempts.some(waitsToBegin) ? "wait to begin" : "get the hot row";
}

function secondGateWords(gates: Gates, small: boolean): string {
  if (gates.before) return "may it commit?";
  return small ? "row unchanged?" : "hot row unchanged?";
}

function drawLegend(pen: Pen, hasPauses: boolean, gates: Gates, waitsLate: boolean): void {
  const { colour, small } = pen;
  const own = (at: Point, size: number) => pen.dot(at, size, colour.own);

  if (gates.after) {
    const lost = small ? "lost: row changed" : "lost: the row has changed";
    pen.legend([own, "can still win"], [(at, size) => pen.loser(at, size), lost]);
  } else if (hasPauses) {
    pen.legend([own, "a transaction"], [(at, size) => pen.hollow(at, size, colour.delay), "pauses after an abort"]);
  } else if (waitsLate) {
    pen.legend([own, "a transaction"], [(at, size) => pen.hollow(at, size, colour.own), "waits to commit"]);
  } else {
    pen.legend([own, `a transaction; all update ${small ? "one row" : "the same row"}`]);
  }
}

export function hotRowStage(film: Film, clients: number, gates: Gates): Stage {
  const all = film.attempts.map((attempt) => ({ attempt, from: firstWork(attempt), to: attempt.end }));
  const runs = all.filter(({ from, to }) => from < to).sort((a, b) => a.from - b.from);
  const places = new Map(placesOf(runs).map((place, index) => [runs[index]?.attempt, place]));
  const used = Math.max(0, ...places.values()) + 1;
  const depth = Math.ceil(used / GROOVES);

  const waiters = all
    .map(({ attempt, from }) => ({ from: attempt.start, to: from }))
    .filter(({ from, to }) => from < to);
  waiters.sort((a, b) => a.from - b.from || a.to - b.to);
  const pauses = longPausesOf(film, clients);
  const firstGate = firstGateWords(film, pauses.length, waiters.length);
  const waitsLate = runs.some(({ attempt, from }) =>
    attempt.spans.some((span) => span.state === "wait" && span.from > from),
  );

  // Every commit changes the hot row. An attempt that is going to fail is lost from then on, but does not know it yet.
  const isLost = ({ outcome }: Attempt, from: number, time: number) =>
    outcome === "failed" && film.commits.some(({ end }) => from < end && end < time);

  return (pen, time) => {
    const { colour, small } = pen;
    const track = new Track(pen, gates, pauses.length > 0);
    const { pitch, left, right } = track;
    const radius = pitch * 0.3 * Math.max(0.44, depth ** -0.4);
    const [startX, finishX] = [left + pitch * 1.25, right - pitch * 0.3 - 2];

    const positionOf = (attempt: Attempt, place: number): Point => {
      // The runners of one groove spread over its height.
      const layer = Math.floor(place / GROOVES);
      const spread = pitch * 0.86 - 2 * radius;
      const offset = depth > 1 ? (layer / (depth - 1) - 0.5) * spread : 0;
      return [mix(startX, finishX, progressOf(attempt, time)), track.grooveY(place % GROOVES) + offset];
    };
    const runners = runs
      .filter(({ from, to }) => covers(from, to, time))
      .map(({ attempt, from }) => {
        const place = places.get(attempt) ?? 0;
        const doing = spanAt(attempt, time)?.state;
        const state = runnerState(isLost(attempt, from, time), doing);
        return { attempt, place, doing, state, radius, fromX: startX - pitch * 0.3, at: positionOf(attempt, place) };
      });

    const running = runners.filter(({ doing }) => doing === "run").map(({ place }) => place);
    drawGrooves(pen, track, used, running);
    const idle = GROOVES - used;
    if (idle > 0) {
      const at: Point = [(startX + right) / 2 - 6, track.grooveY(Math.floor(GROOVES - idle / 2 - 0.5))];
      pen.text(`${idle} CPU${idle > 1 ? "s" : ""} idle`, at, colour.soft, "center", 400, 1.15);
    }

    track.drawGates(firstGate, secondGateWords(gates, small), flashOf(film, time, 4));
    const labelX = track.drawRoom(waiters, pauses, clients, time, 2.5);
    track.drawRunners(runners, depth ** -0.25);

    const working = runners.filter(({ doing }) => doing !== "wait").length;
    // Without a room, a client stops only for a moment, at the check or before its retry. Counting it keeps the label still.
    const isCrowd = left === 0 && working > 0.7 * runners.length;
    pen.text(crowdLabel(isCrowd ? clients : working, left > 0), [labelX, pen.labelY], colour.ink, "left", 700);

    const [winner, rival] = runners.filter(({ attempt }) => attempt.outcome === "committed");
    if (winner && !rival && depth > 1) track.drawFavourite(winner.at, "will win");
    drawLegend(pen, pauses.length > 0, gates, waitsLate);

    return (attempt) => {
      const place = places.get(attempt);
      return place === undefined ? track.door : track.exit(positionOf(attempt, place));
    };
  };
}

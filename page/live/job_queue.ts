// job_queue.ts - the stage of the job queue. Each groove is a job, and a runner's distance is the share of its work.
import type { Span } from "../runtime/live";
import { type Attempt, covers, type Film, longPausesOf, placesOf, spanAt } from "./film";
import { countWithVerb } from "./finding";
import { clamp, mix, type Pen, type Point } from "./pen";
import type { Stage } from "./piles";
import { type Entry, flashOf, type Gates, GROOVES, type Runner, runnerState, Track } from "./track";

const workOf = ({ spans }: Attempt) => spans.find(({ state }) => state === "client");
export const claimTime: Entry = (attempt) => workOf(attempt)?.from ?? attempt.end;

/** How long the stage shows the skips of a claim, in simulated milliseconds. The claim itself is too fast to see. */
const SKIPS_SHOWN = 14;

export interface Job {
  key: number;
  /** From the start of its first worker to the end of its last. */
  from: number;
  to: number;
  done: number;
  /** `skipped` finds the jobs that the claim has visited while other workers had them. */
  workers: { attempt: Attempt; work: Span; skipped: () => Job[] }[];
}

function skippedJobs(jobs: Map<number, Job>, attempt: Attempt, work: Span): Job[] {
  const skipped = new Set<Job>();
  for (const { state, row, from } of attempt.spans) {
    const isPartOfClaim = state === "run" && from < work.from;
    if (!isPartOfClaim || row === work.row) continue;

    const job = jobs.get(row);
    const wasTaken = job && job.from <= from && from < Math.min(job.to, job.done);
    if (wasTaken) skipped.add(job);
  }
  return [...skipped];
}

/** The jobs that get a worker, in order of their starts. */
export function jobsOf({ attempts }: Film): Job[] {
  const jobs = new Map<number, Job>();
  const claims = attempts.flatMap((attempt) => {
    const work = workOf(attempt);
    return work ? [{ attempt, work }] : [];
  });

  for (const { attempt, work } of claims.sort((a, b) => a.work.from - b.work.from)) {
    const job = jobs.get(work.row) ?? { key: work.row, from: work.from, to: 0, done: Infinity, workers: [] };
    job.workers.push({ attempt, work, skipped: () => skippedJobs(jobs, attempt, work) });
    job.to = Math.max(job.to, attempt.end);
    if (attempt.outcome === "committed") job.done = Math.min(job.done, attempt.end);
    jobs.set(job.key, job);
  }
  return [...jobs.values()];
}

/** Draws an arc from each point to the next in the same column. */
function drawHops(pen: Pen, points: readonly Point[], reach: number): void {
  const { context } = pen;
  context.strokeStyle = pen.colour.ink;
  context.lineWidth = points.length > 16 ? 1.2 : 2.2;

  context.beginPath();
  for (const [index, [x, y]] of points.entries()) {
    const [fromX, fromY] = points[index - 1] ?? [NaN, NaN];
    if (fromX === x) context.bezierCurveTo(x - reach, fromY, x - reach, y, x, y);
    else context.moveTo(x, y);
  }
  context.stroke();
}

function drawLegend(pen: Pen, hasPauses: boolean, gates: Gates): void {
  const { colour, small } = pen;
  const own = (at: Point, size: number) => pen.dot(at, size, colour.own);

  if (gates.after) {
    const lost = small ? "lost: job is done" : "lost: the job is already done";
    pen.legend([own, "a client"], [(at, size) => pen.loser(at, size), lost]);
  } else if (hasPauses) {
    pen.legend([own, "a client"], [(at, size) => pen.hollow(at, size, colour.delay), "pauses after a failure"]);
  } else {
    pen.legend([own, "a client; each bar is a job"]);
  }
}

export function jobQueueStage(film: Film, clients: number, gates: Gates): Stage {
  const jobs = jobsOf(film);
  const places = new Map(placesOf(jobs).map((place, index) => [jobs[index], place]));
  const jobOf = new Map(jobs.flatMap((job) => job.workers.map(({ attempt }) => [attempt, job])));
  const used = Math.max(0, ...places.values()) + 1;
  const rows = used <= 16 ? GROOVES : 2 * GROOVES;
  const columns = Math.ceil(used / rows);

  const isShared = jobs.some(({ workers }) =>
    workers.some(({ work }, index) => work.from < (workers[index - 1]?.attempt.end ?? 0)),
  );
  const hasSkips = jobs.some(({ workers }) => workers.some(({ skipped }) => skipped().length > 0));

  // A waiter looks at the next job whenever one is done. It keeps its place in the room meanwhile.
  const waiters = film.attempts
    .filter(({ spans }) => spans.some(({ state }) => state === "wait"))
    .map((attempt) => ({ from: attempt.start, to: claimTime(attempt) }))
    .sort((a, b) => a.from - b.from || a.to - b.to);
  const pauses = longPausesOf(film, clients);

  return (pen, time) => {
    const { colour } = pen;
    const track = new Track(pen, gates, pauses.length > 0);
    const left = Math.max(track.left, hasSkips ? track.pitch * 0.6 : 0);
    const width = (track.right - left + 3) / columns;
    const pitch = (pen.bottom - pen.top) / rows;
    const hasNames = columns === 1;
    const radius = pitch * (isShared && clients > GROOVES ? 0.19 : 0.3);
    const headOf = (place: number): Point => [
      left + width * Math.floor(place / rows),
      pen.top + pitch * ((place % rows) + 0.5),
    ];

    const runnerOf = (attempt: Attempt, job: Job): Runner => {
      const [x, y] = headOf(places.get(job) ?? 0);
      const { from = 0, to = 1 } = workOf(attempt) ?? {};
      const lockWidth = isShared ? 0 : pitch * 0.8;
      const nameWidth = hasNames ? pen.size * 3.7 : 2;
      const fromX = x + lockWidth + nameWidth;
      const progress = clamp((time - from) / (to - from));

      // Multiples of the golden ratio spread the workers of one job evenly over its groove.
      const height = ((attempt.client * 0.618) % 1) - 0.5;
      const offset = isShared ? height * (pitch * 0.86 - 2 * radius) : 0;
      const at: Point = [mix(fromX + radius, x + width - radius - 6, progress), y + offset];

      const isLost = attempt.outcome === "failed" && job.done < time;
      return { fromX, at, radius, state: runnerState(isLost, spanAt(attempt, time)?.state) };
    };

    const open = jobs.filter(({ from, to }) => covers(from, to, time));
    for (let place = 0; place < rows * columns; place++) {
      const [x, y] = headOf(place);
      const job = open.find((job) => places.get(job) === place);
      pen.faint(job ? 1 : 0.55, () => pen.box(x, y - pitch * 0.45, width - 3, pitch * 0.9, pitch / 6, colour.groove));
      if (!job) continue;

      if (!isShared) pen.glyph("lock", [x + pitch * 0.45, y], pitch * 0.55, colour.ink);
      if (hasNames) {
        const indent = isShared ? 6 : pitch * 0.85;
        const fill = job.done < time ? colour.soft : colour.ink;
        pen.text(`job ${job.key}`, [x + indent, y + 1], fill, "left", 400, 0.88);
      }
    }

    if (used < GROOVES / 2 && used < clients)
      pen.text("other jobs lie idle", [(left + track.right) / 2, track.grooveY(4)], colour.soft, "center", 400, 1.1);
    const flash = used < GROOVES ? flashOf(film, time, 4) : 0;
    track.drawGates("get the first job", "job still there?", flash);
    const labelX = track.drawRoom(waiters, pauses, clients, time, 2.5);

    const workers = open.flatMap((job) =>
      job.workers
        .filter(({ attempt, work }) => covers(work.from, attempt.end, time))
        .map((worker) => ({ ...worker, job })),
    );
    track.drawRunners(
      workers.map(({ attempt, job }) => runnerOf(attempt, job)),
      1,
    );

    let words = countWithVerb(workers.length, "work");
    if (left <= track.pitch * 2) words += open.length === 1 ? " on 1 job" : ` on ${open.length} jobs`;
    pen.text(words, [Math.max(labelX, left + 4), pen.labelY], colour.ink, "left", 700);

    // One claim at a time shows its skips: the first of each period.
    const period = Math.floor(time / SKIPS_SHOWN) * SKIPS_SHOWN;
    const skipper = jobs.find(({ from, workers }) => hasSkips && from >= period - 2 && workers[0]?.skipped().length);
    const [claim] = skipper?.workers ?? [];
    if (skipper && claim && covers(skipper.from, skipper.to, time)) {
      const skipped = claim.skipped();
      const passed = [...skipped, skipper].map((job) => places.get(job) ?? 0).sort((a, b) => a - b);
      const shown = pen.calm ? passed.length : Math.ceil(passed.length * clamp((time - skipper.from) / 3));
      pen.faint(columns > 2 ? 0.45 : 1, () => drawHops(pen, passed.slice(0, shown).map(headOf), pitch * 0.6));
      const { length } = skipped;
      track.drawFavourite(runnerOf(claim.attempt, skipper).at, `skipped ${length} locked job${length > 1 ? "s" : ""}`);
    }

    drawLegend(pen, pauses.length > 0, gates);
    return (attempt) => {
      const job = jobOf.get(attempt);
      return job ? track.exit(runnerOf(attempt, job).at) : track.door;
    };
  };
}

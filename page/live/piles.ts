// piles.ts - the right side of a lane: the commits in rows, and the heap of failed attempts.
import type { Attempt } from "./film";
import { count } from "./finding";
import { clamp, mix, type Pen, type Point } from "./pen";

/** Draws one frame of a lane's left side. Returns where an attempt leaves it. */
export type Stage = (pen: Pen, time: number) => (attempt: Attempt) => Point;

export interface Piles {
  /** The attempts that end during the loop. */
  commits: Attempt[];
  failures: Attempt[];
  /** The larger counts of the two lanes. They size the dots, so that the lanes can be compared. */
  commitsMax: number;
  failuresMax: number;
  /** How long a flight to a pile lasts, in simulated milliseconds. */
  flight: number;
  foot: string;
}

/** Above this number, a dot stands for several attempts. */
const DOTS_MAX = 1600;
let heap = { key: "", places: [] as Point[], pitch: 0 };

/** The places of a heap, in the order in which it fills. Heights count from the floor. */
function heapOf(width: number, height: number, dots: number): typeof heap {
  const key = [width, height, dots].join();
  if (heap.key === key) return heap;

  const pitch = Math.sqrt((width * height) / (dots * 1.25) / 0.87);
  const places: { at: Point; rank: number }[] = [];
  for (let row = 0, y = pitch / 2; y < height * 1.2; row++, y += pitch * 0.87) {
    for (let x = (pitch / 2) * (1 + (row % 2)); x < width - pitch / 2; x += pitch) {
      // The heap fills from the middle of its floor, and has a ragged edge.
      const slope = 0.55 * Math.abs(x - width / 2);
      const jitter = Math.sin(x * 7 + row) * pitch * 0.3;
      places.push({ at: [x, y], rank: y + slope + jitter });
    }
  }

  places.sort((a, b) => a.rank - b.rank);
  heap = { key, pitch, places: places.map(({ at }) => at) };
  return heap;
}

/** The name of a pile and its count. The count shrinks if it would touch the name. */
function drawHeading(pen: Pen, name: string, number: string, y: number, fill: string): void {
  const room = pen.width - pen.pileX - pen.textWidth(`${name} `, 400);
  pen.text(name, [pen.pileX, y], pen.colour.ink);
  pen.text(number, [pen.width, y], fill, "right", 700, Math.min(1.25, room / pen.textWidth(number, 700)));
}

export function drawPiles(pen: Pen, piles: Piles, time: number, exitOf: (attempt: Attempt) => Point): void {
  const { colour, size, pileX, top, bottom, labelY } = pen;
  const width = pen.width - pileX;
  const height = width * 0.42;
  const heapTop = top + height + size * 1.6;

  function pile(attempts: Attempt[], maxCount: number, radius: number, fill: string, placeOf: (dot: number) => Point) {
    const ended = attempts.filter(({ end }) => end < time);
    const each = Math.ceil(maxCount / DOTS_MAX) || 1;
    for (let index = 0; index < ended.length; index += each) {
      const attempt = ended[index] as Attempt;
      const flown = pen.calm ? 1 : clamp((time - attempt.end) / piles.flight);
      const place = placeOf(index / each);
      const [x, y] = flown < 1 ? exitOf(attempt) : place;

      // A dot slows down towards its place, on a slightly bent path.
      const shareX = 1 - (1 - flown) ** 2;
      const shareY = 1 - (1 - flown) ** 2.5;
      const at: Point = [mix(x, place[0], shareX), mix(y, place[1], shareY)];
      pen.dot(at, mix(Math.min(size * 0.42, radius * 1.6), radius, flown), fill);
    }
    return count(ended.length);
  }

  const commitDots = Math.min(piles.commitsMax, DOTS_MAX);
  const across = Math.max(12, Math.ceil(Math.sqrt((commitDots * width) / height)));
  const cell = width / across;
  const commits = pile(piles.commits, piles.commitsMax, cell * 0.43, colour.own, (dot) => [
    pileX + cell * ((dot % across) + 0.5),
    top + cell * (Math.floor(dot / across) + 0.6),
  ]);

  const { places, pitch } = heapOf(width, bottom - heapTop, Math.min(DOTS_MAX, Math.max(100, piles.failuresMax)));
  const failures = pile(piles.failures, piles.failuresMax, pitch * 0.46, colour.aborted, (dot) => {
    const [x, y] = places[dot] ?? [width / 2, bottom - heapTop];
    return [pileX + x, bottom - 2 - y];
  });

  const isTight = pen.small || piles.failuresMax >= 1000;
  drawHeading(pen, "committed", commits, labelY, colour["own-text"]);
  drawHeading(pen, isTight ? "wasted" : "thrown away", failures, heapTop - size * 0.7, colour.ink);

  pen.box(pileX, bottom - 2, width, 2, 1, colour.line);
  const isZero = piles.foot.startsWith("0") && !piles.foot.startsWith("0.");
  const weight = isZero ? 400 : 700;
  const scale = Math.min(1, (width - 2) / pen.textWidth(piles.foot, weight));
  pen.text(piles.foot, [pileX + width / 2, pen.footY], colour.ink, "center", weight, scale);
}

// chart_axis.ts - chooses the range and the ticks of an axis.
import { scaleLinear, scaleLog } from "d3-scale";
import { formatNumber, formatShare } from "./chart_svg";

export interface Axis {
  label: string;
  log: boolean;
  /** The values are fractions, which are shown as percentages. */
  isShare?: boolean;
  /** The values of a sweep. They are the ticks of a logarithmic axis. */
  values?: number[];
  /** The names at the positions 0, 1, 2, ..., if the values are not all numbers. */
  names?: string[];
  /** The names are ascending numbers, so lines join their points, and some may lack a tick. */
  isOrdered?: boolean;
  /** The ends of the axis. By default, they fit the data. */
  range?: Range;
}

type Range = [low: number, high: number];

export interface Tick {
  value: number;
  words: string;
}

export interface Scale {
  /** Maps a value to its position on the axis, from 0 to 1. */
  place: (value: number) => number;
  ticks: Tick[];
}

const SLACK = 0.997;

export function positionWords(axis: Axis, value: number): string {
  if (axis.names) return axis.names[value] ?? "";
  return axis.isShare ? formatShare(value) : formatNumber(value);
}

const ticksAt = (axis: Axis, values: number[]) => values.map((value) => ({ value, words: positionWords(axis, value) }));

/** Whether the axis has names without an order. */
export const hasWords = ({ names, isOrdered }: Axis) => names !== undefined && !isOrdered;

export const canShow = (axis: Axis, value: number) => Number.isFinite(value) && (!axis.log || value > 0);

/** A linear axis includes zero. */
function fittedRange(axis: Axis, data: number[]): Range {
  const values = (axis.values ?? data).filter((value) => canShow(axis, value)).sort((a, b) => a - b);
  const [low, high] = [values[0] ?? 1, values.at(-1) ?? 1];
  if (axis.log) {
    if (low === high) return [low / 2, high * 2];
    const margin = axis.values ? 1.1 : 1.3;
    return [low / margin, high * margin];
  }

  const isAllZero = low === 0 && high === 0;
  const range: Range = [Math.min(low, 0), isAllZero ? 1 : Math.max(high, 0)];
  if (axis.values) return range;
  // An interval that barely passes a round number, such as a fairness of 1, adds no further tick.
  return scaleLinear([range[0], range[1] * SLACK], [0, 1])
    .nice(5)
    .domain() as Range;
}

/** Gives the axis the range of `earlier`, and moves an end only if the data pass it. */
export function keepAxis(axis: Axis, earlier: Axis | undefined, data: number[]): Axis {
  if (axis.names) return axis;

  const kept = { ...axis };
  if (axis.values && earlier?.values) kept.values = [...new Set([...axis.values, ...earlier.values])];

  const shown = data.filter((value) => canShow(axis, value));
  const fitted = fittedRange(kept, shown);
  if (!earlier?.range) return shown.some((value) => value !== 0) ? { ...kept, range: fitted } : kept;

  const [low, high] = earlier.range;
  kept.range = [
    shown.some((value) => value < low) ? fitted[0] : low,
    shown.some((value) => value * SLACK > high) ? fitted[1] : high,
  ];
  return kept;
}

/** Whether a logarithmic axis keeps this tick. `ratio` is the axis's high end divided by its low end. */
function isRoundTick(tick: number, ratio: number): boolean {
  if (ratio > 500) return tick.toExponential().startsWith("1e");
  if (ratio > 8) return /^[125]e/.test(tick.toExponential());
  return true;
}

export function scaleOf(axis: Axis, data: number[]): Scale {
  const { names } = axis;
  if (names)
    return { place: (index) => (index + 0.5) / names.length, ticks: names.map((words, value) => ({ value, words })) };

  const [low, high] = axis.range ?? fittedRange(axis, data);
  if (!axis.log) {
    const scale = scaleLinear([low, high], [0, 1]).clamp(true);
    return { place: scale, ticks: ticksAt(axis, scale.ticks(5)) };
  }

  const scale = scaleLog([low, high], [0, 1]).clamp(true);
  const even = scale.ticks().filter((tick) => isRoundTick(tick, high / low));
  const swept = axis.values?.filter((value) => value > 0).sort((a, b) => a - b);
  return { place: (value) => (value > 0 ? scale(value) : 0), ticks: ticksAt(axis, swept ?? even) };
}

/** Keeps every n-th tick, with the smallest n at which no labels overlap on an axis of this length. */
export function fittingTicks({ ticks, place }: Scale, length: number, room: (words: string) => number): Tick[] {
  const apart = (tick: Tick, next?: Tick) =>
    !next || (place(next.value) - place(tick.value)) * length >= (room(tick.words) + room(next.words)) / 2;
  for (let stride = 1; ; stride++) {
    const kept = ticks.filter((_, index) => index % stride === 0);
    if (kept.every((tick, index) => apart(tick, kept[index + 1]))) return kept;
  }
}

// experiment_chart.ts - turns the results that have arrived so far into the chart of one figure. The rules are those of docs/reference/figures.md.
import { type Chart, curvesOf } from "../chart/chart";
import { type Axis, canShow, positionWords } from "../chart/chart_axis";
import { type Curves, type Sample } from "../chart/chart_curves";
import type { MapCell } from "../chart/chart_map";
import { type Colour, directed, formatShare, isolated } from "../chart/chart_svg";
import type { Algorithm, Facts, Figure, Row, Summary } from "../runtime/simulator";
import { isOverview, metricsOf } from "./experiment_figures";

export interface Results {
  /** The swept keys, without the algorithm and the workload. */
  axes: string[];
  summaries: Summary[];
  rows: (table: "series.csv" | "histograms.csv") => Row[];
  label: (column: string) => string;
  isShare: (column: string) => boolean;
  algorithms: Algorithm[];
  /** For the curves that have no colour of their own. */
  colours: Facts["colours"];
}

const INK: Colour = { colour: "#1b1f27", colourText: "#1b1f27", colourDark: "#e8eaee" };
const CURVES_MAX = 48;
const DEFAULT_PANELS_MAX = 4;
const STARVED_NOTES_MAX = 4;

const cell = (row: Row, column: string | null) => row[column ?? ""] ?? "";
const numberOf = (text: string) => (text === "" ? NaN : Number(text));
const orderOf = (text: string) => (text === "inf" ? Infinity : numberOf(text));
const valueOf = (row: Row, column: string | null) => numberOf(cell(row, column));
const halfWidthOf = (row: Row, column: string | null) => valueOf(row, `${column ?? ""}_ci95`);
const keyOf = (row: Row, columns: string[]) => columns.map((column) => cell(row, column)).join("\n");
const distinct = ({ summaries }: Results, columns: string[]) => [
  ...new Set(summaries.map(({ cells }) => keyOf(cells, columns))),
];
const placeColumns = ({ axes }: Results) => ["algorithm", "workload", ...axes];
/** As mark_distorts: the column is a time of the committed transactions only. */
const omitsUnfinished = (column: string | null) =>
  column !== "wait_per_commit_ms" && /^(response|wait|admission)_/.test(column ?? "");
const sum = (values: number[]) => values.reduce((total, value) => total + value, 0);

function groupBy<Item, Key>(items: Item[], key: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const group = groups.get(key(item)) ?? [];
    group.push(item);
    groups.set(key(item), group);
  }
  return groups;
}

/** The columns that tell curves apart. A column that is constant, or zipped with another one, adds no curves. */
function curveColumns(figure: Figure, results: Results, along: string[]): string[] {
  const chosen = figure.group && !along.includes(figure.group) ? [figure.group] : [];
  const count = (...more: string[]) => distinct(results, [...along, ...chosen, ...more]).length;
  for (const column of placeColumns(results)) {
    const addsCurves = count(column) > count();
    if (addsCurves) chosen.push(column);
  }

  if (chosen.length > 0) return chosen;
  return along.includes("algorithm") ? ["workload"] : ["algorithm"];
}

const algorithmOf = (name: string, { algorithms }: Results) => algorithms.find((known) => known.name === name);

/** Each curve gets the colour of its algorithm. Of two with the same colour, the later in the list of algorithms gets a
 * free one. */
function coloursOf(algorithms: string[], { variants }: Figure, results: Results): Colour[] {
  const own = algorithms.map((name) =>
    algorithmOf(variants?.find((variant) => variant.name === name)?.type ?? name, results),
  );
  const free = results.colours.filter(({ colour }) => !own.some((other) => other?.colour === colour));

  return own.map((algorithm, index) => {
    const keeper = results.algorithms.find((other) => other.colour === algorithm?.colour && own.includes(other));
    if (algorithm && own.indexOf(keeper) === index) return algorithm;
    return free.shift() ?? results.colours[index % results.colours.length] ?? INK;
  });
}

/** The colour of each curve. With several algorithms, a colour means one of them, and the markers tell its curves apart. */
function curveColours(algorithms: string[], figure: Figure, results: Results): Colour[] {
  const names = [...new Set(algorithms)];
  if (names.length < 2) return coloursOf(algorithms, figure, results);

  const colours = coloursOf(names, figure, results);
  return algorithms.map((name) => colours[names.indexOf(name)] ?? INK);
}

/** The name that the figure's key `names` gives to a value, which it writes as VALUE or as SETTING=VALUE. */
function givenName({ names }: Figure, column: string, value: string): string | undefined {
  const written = value === "inf" ? "unlimited" : value;
  const spellings = [written, `${column}=${written}`, `${column.slice(column.lastIndexOf(".") + 1)}=${written}`];

  for (const pair of (names ?? "").split("|")) {
    const [, spelling = "", name] = /^([^:]*):(.*)$/s.exec(pair) ?? [];
    if (spellings.includes(spelling.trim())) return name?.trim();
  }
  return undefined;
}

/** A value of a setting, as a reader sees it. */
function valueName(figure: Figure, column: string, value: string, results: Results): string {
  const given = givenName(figure, column, value);
  if (given !== undefined) return directed(given);
  if (value === "inf") return "unlimited";
  if (results.isShare(column) && Number.isFinite(numberOf(value))) return formatShare(Number(value));
  return value;
}

function axisOf(column: string, label: string | null, log: boolean, results: Results): Axis {
  return { label: label ?? results.label(column), log, isShare: results.isShare(column) };
}

function curveName(row: Row, columns: string[], figure: Figure, results: Results): string {
  const words = (column: string, value: string) => {
    const algorithm = column === "algorithm" && algorithmOf(value, results);
    if (algorithm) return algorithm.legend;
    const needsLabel = results.axes.includes(column) && /^([\d.e+-]+|yes|no|inf|unlimited)$/.test(value);
    return needsLabel ? `${results.label(column)} = ${valueName(figure, column, value, results)}` : value;
  };

  return columns
    .map((column) => givenName(figure, column, cell(row, column)) ?? words(column, cell(row, column)))
    .filter(Boolean)
    .join(", ");
}

/** The values of x. Numbers ascend, and words keep the order of the sweep. */
function positionsOf(figure: Figure, results: Results): string[] {
  const names = distinct(results, [figure.x]);
  return names.map(orderOf).some(Number.isNaN) ? names : names.sort((a, b) => orderOf(a) - orderOf(b));
}

/** As crowds_at_zero: values such as 0, 10, 100, 1000 fit neither a linear nor a logarithmic axis. */
function crowdsAtZero(values: number[]): boolean {
  const close = values.filter((value) => value < Math.max(...values) / 8);
  return values[0] === 0 && close.length > values.length / 2;
}

/** As needs_log_y: on a linear axis, a p99 near saturation would flatten all other points. */
function needsLogY(figure: Figure, { summaries }: Results): boolean {
  if (!isOverview(figure) || figure.y !== "response_p99_ms") return false;
  const times = summaries.map(({ cells }) => valueOf(cells, figure.y)).filter((time) => time > 0);
  return Math.max(...times) > 100 * Math.min(...times);
}

function xAxisOf(figure: Figure, results: Results): Axis {
  const axis = axisOf(figure.x, figure.x_label, figure.log_x, results);
  if (!placeColumns(results).includes(figure.x)) return axis;

  const names = positionsOf(figure, results);
  const values = names.map(numberOf);
  const isCrowded = (figure.standard === true || isOverview(figure)) && crowdsAtZero(values);
  if (values.every(Number.isFinite) && !isCrowded) return { ...axis, values };

  const isOrdered = !names.map(orderOf).some(Number.isNaN);
  return { ...axis, log: false, isOrdered, names: names.map((name) => valueName(figure, figure.x, name, results)) };
}

/** The colour of a setting that means locking or optimistic control, if only this setting tells the curves apart. */
function settingColour(cells: Row, columns: string[], { colours }: Results): Colour | undefined {
  if (columns.length !== 1) return undefined;
  return colours.find(({ settings }) =>
    settings?.some(({ column, value }) => column === columns[0] && cells[column] === value),
  );
}

function meanCurves(figure: Figure, results: Results): Curves {
  const x = xAxisOf(figure, results);
  const names = positionsOf(figure, results);
  const isSwept = placeColumns(results).includes(figure.x);

  // If x is a metric, each curve follows the innermost axis of the sweep.
  const along = isSwept ? [figure.x] : results.axes.filter((axis) => axis !== figure.group).slice(-1);
  const columns = curveColumns(figure, results, along);
  const groups = groupBy(results.summaries, ({ cells }) => keyOf(cells, columns));
  const algorithms = Array.from(groups.values(), ([first]) => cell(first?.cells ?? {}, "algorithm"));
  const colours = curveColours(columns.includes("algorithm") ? algorithms : algorithms.map(() => ""), figure, results);

  const curves = Array.from(groups.values(), (points, index) => {
    const name = curveName(points[0]?.cells ?? {}, columns, figure, results);
    const position = ({ cells }: { cells: Row }) => orderOf(cell(cells, along[0] ?? null));
    const samples = points
      .sort((a, b) => position(a) - position(b) || 0)
      .map(({ cells, starvation }) => ({
        x: x.names ? names.indexOf(cell(cells, figure.x)) : valueOf(cells, figure.x),
        y: valueOf(cells, figure.y),
        halfWidth: halfWidthOf(cells, figure.y),
        starvation,
      }));
    if (isSwept) samples.sort((a, b) => a.x - b.x);
    const colour = settingColour(points[0]?.cells ?? {}, columns, results) ?? colours[index] ?? INK;
    return { name, colour, symbol: index, samples };
  });

  return {
    kind: "curves",
    x,
    y: axisOf(figure.y ?? "", figure.y_label, figure.log_y || needsLogY(figure, results), results),
    curves,
    dense: false,
  };
}

/** Collects the defined values of column `y` from all replications, by ascending `x`. */
function pool(rows: Row[], x: string, y: string | null): [number, number[]][] {
  return Array.from(groupBy(rows, (row) => valueOf(row, x)))
    .sort(([a], [b]) => a - b)
    .map(([at, group]) => [at, group.map((row) => valueOf(row, y)).filter(Number.isFinite)]);
}

function timeSeries(rows: Row[], figure: Figure): Sample[] {
  return pool(rows, "time_s", figure.y).map(([x, values]) => ({ x, y: sum(values) / values.length, halfWidth: NaN }));
}

function distribution(rows: Row[], figure: Figure): Sample[] {
  const buckets = pool(
    rows.filter((row) => cell(row, "metric") === figure.x),
    "below_ms",
    "count",
  );

  const total = sum(buckets.flatMap(([, counts]) => counts));
  let below = 0;
  return buckets.map(([x, counts]) => {
    below += sum(counts);
    return { x, y: below / total, halfWidth: NaN };
  });
}

function denseCurves(figure: Figure, results: Results): Curves {
  const isSeries = figure.source === "series";
  const columns = curveColumns(figure, results, []);
  const rows = groupBy(results.rows(isSeries ? "series.csv" : "histograms.csv"), (row) => keyOf(row, columns));

  const algorithms = results.summaries.map(({ cells }) => cell(cells, "algorithm"));
  const colours = curveColours(algorithms, figure, results);
  const samplesOf = isSeries ? timeSeries : distribution;
  const curves = results.summaries.map(({ cells, starvation, hidden }, index) => ({
    colour: colours[index] ?? INK,
    symbol: index,
    name: curveName(cells, columns, figure, results) + (starvation ? " *" : ""),
    samples: hidden.includes(figure.x) ? [] : samplesOf(rows.get(keyOf(cells, columns)) ?? [], figure),
  }));

  const xLabel = isSeries ? "simulated time (s)" : `${figure.x} time (ms)`;
  const yLabel = isSeries ? results.label(figure.y ?? "") : "share of commits below this time";

  return {
    kind: "curves",
    x: { label: figure.x_label ?? xLabel, log: figure.log_x },
    y: { label: figure.y_label ?? yLabel, log: figure.log_y, isShare: !isSeries || results.isShare(figure.y ?? "") },
    curves,
    dense: true,
  };
}

const reasonsOf = ({ summaries }: Results) =>
  [...new Set(summaries.map(({ starvation }) => starvation))].filter(Boolean);

function starvedNotes({ curves, x: axis }: Curves): string[] {
  const notes = [];
  for (const { name, samples } of curves) {
    const starved = samples.filter(({ starvation }) => starvation);
    for (const [reason, points] of groupBy(starved, ({ starvation }) => starvation ?? "")) {
      const positions = points.map(({ x }) => positionWords(axis, x)).join(", ");
      notes.push(`× ${isolated(name)}, ${isolated(axis.label)} = ${positions}: ${reason}.`);
    }
  }

  if (notes.length <= STARVED_NOTES_MAX) return notes;
  return [...notes.slice(0, STARVED_NOTES_MAX), "× The other crossed points also omit unfinished transactions."];
}

function curvesChart(figure: Figure, results: Results, setting?: string): Chart {
  const plot = figure.source === "summary" ? meanCurves(figure, results) : denseCurves(figure, results);
  if (setting !== undefined) plot.setting = setting;
  const omitted = plot.curves.splice(CURVES_MAX).length;
  const samples = plot.curves.flatMap((curve) => curve.samples);
  const defined = samples.filter(({ x, y }) => Number.isFinite(x) && Number.isFinite(y));

  const notes = [];
  if (defined.some(({ halfWidth }) => halfWidth >= 0)) notes.push("Bars show 95% confidence intervals.");
  if (defined.length === 0) {
    if (figure.y === "fairness_jain") notes.push("Fairness is defined only if there are clients and commits.");
    else notes.push("This metric has no values in this experiment.");
  }
  if (defined.some(({ x, y }) => !canShow(plot.x, x) || !canShow(plot.y, y))) {
    notes.push("Values of 0 are not drawn on a log scale.");
  }
  if (omitted > 0) notes.push(`Only the first ${CURVES_MAX} curves are drawn. The CSV files contain all results.`);

  // The panels of a setting share their notes, so each reason appears once.
  const reasons = reasonsOf(results).map((reason) => `${plot.dense ? "*" : "×"} Here ${reason}.`);
  const starved = plot.dense || setting !== undefined ? reasons : starvedNotes(plot);
  notes.push(...starved);
  if (samples.some(({ y, starvation }) => starvation && !Number.isFinite(y))) {
    notes.push("A cross at the top edge has no value.");
  }
  const marksValue = plot.dense ? starved.length > 0 : defined.some(({ starvation }) => starvation);
  if (marksValue && omitsUnfinished(figure.y)) {
    notes.push("Times cover committed transactions only, so marked values look too good.");
  }

  return { title: figure.title, plot, notes };
}

/** Two means tie if they differ by less than the root of the sum of their squared half-widths. */
function leadOf(best: Row, second: Row, { value, group }: Figure): string {
  const means = [valueOf(best, value), valueOf(second, value)];
  const [low, high] = [Math.min(...means), Math.max(...means)];
  const uncertainty = Math.hypot(halfWidthOf(best, value), halfWidthOf(second, value));
  if (high === low || high - low < uncertainty) return `= ${cell(second, group)}`;

  const percent = (high / low - 1) * 100;
  if (percent > 900 || low <= 0) return "> 10 ×";
  const decimals = percent < 9.95 ? 1 : 0;
  return `+${percent.toFixed(decimals)}%`;
}

function rank(points: Summary[], figure: Figure, groups: string[], colours: Colour[]): MapCell | undefined {
  const { value, group, lowest } = figure;
  const isDistorted = ({ starvation }: Summary) => starvation && omitsUnfinished(value);
  const meanOf = ({ cells }: Summary) => valueOf(cells, value);
  const candidates = points.filter((point) => Number.isFinite(meanOf(point)) && !isDistorted(point));
  const direction = lowest ? 1 : -1;
  const [best, second] = candidates.sort((a, b) => (meanOf(a) - meanOf(b)) * direction);
  if (!best) return undefined;

  const winner = cell(best.cells, group);
  return {
    winner: directed(givenName(figure, group ?? "", winner) ?? winner) + (best.starvation ? " *" : ""),
    colour: colours[groups.indexOf(winner)] ?? INK,
    lead: second ? leadOf(best.cells, second.cells, figure) : "",
  };
}

function mapChart(figure: Figure, results: Results): Chart {
  const columns = [figure.x, figure.y ?? ""] as const;
  const axis = (column: string, label: string | null) => ({
    label: label ?? results.label(column),
    names: distinct(results, [column]).map((value) => valueName(figure, column, value, results)),
  });
  const [x, y] = [axis(columns[0], figure.x_label), axis(columns[1], figure.y_label)];

  // A map has no room for further swept keys, so it shows only their first values.
  const others = curveColumns(figure, results, [...columns]).slice(1);
  const first = results.summaries[0]?.cells ?? {};
  const shown = results.summaries.filter(({ cells }) => keyOf(cells, others) === keyOf(first, others));

  const groups = distinct(results, [figure.group ?? ""]);
  const colours = coloursOf(groups, figure, results);
  const points = groupBy(shown, ({ cells }) => keyOf(cells, [...columns]));
  const winnerAt = (x: string, y: string) => rank(points.get(`${x}\n${y}`) ?? [], figure, groups, colours);
  const xValues = distinct(results, [columns[0]]);
  const yValues = distinct(results, [columns[1]]);
  const cells = yValues.map((y) => xValues.map((x) => winnerAt(x, y)));

  const notes = [
    `Each cell names the choice with the ${figure.lowest ? "lowest" : "highest"} ${results.label(figure.value ?? "")} and its lead. An equals sign marks a tie.`,
  ];
  if (others.length > 0) notes.push(`The map shows only ${curveName(first, others, figure, results)}.`);
  if (cells.flat().some((best) => best?.winner.endsWith(" *")))
    notes.push("* These numbers omit transactions that did not finish.");
  return { title: figure.title, plot: { kind: "map", x, y, cells }, notes };
}

/** The setting whose values get a panel each. As panels_default_key, a standard figure has panels if the algorithm and
 * one setting besides x vary. */
function panelColumn(figure: Figure, results: Results): string | undefined {
  const { panel, standard, source, group, x } = figure;
  if (panel) return distinct(results, [panel]).length > 1 ? panel : undefined;
  if (!standard || source !== "summary" || group !== "algorithm" || !results.axes.includes(x)) return undefined;

  const [, setting, ...others] = curveColumns(figure, results, [x]);
  if (setting === undefined || others.length > 0) return undefined;
  return distinct(results, [setting]).length <= DEFAULT_PANELS_MAX ? setting : undefined;
}

/** One chart for each value of the column. */
function settingCharts(figure: Figure, column: string, results: Results): Chart[] {
  const groups = groupBy(results.summaries, ({ cells }) => cell(cells, column));
  return Array.from(groups, ([value, summaries]) => {
    const rows: Results["rows"] = (table) => results.rows(table).filter((row) => cell(row, column) === value);
    const setting = curveName({ [column]: value }, [column], figure, results);
    return curvesChart(figure, { ...results, summaries, rows }, setting);
  });
}

function panelsChart({ title }: Figure, charts: Chart[]): Chart {
  const panels = charts.flatMap(({ plot }) => curvesOf(plot)).map((panel) => ({ ...panel, isPanel: true }));
  const notes = [...new Set(charts.flatMap((chart) => chart.notes))];
  return { title, plot: { kind: "panels", panels }, notes };
}

function withoutHidden(summary: Summary): Summary {
  const shown = Object.entries(summary.cells).filter(([column]) => !summary.hidden.includes(column));
  return { ...summary, cells: Object.fromEntries(shown) };
}

export function chartOf(figure: Figure, all: Results): Chart {
  const results = { ...all, summaries: all.summaries.map(withoutHidden) };
  if (figure.kind === "map") return mapChart(figure, results);

  const metrics = metricsOf(figure);
  const singles = metrics.length > 1 ? metrics.map((y) => ({ ...figure, y, y_label: null })) : [figure];
  // The panels of a setting have one y axis, so the overview then shows only its first metric.
  const column = panelColumn(figure, results);
  if (column) return panelsChart(figure, settingCharts(singles[0] ?? figure, column, results));

  if (singles.length === 1) return curvesChart(figure, results);
  const charts = singles.map((single) => curvesChart(single, results));
  return panelsChart(figure, charts);
}

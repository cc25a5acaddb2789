// Tests the way from rows of results to charts, tables and SVG.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Chart, describe, drawForFile, drawForPage, tabulate } from "../chart/chart";
import { fittingTicks, scaleOf } from "../chart/chart_axis";
import { formatNumber, textWidth, wrap } from "../chart/chart_svg";
import { chartOf } from "../experiment/experiment_chart";
import { figuresOf } from "../experiment/experiment_figures";
import { History } from "../experiment/experiment_history";
import type { Run } from "../experiment/experiment_run";
import type { Facts, Figure, Row } from "../runtime/simulator";
import { configOf } from "./module";

const FIGURE: Figure = {
  kind: "curves",
  source: "summary",
  name: "main",
  title: "Title",
  x: "s.n",
  y: "y",
  group: "algorithm",
  value: null,
  lowest: false,
  log_x: false,
  log_y: false,
  x_label: null,
  y_label: null,
};

const hue = (colour: string) => ({ colour, colourText: colour, colourDark: colour });
const LOCKING = {
  name: "2pl",
  title: "Locking",
  legend: "Locking (2pl)",
  summary: "",
  engine: false,
  levels: [],
  options: [],
  ...hue("#00f"),
};

/** Reads a table whose rows are separated by " | ". */
function rowsOf(table: string): Row[] {
  const [header = [], ...rows] = table.split(" | ").map((line) => line.split(","));
  return rows.map((cells) => Object.fromEntries(header.map((column, index) => [column, cells[index] ?? ""])));
}

function chart(summary: string, figure: Partial<Figure> = {}, details = "") {
  const rows = rowsOf(summary);
  return chartOf(
    { ...FIGURE, ...figure },
    {
      axes: Object.keys(rows[0] ?? {}).filter((column) => column.includes(".")),
      summaries: rows.map((cells, point) => ({
        point,
        cells,
        starvation: cells.starvation ?? "",
        hidden: cells.hidden ? [cells.hidden] : [],
      })),
      rows: () => rowsOf(details),
      label: (column) => column,
      isShare: (column) => column.endsWith("share"),
      algorithms: [LOCKING],
      colours: [hue("#00f"), hue("#0a0"), { ...hue("#a0a"), settings: [{ column: "v.optimistic", value: "1" }] }],
    },
  );
}

const table = (...input: Parameters<typeof chart>) => {
  const { plot } = chart(...input);
  assert.ok(plot.kind !== "panels");
  return tabulate(plot).map((row) => row.join(";"));
};

test("each group has a curve, and an empty cell is not zero", () => {
  assert.deepEqual(table("algorithm,s.n,y,y_ci95 | a,10,5,0.5 | a,2,4, | b,10,,"), [
    "s.n;a;b",
    "2;4;",
    "10;5 ± 0.5;no value",
  ]);
});

test("an overloaded point has no response time", () => {
  const rows = "algorithm,s.n,y,response_p99_ms,starvation,hidden | a,1,5,7 | a,2,6,900,overloaded,response_p99_ms";
  assert.deepEqual(table(rows, { y: "response_p99_ms" }), ["s.n;a", "1;7", "2;no value (overloaded)"]);
  assert.equal(table(rows)[2], "2;6 (overloaded)");
});

test("a further axis adds curves, unless it is zipped with x", () => {
  assert.equal(table("algorithm,s.n,s.m,y | a,1,3,0 | a,1,4,0")[0], "s.n;a, s.m = 3;a, s.m = 4");
  assert.equal(table("algorithm,s.n,s.m,y | a,1,3,0 | a,2,4,0")[0], "s.n;a");
});

test("x can have names or be a metric", () => {
  assert.deepEqual(table("algorithm,s.n,y | a,8,1 | a,inf,2"), ["s.n;a", "8;1", "unlimited;2"]);
  assert.deepEqual(table("algorithm,s.n,tps,y | a,1,30,1 | a,2,50,2", { x: "tps" }), ["tps;a", "30;1", "50;2"]);
});

test("series are averaged, and histograms are pooled", () => {
  assert.deepEqual(
    table("algorithm | a", { source: "series" }, "algorithm,time_s,y | a,1,2 | a,2,5 | a,1,4 | a,2,").slice(1),
    ["1;3", "2;5"],
  );
  const buckets = "algorithm,metric,below_ms,count | a,wait,9,1 | a,response,1,7 | a,wait,3,1 | a,wait,9,2";
  assert.deepEqual(table("algorithm | a", { source: "histograms", x: "wait" }, buckets).slice(1), ["3;25%", "9;100%"]);
});

test("a map shows leads and ties, and does not rank the times of starved points", () => {
  const rows =
    "algorithm,s.n,s.m,wait_ms,wait_ms_ci95,starvation | a,1,0,15,1 | b,1,0,10,1 | a,2,0,10,3 | b,2,0,14,4 | c,2,0,1,0,starved";
  assert.equal(table(rows, { kind: "map", y: "s.m", value: "wait_ms", lowest: true })[1], "0;b +50%;a = b");
});

test("starved points are crossed out and named", () => {
  const starved = chart("algorithm,s.n,y,starvation | a,1,5 | a,2,5,one won | a,4,5,one won");
  assert.equal(drawForFile(starved).match(/class="starved"/g)?.length, 2);
  assert.deepEqual(starved.notes, ["× a, s.n = 2, 4: one won."]);
});

test("a marked point without a value has its cross and its reason", () => {
  const rows = "algorithm,s.n,wait_mean_ms,wait_per_commit_ms,starvation | a,1,5,5 | a,2,,,nothing committed";
  const figure = { y: "wait_per_commit_ms" };
  assert.match(drawForFile(chart(rows, figure)), /class="starved"/);
  assert.equal(table(rows, figure)[2], "2;no value (nothing committed)");
  assert.doesNotMatch(chart(rows, figure).notes.join(), /look too good/);
  assert.match(chart(`${rows} | a,3,5,5,one won`, { y: "wait_mean_ms" }).notes.join(), /look too good/);
});

test("an interval reaches one half-width to each side", () => {
  const svg = drawForFile(chart("algorithm,s.n,y,y_ci95 | a,1,4 | a,2,6,2 | a,3,8"));
  const interval = /class="interval" d="M\S+ ([\d.]+)V([\d.]+)/.exec(svg);
  const line = /class="curve"><path d="M\S+ ([\d.]+)L[^L]+L\S+ ([\d.]+)/.exec(svg);
  assert.ok(interval && line);
  assert.deepEqual(interval.slice(1), line.slice(1));
});

test("zeros, single points and missing values give finite coordinates", () => {
  for (const rows of ["a,0,0,0", "a,1,,", "a,1,1,5", "a,0,3,0 | a,2,inf,"]) {
    for (const log of [false, true]) {
      assert.doesNotMatch(
        drawForFile(chart(`algorithm,s.n,y,y_ci95 | ${rows}`, { log_x: log, log_y: log })),
        /NaN|Infinity/,
      );
    }
  }
  assert.match(chart("algorithm,s.n,y | a,1,0", { log_y: true }).notes.join(), /not drawn on a log scale/);
});

test("a file has its own colours, and keeps text as text", () => {
  const svg = drawForFile(chart('algorithm,s.n,y | "a",1,5', { title: "<b> & 座席" }));
  assert.match(svg, /&#60;b&#62; &#38; 座席/);
  assert.doesNotMatch(svg, /var\(|<b>|"a"/);
});

test("a screen reader hears the start, the peak and the end", () => {
  assert.equal(
    describe(chart("algorithm,s.n,y | a,1,5 | a,2,9 | a,3,4 | a,4,1")),
    "Chart of y by s.n. a: 5 at 1, 9 at 2, 1 at 4.",
  );
});

test("the overview spreads values that would crowd together", () => {
  const rows = "algorithm,s.n,response_p99_ms | a,0,5 | a,10,9 | a,100,40 | a,1000,9000";
  const { plot } = chart(rows, { name: "overview", y: "response_p99_ms" });
  assert.ok(plot.kind === "curves" && plot.y.log);
  assert.deepEqual(plot.x.names, ["0", "10", "100", "1000"]);
});

test("crowded ticks are thinned evenly", () => {
  const scale = scaleOf({ label: "", log: true, values: [1, 2, 4, 8, 16] }, []);
  assert.deepEqual(
    fittingTicks(scale, 100, () => 40).map(({ value }) => value),
    [1, 4, 16],
  );
});

test("text without blanks is wrapped too", () => {
  const title = "最後の座席".repeat(9);
  assert.equal(wrap(title, 100).join(""), title);
  assert.ok(wrap(title, 100).every((line) => textWidth(line) <= 100));
});

test("the standard metrics follow the config's figures and use the axis of the overview", () => {
  const overview = { ...FIGURE, name: "overview", y: "throughput_tps abort_rate", finding: "Locking wins" };
  const figures = figuresOf({ figures: [FIGURE, { ...FIGURE, y: "abort_rate" }, overview] } as Facts);
  assert.equal(figures.find(({ finding }) => finding)?.name, "Overview");
  assert.equal(figures.find(({ name }) => name === "Waits")?.y, "wait_per_commit_ms");
  assert.deepEqual(
    figures.map(({ name }) => name),
    ["Main", "Aborts", "Overview", "Throughput", "Waits", "Fairness", "Response time", "Anomalies"],
  );
  assert.ok(figures.every(({ x }) => x === "s.n"));
});

test("an overview has a panel for each metric and one legend, also on a phone", () => {
  const overview = chart("algorithm,s.n,y,z | 2pl,1,5,70 | 2pl,2,9,80", { y: "y z" });
  assert.match(describe(overview), /Chart of y by s.n.*9 at 2.*Chart of z by s.n.*80 at 2/);
  const svg = drawForFile(overview);
  assert.equal(svg.match(/class="axes"/g)?.length, 2);
  assert.equal(svg.match(/>Locking \(2pl\)</g)?.length, 1);

  const heightAt = (width: number) => Number(drawForPage(overview, width, 400).attributes.height);
  assert.ok(heightAt(800) <= 400 && heightAt(300) > 500);
});

test("the order of a sweep does not change a chart", () => {
  for (const [last, x] of [
    ["8", "s.n"],
    ["inf", "s.n"],
    ["8", "z"],
  ] as const) {
    const [first, second, third] = ["a,1,5,3", "a,2,7,9", `a,${last},6,4`];
    const drawn = (...rows: string[]) => drawForFile(chart(["algorithm,s.n,y,z", ...rows].join(" | "), { x }));
    assert.equal(drawn(second, third, first), drawn(first, second, third));
  }
});

test("an algorithm keeps its colour and has a plain name, and other curves get free colours", () => {
  const names = drawForFile(chart("algorithm,s.n,y | mine,1,5 | 2pl,1,5")).matchAll(
    /y="([\d.]+)" fill="(#\w+)" font-weight="700">([^<]+)/g,
  );
  const [first, second] = Array.from(names, ([, y, colour, name]) => ({ y: Number(y), words: `${name} ${colour}` }));
  assert.deepEqual([first?.words, second?.words], ["Locking (2pl) #00f", "mine #0a0"]);
  assert.ok(first && second && Math.abs(first.y - second.y) >= 20, "the names overlap");
  assert.deepEqual([2e7, 1.5e9, 12345].map(formatNumber), ["20 million", "1.5 billion", "12,345"]);
});

test("a setting that means optimistic control has its own colour", () => {
  assert.match(drawForFile(chart("algorithm,v.optimistic,s.n,y | a,0,1,5 | a,1,1,9", { group: null })), /#a0a/);
  assert.doesNotMatch(drawForFile(chart("algorithm,v.ordered,s.n,y | a,0,1,5 | a,1,1,9", { group: null })), /#a0a/);
});

test("the axes stay until a curve leaves them, and the previous curve stays", () => {
  const history = new History();
  const show = (cpus: number, rows: string, workload = "bank") => {
    const config = configOf(`[system]\ncpus = ${cpus}\n[workload]\nname = ${workload}`);
    const run: Run = { config, figures: [FIGURE], chartOf: () => chart(`algorithm,s.n,y,y_ci95 | ${rows}`) };
    history.begin(config);
    history.finish(run);
    return history.compare(FIGURE, run);
  };
  const ends = ({ plot }: Chart) =>
    plot.kind === "curves" && [plot.x.range?.[1], plot.y.range?.[1], plot.previous?.[0]?.samples[0]?.y];
  assert.deepEqual(ends(show(8, "a,1,90 | a,8,50")), [8, 100, undefined]);
  const smaller = show(4, "a,1,9,500 | a,4,5");
  assert.deepEqual(ends(smaller), [8, 100, 90]);
  assert.equal(smaller.notes[0], "Faint curves: the previous run, with cpus = 8.");
  assert.deepEqual(ends(show(2, "a,1,3")), [8, 100, 9]);
  assert.deepEqual(ends(show(16, "a,1,190 | a,16,5")), [16, 200, 3]);
  assert.deepEqual(ends(show(16, "a,1,9 | a,2,5", "seats")), [2, 10, undefined]);
});

test("a chart has the wanted height, also with a legend or upright names", () => {
  const names = Array.from({ length: 9 }, (_, index) => `a,a long name ${index},1`).join(" | ");
  for (const rows of ["a,1,5 | b,1,6", names])
    for (const width of [300, 800])
      assert.equal(drawForPage(chart(`algorithm,s.n,y | ${rows}`), width, 500).attributes.height, 500);
});

test("shares are percentages on both axes", () => {
  const figure = { x: "s.share", y: "share" };
  const rows = "algorithm,s.share,share,share_ci95 | a,0.1,0.5,0.02";
  assert.equal(table(rows, figure)[1], "10%;50% ± 2%");
  assert.match(drawForFile(chart(rows, figure)), />50%<.*>10%</);
});

test("each line of an Arabic text runs from right to left, also if it begins with a Latin name", () => {
  assert.deepEqual(wrap("2PL بيستنى (OCC)", 130), ["\u202b2PL بيستنى\u202c", "\u202b(OCC)\u202c"]);
  assert.deepEqual(wrap("The last מקום", 500), ["The last מקום"]);
});

test("each name has the marker of its curve before it", () => {
  const svg = drawForFile(chart("algorithm,s.n,y | a,1,5 | b,1,5 | c,1,5"));
  const markers = (pattern: RegExp) => new Map(Array.from(svg.matchAll(pattern), ([, path, name]) => [path, name]));
  const ofNames = markers(/<path d="([^"]+)" transform[^>]+><\/path><text[^>]+>(\w)</g);
  assert.equal(ofNames.size, 3);
  assert.deepEqual(ofNames, markers(/<path d="([^"]+)"[^>]+><title>(\w)/g));
});

test("a file is 16:9, however long its title and its legend are", () => {
  for (const count of [1, 12, 48]) {
    const rows = Array.from({ length: count }, (_, index) => `a rather long name of curve ${index},1,5`);
    const svg = drawForFile(chart(["algorithm,s.n,y", ...rows].join(" | "), { title: "A title. ".repeat(count) }));
    const [, width, height] = /viewBox="0 0 (\d+) (\d+)"/.exec(svg) ?? [];
    assert.equal(Number(width) / Number(height), 16 / 9);
  }
});

test("a curve that covers another one is dashed", () => {
  const dashed = (y: number) =>
    drawForFile(chart(`algorithm,s.n,y | a,1,5 | a,2,9 | b,1,5 | b,2,${y}`)).match(/dasharray="\d/g)?.length;
  assert.deepEqual([dashed(9), dashed(7)], [1, undefined]);
});

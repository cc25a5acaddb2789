// chart.ts - presents a chart in three forms: a picture for the page, a picture for a file, and a table of its numbers.
import { type Curves, curvesWidth, drawCurves, drawLegend, positionWords, sampleWords } from "./chart_curves";
import { type WinnerMap, drawMap, mapWidth } from "./chart_map";
import {
  type Block,
  type Palette,
  type Shape,
  FILE_PALETTE,
  FONT_SIZE,
  PAGE_PALETTE,
  SVG_NAMESPACE,
  formatNumber,
  paragraph,
  round,
  serialize,
  shape,
} from "./chart_svg";

export type Plot = Curves | WinnerMap;

export interface Chart {
  title: string;
  plot: Plot;
  /** The sentences of the caption. */
  notes: string[];
}

const FILE_WIDTH = 800;
const FILE_HEIGHT = 440;
const FILE_MARGIN = 20;

const widthOf = (plot: Plot, wanted: number) =>
  Math.max(wanted, plot.kind === "map" ? mapWidth(plot) : curvesWidth(plot));

function blocksOf(plot: Plot, width: number, height: number, palette: Palette): Block[] {
  const heading = (axis: { label: string; log?: boolean }) => axis.label + (axis.log ? " (log scale)" : "");
  const above = paragraph(heading(plot.y), width);
  const below = paragraph(plot.x.label, width, FONT_SIZE, "middle");
  if (plot.kind === "map") return [above, drawMap(plot, width, palette), below];
  const legend = drawLegend(plot, width, palette);
  return [above, drawCurves(plot, width, height - above.height - below.height - legend.height, palette), below, legend];
}

function stack(chart: Chart, blocks: Block[], innerWidth: number, margin: number, palette: Palette): Shape {
  let top = margin;
  const groups = blocks.map((block) => {
    const transform = `translate(${margin} ${round(top)})`;
    top += block.height;
    return shape("g", { transform }, ...block.shapes);
  });
  const [width, height] = [innerWidth + 2 * margin, Math.ceil(top + margin)];
  return shape(
    "svg",
    {
      width,
      height,
      viewBox: `0 0 ${width} ${height}`,
      role: "img",
      "aria-label": describe(chart),
      fill: palette.soft,
      "font-size": FONT_SIZE,
      "font-family": "system-ui, sans-serif",
    },
    shape("rect", { width, height, fill: palette.paper }),
    ...groups,
  );
}

/** The page shows the title and the caption as HTML. A chart with many names can be wider than requested. */
export function drawForPage(chart: Chart, wantedWidth: number, height: number): Shape {
  const width = widthOf(chart.plot, wantedWidth);
  return stack(chart, blocksOf(chart.plot, width, height, PAGE_PALETTE), width, 0, PAGE_PALETTE);
}

/** The file does not depend on the theme or the window. */
export function drawForFile(chart: Chart): string {
  const width = widthOf(chart.plot, FILE_WIDTH);
  const title = paragraph(chart.title, width, 22);
  const blocks = [
    { ...title, shapes: [shape("g", { fill: FILE_PALETTE.ink, "font-weight": 700 }, ...title.shapes)] },
    ...blocksOf(chart.plot, width, FILE_HEIGHT, FILE_PALETTE),
    ...chart.notes.map((note) => paragraph(note, width, 14)),
  ];
  const svg = stack(chart, blocks, width, FILE_MARGIN, FILE_PALETTE);
  return `${serialize(shape("svg", { xmlns: SVG_NAMESPACE, ...svg.attributes }, ...svg.children))}\n`;
}

/** Describes the picture for a screen reader: where each curve starts, peaks and ends. */
export function describe({ plot }: Chart): string {
  if (plot.kind === "map") return `Map of the best choice by ${plot.x.label} and ${plot.y.label}.`;
  const courses = plot.curves.map(({ name, samples }) => {
    const known = samples.filter(({ y }) => Number.isFinite(y));
    if (known.length === 0) return `${name}: no values.`;
    const peak = known.reduce((best, sample) => (sample.y > best.y ? sample : best));
    const notable = known.filter((sample, index) => index === 0 || sample === peak || index === known.length - 1);
    return `${name}: ${notable.map(({ x, y }) => `${formatNumber(y)} at ${positionWords(plot.x, x)}`).join(", ")}.`;
  });
  return [`Chart of ${plot.y.label} by ${plot.x.label}.`, ...courses].join(" ");
}

/** The first row and the first column are headings. */
export function tabulate({ plot }: Chart): string[][] {
  if (plot.kind === "map") {
    const rows = plot.cells.map((cells, row) => [
      plot.y.names[row] ?? "",
      ...cells.map((cell) => (cell ? `${cell.winner} ${cell.lead}` : "no value")),
    ]);
    return [[`${plot.y.label} (down), ${plot.x.label} (across)`, ...plot.x.names], ...rows];
  }
  const columns = plot.curves.map(({ samples }) => new Map(samples.map((sample) => [sample.x, sampleWords(sample)])));
  const positions = [...new Set(columns.flatMap((column) => [...column.keys()]))]
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  const rows = positions.map((x) => [positionWords(plot.x, x), ...columns.map((column) => column.get(x) ?? "")]);
  return [[plot.x.label, ...plot.curves.map(({ name }) => name)], ...rows];
}

// experiment_history.ts - makes a chart comparable with the one before it: the same axes, and the previous curves.
import { type Chart, curvesOf, subjectOf } from "../chart/chart";
import { type Curves, keepAxes } from "../chart/chart_curves";
import type { Figure } from "../runtime/simulator";
import { type Config, differencesOf } from "./experiment_config";
import type { Run } from "./experiment_run";

const DIFFERENCES_MAX = 3;

/** Two figures are comparable if they have the same key. */
const keyOf = ({ kind, source, x, y, log_x, log_y }: Figure) => JSON.stringify([kind, source, x, y, log_x, log_y]);

const counterpart = (graph: Curves, others: Curves[]) => others.find((other) => subjectOf(other) === subjectOf(graph));

export class History {
  private finished: Run | undefined;
  private previous: Run | undefined;
  /** The last graphs of each figure. Their axes have their ranges. */
  private readonly plots = new Map<string, Curves[]>();

  get isEmpty(): boolean {
    return !this.previous;
  }

  /** An experiment begins. Another workload begins a new history. */
  begin(config: Config): void {
    if (this.finished?.config.text !== config.text) this.previous = this.finished;
    if (this.finished && this.finished.config.workload !== config.workload) {
      this.finished = undefined;
      this.clear();
    }
  }

  finish(run: Run): void {
    this.finished = run;
  }

  clear(): void {
    this.previous = undefined;
    this.plots.clear();
  }

  compare(figure: Figure, run: Run): Chart {
    const chart = run.chartOf(figure);
    const key = keyOf(figure);
    const { previous } = this;
    if (chart.plot.kind === "map" || !this.finished) return chart;

    const hadFigure = previous?.figures.some((other) => keyOf(other) === key);
    const old = previous && hadFigure ? curvesOf(previous.chartOf(figure).plot) : [];
    const graphs = curvesOf(chart.plot);
    const hasSameX = String(old[0]?.x.names) === String(graphs[0]?.x.names);
    const isComparable = hasSameX && graphs.some((graph) => counterpart(graph, old));
    const faint = isComparable ? old : [];

    const kept = this.plots.get(key) ?? faint.map((graph) => keepAxes(graph));
    const panels = graphs.map((graph) => {
      const earlier = counterpart(graph, kept);
      const compared = { ...graph, previous: counterpart(graph, faint)?.curves ?? [] };
      return keepAxes(compared, earlier?.y.log === graph.y.log ? earlier : undefined);
    });
    this.plots.set(key, panels);
    const plot = chart.plot.kind === "panels" ? { ...chart.plot, panels } : (panels[0] ?? chart.plot);
    if (!previous || !isComparable) return { ...chart, plot };

    const differences = differencesOf(previous.config, run.config);
    let note = "Faint curves: the previous run";
    if (differences.length > 0 && differences.length <= DIFFERENCES_MAX) note += `, with ${differences.join(", ")}`;
    return { ...chart, plot, notes: [`${note}.`, ...chart.notes] };
  }
}

// experiment_run.ts - the charts of an experiment that has results, with their findings, premises and warnings.
import type { Chart } from "../chart/chart";
import type { Experiment, Figure, Simulator } from "../runtime/simulator";
import { alongSlider } from "./experiment_axis";
import { chartOf } from "./experiment_chart";
import { Config } from "./experiment_config";
import { figuresOf, isOverview, metricsOf, withJobs } from "./experiment_figures";

export interface Run {
  config: Config;
  chartOf: (figure: Figure) => Chart;
  figures: Figure[];
}

export function runOf(simulator: Simulator, experiment: Experiment): Run {
  const { axes, workloads, colours, title } = experiment.facts;
  const results = {
    axes,
    colours,
    algorithms: simulator.algorithms,
    rows: experiment.rows.bind(experiment),
    label: (column: string) => simulator.label(column, workloads[0] ?? ""),
    isShare: (column: string) => simulator.isShare(column, workloads[0] ?? ""),
  };

  const config = new Config(simulator, experiment.config);
  return {
    config,
    figures: figuresOf(experiment.facts),
    chartOf: (figure) => {
      const { summaries, finding } = experiment.select(figure);
      const { conclusions } = experiment;
      const showsJobs = isOverview(figure) && conclusions?.counts_jobs === true;
      const drawn = alongSlider({ figure: showsJobs ? withJobs(figure) : figure, summaries }, config);
      const chart = chartOf(drawn.figure, { ...results, summaries: drawn.summaries });
      if (!conclusions) return chart;

      const premises = conclusions.premises[figure.only ?? ""];
      chart.premises = premises ? `Simulated: ${premises}` : "Simulated";
      if (isOverview(figure)) chart.notes.push(...conclusions.warnings.split("\n").filter(Boolean));

      // A caption has formulas like a finding, and can also refer to results that the figure omits.
      const caption = experiment.select({ finding: figure.caption }).finding;
      if (caption) chart.notes.unshift(caption);

      const wantsFinding = isOverview(figure) && figure.title === title && metricsOf(figure).includes("throughput_tps");
      if (finding) chart.title = finding;
      else if (wantsFinding && conclusions.finding) chart.title = conclusions.finding;
      return chart;
    },
  };
}

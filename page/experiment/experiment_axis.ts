// experiment_axis.ts - lets the x axis of a standard figure show a random think time as its mean, as its slider does.
// The CSV files keep the values of the config.
import type { Figure, Summary } from "../runtime/simulator";
import type { Config } from "./experiment_config";
import { meanOf, THINK_TIME } from "./experiment_settings";

export interface Drawn {
  figure: Figure;
  summaries: Summary[];
}

export function alongSlider(drawn: Drawn, config: Config): Drawn {
  const { figure, summaries } = drawn;
  const { x } = figure;
  if (!figure.standard || x !== THINK_TIME.key || config.figureKeys("x_label").length > 0) return drawn;

  // Times of different distributions can have the same mean, so they keep their names.
  const times = summaries.map(({ cells }) => cells[x] ?? "").filter((cell) => cell !== "0");
  const hasOneShape = ["exp(", "uniform("].some((shape) => times.every((time) => time.startsWith(shape)));
  if (!hasOneShape) return drawn;

  const meanMsOf = (time = "") => String(Number((1000 * meanOf(time)).toPrecision(12)));
  return {
    figure: { ...figure, x_label: "mean think time (ms)", log_x: false },
    summaries: summaries.map((point) => ({ ...point, cells: { ...point.cells, [x]: meanMsOf(point.cells[x]) } })),
  };
}

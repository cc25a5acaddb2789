// experiment_axis.ts - lets the x axis of a standard figure show a setting as its slider does: a share of reads as the
// share of writes, and a random time as its mean. The CSV files keep the values of the config.
import type { Figure, Summary } from "../runtime/simulator";
import type { Config } from "./experiment_config";
import { meanOf, THINK_TIME, workloadSliders } from "./experiment_settings";

export interface Drawn {
  figure: Figure;
  summaries: Summary[];
}

function converted({ figure, summaries }: Drawn, label: string, convert: (cell: string) => number): Drawn {
  const { x } = figure;
  const numberOf = (cell = "") => String(Number(convert(cell).toPrecision(12)));
  return {
    figure: { ...figure, x_label: label, log_x: false },
    summaries: summaries.map((point) => ({ ...point, cells: { ...point.cells, [x]: numberOf(point.cells[x]) } })),
  };
}

export function alongSlider(drawn: Drawn, config: Config): Drawn {
  const { figure, summaries } = drawn;
  if (!figure.standard || config.figureKeys("x_label").length > 0) return drawn;

  const isReadShare = workloadSliders(config).some(({ key, complement }) => key === figure.x && complement);
  if (isReadShare) return converted(drawn, "share of writes", (share) => 1 - Number(share));

  // Times of different distributions can have the same mean, so they keep their names.
  const times = summaries.map(({ cells }) => cells[figure.x] ?? "").filter((cell) => cell !== "0");
  const hasOneShape = ["exp(", "uniform("].some((shape) => times.every((time) => time.startsWith(shape)));
  if (figure.x !== THINK_TIME.key || !hasOneShape) return drawn;
  return converted(drawn, "mean think time (ms)", (time) => 1000 * meanOf(time));
}

// experiment_figures.ts - lists the figures that the experiment view offers: those of the config, the overview, and one
// for each standard metric that has none. Only the overview can have several metrics.
import type { Facts, Figure } from "../runtime/simulator";

const METRICS = [
  { y: "throughput_tps", name: "Throughput" },
  { y: "abort_rate", name: "Aborts" },
  { y: "wait_per_commit_ms", name: "Waits" },
  { y: "fairness_jain", name: "Fairness", y_label: "fairness (1: all clients commit equally often)" },
  { y: "response_p99_ms", name: "Response time" },
  { y: "anomalies", name: "Anomalies" },
];

export const metricsOf = ({ y }: Figure): string[] => y?.match(/\S+/g) ?? [];
export const isOverview = ({ name, source }: Figure) => name.toLowerCase() === "overview" && source === "summary";
/** The mean response time of a queue shows only the mix of its producers and workers, so it is left out. */
export const withJobs = (figure: Figure): Figure => ({
  ...figure,
  y: metricsOf(figure)
    .filter((metric) => metric !== "response_mean_ms")
    .map((metric) => (metric === "throughput_tps" ? "jobs_tps" : metric))
    .join(" "),
});

const showsResponse = ({ y }: Pick<Figure, "y">) => y?.startsWith("response_") === true;
const metricOf = ({ source, y }: Figure) => METRICS.find((metric) => source === "summary" && metric.y === y);

/** A figure on the x axis of the overview. An experiment that varies nothing has no overview. */
function standardFigure(title: string, overview: Figure | undefined, metric: Pick<Figure, "y" | "name">): Figure {
  const { x = "algorithm", x_label = null, log_x = false, group = null, only, names, variants } = overview ?? {};
  const axes = { x, x_label, log_x, y_label: null, log_y: false };
  const curves = { group, only, names, variants, standard: true };
  return { kind: "curves", source: "summary", title, value: null, lowest: false, ...axes, ...curves, ...metric };
}

/** Each figure's `name` is unique, and is the text of its button. */
export function figuresOf({ figures, title }: Facts): Figure[] {
  const overview = figures.find(isOverview);
  const all = figures
    .filter((figure) => figure === overview || metricsOf(figure).length <= 1)
    .map((figure) => ({
      ...figure,
      name: figure.name.replaceAll("_", " ").replace(/^[a-z]/, (first) => first.toUpperCase()),
    }));

  for (const metric of METRICS) {
    const own = all.find((figure) => metricOf(figure) === metric && !isOverview(figure));
    const isCovered = showsResponse(metric) && all.some(showsResponse);
    if (own) own.name = metric.name;
    else if (!isCovered) all.push(standardFigure(title, overview, metric));
  }

  return all.map((figure, index) => {
    const earlier = all.slice(0, index).filter(({ name }) => name === figure.name).length;
    return earlier > 0 ? { ...figure, name: `${figure.name} (${earlier + 1})` } : figure;
  });
}

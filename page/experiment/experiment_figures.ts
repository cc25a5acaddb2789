// experiment_figures.ts - lists the figures that the experiment view offers: the config's own, then the standard metrics on the same axes.
import type { Facts, Figure } from "../runtime/simulator";

const STANDARD_METRICS = [
  { y: "throughput_tps", name: "Throughput", y_label: "commits per second" },
  { y: "abort_rate", name: "Aborts", y_label: "share of attempts that were aborted" },
  { y: "wait_per_commit_ms", name: "Waits", y_label: "time blocked per commit (ms)" },
  { y: "fairness_jain", name: "Fairness", y_label: "fairness (1: all clients commit equally often)" },
];
const RESPONSE = { y: "response_p95_ms", name: "Response time", y_label: "response time, 95th percentile (ms)" };
const ANOMALIES = { y: "anomalies", name: "Anomalies", y_label: "commits with an anomaly" };

const showsMeans = ({ kind, source }: Figure) => kind === "curves" && source === "summary";

function standardFigure({ figures, axes, title }: Facts): Figure {
  const model = figures.find(({ source, x }) => source === "summary" && axes.includes(x));
  return {
    kind: "curves",
    source: "summary",
    name: "",
    title,
    x: model?.x ?? axes.at(-1) ?? "algorithm",
    x_label: model?.x_label ?? null,
    log_x: model?.log_x ?? false,
    y: null,
    y_label: null,
    log_y: false,
    group: model?.group ?? null,
    value: null,
    lowest: false,
    only: model?.only ?? null,
    names: model?.names ?? null,
    variants: model?.variants ?? [],
  };
}

/** Each figure's `name` is unique, and is the text of its button. */
export function figuresOf(facts: Facts): Figure[] {
  const missing = new Set(STANDARD_METRICS);
  if (!facts.figures.some(({ x, y }) => x === "response" || y?.startsWith("response_"))) missing.add(RESPONSE);
  if (facts.figures.length === 0) missing.add(ANOMALIES);
  const own = facts.figures.map((figure) => {
    const metric = [...missing].find(({ y }) => y === figure.y && showsMeans(figure));
    if (!metric)
      return { ...figure, name: figure.name.replaceAll("_", " ").replace(/^[a-z]/, (first) => first.toUpperCase()) };
    missing.delete(metric);
    return { ...figure, name: metric.name, y_label: figure.y_label ?? metric.y_label };
  });
  const all = [...own, ...Array.from(missing, (metric) => ({ ...standardFigure(facts), ...metric }))];
  return all.map((figure, index) => {
    const earlier = all.slice(0, index).filter(({ name }) => name === figure.name).length;
    return earlier > 0 ? { ...figure, name: `${figure.name} (${earlier + 1})` } : figure;
  });
}

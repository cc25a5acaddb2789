// experiment_settings.ts - defines what the sliders and lists of the experiment view do to a config. The config's text is their only state.
import { entriesOf, readValue, removeEntries, writeValue } from "./experiment_config";

export interface Slider {
  label: string;
  key: string;
  /** The simulator's default, which applies if the config does not set the key. */
  fallback: string;
  /** The values from left to right. */
  stops: string[];
  /** Shows 100% minus the value, so that a share of reads appears as a share of writes. */
  complement?: boolean;
  /** The words for each stop, if the values have no order. The control is then a list. */
  words?: string[];
}

const slider = (label: string, key: string, fallback: string, stops: string[]): Slider => ({
  label,
  key,
  fallback,
  stops,
});

const COUNTS = ["1", "2", "4", "8", "16", "32", "64", "128", "256"];
const SIZES = ["20", "50", "100", "200", "500", "1000", "10000", "100000"];
const SHARES = ["0%", "5%", "10%", "25%", "50%", "75%", "90%", "95%", "100%"];
const COSTS = ["0", "10us", "100us", "200us", "500us", "1ms", "2ms", "5ms", "10ms", "20ms"];

export const CLIENTS = slider("Clients", "system.terminals", "1", [...COUNTS, "512"]);
const THINK_TIME = slider("Think time", "system.think_time", "0", [
  "0",
  "1ms",
  "5ms",
  "10ms",
  "50ms",
  "100ms",
  "200ms",
  "500ms",
  "1s",
  "2s",
]);
const ARRIVALS = slider("Arrivals", "system.arrival_rate", "10/s", [
  "10/s",
  "20/s",
  "50/s",
  "100/s",
  "200/s",
  "500/s",
  "1000/s",
]);
const CPUS = slider("CPUs", "system.cpus", "unlimited", [...COUNTS, "unlimited"]);
const POOL = slider("Connection pool", "system.mpl", "unlimited", [...COUNTS, "unlimited"]);
const SKEW = slider("Skew", "workload.theta", "0", [
  "0",
  "0.2",
  "0.4",
  "0.6",
  "0.7",
  "0.8",
  "0.9",
  "1",
  "1.1",
  "1.2",
  "1.5",
]);

const CLAIM: Slider = {
  ...slider("Claim a job", "workload.claim", "for_update", [
    "for_update",
    "skip_locked",
    "nowait",
    "update_returning",
    "optimistic",
  ]),
  words: ["Wait (FOR UPDATE)", "Skip (SKIP LOCKED)", "Fail (NOWAIT)", "Mark in one UPDATE", "Read, then mark"],
};

const LOCK_ORDER: Slider = {
  ...slider("Order", "workload.order", "random", ["random", "by_id"]),
  words: ["Payer first", "Lower id first (by_id)"],
};

export const COST_SLIDERS = [
  slider("CPU per row", "cost.cpu_access", "exp(1ms)", [
    "20us",
    "100us",
    "200us",
    "500us",
    "1ms",
    "2ms",
    "5ms",
    "10ms",
  ]),
  slider("CPU per lock", "cost.cpu_lock", "0", COSTS),
  slider("CPU per abort", "cost.cpu_abort", "0", COSTS),
  slider("Log force", "cost.log_force", "0", COSTS),
  slider("Round trip", "cost.round_trip", "0", COSTS),
];

interface Workload {
  name: string;
  title: string;
  sliders: Slider[];
}

export const WORKLOADS: Workload[] = [
  {
    name: "hot_row",
    title: "Hot row",
    sliders: [
      slider("Hot rows", "workload.hot_rows", "1", ["0", ...COUNTS]),
      SKEW,
      slider("Writes to other rows", "workload.write_fraction", "0%", SHARES),
    ],
  },
  {
    name: "ycsb",
    title: "Reads and updates (YCSB)",
    sliders: [
      slider("Rows", "workload.rows", "100000", SIZES),
      SKEW,
      { ...slider("Write share", "workload.read_fraction", "50%", SHARES), complement: true },
    ],
  },
  {
    name: "bank",
    title: "Bank transfers",
    sliders: [slider("Accounts", "workload.rows", "1000", SIZES), SKEW, LOCK_ORDER],
  },
  {
    name: "acl87",
    title: "Read, then write pages",
    sliders: [
      slider("Pages", "workload.rows", "1000", SIZES),
      slider("Write share", "workload.write_probability", "25%", SHARES),
    ],
  },
  { name: "doctors", title: "Doctors on call", sliders: [slider("Shifts", "workload.shifts", "10", COUNTS), SKEW] },
  {
    name: "job_queue",
    title: "Job queue",
    sliders: [CLAIM, slider("Time per job", "workload.work_time", "10ms", COSTS)],
  },
  {
    name: "seats",
    title: "Seat bookings",
    sliders: [slider("Trains", "workload.trains", "1", COUNTS), SKEW],
  },
  {
    name: "edit_form",
    title: "Edit forms",
    sliders: [slider("Documents", "workload.rows", "100", SIZES), SKEW],
  },
  {
    name: "phantom",
    title: "Sums and inserts",
    sliders: [SKEW, { ...slider("Write share", "workload.sum_fraction", "50%", SHARES), complement: true }],
  },
  {
    name: "report",
    title: "Long report",
    sliders: [slider("Accounts", "workload.rows", "10000", SIZES), SKEW],
  },
  {
    name: "smallbank",
    title: "SmallBank",
    sliders: [slider("Hot customers", "workload.hot_customers", "1000", ["2", "5", "10", "20", "50", "100", "1000"])],
  },
  {
    name: "tpcc",
    title: "TPC-C",
    sliders: [slider("Warehouses", "workload.warehouses", "1", ["1", "2", "4", "8"])],
  },
];

export const workloadOf = (config: string) => readValue(config, "workload.name")?.toLowerCase() ?? "";

export function workloadSliders(config: string): Slider[] {
  return WORKLOADS.find(({ name }) => name === workloadOf(config))?.sliders ?? [];
}

export function systemSliders(config: string): Slider[] {
  const rate = readValue(config, ARRIVALS.key) ?? readValue(config, `sweep.${ARRIVALS.key}`);
  return rate === undefined ? [CLIENTS, CPUS, THINK_TIME, POOL] : [ARRIVALS, CPUS, POOL];
}

function algorithmKey(config: string): string {
  return (
    ["sweep.algorithm", "sweep.experiment.algorithm"].find((key) => readValue(config, key)) ?? "experiment.algorithm"
  );
}

export function algorithmsOf(config: string): string[] {
  return readValue(config, algorithmKey(config))?.match(/[^\s,]+/g) ?? [];
}

/** Also removes the figures' key `only`, which would hide a new algorithm. */
export function toggleAlgorithm(config: string, name: string): string {
  const chosen = algorithmsOf(config);
  const next = chosen.includes(name) ? chosen.filter((other) => other !== name) : [...chosen, name];
  const text = removeEntries(config, ({ section, key }) => section.startsWith("figure ") && key === "only");
  return next.length > 0 ? writeValue(text, algorithmKey(config), next.join(" ")) : config;
}

const FACTORS: Record<string, number> = {
  "": 1,
  "%": 0.01,
  k: 1e3,
  m: 1e6,
  ns: 1e-9,
  us: 1e-6,
  µs: 1e-6,
  ms: 1e-3,
  s: 1,
  min: 60,
  h: 3600,
  "/ms": 1e3,
  "/min": 1 / 60,
  "/h": 1 / 3600,
};

/** Estimates the size of a value, which only decides its position among the stops of a slider. */
function magnitude(value: string): number {
  const plain = value.toLowerCase().replaceAll("_", "");
  const [, digits, unit = ""] = /([\d.]+(?:e\d+)?)\s*(\/?(?:min|[nuµm]?s)|[%kmh])?/.exec(plain) ?? [];
  if (digits === undefined) return Infinity;

  const size = Number(digits) * (FACTORS[unit] ?? 1);
  return Number(size.toPrecision(12));
}

const complementOf = (share: string) => `${Number((100 - 100 * magnitude(share)).toFixed(6))}%`;

export interface Stop {
  words: string;
  key: string;
  value: string;
}

/** The stops of a slider for one config. The config's own value is always one of them. */
export interface Track {
  stops: Stop[];
  position: number;
}

function trackThrough(values: string[], current: string, stopOf: (value: string) => Stop): Track {
  const below = values.filter((value) => magnitude(value) < magnitude(current));
  const above = values.filter((value) => magnitude(value) > magnitude(current));
  return { stops: [...below, current, ...above].map(stopOf), position: below.length };
}

const timeWords = (value: string) => value.replace(/^([\d.]+)(us|ms|s)$/, "$1 $2").replace(" us", " µs");

/** The slider moves the mean of a uniform distribution, and scales both of its ends. These are in seconds. */
function uniformTrack(stops: string[], { key, value }: Omit<Stop, "words">, low: number, high: number): Track {
  const milliseconds = (seconds: number) => `${Number((1000 * seconds).toPrecision(4))}ms`;
  const mean = (low + high) / 2;
  const current = milliseconds(mean);

  return trackThrough(stops, current, (stop) => {
    const words = `mean ${timeWords(stop)}`;
    if (stop === current) return { words, key, value };
    if (stop === "0" || mean === 0) return { words: timeWords(stop), key, value: stop };

    const factor = magnitude(stop) / mean;
    return { words, key, value: `uniform(${milliseconds(factor * low)}, ${milliseconds(factor * high)})` };
  });
}

/** On an axis that is a range, the slider moves the end of the range. A list of values cannot be moved. */
function axisTrack({ key, stops, complement }: Slider, axis: string): Track {
  const [, from, to, step] = /^(\S+?)\s*\.\.\s*(\S+?)\s*([*+]\s*\S+)$/.exec(axis) ?? [];
  const isRange = from && to && step;
  if (!isRange || complement) {
    return { stops: [{ words: "varied by the config", key: `sweep.${key}`, value: axis }], position: 0 };
  }

  const ends = stops.filter((end) => magnitude(end) > magnitude(from) && magnitude(end) < Infinity);
  return trackThrough(ends, to, (end) => ({
    words: `${from} to ${end}`,
    key: `sweep.${key}`,
    value: `${from}..${end} ${step}`,
  }));
}

export const hasSeveralValues = (axis: string) => /[\s,]|\.\./.test(axis);

/** The key that holds the value. That can also be an axis with a single value, or a key of [workload NAME]. */
export function keyIn(config: string, { key }: Slider): string {
  const axis = readValue(config, `sweep.${key}`);
  if (axis && !hasSeveralValues(axis)) return `sweep.${key}`;

  const ofSection = key.replace(/^workload\./, () => `workload ${workloadOf(config)}.`);
  return readValue(config, ofSection) === undefined ? key : ofSection;
}

export function trackOf(config: string, definition: Slider): Track {
  const { stops, fallback, complement, words } = definition;
  const key = keyIn(config, definition);

  // The config can vary the setting in the sweep, or in the section of an algorithm. Both use the key's full name.
  let axis = readValue(config, `sweep.${definition.key}`);
  if (axis === undefined && words) axis = entriesOf(config).find((entry) => entry.key === definition.key)?.value;
  if (axis !== undefined && !key.startsWith("sweep.")) return axisTrack(definition, axis);

  const current = readValue(config, key) ?? fallback;
  if (words) {
    const position = stops.indexOf(current.toLowerCase().replaceAll("-", "_"));
    return { stops: stops.map((value, index) => ({ words: words[index] ?? value, key, value })), position };
  }
  if (complement)
    return trackThrough(stops, complementOf(current), (share) => ({ words: share, key, value: complementOf(share) }));

  const [, low, high] = /^uniform\((.*),(.*)\)$/i.exec(current) ?? [];
  if (low && high) return uniformTrack(stops, { key, value: current }, magnitude(low), magnitude(high));

  const mean = /^exp\((.*)\)$/i.exec(current)?.[1];
  return trackThrough(stops, mean ?? current, (value) => {
    const words = timeWords(value);
    return mean && value !== "0" ? { words: `mean ${words}`, key, value: `exp(${value})` } : { words, key, value };
  });
}

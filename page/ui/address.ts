// address.ts - the part of the page's address after "#". It names a view, a lesson, a whole schedule or a config.

/** As the only entry of an order, it stands for the whole text in its written order. */
export const AS_WRITTEN = "*";

export interface ScheduleSetup {
  /** SQL, or schedules in the short notation. */
  text: string;
  /** The first algorithm is stepped through, and all are compared. Empty means the defaults. */
  algorithms: string[];
  /** KEY=VALUE or ALGORITHM.KEY=VALUE, as for `ccsim play --set`. */
  options: string[];
  /** Which schedule of the text is shown, from 0. */
  index: number;
  /** The clicks so far, each as a session's name. A click sends one statement, as a step of an order of `ccsim explore`. */
  order?: string[];
  /** The answer to "Who is aborted?" after the latest click. No address has it. */
  guess?: number | "skipped" | undefined;
}

export const setupOf = (text: string): ScheduleSetup => ({ text, algorithms: [], options: [], index: 0 });

/** The value of the option `level` for a name such as "READ COMMITTED". */
export const levelValue = (name: string) => name.toLowerCase().replaceAll(" ", "_");

export const levelName = (value: string) => value.replace("_", " ").toUpperCase();

/** `level` is a name or a value of the option. */
export function atLevel(setup: ScheduleSetup, level?: string | null): ScheduleSetup {
  if (!level) return setup;
  const others = setup.options.filter((option) => !/^(.*\.)?\s*level\s*=/.test(option));
  return { ...setup, options: [...others, `level=${levelValue(level)}`] };
}

export type Address =
  | { view: "start" | "lessons" | "licences" }
  | { view: "experiment"; config?: string; figure?: string; problem?: string }
  | { view: "lesson"; name: string }
  | { view: "live"; scene: string }
  | { view: "schedule" | "orders"; setup?: ScheduleSetup };

/** The longest address of an experiment, in characters. */
const EXPERIMENT_LENGTH_MAX = 60_000;

/** FNV-1a of the text in UTF-8. Released links contain it, so it must never change. */
export function checksumOf(text: string): string {
  let sum = 0x811c9dc5;
  for (const byte of new TextEncoder().encode(text)) sum = Math.imul(sum ^ byte, 0x01000193);
  return (sum >>> 0).toString(16).padStart(8, "0");
}

/** A config that was cut off can still be valid, and would silently run another experiment. The checksum shows the cut. */
function linkedExperiment(hash: string, config: string, check: string | null): Address {
  const view = "experiment";
  if (hash.length > EXPERIMENT_LENGTH_MAX) {
    const limit = EXPERIMENT_LENGTH_MAX.toLocaleString("en");
    return { view, problem: `The link has more than ${limit} characters. Ask for the config as a file.` };
  }
  if (check !== checksumOf(config)) {
    return { view, problem: "The link was cut off or changed. Copy the whole link again, or ask for a new one." };
  }
  return { view, config };
}

export function parseAddress(hash: string): Address {
  // In a typed schedule, "+" is an addition and not an encoded space.
  const fields = new URLSearchParams(hash.replace(/^#/, "").replaceAll("+", "%2B"));
  const name = fields.get("lesson");
  if (name) return { view: "lesson", name };
  if (fields.has("live")) return { view: "live", scene: fields.get("live") ?? "" };

  const config = fields.get("experiment") ?? "";
  const check = fields.get("check");
  const figure = fields.get("figure");
  const shown = figure ? { figure } : {};
  if (config || (fields.has("experiment") && check)) return { ...linkedExperiment(hash, config, check), ...shown };
  if (fields.has("experiment")) return { view: "experiment", ...shown };

  const view = fields.has("orders") ? "orders" : "schedule";
  const text = fields.get(view);
  if (text) {
    const algorithms = (fields.get("algorithm") ?? "").split(",").filter(Boolean);
    const number = Number(fields.get("number"));
    const index = Number.isInteger(number) && number > 0 ? number - 1 : 0;
    const order = fields.get("order")?.split(",").filter(Boolean);
    const setup: ScheduleSetup = { text, algorithms, options: fields.getAll("set"), index };
    if (order) setup.order = order;
    return { view, setup };
  }

  const views = ["lessons", "schedule", "orders", "licences"] as const;
  return { view: views.find((tab) => fields.has(tab)) ?? "start" };
}

function format(fields: string[][]): string {
  return `#${new URLSearchParams(fields).toString().replaceAll("+", "%20")}`;
}

export function lessonAddress(name: string): string {
  return format([["lesson", name]]);
}

/** Without a config, the address opens the tab's usual one. Undefined if the config is too long for an address. */
export function experimentAddress(config: string | undefined, figure?: string): string | undefined {
  let address = "#experiment";
  if (config !== undefined) {
    address = format([
      ["experiment", config],
      ["check", checksumOf(config)],
    ]);
  }
  if (figure !== undefined) address += `&figure=${encodeURIComponent(figure)}`;
  return address.length <= EXPERIMENT_LENGTH_MAX ? address : undefined;
}

export function scheduleAddress(
  { text, algorithms, options, index, order }: ScheduleSetup,
  view: "schedule" | "orders" = "schedule",
): string {
  const fields = [[view, text], ["algorithm", algorithms.join(",")], ...options.map((option) => ["set", option])];
  if (index > 0) fields.push(["number", String(index + 1)]);
  if (order) fields.push(["order", order.join(",")]);
  return format(fields);
}

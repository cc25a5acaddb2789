// address.ts - the part of the page's address after "#". It names a view, a lesson or a whole schedule.

/** As the last entry of an order: its steps run as in `ccsim play`, also with the pauses inside statements, and a
 * deadlock's victim goes on. As the only entry, it stands for the whole text. */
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
}

export const setupOf = (text: string): ScheduleSetup => ({ text, algorithms: [], options: [], index: 0 });

/** The value of the option `level` for a name such as "READ COMMITTED". */
export const levelValue = (name: string) => name.toLowerCase().replaceAll(" ", "_");

/** `level` is a name or a value of the option. */
export function atLevel(setup: ScheduleSetup, level?: string | null): ScheduleSetup {
  if (!level) return setup;
  const others = setup.options.filter((option) => !/^(.*\.)?\s*level\s*=/.test(option));
  return { ...setup, options: [...others, `level=${levelValue(level)}`] };
}

export type Address =
  | { view: "start" | "lessons" | "experiment" | "licences" }
  | { view: "lesson"; name: string }
  | { view: "live"; scene: string }
  | { view: "schedule" | "orders"; setup?: ScheduleSetup };

export function parseAddress(hash: string): Address {
  // In a typed schedule, "+" is an addition and not an encoded space.
  const fields = new URLSearchParams(hash.replace(/^#/, "").replaceAll("+", "%2B"));
  const name = fields.get("lesson");
  if (name) return { view: "lesson", name };
  if (fields.has("live")) return { view: "live", scene: fields.get("live") ?? "" };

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

  const views = ["lessons", "schedule", "orders", "experiment", "licences"] as const;
  return { view: views.find((tab) => fields.has(tab)) ?? "start" };
}

function format(fields: string[][]): string {
  return `#${new URLSearchParams(fields).toString().replaceAll("+", "%20")}`;
}

export function lessonAddress(name: string): string {
  return format([["lesson", name]]);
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

// orders_setup.ts - turns a setup of the scheduler into a search, and an order back into a setup. It uses no DOM.
import type { Tile } from "../runtime/orders";
import type { Simulator } from "../runtime/simulator";
import { Game } from "../schedule/game";
import { AS_WRITTEN, atLevel, type ScheduleSetup } from "../ui/address";
import { parseLesson } from "../ui/lesson_file";

/** A search takes one schedule. The other schedules become blank lines, so a mistake keeps its line. */
function onlySchedule(simulator: Simulator, { text, index }: ScheduleSetup): string {
  const starts = simulator.play(text, []).schedules.map(({ line }) => line - 1);
  if (starts.length < 2) return text;

  const own = starts[Math.min(index, starts.length - 1)] ?? 0;
  let start: number | undefined;
  const lines = text.split(/\r\n?|\n/).map((line, number) => {
    // An indented line continues its schedule, also behind a comment.
    const continues = /^(\s|#|$)/.test(line);
    if (starts.includes(number)) start = number;
    else if (!continues) start = undefined;

    const isPreamble = start === undefined && number < own;
    return start === own || isPreamble ? line : "";
  });
  return `${lines.join("\n").trimEnd()}\n`;
}

/** It names an algorithm, and has no clicks. */
export function searchSetup(simulator: Simulator, given: ScheduleSetup): ScheduleSetup {
  const sqlAlgorithm = simulator.sqlAlgorithm(given.text);
  const named = given.algorithms.length > 0 ? given.algorithms : parseLesson(given.text).algorithms;
  return {
    text: sqlAlgorithm ? given.text : onlySchedule(simulator, given),
    algorithms: named.length > 0 ? named : [sqlAlgorithm ?? "2pl"],
    options: given.options,
    index: 0,
  };
}

/** The values of -a and --level with which a band or a cure runs. */
export interface Flags {
  algorithm?: string | null;
  level?: string | null;
}

/** The earlier algorithms stay among the compared ones, so their options remain valid. */
export function withFlags(setup: ScheduleSetup, { algorithm, level }: Flags): ScheduleSetup {
  const algorithms = algorithm ? [...new Set([algorithm, ...setup.algorithms])] : setup.algorithms;
  return atLevel({ ...setup, algorithms }, level);
}

/** A tile, or a finding. A finding has only its file. */
export type Playable = Pick<Tile, "example"> & Partial<Tile>;

function outcomeOf(simulator: Simulator, setup: ScheduleSetup): string {
  const { state, scene } = new Game(simulator, { ...setup });
  const rows = scene?.tables.map((table) =>
    table.rows.flatMap(({ versions }) => versions.findLast((version) => version.state === "committed")?.cells ?? []),
  );
  return JSON.stringify([state, rows]);
}

/** The order as clicks on the student's own text, if they end as in the search. They may not, because a search gives a
 * transaction up after a deadlock, and sends each BEGIN as late as possible. The order's own file then shows that. */
export function playedSetup(
  simulator: Simulator,
  setup: ScheduleSetup,
  flags: Flags,
  { example, needsExample = true, turns = [] }: Playable,
): ScheduleSetup {
  const written = withFlags({ ...setup, text: example, order: [AS_WRITTEN] }, flags);
  if (needsExample) return written;

  const clicked = withFlags({ ...setup, order: turns.map(({ session }) => session) }, flags);
  return outcomeOf(simulator, clicked) === outcomeOf(simulator, written) ? clicked : written;
}

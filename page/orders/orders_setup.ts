// orders_setup.ts - turns a setup of the scheduler into a search, and an order back into a setup. It uses no DOM.
import type { Tile } from "../runtime/orders";
import type { Simulator } from "../runtime/simulator";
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

/** A tile, or a finding. If it has a file of its own, that file is played instead of the turns. */
export type Playable = Pick<Tile, "example"> & Partial<Pick<Tile, "turns">>;

export function playedSetup(
  setup: ScheduleSetup,
  level: string | null,
  { example, turns = [] }: Playable,
): ScheduleSetup {
  const order = example === null ? turns.map(({ session }) => session) : [AS_WRITTEN];
  return atLevel({ ...setup, text: example ?? setup.text, order }, level);
}

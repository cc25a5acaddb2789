// lesson_goal.ts - decides whether a play or an experiment meets the conditions of a lesson's `reached:` line.
import type { Row } from "../runtime/simulator";
import type { ScheduleState } from "../schedule/game";
import type { Condition, PlayEvent } from "../ui/lesson_file";

export function playReaches(conditions: Condition[], state: ScheduleState): boolean {
  const happened: Record<PlayEvent, boolean> = {
    broken: state.broken.length > 0,
    deadlock: state.deadlocks > 0,
    wait: state.waits > 0,
    abort: state.aborts > 0,
    "all commit": state.ended && state.commits > 0 && state.aborts === 0,
  };
  return conditions.every((condition) => typeof condition === "string" && happened[condition]);
}

function holds(condition: Condition, row: Row): boolean {
  if (typeof condition === "string") return false;
  const { column, sign, value } = condition;
  const cell = row[column] ?? "";
  const excess = cell === "" ? NaN : Number(cell) - Number(value);
  if (cell === value || excess === 0) return sign.endsWith("=");
  if (sign.startsWith("<")) return excess < 0;
  return sign.startsWith(">") && excess > 0;
}

/** One row of summary.csv must meet all conditions. */
export function resultsReach(conditions: Condition[], rows: Row[]): boolean {
  return rows.some((row) => conditions.every((condition) => holds(condition, row)));
}

export function missingColumns(conditions: Condition[], [row = {}]: Row[]): string[] {
  return conditions.flatMap((condition) =>
    typeof condition === "string" || condition.column in row ? [] : condition.column,
  );
}

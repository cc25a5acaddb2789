// scene_notation.ts - the scenes of a schedule in the short notation.
//
// Some algorithms look ahead, so the simulator always plays all steps: first the clicked ones, then the others.
// A scene ends before the first event of a step that has not been clicked.
import { after, type Play, type PlayEvent, type ProgramStep, type Step } from "../runtime/play";
import type { Mistake, Played, Simulator } from "../runtime/simulator";
import { levelValue } from "../ui/address";
import { canRun, remainder, type Lock, type Mark, type Scene, type Script, type Table } from "./scene";

const MODES: Record<string, string> = {
  S: "a shared",
  X: "an exclusive",
  U: "an update",
  IS: "an intention shared",
  IX: "an intention exclusive",
  SIX: "a shared and intention exclusive",
};

type SessionOf = (transaction: number) => number;

function markOf(play: Play, event: PlayEvent, sessionOf: SessionOf): Mark | undefined {
  const { kind, step = event.during + 1, transaction, outcome, ends, result = "" } = event;
  if (transaction === undefined || kind === "put_off") return undefined;
  const session = sessionOf(transaction);
  const turn = play.program.slice(0, step).filter((each) => each.transaction === transaction).length;
  if (kind === "killed") return { session, turn: -1, kind: "failed", brief: "aborted", ends: "abort" };
  if (kind === "back") return { session, turn, kind: "failed", brief: "goes back" };
  if (outcome === "wait") return { session, turn, kind: "waits", brief: "waits" };
  if (outcome === "skip") return { session, turn, kind: "skipped", brief: "skipped" };
  if (outcome !== "ok") return { session, turn, kind: "failed", brief: ends ? "aborted" : "fails", ends };
  if (ends) return { session, turn, kind: "done", brief: ends === "commit" ? "commits" : "rolls back", ends };
  const brief = result.replaceAll(" = ", "=");
  if (event.wrote?.length) return { session, turn, kind: "done", brief: brief.includes("=") ? `sets ${brief}` : brief };
  const reads = play.steps[step]?.rows && brief.includes("=");
  return reads ? { session, turn, kind: "reads", brief: `sees ${brief}` } : { session, turn, kind: "done", brief };
}

/** The events that the clicks have caused. Timers fire only when no session can run. */
function shownEvents(play: Play, script: Script, order: number[], sessionOf: SessionOf): PlayEvent[] {
  const marks: Mark[] = [];
  const end = play.events.findIndex((event) => {
    const isLater = event.during >= order.length || event.kind === "timer";
    const isStuck = () => !script.sessions.some((_, session) => canRun(script, { marks }, order, session));
    if (isLater && (event.step ?? -1) >= order.length) return event.kind !== "put_off" || !isStuck();
    if (event.kind === "timer" && !isStuck()) return true;
    if (event.during >= order.length && play.events.find(({ during }) => during >= order.length) === event) return true;
    const mark = markOf(play, event, sessionOf);
    if (mark) marks.push(mark);
    return false;
  });
  return end < 0 ? play.events : play.events.slice(0, end);
}

function stateOf(play: Play, events: PlayEvent[], sessionOf: SessionOf): Pick<Scene, "tables" | "locks"> {
  const now = Math.min(events.length, play.states.recorded) - 1;
  const reads = events.flatMap(({ step = -1, transaction = 0, outcome }) =>
    outcome === "ok" ? (play.steps[step]?.rows ?? []).map(([row, value]) => ({ row, value, transaction })) : [],
  );
  const rows = new Map<string, Table["rows"][0]>();
  for (const { row, value, writer, state } of after(play.states.versions, now)) {
    const readers = reads.filter((read) => read.row === row && read.value === value);
    if (!rows.has(row)) rows.set(row, { versions: [], locks: [] });
    rows.get(row)?.versions.push({
      cells: value === null ? null : [row, String(value)],
      writer: writer === null ? undefined : sessionOf(writer),
      state: state === "uncommitted" ? "not committed" : state,
      seenBy: [...new Set(readers.map(({ transaction }) => sessionOf(transaction)))],
    });
  }
  const locks: Lock[] = [];
  for (const { on, transaction, mode, granted } of after(play.states.locks, now)) {
    const lock = { session: sessionOf(transaction), mode: `${MODES[mode] ?? `the ${mode}`} lock`, on, waits: !granted };
    (rows.get(on)?.locks ?? locks).push(lock);
  }
  return { tables: [{ name: "", columns: ["row", "value"], rows: [...rows.values()], omitted: 0 }], locks };
}

function sqlLine({ transaction, sql = "" }: ProgramStep, step: Step | undefined): string {
  return `T${transaction}: ${sql}${step?.error_text ? ` -- ${step.error_text}` : ""}`;
}

function sceneOf(play: Play, script: Script, order: number[], sessionOf: SessionOf): Scene {
  const events = shownEvents(play, script, order, sessionOf);
  const isOver = order.length === script.written.length;
  const marked = events.flatMap((event, index) => {
    const mark = markOf(play, event, sessionOf);
    return mark ? [{ mark: { ...mark, sentence: event.sentence }, index, op: play.program[event.step ?? -1]?.op }] : [];
  });
  const marks = marked.map(({ mark }) => mark);
  const first = Math.max(
    0,
    events.findIndex(({ during }) => during >= order.length - 1),
  );
  const markAt = (op: string) => marked.map((each) => each.mark.kind !== "skipped" && each.op).lastIndexOf(op);
  // The request that closes a cycle may get its mark only after the deadlock.
  const waiterAt = (index: number, session: number) => {
    const own = marked.filter(({ mark }) => mark.session === session);
    const earlier = own.filter((each) => each.index < index).at(-1);
    const waiter = earlier?.mark.kind === "waits" ? earlier : own.find((each) => each.index > index);
    return waiter ? marked.indexOf(waiter) : [];
  };
  return {
    marks,
    fresh: marked.filter(({ index }) => index < first).length,
    sentences: events
      .slice(first)
      .flatMap(({ step = -1, sentence, remarks = [] }) => (step < order.length ? [sentence, ...remarks] : [])),
    ...stateOf(play, events, sessionOf),
    bookkeeping: events.at(-1)?.state ?? [],
    invariants: [],
    broken: [],
    conflicts: (isOver ? play.conflicts : [])
      .map(({ from, to, ops }) => ({ from: markAt(ops[0]), to: markAt(ops[1]), first: from, second: to }))
      .filter(({ from, to }) => from >= 0 && to >= 0),
    deadlocks: events.flatMap(({ cycle }, index) =>
      cycle ? [cycle.flatMap((transaction) => waiterAt(index, sessionOf(transaction)))] : [],
    ),
    level: levelValue(play.level ?? ""),
    serializable: isOver ? (play.verdict?.serializable ?? null) : null,
    verdict: play.conclusion,
    sql: [play.sql_setup, ...play.program.map((step, index) => sqlLine(step, play.steps[index]))].join("\n"),
    notes: [
      ...play.conflicts.map(({ sentence }) => sentence),
      ...[...play.depends_on, ...play.caveats].map(({ message }) => message),
    ],
    final: Object.entries(play.final)
      .map(([name, value]) => `${name}\u00a0=\u00a0${value}`)
      .join(", "),
  };
}

function playOf({ schedules: [schedule], mistakes }: Played): Play | Mistake[] {
  return schedule ? (schedule.plays[0] ?? schedule.unsupported) : mistakes;
}

export function readNotation(
  simulator: Simulator,
  text: string,
  algorithm: string,
  options: string[],
  index: number,
): Script | Mistake[] {
  const written = playOf(simulator.play(text, [algorithm], options, index));
  if (Array.isArray(written)) return written;
  const numbers = [...new Set(written.program.map(({ transaction }) => transaction))].sort((a, b) => a - b);
  const sessionOf = (transaction: number) => numbers.indexOf(transaction);
  const script: Script = {
    sessions: numbers.map((number) => ({
      name: `T${number}`,
      turns: written.program
        .filter(({ transaction }) => transaction === number)
        .map(({ op, words }) => [
          { text: op, isMinor: false },
          { text: words, isMinor: true },
        ]),
    })),
    written: written.program.map(({ transaction }) => sessionOf(transaction)),
    play(order) {
      const whole = [...order, ...remainder(script, order)];
      const transactions = whole.map((session) => numbers[session] ?? 0);
      const isWritten = whole.join() === script.written.join();
      const play = isWritten ? written : playOf(simulator.play(text, [algorithm], options, index, transactions));
      return Array.isArray(play) ? play : sceneOf(play, script, order, sessionOf);
    },
  };
  return script;
}

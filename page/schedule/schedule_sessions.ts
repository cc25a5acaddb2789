// schedule_sessions.ts - a session's card: its button, and its statements with their results.
import { button, el, type Child } from "../ui/dom";
import { icon } from "../ui/icon";
import { colour } from "./picture";
import { canRun, finalAbort, lastMark, sentTurns, type Scene, type Script, type Turn } from "./scene";

/** The keys that run the first sessions. */
export const SESSION_KEYS = "abcdefgh";
const TURNS_SHOWN = 30;
/** A card does not show these results beside a statement. */
const HIDDEN_RESULTS = ["waits", "commits", "inserts", "deletes", "done"];

/** Sets the variable --c, which colours an element. */
export function colourOf(session: number | undefined): string {
  return `--c:${colour(session)}`;
}

/** Colours the names of the sessions in a sentence. */
export function withNames(sentence: string, { sessions }: Script): Child[] {
  return sentence.split(/([\p{L}\p{N}_]+)/u).map((word) => {
    const session = sessions.findIndex(({ name }) => name === word);
    return session < 0 || word.length < 2 ? word : el("b", { class: "name", style: colourOf(session) }, word);
  });
}

/** Lets a line break before a clause rather than inside one. A box of two lines would stand above the words before it,
 * so a clause ends with its line. */
function clauses(text: string): Child[] {
  return text.split(/(\n)/).flatMap((line) => {
    const [first, ...others] = line.split(/ (?=(?:FROM|WHERE|SET|VALUES|ORDER BY|FOR|ON|AND) )/);
    return [first, ...others.flatMap((clause) => [" ", el("span", { class: "clause" }, clause)])];
  });
}

export function linesOf(turn: Turn, result: Child): HTMLElement[] {
  return turn.map(({ text, isMinor, isProse, depth }) => {
    const [, first = "", rest = ""] = /^(\w*)(.*)$/s.exec(text.replace(/\n\s+/g, "\n")) ?? [];
    const style = depth ? `--depth:${depth}` : undefined;
    if (isMinor || isProse) return el("code", { class: isProse ? "minor prose" : "minor", style }, text);
    return el("code", { style }, result, el("b", {}, first), ...clauses(rest));
  });
}

function stateOf(name: string, scene: Scene, session: number): Child[] {
  if (lastMark(scene, session)?.kind === "waits") return [icon("wait"), `${name} waits`];
  const last = scene.marks.filter((mark) => mark.session === session && mark.kind !== "skipped").at(-1);
  if (finalAbort(scene, session) || last?.ends === "rollback") return [icon("back"), `${name} is rolled back`];
  return [last?.ends ? `${name} committed` : `${name} has no more steps`];
}

export function runButton(script: Script, scene: Scene, order: number[], session: number, run: () => void) {
  const { name = "" } = script.sessions[session] ?? {};
  const isReady = canRun(script, scene, order, session);
  const key = SESSION_KEYS[session]?.toUpperCase();
  // A button with the `disabled` attribute would lose the keyboard focus.
  const start = button("", run, { id: `run-${session}`, class: "run", "aria-disabled": String(!isReady) });

  let label: Child[];
  if (script.sheet) label = [isReady && icon("play"), name];
  else if (isReady) label = [icon("play"), `Run ${name}`, key && el("kbd", {}, key)];
  else label = stateOf(name, scene, session);
  start.append(el("span", {}, ...label));
  return start;
}

export function sessionCard(script: Script, scene: Scene, order: number[], session: number, run: () => void) {
  const { name = "", turns = [] } = script.sessions[session] ?? {};
  const isReady = canRun(script, scene, order, session);
  const sent = sentTurns(order, session);
  const start = runButton(script, scene, order, session, run);

  const first = Math.max(0, Math.min(sent - TURNS_SHOWN / 2, turns.length - TURNS_SHOWN));
  const items = turns.slice(first, first + TURNS_SHOWN).map((lines, offset) => {
    const turn = first + offset;
    const mark = scene.marks.filter((each) => each.session === session && each.turn === turn).at(-1);
    let state = "later";
    if (mark) state = mark.kind;
    else if (turn < sent) state = "waits";
    else if (turn === sent && isReady) state = "next";

    const brief = mark?.brief ?? "put off";
    const showsResult = turn < sent && !HIDDEN_RESULTS.includes(brief);
    const result = showsResult && el("span", { class: "result" }, brief);
    const item = el("li", { "data-state": state, class: turn === sent - 1 && "latest" }, ...linesOf(lines, result));
    if (state === "next") item.addEventListener("click", run);
    return item;
  });

  const list = el("ol", { id: `turns-${session}`, tabindex: 0, "aria-label": `Statements of ${name}` }, ...items);
  return el("div", { class: "session card", style: colourOf(session) }, start, list);
}

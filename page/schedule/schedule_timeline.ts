// schedule_timeline.ts - the steps in their order, with a lane for each session. The style sheet sets the direction.
import { el, fill, svg, type Child } from "../ui/dom";
import { arrow, between, INK, RED, type Point } from "./picture";
import { freshConflicts } from "./picture_graph";
import {
  findCycle,
  isUndone,
  latestConflicts,
  remainder,
  sentTurns,
  type Arrow,
  type Mark,
  type Scene,
  type Script,
} from "./scene";
import { colourOf } from "./schedule_sessions";

/** The centre of a pill in the frame, and its size with a small margin. */
function boxOf(pill: Element, frame: DOMRect) {
  const { x, y, width, height } = pill.getBoundingClientRect();
  return {
    x: x + width / 2 - frame.x,
    y: y + height / 2 - frame.y,
    halfWidth: width / 2 + 3,
    halfHeight: height / 2 + 3,
  };
}

/** The arrows are measured after the layout, so they fit any font. */
function link(frame: DOMRect, from: Element, to: Element, isAcross: boolean, tone: string): SVGElement {
  const a = boxOf(from, frame);
  const b = boxOf(to, frame);
  const signX = Math.sign(b.x - a.x);
  const signY = Math.sign(b.y - a.y);
  const straight = (start: Point, end: Point) => arrow(start, between(start, end, 0.5), end, tone, 2.6);

  if (isAcross) {
    const start: Point = [a.x + (signX * a.halfWidth) / 2, a.y + signY * a.halfHeight];
    const end: Point = [b.x - (signX * b.halfWidth) / 2, b.y - signY * (b.halfHeight + 3)];
    return straight(start, end);
  }

  const startX = a.x + signX * a.halfWidth;
  const distanceY = Math.abs(b.y - a.y);
  const bends = distanceY > b.halfHeight + 22 && distanceY < 4 * b.halfHeight;
  if (bends) {
    const corner: Point = [b.x, a.y - 8 * signY];
    return arrow([startX, a.y - 4 * signY], corner, [b.x, b.y - signY * b.halfHeight], tone, 3.2);
  }
  return straight([startX, a.y + 5 * signY], [b.x - signX * b.halfWidth, b.y - 5 * signY]);
}

/** The conflicts that get arrows: a cycle, or else the cycle that an abort has just broken, or else the new conflicts. */
function linksOf(script: Script, scene: Scene, cycle: Arrow[]): { conflicts: Arrow[]; tone: string } {
  const isBad = scene.broken.length > 0 || scene.serializable === false;
  if (cycle.length > 0) return { conflicts: cycle, tone: isBad || script.sheet === "graph" ? RED : INK };
  if (isBad && scene.abortedReads.length > 0) return { conflicts: scene.abortedReads, tone: RED };

  const prevented = findCycle(scene.undoneConflicts);
  if (prevented.length > 0) return { conflicts: prevented, tone: "var(--waste)" };
  return { conflicts: freshConflicts(scene), tone: INK };
}

/** The turns that have not run, without the commits that the player adds. */
export function laterTurns(script: Script, { marks }: Scene, order: number[]): Pick<Mark, "session" | "turn">[] {
  return [...order, ...remainder(script, order)].flatMap((session, index, all) => {
    const turn = sentTurns(all.slice(0, index), session);
    const { turns = [], hasAddedCommit = false } = script.sessions[session] ?? {};
    const hasRun = marks.some((mark) => mark.session === session && mark.turn === turn);
    const isAddedCommit = hasAddedCommit && turn === turns.length - 1;
    return hasRun || isAddedCommit ? [] : { session, turn };
  });
}

/** CSS for the step `index` in a session's lane. The session's name has the index -1. */
const place = (session: number, index: number) => `${colourOf(session)};--lane:${session + 1};--at:${index + 2}`;

/** "r(x)=5" for the step "r(x)" with the brief "sees x=5". */
function withResult(short: string, kind: string, brief: string): string {
  if (kind === "failed") return `${short} ✕`;
  const value = /^(?:sees|sets) [^=]+=(-?\d+)$/.exec(brief)?.[1];
  return value ? `${short}=${value}` : short;
}

/** A line from each wait to the next mark of its session. */
function waitLines(marks: Mark[]): HTMLElement[] {
  return marks.flatMap(({ session, kind }, index) => {
    if (kind !== "waits") return [];
    const next = marks.findIndex((mark, k) => k > index && mark.session === session);
    const end = next < 0 ? marks.length : next;
    return el("i", { class: "waits", style: `${place(session, index)};--span:${end - index + 1}` });
  });
}

/** `heads` replace the names of the sessions. */
export function timeline(
  script: Script,
  scene: Scene,
  heads: Child[] = [],
  later: ReturnType<typeof laterTurns> = [],
): HTMLElement {
  const { marks } = scene;
  const cycle = findCycle(script.sheet === "graph" ? scene.conflicts : latestConflicts(scene));
  const steps = [...marks, ...later.map((turn) => ({ ...turn, kind: "later", brief: "not yet run" }))];

  const pills = steps.map(({ session, turn, kind, brief }, index) => {
    const { name = "", turns = [] } = script.sessions[session] ?? {};
    const short = script.sheet && turns[turn]?.[0]?.short;
    const title = short ? `${name} ${short}: ${brief}` : `${name} ${brief}`;
    const words = short ? withResult(short, kind, brief) : brief;

    const hasSucceeded = kind === "reads" || kind === "done";
    const state = hasSucceeded && isUndone(scene, index) ? "undone" : kind;
    const pill = el("span", { class: `pill mark ${state}`, style: place(session, index), role: "img", title }, words);
    const isFresh = kind !== "later" && index >= scene.fresh;
    if (short && isFresh && cycle.length === 0) pill.classList.add("now");
    return pill;
  });

  const waits = script.sheet ? [] : waitLines(marks);
  const spareSteps = script.sheet || marks.at(-1)?.ends ? 0 : 1;
  const count = Math.max(steps.length + spareSteps, 5);
  const lanes = script.sessions.flatMap(({ name }, session) => [
    el("b", { class: "name", style: place(session, -1) }, heads[session] ?? name),
    el("i", { style: `${place(session, 0)};--span:${count}` }),
  ]);

  const links = svg("svg", { class: "links", "aria-hidden": "true" });
  const style = `--steps:${count};--sessions:${script.sessions.length}`;
  const isDense = count > 10 || script.sessions.length > 4;
  const element = el("div", { class: isDense ? "steps dense" : "steps", style }, ...lanes, ...waits, links, ...pills);

  const { conflicts, tone } = linksOf(script, scene, cycle);
  new ResizeObserver(() => {
    const isAcross = getComputedStyle(element).getPropertyValue("--across") !== "";
    const arrows = conflicts.map(({ from, to }) => {
      if (!pills[from] || !pills[to]) return undefined;
      return link(links.getBoundingClientRect(), pills[from], pills[to], isAcross, tone);
    });
    fill(links, ...arrows);
  }).observe(element);
  return element;
}

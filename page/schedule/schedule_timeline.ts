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

/** The arrows are measured after the layout, so they fit any font. */
function link(frame: DOMRect, from: Element, to: Element, isAcross: boolean, tone: string): SVGElement {
  const boxOf = (pill: Element) => {
    const { x, y, width, height } = pill.getBoundingClientRect();
    return { x: x + width / 2 - frame.x, y: y + height / 2 - frame.y, w: width / 2 + 3, h: height / 2 + 3 };
  };
  const [a, b] = [boxOf(from), boxOf(to)];
  const [sx, sy] = [Math.sign(b.x - a.x), Math.sign(b.y - a.y)];
  if (!isAcross && Math.abs(b.y - a.y) > b.h + 22 && Math.abs(b.y - a.y) < 4 * b.h)
    return arrow([a.x + sx * a.w, a.y - 4 * sy], [b.x, a.y - 8 * sy], [b.x, b.y - sy * b.h], tone, 3.2);
  const start: Point = isAcross ? [a.x + (sx * a.w) / 2, a.y + sy * a.h] : [a.x + sx * a.w, a.y + 5 * sy];
  const end: Point = isAcross ? [b.x - (sx * b.w) / 2, b.y - sy * (b.h + 3)] : [b.x - sx * b.w, b.y - 5 * sy];
  return arrow(start, between(start, end, 0.5), end, tone, 2.6);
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
    return hasRun || (hasAddedCommit && turn === turns.length - 1) ? [] : { session, turn };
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
  const place = (session: number, index: number) => `${colourOf(session)};--lane:${session + 1};--at:${index + 2}`;
  const cycle = findCycle(script.sheet === "graph" ? scene.conflicts : latestConflicts(scene));
  const steps = [...marks, ...later.map((turn) => ({ ...turn, kind: "later", brief: "not yet run" }))];
  const pills = steps.map(({ session, turn, kind, brief }, index) => {
    const { name = "", turns = [] } = script.sessions[session] ?? {};
    const short = script.sheet && turns[turn]?.[0]?.short;
    const value = /^se[et]s [^=]+=(-?\d+)$/.exec(brief)?.[1];
    const state = (kind === "reads" || kind === "done") && isUndone(scene, index) ? "undone" : kind;
    const isFresh = short && kind !== "later" && index >= scene.fresh && cycle.length === 0;
    const spoken = `${name} ${short ? `${short}: ` : ""}${brief}`;
    const words = !short ? brief : kind === "failed" ? `${short} ✕` : value ? `${short}=${value}` : short;
    return el(
      "span",
      { class: `pill mark ${state}${isFresh ? " now" : ""}`, style: place(session, index), role: "img", title: spoken },
      words,
    );
  });
  const waits = marks.map(({ session, kind }, index) => {
    const until = marks.findIndex((mark, k) => k > index && mark.session === session);
    const span = (until < 0 ? marks.length : until) - index + 1;
    return (
      kind === "waits" && !script.sheet && el("i", { class: "waits", style: `${place(session, index)};--span:${span}` })
    );
  });
  const count = Math.max(steps.length + (script.sheet || marks.at(-1)?.ends ? 0 : 1), 5);
  const lanes = script.sessions.flatMap(({ name }, session) => [
    el("b", { class: "name", style: place(session, -1) }, heads[session] ?? name),
    el("i", { style: `${place(session, 0)};--span:${count}` }),
  ]);
  const links = svg("svg", { class: "links", "aria-hidden": "true" });
  const style = `--steps:${count};--sessions:${script.sessions.length}`;
  const element = el(
    "div",
    { class: count > 10 || script.sessions.length > 4 ? "steps dense" : "steps", style },
    ...lanes,
    ...waits,
    links,
    ...pills,
  );
  const { conflicts, tone } = linksOf(script, scene, cycle);
  new ResizeObserver(() => {
    const isAcross = getComputedStyle(element).getPropertyValue("--across") !== "";
    const arrows = conflicts.map(
      ({ from, to }) =>
        pills[from] && pills[to] && link(links.getBoundingClientRect(), pills[from], pills[to], isAcross, tone),
    );
    fill(links, ...arrows);
  }).observe(element);
  return element;
}

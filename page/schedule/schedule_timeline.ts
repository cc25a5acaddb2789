// schedule_timeline.ts - the order so far, with a lane for each session. All lengths are in rem.
import { svg } from "../ui/dom";
import { findCycle, isUndone, latestConflicts, type Mark, type Scene, type Script } from "./scene";
import { colourOf } from "./schedule_sessions";

const WIDTH = 61;
const HEIGHT = 8.6;
const NAMES_WIDTH = 4.6;
const MARK_HEIGHT = 2;
const MARKS_SHOWN = 120;
const ARROWS_SHOWN = 4;
/** The mean width of a letter, relative to the size of the font. */
const LETTER = 0.58;

type Point = [x: number, y: number];

/** Shrinks the text to the width, and then cuts it short. */
function label(text: string, [x, y]: Point, width: number, largest: number): SVGElement {
  const size = Math.max(0.8, Math.min(largest, width / LETTER / text.length));
  const most = Math.round(width / LETTER / size);
  const shown = text.length > most ? `${text.slice(0, most - 1)}…` : text;
  // Browsers do not draw tiny fonts, even if the picture is enlarged.
  return svg("text", { transform: `translate(${x} ${y}) scale(${size / 16})` }, shown);
}

function arrow([x, y]: Point, [toX, toY]: Point, shift: number): SVGElement {
  const down = Math.sign(toY - y) * (MARK_HEIGHT / 2 + 0.15);
  const [dx, dy] = [toX - x, toY - y - 2 * down];
  const length = Math.hypot(dx, dy);
  return svg(
    "g",
    {
      class: "arrow",
      transform: `translate(${x + shift} ${y + down}) rotate(${(Math.atan2(dy, dx) * 180) / Math.PI})`,
    },
    svg("path", { d: `M0 0H${length - 0.5}M${length} 0l-.8 -.33v.66z` }),
  );
}

/** A fresh deadlock comes first, then a cycle of conflicts, then an earlier deadlock. */
function arrowsOf(script: Script, scene: Scene): { pairs: [number, number][]; hint: string } {
  const conflicts = latestConflicts(scene);
  const cycle = findCycle(conflicts);
  const deadlock = scene.deadlocks.at(-1);
  if (deadlock && (cycle.length === 0 || Math.max(...deadlock) >= scene.fresh)) {
    const pairs = deadlock.map((mark, i): [number, number] => [mark, deadlock[(i + 1) % deadlock.length] ?? mark]);
    return { pairs, hint: "each waits for the next: a deadlock" };
  }
  const shown = cycle.length > 0 ? cycle : conflicts.slice(-ARROWS_SHOWN);
  const pairs = shown.map(({ from, to }): [number, number] => [from, to]);
  if (cycle.length > 0) return { pairs, hint: "each must come first: a cycle" };
  const name = script.sessions[scene.marks[shown[0]?.from ?? -1]?.session ?? -1]?.name;
  if (shown.length === 0) return { pairs, hint: scene.marks.length === 0 ? "Your order appears here." : "" };
  return { pairs, hint: shown.length === 1 ? `${name ?? ""} must come first` : "arrows show who must come first" };
}

export function timeline(script: Script, scene: Scene): SVGElement {
  const { marks } = scene;
  const first = Math.max(0, marks.length - MARKS_SHOWN);
  const pitch = Math.max(4.6, Math.min(8, (WIDTH - NAMES_WIDTH) / Math.max(script.written.length + 1, marks.length)));
  const width = Math.max(WIDTH, NAMES_WIDTH + pitch * (marks.length - first));
  const lane = Math.max(2.3, (HEIGHT - MARK_HEIGHT - 1.6) / Math.max(1, script.sessions.length - 1));
  const laneY = (session: number) => MARK_HEIGHT / 2 + 0.2 + lane * session;
  const height = Math.max(HEIGHT, laneY(script.sessions.length - 1) + 2.4);
  const at = (index: number, session = marks[index]?.session ?? 0): Point => [
    NAMES_WIDTH + pitch * (index - first + 0.5),
    laneY(session),
  ];
  const lanes = script.sessions.map(({ name }, session) =>
    svg(
      "g",
      { class: "lane", style: colourOf(session) },
      svg("path", { d: `M${NAMES_WIDTH} ${laneY(session)}H${width}` }),
      label(name, [NAMES_WIDTH / 2 - 0.2, laneY(session)], NAMES_WIDTH - 0.4, 1.25),
    ),
  );
  const box = ({ session, kind, brief }: Mark, index: number) => {
    const [x, y] = at(index);
    const until = marks.findIndex((later, k) => k > index && later.session === session);
    const end = Math.min(width, at(until < 0 ? marks.length : until)[0]);
    const size = { x: x - pitch / 2 + 0.2, y: y - MARK_HEIGHT / 2, width: pitch - 0.4, height: MARK_HEIGHT, rx: 0.45 };
    return svg(
      "g",
      {
        "data-state": kind !== "waits" && kind !== "failed" && isUndone(scene, index) ? "undone" : kind,
        class: index >= scene.fresh ? "mark fresh" : "mark",
        style: `${colourOf(session)};--place:${(index - first) / (marks.length - first)}`,
      },
      kind === "waits" && svg("path", { d: `M${x} ${y}H${end}` }),
      svg("rect", size),
      label(brief, [x, y], pitch - 0.8, 1.15),
    );
  };
  const { pairs, hint } = arrowsOf(script, scene);
  const arrows = pairs
    .filter(([from, to]) => Math.min(from, to) >= first && marks[from]?.session !== marks[to]?.session)
    .map(([from, to]) => arrow(at(from), at(to), at(from)[1] < at(to)[1] ? 0.7 : -0.7));
  const spoken = marks.slice(first).map(({ session, brief }) => `${script.sessions[session]?.name ?? ""} ${brief}`);
  return svg(
    "svg",
    {
      viewBox: `0 0 ${width} ${height}`,
      style: `width:${width}rem`,
      role: "img",
      "aria-label": [...spoken, hint].join(", "),
    },
    ...lanes,
    ...marks.flatMap((mark, index) => (index < first ? [] : box(mark, index))),
    ...arrows,
    svg(
      "g",
      { class: "hint" },
      label(hint, [Math.max(NAMES_WIDTH, at(pairs[0]?.[0] ?? 0)[0] - 4), height - 0.65], WIDTH, 1.05),
    ),
  );
}

// schedule_timeline.ts - the order so far, with a lane for each session. All lengths are in rem.
// Time runs to the right, and on a phone downwards.
import { svg } from "../ui/dom";
import { findCycle, isUndone, latestConflicts, type Mark, type Scene, type Script } from "./scene";
import { colourOf } from "./schedule_sessions";

const WIDTH = 61;
const PHONE_WIDTH = 24;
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

interface Layout {
  size: Point;
  markWidth: number;
  /** The middle of a mark. The names stand at place -1. */
  at: (place: number, session: number) => Point;
  /** From the middle of a mark to the start of an arrow towards a later lane. */
  rim: Point;
  /** Keeps two opposite arrows apart. */
  shift: Point;
}

function across({ sessions, written }: Script, count: number): Layout {
  const pitch = Math.max(4.6, Math.min(8, (WIDTH - NAMES_WIDTH) / Math.max(written.length + 1, count)));
  const lane = sessions.length > 5 ? 2.3 : sessions.length > 2 ? 3 : 5;
  return {
    size: [Math.max(WIDTH, NAMES_WIDTH + pitch * count), Math.max(HEIGHT, lane * (sessions.length - 1) + 3.6)],
    markWidth: pitch - 0.4,
    at: (place, session) => [place < 0 ? NAMES_WIDTH / 2 : NAMES_WIDTH + pitch * (place + 0.5), 1.2 + lane * session],
    rim: [0, MARK_HEIGHT / 2 + 0.15],
    shift: [0.7, 0],
  };
}

function downwards({ sessions }: Script, count: number): Layout {
  const markWidth = sessions.length > 2 ? 5.4 : 7.5;
  const lane = Math.max(markWidth + 2, (PHONE_WIDTH - markWidth - 0.4) / Math.max(1, sessions.length - 1));
  return {
    size: [Math.max(PHONE_WIDTH, lane * (sessions.length - 1) + markWidth + 0.4), 2.5 * count + 4.4],
    markWidth,
    at: (place, session) => [markWidth / 2 + 0.2 + lane * session, 3.5 + 2.5 * place],
    rim: [markWidth / 2 + 0.15, 0],
    shift: [0, 0.4],
  };
}

/** `sign` is 1 towards a later lane, and -1 towards an earlier one. */
function arrow({ rim, shift }: Layout, from: Point, to: Point, sign: number): SVGElement {
  const [x, y] = [from[0] + sign * (rim[0] + shift[0]), from[1] + sign * (rim[1] + shift[1])];
  const [dx, dy] = [to[0] - from[0] - 2 * sign * rim[0], to[1] - from[1] - 2 * sign * rim[1]];
  const length = Math.hypot(dx, dy);
  return svg(
    "g",
    { class: "arrow", transform: `translate(${x} ${y}) rotate(${(Math.atan2(dy, dx) * 180) / Math.PI})` },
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
  const count = marks.length - first;
  const isPhone = matchMedia("(max-width: 600px)").matches;
  const layout = (isPhone ? downwards : across)(script, count);
  const { markWidth, size } = layout;
  const sessionOf = (index: number) => marks[index]?.session ?? 0;
  const at = (index: number) => layout.at(index - first, sessionOf(index));
  const lanes = script.sessions.map(({ name }, session) => {
    const end = isPhone ? `V${size[1] - 2}` : `H${size[0]}`;
    return svg(
      "g",
      { class: "lane", style: colourOf(session) },
      svg("path", { d: `M${layout.at(0, session).join(" ")}${end}` }),
      label(name, layout.at(-1, session), NAMES_WIDTH - 0.4, 1.25),
    );
  });
  const box = ({ session, kind, brief }: Mark, index: number) => {
    const [x, y] = at(index);
    const until = marks.findIndex((later, k) => k > index && later.session === session);
    const end = layout.at(until < 0 ? count - 0.3 : until - first, session);
    return svg(
      "g",
      {
        "data-state": (kind === "reads" || kind === "done") && isUndone(scene, index) ? "undone" : kind,
        class: index >= scene.fresh ? "mark fresh" : "mark",
        style: `${colourOf(session)};--place:${(index - first) / count}`,
      },
      kind === "waits" && svg("path", { d: `M${x} ${y}L${end.join(" ")}` }),
      svg("rect", { x: x - markWidth / 2, y: y - MARK_HEIGHT / 2, width: markWidth, height: MARK_HEIGHT, rx: 0.45 }),
      label(brief, [x, y], markWidth - 0.4, 1.15),
    );
  };
  const { pairs, hint } = arrowsOf(script, scene);
  const arrows = pairs
    .filter(([from, to]) => Math.min(from, to) >= first && sessionOf(from) !== sessionOf(to))
    .map(([from, to]) => arrow(layout, at(from), at(to), Math.sign(sessionOf(to) - sessionOf(from))));
  const hintX = isPhone ? 0.2 : Math.max(NAMES_WIDTH, Math.min(at(pairs[0]?.[0] ?? first)[0] - 3, size[0] - 20));
  const spoken = marks.slice(first).map(({ session, brief }) => `${script.sessions[session]?.name ?? ""} ${brief}`);
  return svg(
    "svg",
    {
      viewBox: `0 0 ${size.join(" ")}`,
      style: `width:${size[0]}rem`,
      role: "img",
      "aria-label": [...spoken, hint].join(", "),
    },
    ...lanes,
    ...marks.flatMap((mark, index) => (index < first ? [] : box(mark, index))),
    ...arrows,
    svg("g", { class: "hint" }, label(hint, [hintX, size[1] - 0.65], WIDTH, 1.05)),
  );
}

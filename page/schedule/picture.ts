// picture.ts - the shapes of the scheduler's pictures. Solid means held or done, and dashed means waiting.
import { el, svg, type Child } from "../ui/dom";
import { PATHS } from "../ui/icon";

export type Point = [x: number, y: number];

export const INK = "var(--ink)";
export const SOFT = "var(--soft)";
export const RED = "var(--broken)";
export const ON = "var(--on)";
const COLOURS = 6;
/** The width of a letter in a wide font, relative to its size. */
export const LETTER = 0.64;

export const colour = (session?: number) => (session === undefined ? INK : `var(--session-${session % COLOURS})`);

/** Shrinks the words to the width, and then cuts them short. */
export function text([x, y]: Point, words: string, largest: number, fill: string, kind = "", width = Infinity) {
  const size = Math.max(12, Math.min(largest, width / LETTER / words.length));
  const maxLetters = Math.round(width / LETTER / size);
  return svg(
    "text",
    { x, y, fill, "font-size": size, class: kind },
    words.length > maxLetters ? `${words.slice(0, maxLetters - 1)}…` : words,
  );
}

export function glyph(name: keyof typeof PATHS, [x, y]: Point, stroke: string): SVGElement {
  return svg("path", {
    class: "icon",
    style: `color:${stroke}`,
    d: PATHS[name],
    transform: `translate(${x - 10} ${y - 10}) scale(.84)`,
  });
}

export function box([x, y]: Point, width: number, stroke: string, isDashed = false): SVGElement {
  return svg("rect", {
    x: x - width / 2,
    y: y - 22,
    width,
    height: 44,
    rx: 9,
    stroke,
    class: isDashed ? "box dashed" : "box",
  });
}

/** The point at a distance from `a` towards `b`, and `aside` to the left of that way. */
export function along(a: Point, b: Point, distance: number, aside = 0): Point {
  const angle = Math.atan2(b[1] - a[1], b[0] - a[0]);
  const [cos, sin] = [Math.cos(angle), Math.sin(angle)];
  return [a[0] + distance * cos + aside * sin, a[1] + distance * sin - aside * cos];
}

export function between(a: Point, b: Point, share: number, aside = 0): Point {
  return along(a, b, share * Math.hypot(b[0] - a[0], b[1] - a[1]), aside);
}

export function line(d: string, stroke: string, width: number): SVGElement {
  return svg("path", { d, stroke, fill: "none", "stroke-width": width });
}

/** An arrow from `a` to `b` that bends towards `via`. */
export function arrow(a: Point, via: Point, b: Point, stroke: string, width: number, kind = ""): SVGElement {
  const head = 6 + 2.6 * width;
  const back = (distance: number, aside = 0) => along(b, via, distance, aside).join();
  return svg(
    "g",
    { class: `arrow ${kind}` },
    line(`M${a.join()}Q${via.join()} ${back(head - 1)}`, stroke, width),
    svg("path", { d: `M${b.join()}L${back(head, head / 2.3)}L${back(head, -head / 2.3)}z`, fill: stroke }),
  );
}

export function node(at: Point, r: number, name: string, session: number, isGone: boolean): SVGElement {
  return svg(
    "g",
    {},
    svg("circle", { cx: at[0], cy: at[1], r, fill: colour(session), class: isGone && "gone" }),
    text(at, name, 28, isGone ? SOFT : ON, isGone ? "bold struck" : "bold", 1.6 * r),
  );
}

/** Place number `index` of `count` on a circle, clockwise from the upper left. Two places stand side by side. */
export function onRing(index: number, count: number, radius: number): Point {
  const angle = (Math.PI * (2 * index - 1)) / count;
  return [radius * Math.sin(angle), -radius * Math.cos(angle)];
}

export function figure(id: string, caption: string, ...content: Child[]): HTMLElement {
  return el("figure", { id, tabindex: 0 }, el("figcaption", {}, caption), ...content);
}

/** The drawing shows the points with a margin around them. A huge one scrolls, so that it stays readable. */
export function drawing(spoken: string, points: Point[], margin: number, shapes: Child[]): SVGElement {
  const xs = points.map(([x]) => x);
  const ys = points.map(([, y]) => y);
  const left = Math.min(...xs) - margin;
  const top = Math.min(...ys) - margin;
  const width = Math.max(...xs) + margin - left;
  const height = Math.max(...ys) + margin - top;

  const style = `max-width:${width / 14}rem;min-width:${width / 32}rem;min-height:${height / 32}rem`;
  return svg(
    "svg",
    { viewBox: `${left} ${top} ${width} ${height}`, role: "img", "aria-label": spoken, style },
    ...shapes,
  );
}

// curve.ts - the throughput by the number of clients. Its horizontal axis is the slider.
import { button, el, fill, svg } from "../ui/dom";
import { count } from "./finding";
import { mix } from "./pen";
import { CLIENTS, HOT_ROW, type Scene } from "./scenes";

export interface Line {
  name: string;
  /** CSS that sets the lane's colours. */
  style: string;
  isDashed: boolean;
  /** By stop. A run that has not finished leaves a hole. */
  values: (number | undefined)[];
}

const LAST = CLIENTS.length - 1;
/** The width of the slider's invisible thumb, as in live.css. */
const THUMB = 40;

/** The measures of one drawing, in pixels. */
interface Layout {
  em: number;
  small: boolean;
  left: number;
  right: number;
  top: number;
  bottom: number;
  railY: number;
  /** The throughput at the top of the axis. */
  axisMax: number;
  x: (stop: number) => number;
  y: (throughput: number) => number;
}

function axisMaxOf(scene: Scene, lines: readonly Line[]): number {
  const highest = Math.max(...lines.flatMap(({ values }) => values.map((value) => value ?? 0)));
  const isComplete = lines.every(({ values }) => !values.includes(undefined));
  const isLow = isComplete && highest > 0 && highest < scene.top / 2;
  const isHigh = highest > scene.top * 1.08;
  return isLow || isHigh ? highest : scene.top;
}

function layoutOf(element: HTMLElement, names: HTMLElement, axisMax: number): Layout {
  const em = parseFloat(getComputedStyle(element).fontSize);
  const small = matchMedia("(max-width: 1000px)").matches;

  const left = em * (small ? 3.4 : 8);
  const right = element.clientWidth - em * (small ? 2.3 : 10.5);
  // A phone has no room behind the curves, so the names stand above them.
  const top = small ? names.offsetHeight : em * 0.4;
  const bottom = element.clientHeight - em * 2.9;
  const railY = element.clientHeight - em * 1.2;

  const x = (stop: number) => mix(left, right, stop / LAST);
  const y = (throughput: number) => mix(bottom, top + em * (small ? 0.3 : 0.9), throughput / axisMax);
  return { em, small, left, right, top, bottom, railY, axisMax, x, y };
}

function label(words: string, x: number, y: number, kind: string, anchor: string, style?: string): SVGElement {
  return svg("text", { x, y, class: kind, "text-anchor": anchor, style }, words);
}

/** The heights at which the two curves end. */
function endHeights({ bottom, y }: Layout, lines: readonly Line[]): [number, number] {
  const lastValues = lines.map(({ values }) => values.findLast((value) => value !== undefined) ?? 0);
  const [first = bottom, second = bottom] = lastValues.map(y);
  return [first, second];
}

/** Shades the stops that have more clients than CPUs. */
function drawCrowdedArea(layout: Layout, lines: readonly Line[]): SVGElement[] {
  const { em, small, right, top, bottom } = layout;
  const x = layout.x(CLIENTS.indexOf(HOT_ROW.cpus));
  const area = svg("rect", { class: "crowd", x, y: top, width: right - x, height: bottom - top });

  const [a, b] = endHeights(layout, lines);
  const isTopTaken = Math.min(a, b) < top + em * 2;
  const labelY = isTopTaken ? (a + b) / 2 - em * 0.2 : top + em;
  const words = small ? "clients > CPUs" : "more clients than CPUs";
  return [area, label(words, right - em * 0.6, labelY, "soft", "end")];
}

function drawGrid({ em, left, right, axisMax, y }: Layout): SVGElement[] {
  const power = 10 ** Math.floor(Math.log10(axisMax * 0.75));
  const roundValue = Math.floor((axisMax * 0.75) / power) * power;
  return [0, roundValue].flatMap((value) => [
    svg("path", { class: "grid", d: `M${left} ${y(value)}H${right}` }),
    label(count(value), left - em * 0.8, y(value), "soft", "end"),
  ]);
}

function drawLines({ x, y }: Layout, lines: readonly Line[]): SVGElement[] {
  return lines.map(({ style, isDashed, values }) => {
    const points = values.flatMap((value, stop) => (value === undefined ? [] : [x(stop), y(value)]));
    return svg("polyline", { class: isDashed ? "own dashed" : "own", style, points: points.join(" ") });
  });
}

/** Puts each name behind the end of its curve. Names that would overlap move apart, and stay above the slider. */
function placeNames(layout: Layout, lines: readonly Line[], names: readonly HTMLElement[]): void {
  const [upper, lower] = endHeights(layout, lines)
    .map((y, index) => ({ y, name: names[index] as HTMLElement }))
    .sort((a, b) => a.y - b.y);
  if (!upper || !lower) return;

  const [upperHalf, lowerHalf] = [upper.name.offsetHeight / 2, lower.name.offsetHeight / 2];
  const distance = upperHalf + lowerHalf + layout.em * 0.2;
  const apart = Math.max(lower.y, (upper.y + lower.y + distance) / 2, upperHalf + distance);
  const lowerY = Math.min(apart, layout.bottom + layout.em * 0.3 - lowerHalf);
  const upperY = Math.min(Math.max(upper.y, upperHalf), lowerY - distance);
  upper.name.style.top = `${upperY - upperHalf}px`;
  lower.name.style.top = `${lowerY - lowerHalf}px`;
}

function nameOf({ name, style, isDashed }: Line): HTMLElement {
  const kind = name.length > 15 ? "own name long" : "own name";
  return el("span", { class: kind, style }, el("i", {}, isDashed ? "··· " : "— "), name);
}

/** The slider's knob, at x = 0. */
function drawKnob({ em, small, railY }: Layout, stop: number): SVGElement[] {
  const pill = (kind: string, grow: number) => {
    const halfWidth = em * (grow + (small ? 2.2 : 3));
    const radius = em * (1.1 + grow);
    return svg("rect", {
      class: kind,
      x: -halfWidth,
      y: railY - radius,
      width: 2 * halfWidth,
      height: 2 * radius,
      rx: radius,
    });
  };
  const arrow = (side: number) => {
    const x = side * em * (small ? 1.45 : 2);
    const transform = `translate(${x} ${railY}) scale(${(side * em) / 16})`;
    return svg("path", { class: "arrow", d: "M0-5l5 5-5 5", transform });
  };

  // The needle begins below the label of the crowded area.
  const needle = svg("path", { class: "needle", d: `M0 ${em * 2.2}V${railY}` });
  const value = label(String(CLIENTS[stop]), 0, railY, "value", "middle");
  return [needle, pill("ring", 0.25), pill("knob", 0), arrow(-1), arrow(1), value];
}

export class Curve {
  readonly input: HTMLInputElement;
  readonly element: HTMLElement;
  private readonly plot = svg("g");
  // These stay in place between two drawings, so that CSS can animate their moves.
  private readonly riders = [0, 1].map(() => svg("circle", { class: "rider" }));
  private readonly knob = svg("g");
  private readonly marker = svg("g", { class: "marker" }, this.knob, ...this.riders);
  private readonly names = el("div", { class: "names", "aria-hidden": "true" });
  /** They lie over the knob's arrows. The slider itself serves the keyboard. */
  private readonly arrows: HTMLElement;
  private width = 0;

  /** `onStep` gets -1 or 1 after a click on an arrow. */
  constructor(
    private readonly scene: Scene,
    onStep: (stops: number) => void,
  ) {
    const arrow = (title: string, stops: number) => button("", () => onStep(stops), { title, tabindex: -1 });
    this.arrows = el("div", { class: "arrows" }, arrow("Fewer clients", -1), arrow("More clients", 1));
    this.input = el("input", {
      id: "clients",
      type: "range",
      min: 0,
      max: LAST,
      "aria-label": "Number of clients",
    });
    this.element = el(
      "div",
      { class: "curve" },
      this.input,
      svg("svg", { "aria-hidden": "true" }, this.plot, this.marker),
      this.names,
      this.arrows,
    );
  }

  draw(lines: readonly Line[], stop: number): void {
    const { scene } = this;
    const width = this.element.clientWidth;
    const names = lines.map(nameOf);
    fill(this.names, ...names);
    const layout = layoutOf(this.element, this.names, axisMaxOf(scene, lines));
    placeNames(layout, lines, names);
    const { em, small, left, right, railY, x, y } = layout;

    const background = scene.name === "hot_row" ? drawCrowdedArea(layout, lines) : [];
    fill(
      this.plot,
      ...background,
      ...drawGrid(layout),
      label(scene.unit, 0, em * (small ? 0.4 : 1), "soft", "start"),
      !small && label("clients", 0, railY, "strong", "start"),
      ...drawLines(layout, lines),
      svg("path", { class: "rail", d: `M${left - em * 0.6} ${railY}H${right + em * 0.6}` }),
      ...CLIENTS.map((clients, index) => label(String(clients), x(index), railY, "", "middle")),
    );

    fill(this.knob, ...drawKnob(layout, stop));
    this.marker.classList.toggle("glides", width === this.width);
    this.width = width;
    for (const part of [this.marker, this.arrows]) part.style.transform = `translateX(${x(stop)}px)`;
    for (const [index, rider] of this.riders.entries()) {
      const value = lines[index]?.values[stop];
      rider.setAttribute("class", "own rider");
      rider.setAttribute("r", String(value === undefined ? 0 : em * 0.55));
      rider.setAttribute("style", `${lines[index]?.style};transform:translateY(${y(value ?? 0)}px)`);
    }

    this.input.value = String(stop);
    this.input.style.cssText = `left:${left - THUMB / 2}px;width:${right - left + THUMB}px`;
  }
}

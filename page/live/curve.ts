// curve.ts - the throughput by the number of clients. Its horizontal axis is the slider.
import { el, fill, svg } from "../ui/dom";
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

export class Curve {
  readonly input: HTMLInputElement;
  readonly element: HTMLElement;
  private readonly plot = svg("g");
  // These stay in place between two drawings, so that CSS can animate their moves.
  private readonly riders = [0, 1].map(() => svg("circle", { class: "rider" }));
  private readonly knob = svg("g");
  private readonly marker = svg("g", { class: "marker" }, this.knob, ...this.riders);
  private width = 0;

  constructor(private readonly scene: Scene) {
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
    );
  }

  draw(lines: readonly Line[], stop: number): void {
    const { scene } = this;
    const { clientWidth: width, clientHeight: height } = this.element;
    const u = parseFloat(getComputedStyle(this.element).fontSize);
    const small = matchMedia("(max-width: 1000px)").matches;
    const [x0, x1] = [u * (small ? 3.4 : 7.5), width - u * (small ? 2.3 : 10.5)];
    const [y0, rail] = [height - u * 2.9, height - u * 1.2];
    const highest = Math.max(...lines.flatMap(({ values }) => values.map((value) => value ?? 0)));
    const isLow = highest > 0 && highest < scene.top / 2 && lines.every(({ values }) => !values.includes(undefined));
    const top = isLow || highest > scene.top * 1.08 ? highest : scene.top;
    const power = 10 ** Math.floor(Math.log10(top * 0.75));
    const x = (index: number) => mix(x0, x1, index / LAST);
    const y = (value: number) => mix(y0, u * 1.3, value / top);
    const label = (words: string, x: number, y: number, kind: string, anchor: string, style?: string) =>
      svg("text", { x, y, class: kind, "text-anchor": anchor, style }, words);

    const [a = y0, b = y0] = lines.map(({ values }) => y(values.findLast((value) => value !== undefined) ?? 0));
    const push = Math.max(0, u * 1.3 - Math.abs(a - b)) / 2;
    const nameYs = a <= b ? [a - push, b + push] : [a + push, b - push];
    const startsHigh = lines.some(({ values: [first = 0] }) => first > top / 2);
    const crowdX = x(CLIENTS.indexOf(HOT_ROW.cpus));
    const isHot = scene.name === "hot_row";
    fill(
      this.plot,
      isHot && svg("rect", { class: "crowd", x: crowdX, y: u * 0.4, width: x1 - crowdX, height: y0 - u * 0.4 }),
      isHot &&
        label(
          small ? "clients > CPUs" : "more clients than CPUs",
          x1 - u * 0.6,
          Math.min(a, b) < u * 2.4 ? (a + b) / 2 : u * 1.4,
          "soft",
          "end",
        ),
      ...[0, Math.floor((top * 0.75) / power) * power].flatMap((value) => [
        svg("path", { class: "grid", d: `M${x0} ${y(value)}H${x1}` }),
        label(count(value), x0 - u * 0.8, y(value), "soft", "end"),
      ]),
      label(scene.unit, 0, u, "soft", "start"),
      !small && label("clients", 0, rail, "strong", "start"),
      ...lines.flatMap(({ name, style, isDashed, values }, index) => {
        const points = values.flatMap((value, stop) => (value === undefined ? [] : [x(stop), y(value)]));
        const line = (points: number[]) =>
          svg("polyline", { class: isDashed ? "own dashed" : "own", style, points: points.join(" ") });
        if (!small)
          return [
            line(points),
            label(
              name,
              x1 + u * 1.1,
              nameYs[index] ?? y0,
              name.length > 15 ? "own name long" : "own name",
              "start",
              style,
            ),
          ];
        // A phone has no room behind the curves. The names stand in the left corner that the curves leave free.
        const nameY = (startsHigh ? y0 - u * 2.3 : u * 2.6) + index * u * 1.3;
        return [
          line(points),
          line([x0, nameY, x0 + u * 1.4, nameY]),
          label(name, x0 + u * 2, nameY, "own name", "start", style),
        ];
      }),
      svg("path", { class: "rail", d: `M${x0 - u * 0.6} ${rail}H${x1 + u * 0.6}` }),
      ...CLIENTS.map((clients, index) => label(String(clients), x(index), rail, "", "middle")),
    );

    const pill = (kind: string, grow: number) => {
      const [w, h] = [u * (grow + (small ? 2.2 : 3)), u * (1.1 + grow)];
      return svg("rect", { class: kind, x: -w, y: rail - h, width: 2 * w, height: 2 * h, rx: h });
    };
    const arrow = (side: number) =>
      svg("path", {
        class: "arrow",
        d: "M0-5l5 5-5 5",
        transform: `translate(${side * u * (small ? 1.45 : 2)} ${rail}) scale(${(side * u) / 16})`,
      });
    const needle = svg("path", { class: "needle", d: `M0 ${u * 0.4}V${rail}` });
    fill(
      this.knob,
      needle,
      pill("ring", 0.25),
      pill("knob", 0),
      arrow(-1),
      arrow(1),
      label(String(CLIENTS[stop]), 0, rail, "value", "middle"),
    );
    this.marker.classList.toggle("glides", width === this.width);
    this.width = width;
    this.marker.style.transform = `translateX(${x(stop)}px)`;
    for (const [index, rider] of this.riders.entries()) {
      const value = lines[index]?.values[stop];
      rider.setAttribute("class", "own rider");
      rider.setAttribute("r", String(value === undefined ? 0 : u * 0.55));
      rider.setAttribute("style", `${lines[index]?.style};transform:translateY(${y(value ?? 0)}px)`);
    }
    this.input.value = String(stop);
    this.input.style.cssText = `left:${x0 - THUMB / 2}px;width:${x1 - x0 + THUMB}px`;
  }
}

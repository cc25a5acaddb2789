// pen.ts - draws on a lane's canvas, and divides it into the stage and the two piles.
import { PATHS } from "../ui/icon";

export const clamp = (x: number) => Math.max(0, Math.min(1, x));
export const ease = (x: number) => clamp(x) ** 2 * (3 - 2 * clamp(x));
export const mix = (a: number, b: number, share: number) => a + (b - a) * share;

export type Point = [x: number, y: number];
const TOKENS = ["ink", "soft", "card", "groove", "line", "aborted", "delay", "own", "own-text"] as const;
const glyphs = new Map<string, Path2D>();

export class Pen {
  readonly context: CanvasRenderingContext2D;
  readonly colour: Record<(typeof TOKENS)[number], string>;
  readonly small = matchMedia("(max-width: 1000px)").matches;
  /** With reduced motion, nothing flies or flashes. */
  readonly calm = matchMedia("(prefers-reduced-motion: reduce)").matches;
  /** The size of text. The units are pixels at 1280x720, and grow with the root font. */
  readonly size = this.small ? 13 : 18;
  readonly width: number;
  readonly height: number;
  /** The stage lies between `top` and `bottom`, left of `pileX`. Labels stand above it, and the legend below. */
  readonly top = this.size * 2.1;
  readonly labelY = this.size * 1.2;
  readonly bottom: number;
  readonly footY: number;
  readonly pileX: number;
  private readonly font: string;

  /** Clears the canvas. */
  constructor(canvas: HTMLCanvasElement) {
    const style = getComputedStyle(canvas);
    const unit = this.small ? 1 : parseFloat(style.fontSize) / 16;
    const width = Math.round(canvas.clientWidth * devicePixelRatio);
    const height = Math.round(canvas.clientHeight * devicePixelRatio);
    if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });

    this.colour = Object.fromEntries(
      TOKENS.map((name) => [name, style.getPropertyValue(`--${name}`)]),
    ) as Pen["colour"];
    this.font = style.fontFamily;

    this.width = canvas.clientWidth / unit;
    this.height = canvas.clientHeight / unit;
    this.bottom = this.height - this.size * 1.8;
    this.footY = this.height - this.size * 0.7;
    this.pileX = this.width * 0.71;

    this.context = canvas.getContext("2d") as CanvasRenderingContext2D;
    this.context.setTransform(unit * devicePixelRatio, 0, 0, unit * devicePixelRatio, 0, 0);
    this.context.clearRect(0, 0, this.width + 1, this.height + 1);
    this.context.textBaseline = "middle";
    this.context.lineCap = "round";
    this.context.lineJoin = "round";
  }

  textWidth(words: string, weight: number, scale = 1): number {
    this.context.font = `${weight} ${this.size * scale}px ${this.font}`;
    return this.context.measureText(words).width;
  }

  text(words: string, [x, y]: Point, fill: string, align: CanvasTextAlign = "left", weight = 400, scale = 1): void {
    const { context } = this;
    context.font = `${weight} ${this.size * scale}px ${this.font}`;
    context.fillStyle = fill;
    context.textAlign = align;
    context.fillText(words, x, y);
  }

  box(x: number, y: number, width: number, height: number, radius: number, fill: string): void {
    this.context.fillStyle = fill;
    this.context.beginPath();
    this.context.roundRect(x, y, width, height, radius);
    this.context.fill();
  }

  dot([x, y]: Point, radius: number, fill: string): void {
    this.context.fillStyle = fill;
    this.context.beginPath();
    this.context.arc(x, y, Math.max(0, radius), 0, 7);
    this.context.fill();
  }

  /** A transaction that does not work at the moment. */
  hollow(at: Point, radius: number, stroke: string): void {
    this.dot(at, radius, stroke);
    this.dot(at, radius * 0.55, this.colour.card);
  }

  /** A transaction that will be thrown away. */
  loser(at: Point, radius: number, fill = this.colour.aborted): void {
    this.dot(at, radius, fill);
    if (radius > 5) this.glyph("no", at, radius * 1.35, this.colour.ink);
  }

  glyph(name: keyof typeof PATHS, [x, y]: Point, size: number, stroke: string): void {
    const { context } = this;
    const path = glyphs.get(name) ?? new Path2D(PATHS[name]);
    glyphs.set(name, path);

    context.save();
    context.translate(x - size / 2, y - size / 2);
    context.scale(size / 24, size / 24);
    context.strokeStyle = stroke;
    context.lineWidth = 3;
    context.stroke(path);

    // The outline of a small lock is hard to recognize.
    context.fillStyle = stroke;
    if (name === "lock") context.fillRect(5, 11, 14, 10);
    context.restore();
  }

  line(from: Point, to: Point, width: number, stroke: string, isDashed = false): void {
    const { context } = this;
    context.strokeStyle = stroke;
    context.lineWidth = width;
    context.setLineDash(isDashed ? [width * 1.5, width * 2.5] : []);
    context.beginPath();
    context.moveTo(...from);
    context.lineTo(...to);
    context.stroke();
    context.setLineDash([]);
  }

  faint(alpha: number, draw: () => void): void {
    this.context.globalAlpha = alpha;
    draw();
    this.context.globalAlpha = 1;
  }

  /** Words on a dark plate, which stays between `left` and `right`. They shrink if the font is too wide for it. */
  tag(words: string, [x, y]: Point, left: number, right: number): void {
    const padding = this.size * 0.8;
    const scale = Math.min(0.95, (right - left - padding) / this.textWidth(words, 700));
    const width = this.textWidth(words, 700, scale) + padding;
    const height = this.size * scale * 1.42;
    const centre = Math.max(left + width / 2, Math.min(x, right - width / 2));
    this.box(centre - width / 2, y - height / 2, width, height, 5, this.colour.ink);
    this.text(words, [centre, y + 1], this.colour.card, "center", 700, scale);
  }

  /** Explains symbols below the stage. Entries that do not fit are left out. */
  legend(...entries: [draw: (at: Point, radius: number) => void, words: string][]): void {
    const { size, footY } = this;
    let x = 0;
    for (const [draw, words] of entries) {
      const width = this.textWidth(words, 400, 0.95);
      if (x + size + width > this.pileX) return;

      draw([x + size * 0.5, footY], size * 0.42);
      this.text(words, [x + size * 1.25, footY], this.colour.soft, "left", 400, 0.95);
      x += size * 2.1 + width;
    }
  }
}

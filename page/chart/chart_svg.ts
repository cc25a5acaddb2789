// chart_svg.ts - SVG as a plain tree, which becomes either elements of the page or the text of a file.

export const SVG_NAMESPACE = "http://www.w3.org/2000/svg";
export const FONT_SIZE = 16;
export const LINE_HEIGHT = 22;

type Attributes = Record<string, string | number>;

export interface Shape {
  tag: string;
  attributes: Attributes;
  children: (Shape | string)[];
}

/** A horizontal strip of a chart. Its shapes start at y = 0. */
export interface Block {
  shapes: Shape[];
  height: number;
}

/** See `struct look_colour` in sim/experiments/config/look.h. */
export interface Colour {
  colour: string;
  colourText: string;
  colourDark: string;
}

export interface Palette {
  paper: string;
  ink: string;
  soft: string;
  grid: string;
  line: (colour: Colour) => string;
  text: (colour: Colour) => string;
}

export const FILE_PALETTE: Palette = {
  paper: "#ffffff",
  ink: "#1b1f27",
  soft: "#565d69",
  grid: "#e2e0da",
  line: ({ colour }) => colour,
  text: ({ colourText }) => colourText,
};

export const PAGE_PALETTE: Palette = {
  paper: "var(--card)",
  ink: "var(--ink)",
  soft: "var(--soft)",
  grid: "var(--line)",
  line: ({ colour, colourDark }) => `light-dark(${colour}, ${colourDark})`,
  text: ({ colourText, colourDark }) => `light-dark(${colourText}, ${colourDark})`,
};

export const round = (value: number) => Math.round(value * 10) / 10;

export function shape(tag: string, attributes: Attributes, ...children: (Shape | string)[]): Shape {
  return { tag, attributes, children };
}

export function label(words: string, x: number, y: number, attributes: Attributes = {}): Shape {
  return shape("text", { x: round(x), y: round(y), ...attributes }, words);
}

const escape = (text: string) => text.replace(/[<>&"]/g, (mark) => `&#${mark.charCodeAt(0)};`);

export function serialize(node: Shape | string): string {
  if (typeof node === "string") return escape(node);
  const attributes = Object.entries(node.attributes).map(([name, value]) => ` ${name}="${escape(String(value))}"`);
  return `<${node.tag}${attributes.join("")}>${node.children.map(serialize).join("")}</${node.tag}>`;
}

function letterWidth(letter: string): number {
  if (/[\p{Mn}\p{Cf}]/u.test(letter)) return 0;
  if (/[ .,:;'()/ijlftr-]/.test(letter)) return 0.38;
  if (/[mwMW%]/.test(letter) || letter >= "\u2e80") return 1;
  return /[a-z\d]/.test(letter) ? 0.64 : 0.76;
}

/** A generous estimate. The viewer of a saved file draws the text with its own fonts. */
export function textWidth(text: string, size = FONT_SIZE): number {
  return size * Array.from(text).reduce((sum, letter) => sum + letterWidth(letter), 0);
}

/** Whether the first letter or most letters run from right to left. An Arabic title may start with "2PL". */
export function isRightToLeft(text: string): boolean {
  const letters = text.replace(/\u2067.*?\u2069/g, "").match(/\p{L}/gu) ?? [];
  const isReversed = (letter = "") => /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/.test(letter);
  return isReversed(letters[0]) || letters.filter(isReversed).length > letters.length / 2;
}

/** Gives a line the direction of its whole text. SVG would order the parts of a mixed line from left to right. */
export function directed(line: string, whole = line): string {
  return isRightToLeft(whole) ? `\u202b${line}\u202c` : line;
}

/** Keeps an Arabic name from changing the direction of the English sentence around it. */
export const isolated = (name: string) => (isRightToLeft(name) ? `\u2067${name}\u2069` : name);

/** Breaks lines at blanks, and inside a word only if the word is wider than a line. */
export function wrap(text: string, width: number, size = FONT_SIZE): string[] {
  const fits = (part: string) => textWidth(part.trimEnd(), size) <= width;
  const letters = (word: string) => Array.from(new Intl.Segmenter().segment(word), ({ segment }) => segment);

  const words = text.split(/(?<= )/);
  const pieces = words.flatMap((word) => (fits(word) ? [word] : letters(word)));

  const lines: string[] = [];
  let line = "";
  for (const piece of pieces) {
    if (line && !fits(line + piece)) {
      lines.push(line.trimEnd());
      line = "";
    }
    line += piece;
  }
  if (line) lines.push(line.trimEnd());
  return lines.map((each) => directed(each, text));
}

export function paragraph(text: string, width: number, size = FONT_SIZE, anchor: "start" | "middle" = "start"): Block {
  const step = (size * LINE_HEIGHT) / FONT_SIZE;
  const x = anchor === "middle" ? width / 2 : 0;
  const shapes = wrap(text, width, size).map((line, index) =>
    label(line, x, size + index * step, { "font-size": size, "text-anchor": anchor }),
  );
  return { shapes, height: shapes.length * step + 6 };
}

/** Four significant digits. Below a million, all digits before the decimal point. */
export function formatNumber(value: number): string {
  const size = Math.abs(value);
  if (size >= 1e9) return `${Number((value / 1e9).toPrecision(4))} billion`;
  if (size >= 1e6) return `${Number((value / 1e6).toPrecision(4))} million`;
  return size >= 1000 ? Math.round(value).toLocaleString("en-US") : String(Number(value.toPrecision(4)));
}

export const formatShare = (fraction: number) => `${formatNumber(100 * fraction)}%`;

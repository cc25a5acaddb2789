// picture_index.ts - an index with its locks as roofs. An insert falls through its own roof, and stops on another's.
// Slot 2n is the gap before entry n, and slot 2n + 1 is that entry.
import type { Index } from "../runtime/sql";
import { svg, type Child } from "../ui/dom";
import { arrow, box, colour, drawing, figure, glyph, INK, LETTER, line, ON, type Point, SOFT, text } from "./picture";
import { listed, nameOf, type Script } from "./scene";

const LINE_WIDTH = 480;
const CELLS_SHOWN = 200;
const ROOF_PITCH = 42;
const WAITER_WIDTH = 84;
/** The upper edge of an entry's box. */
const ENTRY_TOP = -22;

interface Cell {
  kind: "entry" | "gap" | "fold";
  label: string;
  holders: number[];
  waiters: Index["locks"];
  x: number;
  width: number;
}

interface Roof {
  session: number;
  from: number;
  to: number;
  y: number;
}

type Waiter = Index["locks"][0] & { x: number };

const gapSlot = (place: number) => 2 * place;
const entrySlot = (place: number) => 2 * place + 1;

/** An entry is drawn if the locks change at it, or a session waits beside it. The others are folded. */
function cellsOf({ size, locks }: Index): Cell[] {
  const slots = new Map<number, Index["locks"]>();
  const keys = new Map<number, string>();
  for (const lock of locks) {
    keys.set(lock.place - 1, lock.before.join(", "));
    keys.set(lock.place, lock.entry.join(", "));

    const waitsForGap = lock.waits && lock.gap;
    if (waitsForGap && !lock.inserts) continue;
    const slot = lock.gap ? gapSlot(lock.place) : entrySlot(lock.place);
    slots.set(slot, [...(slots.get(slot) ?? []), lock]);
  }

  const cell = (kind: Cell["kind"], slot: number, label: string): Cell => {
    const own = slots.get(slot) ?? [];
    const holders = [...new Set(own.flatMap(({ waits, session }) => (waits ? [] : session)))].sort();
    const waiters = own.filter(({ waits }) => waits);

    let width = 34;
    if (kind === "entry") width = Math.min(130, 28 + 22 * LETTER * label.length);
    else if (kind === "fold") width = 56;
    else if (holders.length > 0 && slots.size === 1) width = 216;
    else if (holders.length > 0 && !slots.has(slot + 1)) width = 84;
    return { kind, label, holders, waiters, x: 0, width: Math.max(width, WAITER_WIDTH * waiters.length) };
  };

  const isDrawn = (place: number) => {
    if (place < 0 || place >= size) return false;
    if (size <= 4) return true;

    const near = [gapSlot(place), entrySlot(place), gapSlot(place + 1)].map((slot) => cell("gap", slot, ""));
    const holdersDiffer = near.some(({ holders }) => holders.join() !== near[0]?.holders.join());
    return holdersDiffer || near.some(({ waiters }) => waiters.length > 0);
  };
  const places = [...keys.keys()].filter(isDrawn).sort((a, b) => a - b);

  const cells = [];
  let previous = -1;
  for (const place of [...places, size]) {
    const omitsEntries = place > previous + 1;
    cells.push(cell(omitsEntries ? "fold" : "gap", gapSlot(place), "…"));
    if (place < size) cells.push(cell("entry", entrySlot(place), keys.get(place) ?? ""));
    previous = place;
  }
  return cells;
}

/** Each roof covers neighbouring cells of one session. The roofs of waiters lie on top. */
function roofsOf(cells: Cell[]): Roof[] {
  const waits = (session: number) => cells.some(({ waiters }) => waiters.some((waiter) => waiter.session === session));
  const sessions = [...new Set(cells.flatMap(({ holders }) => holders))];
  const waitersLast = [...sessions.filter((session) => !waits(session)), ...sessions.filter(waits)];

  const roofs: { session: number; from: number; to: number; level: number }[] = [];
  for (const session of waitersLast) {
    for (const { x, width } of cells.filter(({ holders }) => holders.includes(session))) {
      const last = roofs.at(-1);
      if (last?.session === session && last.to === x) last.to = x + width;
      else roofs.push({ session, from: x, to: x + width, level: 0 });
    }
  }

  for (const roof of roofs) {
    const overlapping = roofs.filter(({ from, to }) => from < roof.to && roof.from < to);
    roof.level = 1 + Math.max(0, ...overlapping.map(({ level }) => level));
  }
  return roofs.map((roof) => ({ ...roof, y: -20 - ROOF_PITCH * roof.level }));
}

function drawCell({ kind, label, x, width, holders }: Cell, namesGaps: boolean): Child[] {
  const centre = x + width / 2;
  if (kind === "entry") return [box([centre, 0], width, INK), text([centre, 0], label, 22, INK, "bold", width - 12)];

  const isLocked = holders.length > 0;
  const shade = isLocked && svg("rect", { x, y: -32, width, height: 54, fill: INK, opacity: 0.07 });
  if (kind === "fold") return [shade, text([centre, -8], label, 26, SOFT, "bold")];

  const shapes = [shade, line(`M${x} 0h${width}`, "var(--waste)", 2)];
  if (namesGaps) {
    if (!isLocked) shapes.push(text([centre, 44], "free", 18, SOFT));
    else if (width > 100) shapes.push(text([centre, 44], "locked gap", 18, INK));
  }
  return shapes;
}

function drawRoof(script: Script, { session, from, to, y }: Roof, waiters: Waiter[]): Child[] {
  const shapes = [
    svg("rect", { class: "roof", x: from, y, width: to - from, height: 32, rx: 6, fill: colour(session) }),
  ];

  // The session's own request passes through a hole. The name stands on the wider side of the hole.
  let left = from;
  let right = to;
  const hole = waiters.find((waiter) => waiter.session === session && from < waiter.x && waiter.x < to)?.x;
  if (hole !== undefined) {
    shapes.push(line(`M${hole} ${y - 1}v34`, "var(--paper)", 20));
    if (hole - from > to - hole) right = hole - 10;
    else left = hole + 10;
  }

  const name = nameOf(script, session);
  const halfName = 9 * LETTER * name.length;
  const hasRoomForGlyph = right - left > 2 * halfName + 36;
  let centre = (left + right) / 2;
  if (hasRoomForGlyph) {
    shapes.push(glyph("lock", [centre - halfName, y + 15], ON));
    centre += 13;
  }
  shapes.push(text([centre, y + 16], name, 18, ON, "bold", right - left - 4));
  return shapes;
}

const topOf = (roofs: Roof[]) => Math.min(ENTRY_TOP, ...roofs.map(({ y }) => y));

function drawWaiter(script: Script, { session, x, inserts }: Waiter, roofs: Roof[], isAlone: boolean): Child[] {
  const blocking = roofs.filter((roof) => roof.session !== session && roof.from < x && x < roof.to);
  const y = topOf(roofs) - 62;
  const tone = colour(session);
  let name = nameOf(script, session);
  if (isAlone) name += inserts ? "’s insert" : " waits";

  return [
    arrow([x, y + 24], [x, y + 25], [x, topOf(blocking) - 2], tone, 4, "dashed"),
    box([x, y], 72, tone, /* isDashed */ true),
    inserts ? text([x, y], inserts.join(", "), 22, tone, "bold", 66) : glyph("wait", [x, y], tone),
    text([x, y - 38], name, 18, tone, "", isAlone ? 160 : 82),
  ];
}

/** One line of the index at y = 0, and the height of what stands above it. */
function lineOf(script: Script, cells: Cell[], isOnly: boolean): { shapes: Child[]; height: number } {
  const roofs = roofsOf(cells);
  const waiters = cells.flatMap((cell) =>
    cell.waiters.map((waiter, i) => ({ ...waiter, x: cell.x + WAITER_WIDTH / 2 + WAITER_WIDTH * i })),
  );
  const namesGaps = isOnly && cells.length <= 5;

  const shapes = [
    ...cells.flatMap((cell) => drawCell(cell, namesGaps)),
    ...roofs.flatMap((roof) => drawRoof(script, roof, waiters)),
    ...waiters.flatMap((waiter) => drawWaiter(script, waiter, roofs, waiters.length === 1)),
  ];
  const waitersHeight = waiters.length > 0 ? 112 : 0;
  return { shapes, height: waitersHeight - topOf(roofs) };
}

/** Also sets the `x` of each cell. A line ends behind an entry, and if possible where nothing is locked. */
function breakIntoLines(cells: Cell[]): Cell[][] {
  const lines: Cell[][] = [[]];
  let x = 0;
  for (const cell of cells) {
    const isBadStart = cell.holders.length > 0 || cell === cells.at(-1);
    const limit = isBadStart ? LINE_WIDTH * 1.3 : LINE_WIDTH;
    if (cell.kind !== "entry" && x > limit) {
      lines.push([]);
      x = 0;
    }

    cell.x = x;
    lines.at(-1)?.push(cell);
    x += cell.width;
  }
  return lines;
}

function cellWords(script: Script, { kind, label, holders }: Cell): string {
  const name = kind === "gap" ? "gap" : label;
  if (holders.length === 0) return name;
  return `${name} locked by ${listed(holders.map((session) => nameOf(script, session)))}`;
}

function captionOf({ table, columns }: Index): string {
  if (columns.length > 0) return `Index on ${table}.${columns.join(", ")}`;
  return table ? `Rows and gaps of ${table}` : "Rows and gaps";
}

export function indexPicture(script: Script, index: Index): HTMLElement {
  const cells = cellsOf(index).slice(0, CELLS_SHOWN);
  const lines = breakIntoLines(cells);

  let y = 0;
  const groups = lines.map((own) => {
    const { shapes, height } = lineOf(script, own, lines.length === 1);
    y += height + 34;
    return svg("g", { transform: `translate(0 ${y})` }, ...shapes);
  });

  const spoken = cells.map((cell) => cellWords(script, cell)).join(", ");
  const width = Math.max(...cells.map((cell) => cell.x + cell.width));
  const topLeft: Point = [0, 58];
  const bottomRight: Point = [width, lines.length > 1 ? y : y + 30];
  return figure("index", captionOf(index), drawing(spoken, [topLeft, bottomRight], 28, groups));
}

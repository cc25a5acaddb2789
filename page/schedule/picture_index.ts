// picture_index.ts - an index with its locks as roofs. An insert falls through its own roof, and stops on another's.
// Slot 2n is the gap before entry n, and slot 2n + 1 is that entry.
import type { Index } from "../runtime/sql";
import { svg, type Child } from "../ui/dom";
import { arrow, box, colour, drawing, figure, glyph, INK, LETTER, line, ON, SOFT, text } from "./picture";
import { listed, nameOf, type Script } from "./scene";

const LINE_WIDTH = 480;
const CELLS_SHOWN = 200;
const ROOF_PITCH = 42;

interface Cell {
  kind: "entry" | "gap" | "fold";
  label: string;
  holders: number[];
  waiters: Index["locks"];
  x: number;
  width: number;
}

/** An entry is drawn if the locks change at it, or a session waits beside it. The others are folded. */
function cellsOf({ size, locks }: Index): Cell[] {
  const slots = new Map<number, Index["locks"]>();
  const keys = new Map<number, string>();
  for (const lock of locks) {
    const slot = 2 * lock.place + (lock.gap ? 0 : 1);
    if (!lock.waits || !lock.gap || lock.inserts) slots.set(slot, [...(slots.get(slot) ?? []), lock]);
    keys.set(lock.place - 1, lock.before.join(", ")).set(lock.place, lock.entry.join(", "));
  }
  const cell = (kind: Cell["kind"], slot: number, label: string): Cell => {
    const own = slots.get(slot) ?? [];
    const holders = [...new Set(own.flatMap(({ waits, session }) => (waits ? [] : session)))].sort();
    const waiters = own.filter(({ waits }) => waits);
    const gap = holders.length > 0 && slots.size === 1 ? 216 : holders.length > 0 && !slots.has(slot + 1) ? 84 : 34;
    const width = kind === "entry" ? Math.min(130, 28 + 22 * LETTER * label.length) : kind === "fold" ? 56 : gap;
    return { kind, label, holders, waiters, x: 0, width: Math.max(width, 84 * waiters.length) };
  };
  const isDrawn = (place: number) => {
    const near = [0, 1, 2].map((offset) => cell("gap", 2 * place + offset, ""));
    return (
      size <= 4 || near.some(({ holders, waiters }) => waiters.length > 0 || holders.join() !== near[0]?.holders.join())
    );
  };
  const places = [...keys.keys()].filter((place) => place >= 0 && place < size && isDrawn(place)).sort((a, b) => a - b);
  return [...places, size].flatMap((place, i) => [
    cell(place - (places[i - 1] ?? -1) > 1 ? "fold" : "gap", 2 * place, "…"),
    ...(place < size ? [cell("entry", 2 * place + 1, keys.get(place) ?? "")] : []),
  ]);
}

/** Each roof covers neighbouring cells of one session. The roofs of waiters lie on top. */
function roofsOf(cells: Cell[]) {
  const waits = (session: number) => cells.some(({ waiters }) => waiters.some((waiter) => waiter.session === session));
  const roofs: { session: number; from: number; to: number; level: number }[] = [];
  for (const session of [...new Set(cells.flatMap(({ holders }) => holders))].sort((a, b) => +waits(a) - +waits(b))) {
    for (const { x, width } of cells.filter(({ holders }) => holders.includes(session))) {
      const last = roofs.at(-1);
      if (last?.session === session && last.to === x) last.to = x + width;
      else roofs.push({ session, from: x, to: x + width, level: 0 });
    }
  }
  for (const roof of roofs)
    roof.level = 1 + Math.max(...roofs.map(({ from, to, level }) => (from < roof.to && roof.from < to ? level : 0)));
  return roofs.map((roof) => ({ ...roof, y: -20 - ROOF_PITCH * roof.level }));
}

/** One line of the index at y = 0, and the height of what stands above it. */
function lineOf(script: Script, cells: Cell[], isOnly: boolean): { shapes: Child[]; height: number } {
  const roofs = roofsOf(cells);
  const top = Math.min(-22, ...roofs.map(({ y }) => y));
  const drops = cells.flatMap(({ x, waiters }) => waiters.map((waiter, i) => ({ ...waiter, x: x + 42 + 84 * i })));
  const ground = cells.flatMap(({ kind, label, x, width, holders }): Child[] => {
    if (kind === "entry")
      return [box([x + width / 2, 0], width, INK), text([x + width / 2, 0], label, 22, INK, "bold", width - 12)];
    return [
      holders.length > 0 && svg("rect", { x, y: -32, width, height: 54, fill: INK, opacity: 0.07 }),
      kind === "fold"
        ? text([x + width / 2, -8], label, 26, SOFT, "bold")
        : line(`M${x} 0h${width}`, "var(--waste)", 2),
      isOnly &&
        cells.length <= 5 &&
        kind === "gap" &&
        (holders.length === 0 || width > 100) &&
        text([x + width / 2, 44], holders.length > 0 ? "locked gap" : "free", 18, holders.length > 0 ? INK : SOFT),
    ];
  });
  const covers = roofs.flatMap(({ session, from, to, y }): Child[] => {
    const hole = drops.find((drop) => drop.session === session && from < drop.x && drop.x < to)?.x;
    const [left, right] =
      hole === undefined ? [from, to] : hole - from > to - hole ? [from, hole - 10] : [hole + 10, to];
    const name = nameOf(script, session);
    const half = 9 * LETTER * name.length;
    const hasGlyph = right - left > 2 * half + 36;
    return [
      svg("rect", { class: "roof", x: from, y, width: to - from, height: 32, rx: 6, fill: colour(session) }),
      hole !== undefined && line(`M${hole} ${y - 1}v34`, "var(--paper)", 20),
      hasGlyph && glyph("lock", [(left + right) / 2 - half, y + 15], ON),
      text([(left + right) / 2 + (hasGlyph ? 13 : 0), y + 16], name, 18, ON, "bold", right - left - 4),
    ];
  });
  const falling = drops.flatMap(({ session, x, inserts }) => {
    const stop = Math.min(
      -22,
      ...roofs.map((roof) => (roof.session !== session && roof.from < x && x < roof.to ? roof.y : 0)),
    );
    const [tone, y] = [colour(session), top - 62];
    const name = nameOf(script, session) + (drops.length > 1 ? "" : inserts ? "’s insert" : " waits");
    return [
      arrow([x, y + 24], [x, y + 25], [x, stop - 2], tone, 4, "dashed"),
      box([x, y], 72, tone, true),
      inserts ? text([x, y], inserts.join(", "), 22, tone, "bold", 66) : glyph("wait", [x, y], tone),
      text([x, y - 38], name, 18, tone, "", drops.length > 1 ? 82 : 160),
    ];
  });
  return { shapes: [...ground, ...covers, ...falling], height: (drops.length > 0 ? 112 : 0) - top };
}

export function indexPicture(script: Script, index: Index): HTMLElement {
  const cells = cellsOf(index).slice(0, CELLS_SHOWN);
  const lines: Cell[][] = [];
  let [x, y] = [Infinity, 0];
  for (const cell of cells) {
    // A line ends behind an entry, and if possible where nothing is locked.
    if (cell.kind !== "entry" && x > LINE_WIDTH * (cell.holders.length > 0 || cell === cells.at(-1) ? 1.3 : 1)) {
      lines.push([]);
      x = 0;
    }
    lines.at(-1)?.push(Object.assign(cell, { x }));
    x += cell.width;
  }
  const groups = lines.map((own) => {
    const { shapes, height } = lineOf(script, own, lines.length === 1);
    y += height + 34;
    return svg("g", { transform: `translate(0 ${y})` }, ...shapes);
  });
  const spoken = cells.map(
    ({ kind, label, holders }) =>
      (kind === "gap" ? kind : label) +
      (holders.length > 0 ? ` locked by ${listed(holders.map((session) => nameOf(script, session)))}` : ""),
  );
  const width = Math.max(...cells.map((cell) => cell.x + cell.width));
  const caption =
    index.columns.length > 0
      ? `Index on ${index.table}.${index.columns.join(", ")}`
      : `Rows and gaps${index.table && ` of ${index.table}`}`;
  return figure(
    "index",
    caption,
    drawing(
      spoken.join(", "),
      [
        [0, 58],
        [width, y + (lines.length > 1 ? 0 : 30)],
      ],
      28,
      groups,
    ),
  );
}

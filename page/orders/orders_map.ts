// orders_map.ts - draws a band of tiles for each level, and spells out the order under the pointer or the focus.
import { button, el, fill, svg } from "../ui/dom";
import { verdictIcon } from "./orders_cures";
import type { Level, Refusal, Search, Tile, Turn } from "../runtime/orders";
import { colourOf } from "../schedule/schedule_sessions";
import type { Flags, Playable } from "./orders_setup";
import {
  capital,
  count,
  faultsOf,
  groupsOf,
  isSafe,
  outcomeWords,
  outcomeOf,
  tally,
  verbOf,
  WORST_FIRST,
} from "./orders_words";

/** The scheduler's address for an order at a level. */
type AddressOf = (level: Flags, order: Playable) => string;

const lanesOf = (turns: readonly Turn[]) => [...new Set(turns.map(({ number }) => number))].sort((a, b) => a - b);
const keyOf = ({ turns, example, needsExample }: Tile) =>
  needsExample ? example : turns.map(({ number }) => number).join();

/** One dot for each statement, from left to right. Each session has its own height. */
function miniature(turns: readonly Turn[]): SVGElement {
  const lanes = lanesOf(turns);
  const spread = (index: number, all: number, margin: number) =>
    all > 1 ? Math.round(margin + ((100 - 2 * margin) * index) / (all - 1)) : 50;
  const marginY = lanes.length > 2 ? 22 : 30;
  const points = turns.map(({ number }, index) => {
    const x = spread(index, turns.length, 14);
    const y = spread(lanes.indexOf(number), lanes.length, marginY);
    return `${x} ${y}`;
  });

  // A dot is a line of almost no length.
  const dots = lanes.map((lane) => {
    const own = points.filter((_, index) => turns[index]?.number === lane);
    return svg("path", { d: `M${own.join("h.01M")}h.01`, style: colourOf(lane) });
  });
  return svg(
    "svg",
    { viewBox: "0 0 100 100", preserveAspectRatio: "none", "aria-hidden": "true" },
    svg("polyline", { points: points.join(" ") }),
    ...dots,
  );
}

export function problemOf({ error, line }: Refusal): string {
  return line ? `Line ${line}: ${error}` : capital(error);
}

export class OrdersMap {
  readonly bands = el("div", { class: "bands" });
  readonly legend = el("div", { class: "legend" });
  /** A tile's label has the same order for screen readers. */
  readonly spelled = el("div", { class: "spelled", "aria-hidden": "true", hidden: true });
  private tiles: { element: HTMLElement; tile: Tile; key: string }[] = [];

  constructor() {
    for (const type of ["pointerover", "focusin"]) {
      this.bands.addEventListener(type, ({ target }) => {
        const pointed = this.tiles.find(({ element }) => element.contains(target as Node));
        if (pointed) this.point(pointed.tile);
      });
    }
    this.bands.addEventListener("keydown", (event) => {
      this.move(event);
    });
  }

  private showLegend(): void {
    fill(this.legend);
    if (this.tiles.length === 0) return;

    const areGroups = this.tiles.some(({ tile }) => tile.orders > 1);
    if (!areGroups) {
      const outcomes = new Set(this.tiles.map(({ tile }) => outcomeOf(tile)));
      for (const outcome of WORST_FIRST.filter((each) => outcomes.has(each))) {
        this.legend.append(el("span", {}, el("i", { class: `tile ${outcome}` }), outcomeWords(outcome, 1)));
      }
    }

    const hint = areGroups ? "Each tile is one example of its group. " : "Each tile is one order. ";
    this.legend.append(el("span", { class: "hint" }, hint, el("b", {}, "Click to play it.")));
  }

  show(levels: readonly Level[], addressOf: AddressOf): void {
    this.tiles = [];
    fill(this.bands, ...levels.map((level) => this.band(level, levels.length, addressOf)));
    this.showLegend();

    // The view begins with a bad order that has many switches.
    const switches = ({ turns }: Tile) => turns.filter(({ number }, at) => number !== turns[at - 1]?.number).length;
    const rank = (tile: Tile) => switches(tile) + (isSafe(outcomeOf(tile)) ? 0 : 1000);
    const mainTiles = levels.find(({ main }) => main)?.tiles ?? [];
    const [first] = [...mainTiles].sort((a, b) => rank(b) - rank(a));
    this.spelled.hidden = !first;
    if (first) this.point(first);
  }

  private band(level: Level, bands: number, addressOf: AddressOf): HTMLElement {
    const name = level.sets_level ? "The file's own levels" : (level.title ?? level.level ?? level.algorithm ?? "");
    const band = el("div", { class: level.main && bands > 1 ? "band chosen" : "band" });
    if ("error" in level) return fill(band, el("h2", {}, name), el("p", { class: "problem" }, problemOf(level)));

    const [stressed, rest] = tally(level, level.tiles);
    const [fault] = faultsOf(level);
    const mark = verdictIcon({ safe: level.complete, unsafe: fault !== undefined });
    const verdict = el("span", { class: fault?.kind }, mark, " ", el("b", {}, stressed), rest);
    const tiles = this.grid(level, bands, (tile) => addressOf(level, tile));
    tiles.ariaLabel = name;

    const rare = [...faultsOf(level), ...level.warnings, ...level.findings.filter(({ kind }) => kind === "retry")]
      .filter(({ orders }) => orders === 0)
      .map(({ sentence, example }) =>
        el(
          "p",
          { class: "rare" },
          `${capital(sentence)}. `,
          el("a", { href: addressOf(level, { example }) }, "Play it"),
        ),
      );
    return fill(band, el("h2", {}, name, " ", verdict), tiles, ...rare);
  }

  private grid(level: Level & Search, bands: number, addressOf: (tile: Tile) => string): HTMLElement {
    const areGroups = level.tiles.length < level.orders || !level.all_orders;
    const tiles = areGroups ? groupsOf(level.tiles) : level.tiles;

    const elements = tiles.map((tile, index) => {
      const outcome = outcomeOf(tile);
      const words = outcomeWords(outcome, tile.orders);
      const order = tile.turns.map(({ session }) => session).join(" ");
      const element = button("", () => (location.hash = addressOf(tile)), {
        class: areGroups ? "group" : `tile ${outcome}`,
        tabindex: index === 0 ? 0 : -1,
        "aria-label": areGroups ? `${count(tile.orders)} ${words}, such as ${order}` : `${order}: ${words}`,
      });
      this.tiles.push({ element, tile, key: keyOf(tile) });

      if (!areGroups) return fill(element, miniature(tile.turns));
      const picture = el("i", { class: `tile ${outcome}` }, miniature(tile.turns));
      return fill(element, picture, el("span", {}, el("b", {}, count(tile.orders)), " ", words));
    });
    if (areGroups) return el("div", { class: "groups", role: "group", style: `--bands:${bands}` }, ...elements);

    // The tiles fill the band, and are wider than high.
    const rows = Math.max(1, Math.round(Math.sqrt((0.6 * tiles.length) / bands)));
    const columns = Math.max(10, Math.ceil(tiles.length / rows));
    const turns = Math.max(1, tiles[0]?.turns.length ?? 1);
    const dot = Math.min(0.58, 32 / columns / turns);
    const narrowColumns = tiles.length > 20 ? 7 : 5;
    const style = `--across:${columns};--rows:${Math.ceil(tiles.length / columns)};--narrow:${narrowColumns};--dot:${dot}rem`;
    return el("div", { class: "tiles", role: "group", style }, ...elements);
  }

  /** Marks the order at every level. */
  private point(tile: Tile): void {
    const pointed = keyOf(tile);
    for (const { element, key } of this.tiles) element.classList.toggle("same", key === pointed);

    const lanes = lanesOf(tile.turns);
    const cell = (tag: "b" | "span", number: number, column: number, words: string) =>
      el(tag, { style: `grid-area:${lanes.indexOf(number) + 1}/${column};${colourOf(number)}` }, words);
    fill(
      this.spelled,
      ...lanes.map((lane) => cell("b", lane, 1, tile.turns.find(({ number }) => number === lane)?.session ?? "")),
      ...tile.turns.map(({ number, statement }, index) => cell("span", number, index + 2, verbOf(statement))),
    );
  }

  /** Left and right follow the tiles through all levels. Up and down go to the nearest tile of the next row. */
  private move(event: KeyboardEvent): void {
    const elements = this.tiles.map(({ element }) => element);
    const at = elements.indexOf(event.target as HTMLElement);
    const from = elements[at];
    const hasModifier = event.altKey || event.ctrlKey || event.metaKey;
    if (!from || !event.key.startsWith("Arrow") || hasModifier) return;
    event.preventDefault();

    const isBack = event.key === "ArrowLeft" || event.key === "ArrowUp";
    let ahead = isBack ? elements.slice(0, at).reverse() : elements.slice(at + 1);
    if (event.key === "ArrowUp" || event.key === "ArrowDown") {
      const row = ahead.find(({ offsetTop }) => offsetTop !== from.offsetTop)?.offsetTop;
      const distance = ({ offsetLeft }: HTMLElement) => Math.abs(offsetLeft - from.offsetLeft);
      ahead = ahead.filter(({ offsetTop }) => offsetTop === row).sort((a, b) => distance(a) - distance(b));
    }

    const [next] = ahead;
    if (!next) return;
    for (const other of next.parentElement?.children ?? []) other.setAttribute("tabindex", other === next ? "0" : "-1");
    next.focus();
  }
}

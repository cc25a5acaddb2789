// chart_map.ts - draws a map, whose cells name the best group for each pair of values of two axes.
import { type Block, type Colour, type Palette, label, round, shape, textWidth } from "./chart_svg";

export interface MapCell {
  winner: string;
  colour: Colour;
  /** The lead over the second best, such as "+12%", or a tie, such as "= occ". */
  lead: string;
}

export interface WinnerMap {
  kind: "map";
  x: { label: string; names: string[] };
  y: { label: string; names: string[] };
  /** Indexed by y, then by x. */
  cells: (MapCell | undefined)[][];
}

const CELL_HEIGHT = 52;
const CELL_FONT_SIZE = 14;

const leftMargin = (map: WinnerMap) => 12 + Math.max(...map.y.names.map((name) => textWidth(name)));

/** The smallest width at which all names fit into their cells. */
export function mapWidth(map: WinnerMap): number {
  const words = map.cells.flat().flatMap((cell) => (cell ? [cell.winner, cell.lead] : []));
  const widest = Math.max(
    ...words.map((word) => textWidth(word, CELL_FONT_SIZE)),
    ...map.x.names.map((name) => textWidth(name)),
  );
  return Math.ceil(leftMargin(map) + map.x.names.length * (widest + 10));
}

export function drawMap(map: WinnerMap, width: number, palette: Palette): Block {
  const left = leftMargin(map);
  const step = (width - left) / map.x.names.length;
  const bottom = map.y.names.length * CELL_HEIGHT;
  const centre = (column: number) => left + (column + 0.5) * step;

  const shapes = map.x.names.map((name, column) =>
    label(name, centre(column), bottom + 20, { "text-anchor": "middle" }),
  );

  map.y.names.forEach((name, row) => {
    const top = bottom - (row + 1) * CELL_HEIGHT;
    shapes.push(label(name, left - 10, top + 31, { "text-anchor": "end" }));
    map.cells[row]?.forEach((cell, column) => {
      const fill = cell ? palette.text(cell.colour) : palette.grid;
      const style = { "text-anchor": "middle", "font-size": CELL_FONT_SIZE, fill: palette.paper };
      shapes.push(
        shape("rect", {
          x: round(left + column * step),
          y: top,
          width: round(step - 2),
          height: CELL_HEIGHT - 2,
          fill,
        }),
      );
      if (cell)
        shapes.push(
          label(cell.winner, centre(column), top + 21, style),
          label(cell.lead, centre(column), top + 39, style),
        );
    });
  });
  return { shapes, height: bottom + 28 };
}

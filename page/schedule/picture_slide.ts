// picture_slide.ts - copies a picture of the scheduler, as the browser has laid it out, into an SVG file.
// The tables are HTML, which programs for slides cannot show inside SVG. So they become plain boxes, lines and texts.
import { label, serialize, shape, SVG_NAMESPACE, type Shape } from "../chart/chart_svg";
import { SLIDE } from "../ui/picture_file";

const MARGIN = 16;
const TRANSPARENT = "rgba(0, 0, 0, 0)";
const FONT = ["font-family", "font-size", "font-weight"];
const PAINT = ["fill", "opacity", "stroke", "stroke-width", "stroke-dasharray", "stroke-linecap", "stroke-linejoin"];
const LETTERING = [...FONT, "text-anchor", "dominant-baseline", "paint-order"];

function stylesOf(element: Element, names: string[]): Shape["attributes"] {
  const style = getComputedStyle(element);
  return Object.fromEntries(
    names.map((name) => [name, style.getPropertyValue(name).replace("currentcolor", style.color)]),
  );
}

/** The file has no style sheet, so each shape gets its style as attributes. */
function copyShape(element: Element): Shape {
  const own = Array.from(element.attributes).filter(({ name }) => name !== "class" && name !== "style");
  const attributes = {
    ...Object.fromEntries(own.map(({ name, value }) => [name, value])),
    ...stylesOf(element, PAINT),
  };
  if (element.tagName !== "text") return shape(element.tagName, attributes, ...Array.from(element.children, copyShape));

  const decoration = getComputedStyle(element).textDecorationLine;
  return shape(
    "text",
    { ...attributes, ...stylesOf(element, LETTERING), "text-decoration": decoration },
    element.textContent,
  );
}

/** Makes one text for each line that the browser has broken the node into. */
function copyText(node: Text, parent: Element): Shape[] {
  const lines: Range[] = [];
  for (const { index, 0: word } of node.data.matchAll(/[^\s-]+-?|-/g)) {
    const range = new Range();
    range.setStart(node, index);
    range.setEnd(node, index + word.length);
    const line = lines.at(-1);
    if (line?.getBoundingClientRect().top === range.getBoundingClientRect().top) line.setEnd(node, range.endOffset);
    else lines.push(range);
  }

  const style = { ...stylesOf(parent, FONT), fill: getComputedStyle(parent).color, "text-anchor": "middle" };
  return lines.map((line) => {
    const { x, y, width, height } = line.getBoundingClientRect();
    return label(line.toString(), x + width / 2, y + 0.8 * height, style);
  });
}

/** The background with its frame, or the rules of a table. */
function copyBox(element: Element): Shape[] {
  const style = getComputedStyle(element);
  const { x, y, width, height } = element.getBoundingClientRect();
  const strokeOf = (edge: string) => {
    const kind = style.getPropertyValue(`${edge}-style`);
    if (kind === "none") return undefined;
    return {
      stroke: style.getPropertyValue(`${edge}-color`),
      "stroke-width": style.getPropertyValue(`${edge}-width`),
      "stroke-dasharray": kind === "dashed" ? "6 4" : "none",
    };
  };

  const frame = strokeOf("border-left") ?? strokeOf("outline");
  const fill = style.backgroundColor === TRANSPARENT ? "none" : style.backgroundColor;
  if (frame || fill !== "none")
    return [shape("rect", { x, y, width, height, rx: style.borderTopLeftRadius, fill, ...frame })];

  const rules = {
    "border-top": `M${x} ${y}h${width}`,
    "border-right": `M${x + width} ${y}v${height}`,
    "border-bottom": `M${x} ${y + height}h${width}`,
  };
  return Object.entries(rules).flatMap(([edge, d]) => {
    const stroke = strokeOf(edge);
    return stroke ? shape("path", { d, ...stroke }) : [];
  });
}

function copyChildren(parent: Element): Shape[] {
  return Array.from(parent.childNodes).flatMap((child) => {
    if (child instanceof Text) return copyText(child, parent);
    if (!(child instanceof Element) || child.matches(".offscreen")) return [];
    if (child instanceof HTMLElement) return [...copyBox(child), ...copyChildren(child)];

    const { x, y, width, height } = child.getBoundingClientRect();
    const { attributes, children } = copyShape(child);
    return shape("svg", { ...attributes, x, y, width, height }, ...children);
  });
}

/** The smallest area in the shape of a slide that has the whole picture in its middle, also the parts that are scrolled away. */
function frameOf(picture: Element) {
  const content = new Range();
  content.selectNodeContents(picture);
  const box = content.getBoundingClientRect();

  const zoom = Math.max((box.width + 2 * MARGIN) / SLIDE.width, (box.height + 2 * MARGIN) / SLIDE.height);
  const width = zoom * SLIDE.width;
  const height = zoom * SLIDE.height;
  return { x: box.x - (width - box.width) / 2, y: box.y - (height - box.height) / 2, width, height };
}

/** The file has the light theme on white paper, like a saved chart. */
export function slideOf(picture: HTMLElement): string {
  const { dataset } = document.documentElement;
  const { theme = "light" } = dataset;
  dataset.theme = "light";
  picture.classList.add("slide");
  const shapes = copyChildren(picture);
  const frame = frameOf(picture);
  picture.classList.remove("slide");
  dataset.theme = theme;

  const viewBox = `${frame.x} ${frame.y} ${frame.width} ${frame.height}`;
  const paper = shape("rect", { ...frame, fill: "#fff" });
  return `${serialize(shape("svg", { xmlns: SVG_NAMESPACE, ...SLIDE, viewBox }, paper, ...shapes))}\n`;
}

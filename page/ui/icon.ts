// icon.ts - small symbols in the colour of the text. Screen readers skip them, so words must stand beside them.
import { svg } from "./dom";

export const PATHS = {
  lock: "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4",
  wait: "M6 3h12M6 21h12M7 3c0 7 10 11 10 18M17 3c0 7-10 11-10 18",
  yes: "M4 13l5 5L20 6",
  no: "M5 5l14 14M19 5L5 19",
  eye: "M1.5 12C7 3 17 3 22.5 12C17 21 7 21 1.5 12zM12 10a2 2 0 0 0 0 4a2 2 0 0 0 0-4",
  play: "M7 4l13 8-13 8z",
  pause: "M8 5v14M16 5v14",
  back: "M9 4L4 9l5 5M4 9h10a5.5 5.5 0 0 1 0 11h-4",
  next: "M4 12h16M14 6l6 6-6 6",
  moon: "M20 14A8.5 8.5 0 1 1 10 4a7 7 0 0 0 10 10z",
};

export function icon(name: keyof typeof PATHS): SVGElement {
  const path = svg("path", { d: PATHS[name], fill: name === "play" && "currentColor" });
  return svg("svg", { class: "icon", viewBox: "0 0 24 24", "aria-hidden": "true" }, path);
}

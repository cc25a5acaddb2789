// picture_file.ts - saves a picture in the shape of a slide, as SVG or PNG.
import { messageOf } from "../runtime/instance";
import { download } from "./dom";

export type PictureFormat = "svg" | "png";

/** In pixels, as with `ccsim plot --size slide`. */
export const SLIDE = { width: 1920, height: 1080 };

async function toPng(svg: string): Promise<Blob> {
  const image = new Image();
  image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg)}`;
  await image.decode();
  const canvas = new OffscreenCanvas(SLIDE.width, SLIDE.height);
  canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.convertToBlob();
}

export function downloadPicture(
  stem: string,
  format: PictureFormat,
  svg: string,
  onFailure: (sentence: string) => void,
): void {
  if (format === "svg") {
    download(`${stem}.svg`, new Blob([svg], { type: "image/svg+xml" }));
    return;
  }
  toPng(svg).then(
    (png) => {
      download(`${stem}.png`, png);
    },
    (error: unknown) => {
      onFailure(`The browser could not make the PNG (${messageOf(error)}). Download the SVG instead.`);
    },
  );
}

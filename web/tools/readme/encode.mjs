/** Turns screenshots into a GIF with the page's own encoder. It runs in the browser, which can decode PNG. */

import { addAreas, GifWriter, paletteFor } from "../../browser/clip/gif-writer.js";

/** @import { Size } from "../../browser/clip/gif-writer.js" */

/**
 * @param {{ png: string, ms: number }[]} frames in the light theme, each PNG in base64
 * @param {Size} size
 * @returns {Promise<Uint8Array>}
 */
export async function encode(frames, size) {
  /** @type {Map<number, number>} */
  const areas = new Map();
  for (const { png } of frames) addAreas(areas, await decode(png, size));
  const gif = new GifWriter(paletteFor(areas, "light"), size);
  for (const { png, ms } of frames) gif.add(await decode(png, size), ms);
  return gif.finish();
}

/** @param {string} png @param {Size} size */
async function decode(png, { width, height }) {
  const image = Object.assign(new Image(), { src: `data:image/png;base64,${png}` });
  await image.decode();
  const canvas = new OffscreenCanvas(width, height);
  const context = /** @type {OffscreenCanvasRenderingContext2D} */ (canvas.getContext("2d"));
  context.drawImage(image, 0, 0);
  return new Int32Array(context.getImageData(0, 0, width, height).data.buffer);
}

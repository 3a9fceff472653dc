/** Writes a looping GIF. Each frame holds only the pixels that changed, which keeps a failover to a few hundred kB. */

import { GIFEncoder, nearestColorIndex, quantize } from "gifenc";
import { FAULT, PALETTES } from "../../pure/stage/palette.js";

/** @import { Look } from "../../pure/stage/palette.js" */
/** @typedef {{ width: number, height: number }} Size */

const COLOUR_BITS = 6;
/** The last index of the palette. */
const TRANSPARENT = 2 ** COLOUR_BITS - 1;
/** How many of the colours that cover the most pixels are kept exactly. */
const FLAT_COLOURS = 16;
/** The disposal method that leaves a frame under the next. */
const KEEP = 1;
/** From the start of a frame to its left and top: a graphic control extension, and the image separator. */
const POSITION_OFFSET = 9;

/**
 * One palette serves all frames, so that unchanged areas never flicker. The theme's colours that appear and the tints
 * of large areas are exact, and the rest cover antialiasing and emoji.
 * @param {Map<number, number>} areas pixels by colour
 * @param {Look} look
 */
export function paletteFor(areas, look) {
  const theme = [...Object.values(PALETTES[look]).flat(), ...Object.values(FAULT)].map(pixelOf).filter((pixel) => areas.has(pixel));
  const flat = [...areas].sort((a, b) => b[1] - a[1]).slice(0, FLAT_COLOURS);
  const exact = [...new Set([...theme, ...flat.map(([pixel]) => pixel)])].map(rgbOf);
  return [...exact, ...quantize(new Uint8Array(Int32Array.from(areas.keys()).buffer), TRANSPARENT - exact.length)];
}

/** @param {Map<number, number>} areas pixels by colour @param {Int32Array} pixels */
export function addAreas(areas, pixels) {
  for (let start = 0, at = 1; at < pixels.length; at += 1) {
    if (pixels[at] === pixels[start]) continue;
    areas.set(pixels[start], (areas.get(pixels[start]) ?? 0) + at - start);
    start = at;
  }
}

/** @param {number} pixel */
const rgbOf = (pixel) => [pixel & 255, (pixel >> 8) & 255, (pixel >> 16) & 255];

/** @param {string} hex such as `#00579a` */
const pixelOf = (hex) => [1, 3, 5].reduce((pixel, at, index) => pixel | (Number.parseInt(hex.slice(at, at + 2), 16) << (8 * index)), 255 << 24);

export class GifWriter {
  #gif = GIFEncoder();
  #palette;
  #size;
  /** The palette index of each colour seen. @type {Map<number, number>} */
  #indices = new Map();
  /** The last frame, as RGBA and as palette indices. @type {Int32Array} */
  #pixels;
  #shown;
  /** A frame is written once its duration is known. @type {{ left: number, top: number, width: number, indices: Uint8Array, ms: number } | null} */
  #pending = null;

  /** @param {number[][]} palette @param {Size} size */
  constructor(palette, size) {
    this.#palette = palette;
    this.#size = size;
    this.#pixels = new Int32Array(size.width * size.height);
    this.#shown = new Uint8Array(size.width * size.height).fill(TRANSPARENT);
  }

  /** @param {Int32Array} pixels @param {number} ms */
  add(pixels, ms) {
    const box = changedBox(this.#pixels, pixels, this.#size);
    if (!box) {
      if (this.#pending) this.#pending.ms += ms;
      return;
    }
    this.#flush();
    const { left, top, width, height } = box;
    const indices = new Uint8Array(width * height).fill(TRANSPARENT);
    for (let y = 0; y < height; y += 1) this.#encodeRow(pixels, (top + y) * this.#size.width + left, indices.subarray(y * width, (y + 1) * width));
    this.#pixels = pixels;
    this.#pending = { left, top, width, indices, ms };
  }

  /** @param {Int32Array} pixels @param {number} start @param {Uint8Array} row receives the indices that differ from the last frame's */
  #encodeRow(pixels, start, row) {
    const before = this.#pixels;
    for (let x = 0; x < row.length; x += 1) {
      if (pixels[start + x] === before[start + x]) continue;
      const index = this.#indexOf(pixels[start + x]);
      if (index !== this.#shown[start + x]) row[x] = index;
      this.#shown[start + x] = index;
    }
  }

  finish() {
    this.#flush();
    this.#gif.finish();
    return this.#gif.bytesView();
  }

  /** @param {number} pixel */
  #indexOf(pixel) {
    let index = this.#indices.get(pixel);
    if (index === undefined) {
      index = nearestColorIndex(this.#palette, rgbOf(pixel));
      this.#indices.set(pixel, index);
    }
    return index;
  }

  #flush() {
    if (!this.#pending) return;
    const { left, top, width, indices, ms } = this.#pending;
    const start = this.#gif.bytesView().length;
    const table = start === 0 && { palette: Array.from({ length: TRANSPARENT + 1 }, (_, index) => this.#palette[index] ?? [0, 0, 0]) };
    const options = { ...table, delay: ms, colorDepth: COLOUR_BITS, transparent: start > 0, transparentIndex: TRANSPARENT, dispose: KEEP };
    this.#gif.writeFrame(indices, width, indices.length / width, options);
    // gifenc puts every frame at the origin. The first one covers the whole image.
    if (start > 0) this.#gif.bytesView().set([left & 255, left >> 8, top & 255, top >> 8], start + POSITION_OFFSET);
  }
}

/** @param {Int32Array} before @param {Int32Array} after @param {Size} size @returns the smallest rectangle around the pixels that differ; null if none do */
function changedBox(before, after, size) {
  const box = { left: size.width, right: -1, top: size.height, bottom: -1 };
  for (let y = 0; y < size.height; y += 1) {
    const start = y * size.width;
    const first = firstDifference(before, after, start, start + size.width, 1);
    if (first < 0) continue;
    box.left = Math.min(box.left, first - start);
    box.right = Math.max(box.right, firstDifference(before, after, start + size.width - 1, start - 1, -1) - start);
    box.top = Math.min(box.top, y);
    box.bottom = y;
  }
  return box.bottom < 0 ? null : { ...box, width: box.right - box.left + 1, height: box.bottom - box.top + 1 };
}

/** @param {Int32Array} a @param {Int32Array} b @param {number} from @param {number} end excluded @param {number} step @returns {number} -1 for none */
function firstDifference(a, b, from, end, step) {
  for (let at = from; at !== end; at += step) if (a[at] !== b[at]) return at;
  return -1;
}

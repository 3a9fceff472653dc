/**
 * Finds labels that are covered or clipped in a drawing. It reads only the SVG markup, and measures text in the page's own fonts,
 * so it shares no estimate with the layout.
 */

import { readdir, readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { initWasm, Resvg } from "@resvg/resvg-wasm";
import { dist } from "../../tools/server.mjs";

/** @typedef {{ left: number, top: number, right: number, bottom: number }} Box */
/**
 * A label, or something opaque. A label along an arrow also has a box for each of its `parts`.
 * @typedef {{ box: Box, text?: string, isRound?: boolean, parts?: Box[] }} Shape
 */

await initWasm(await readFile(createRequire(import.meta.url).resolve("@resvg/resvg-wasm/index_bg.wasm")));
const fontBuffers = await Promise.all((await readdir(`${dist}fonts`)).filter((name) => /sans/.test(name)).map((name) => readFile(`${dist}fonts/${name}`)));

/** How far letters reach above and below the baseline, in em. */
const [ASCENT, DESCENT] = [0.7, 0.18];
/** Markup is rounded to a tenth of a pixel. */
const TOLERANCE = 0.5;
/** The sine of the angle above which text runs along an arrow. */
const TILT_MAX = 0.25;

/** @type {Map<string, number>} */
const widths = new Map();

/** @param {string} text @param {string} weight @returns {number} the width of its ink, in em */
function inkWidth(text, weight) {
  if (!widths.has(weight + text)) {
    const svg = `<svg xmlns="http://www.w3.org/2000/svg"><text font-family="Source Sans 3" font-size="100" font-weight="${weight}">${text}</text></svg>`;
    const document = new Resvg(svg, { font: { fontBuffers } });
    widths.set(weight + text, (document.getBBox()?.width ?? 0) / 100);
    document.free();
  }
  return widths.get(weight + text) ?? 0;
}

/** @param {string} text @param {string} weight @returns {number} in em, without kerning */
function textWidth(text, weight) {
  const letters = text.match(/&#\d+;|./gu) ?? [];
  return letters.reduce((sum, letter) => sum + inkWidth(`|${letter}|`, weight) - inkWidth("||", weight), 0);
}

/** @param {number[]} matrix @param {string} transform @returns {number[]} */
function transformed(matrix, transform) {
  let [a, b, c, d, e, f] = matrix;
  for (const [, name, list] of transform.matchAll(/(\w+)\((.*?)\)/g)) {
    const [p, q = p] = list.split(" ").map(Number);
    const [cos, sin] = [Math.cos((p * Math.PI) / 180), Math.sin((p * Math.PI) / 180)];
    if (name === "translate") [e, f] = [e + a * p + c * q, f + b * p + d * q];
    else if (name === "scale") [a, b, c, d] = [a * p, b * p, c * q, d * q];
    else [a, b, c, d] = [a * cos + c * sin, b * cos + d * sin, c * cos - a * sin, d * cos - b * sin];
  }
  return [a, b, c, d, e, f];
}

/** @param {string} svg @returns {Shape[]} bottom first */
export function shapesOf(svg) {
  const matrices = [[1, 0, 0, 1, 0, 0]];
  /** @type {Shape[]} */
  const shapes = [];
  for (const [, closes, name, list, text] of svg.matchAll(/<(\/?)(\w+)([^>]*)>([^<]*)/g)) {
    if (closes) {
      matrices.pop();
      continue;
    }
    const own = Object.fromEntries([...list.matchAll(/([\w-]+)="(.*?)"/g)].map(([, key, value]) => [key, value]));
    const [a, b, c, d, e, f] = transformed(matrices.at(-1) ?? [], own.transform ?? "");
    matrices.push([a, b, c, d, e, f]);
    const number = (/** @type {string} */ key) => Number(own[key] ?? 0);
    // A tilted entry keeps its two lines apart, so its centre is moved but its box stays upright.
    const boxAt = (/** @type {number} */ x, /** @type {number} */ y, /** @type {number} */ width, /** @type {number} */ height) => {
      const [across, down, scale] = [a * x + c * y + e, b * x + d * y + f, Math.hypot(a, b) / 2];
      return { left: across - width * scale, right: across + width * scale, top: down - height * scale, bottom: down + height * scale };
    };
    const isOpaque = own.fill !== "none" && Number(own["fill-opacity"] ?? 1) > 0.5;
    if (name === "text" && text.trim()) {
      const size = number("font-size");
      const width = number("textLength") || size * textWidth(text, own["font-weight"] ?? "400");
      const [above, below] = [size * ASCENT, /[gjpqy,]/.test(text) ? size * DESCENT : 0];
      const centre = number("x") + width * ({ middle: 0, end: -0.5 }[own["text-anchor"]] ?? 0.5);
      const [middle, height] = [number("y") + (below - above) / 2, above + below];
      if (Math.abs(b) > TILT_MAX * Math.hypot(a, b)) {
        const count = Math.ceil(width / height);
        const places = Array.from({ length: count }, (_, index) => centre + ((index + 0.5) / count - 0.5) * width);
        const parts = places.map((x) => boxAt(x, middle, height, height));
        shapes.push({ text, box: boxAt(centre, middle, height, height), parts });
      } else shapes.push({ text, box: boxAt(centre, middle, width, height) });
    } else if (name === "rect" && isOpaque) {
      shapes.push({ box: boxAt(number("x") + number("width") / 2, number("y") + number("height") / 2, number("width"), number("height")) });
    } else if (name === "circle" && isOpaque) {
      shapes.push({ box: boxAt(number("cx"), number("cy"), 2 * number("r"), 2 * number("r")), isRound: true });
    }
  }
  return shapes;
}

/** @param {Box} label @param {Shape} shape */
function covers(label, { box, isRound, parts }) {
  if (parts) return parts.some((part) => covers(label, { box: part }));
  const across = Math.min(label.right, box.right) - Math.max(label.left, box.left);
  const down = Math.min(label.bottom, box.bottom) - Math.max(label.top, box.top);
  if (across <= TOLERANCE || down <= TOLERANCE) return false;
  const [x, y, radius] = [(box.left + box.right) / 2, (box.top + box.bottom) / 2, (box.right - box.left) / 2];
  return !isRound || Math.hypot(Math.max(label.left - x, 0, x - label.right), Math.max(label.top - y, 0, y - label.bottom)) < radius - TOLERANCE;
}

/**
 * @param {string} svg
 * @param {{ width: number, height: number }} size
 * @returns {{ labels: string[], faults: string[] }} faults: each label that is clipped, or lies under another label, a box or a disc
 */
export function inspect(svg, { width, height }) {
  const shapes = shapesOf(svg);
  const faults = shapes.flatMap(({ text, box, parts = [box] }, index) => {
    if (text === undefined) return [];
    const margins = parts.flatMap(({ left, top, right, bottom }) => [left, top, width - right, height - bottom]);
    if (Math.min(...margins) < -TOLERANCE) return [`"${text}" is clipped`];
    const cover = shapes.slice(index + 1).find((shape) => parts.some((part) => covers(part, shape)));
    return cover ? [`"${text}" at ${Math.round(box.left)}, ${Math.round(box.top)} is under ${cover.text ?? (cover.isRound ? "a disc" : "a box")}`] : [];
  });
  return { labels: shapes.flatMap(({ text }) => text ?? []), faults };
}

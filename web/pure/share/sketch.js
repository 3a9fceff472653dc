/** Reduces a picture's SVG markup to its boxes, straight lines and words, which are few enough to go in a URL. */

/**
 * @typedef {Record<string, string>} Style attributes, including those of the ancestors
 * @typedef {{ x: number, y: number, scale: number, opacity: number, style: Style }} Context
 * @typedef {{ kind: "line" | "outline" | "tint" | "fill", colour: string, corners: number[] }} Shape
 * @typedef {{ text: string, colour: string, x: number, y: number, size: number, anchor: string }} Word y is its middle
 */

const TAG = /<(\/?)(\w+)([^>]*)>([^<]*)/g;
/** Icons and arrowheads are smaller than this. */
const LENGTH_MIN = 11;
/** A fainter fill is a tint, and a fainter line is left out. */
const SOLID = 0.45;
const BARB = { length: 8, degrees: 28 };

/** @param {string} markup written with `tag` of `pure/draw/svg.js` @returns {{ shapes: Shape[], words: Word[] }} */
export function sketchOf(markup) {
  /** @type {Context[]} */
  const stack = [{ x: 0, y: 0, scale: 1, opacity: 1, style: {} }];
  const shapes = [];
  const words = [];
  for (const [, isEnd, name, attributes, content] of markup.matchAll(TAG)) {
    if (isEnd) {
      stack.pop();
      continue;
    }
    const own = Object.fromEntries([...attributes.matchAll(/([\w-]+)="([^"]*)"/g)].map((pair) => pair.slice(1)));
    const context = enter(stack[stack.length - 1], own);
    stack.push(context);
    if (name === "text" && content) words.push(wordOf(content, context));
    if (name === "path") shapes.push(...pathShapes(context));
    if (name === "rect" || name === "circle") shapes.push(...boxOf(context));
  }
  return { shapes, words };
}

/** @param {Shape} shape */
export const lengthOf = ({ corners: [left, top, right, bottom] }) => Math.hypot(right - left, bottom - top);

/** @param {Context} parent @param {Style} own @returns {Context} */
function enter(parent, own) {
  const [, x = 0, y = 0] = /translate\((\S+) (\S+?)\)/.exec(own.transform ?? "") ?? [];
  const [, scale = 1] = /scale\(([\d.]+)\)/.exec(own.transform ?? "") ?? [];
  const [left, top] = place(parent, Number(x), Number(y));
  const opacity = parent.opacity * Number(own.opacity ?? 1);
  return { x: left, y: top, scale: parent.scale * Number(scale), opacity, style: { ...parent.style, ...own } };
}

/** @param {Context} context @param {number} x @param {number} y */
const place = (context, x, y) => [context.x + x * context.scale, context.y + y * context.scale];

/** @param {string} content @param {Context} context @returns {Word} */
function wordOf(content, context) {
  const { style, scale } = context;
  const [x, y] = place(context, Number(style.x ?? 0), Number(style.y ?? 0));
  const text = content.replace(/&#(\d+);/g, (_, code) => String.fromCharCode(code));
  const size = Number(style["font-size"]) * scale;
  return { text, colour: style.fill, x, y: y - size * 0.34, size, anchor: style["text-anchor"] ?? "start" };
}

/** @param {Context} context of a rectangle or a circle @returns {Shape[]} */
function boxOf(context) {
  const number = (/** @type {string} */ name) => Number(context.style[name] ?? 0);
  const radius = number("r");
  const [left, top] = [number("x") + number("cx") - radius, number("y") + number("cy") - radius];
  const [right, bottom] = [left + number("width") + 2 * radius, top + number("height") + 2 * radius];
  return painted([...place(context, left, top), ...place(context, right, bottom)], context);
}

/** @param {number[]} corners of a box @param {Context} context @returns {Shape[]} */
function painted(corners, context) {
  const { fill = "none", stroke = "none", "fill-opacity": opacity = 1 } = context.style;
  const kind = Number(opacity) * context.opacity < SOLID ? "tint" : "fill";
  /** @type {Shape[]} */
  const parts = [
    { kind, colour: fill, corners },
    { kind: "outline", colour: kind === "fill" && stroke === fill ? "none" : stroke, corners },
  ];
  return parts.filter(({ colour }) => colour !== "none");
}

/** A filled part becomes its bounding box. @param {Context} context of a path @returns {Shape[]} */
function pathShapes(context) {
  const { d, fill = "none", stroke } = context.style;
  if (/[acqst]/i.test(d)) return [];
  if (context.style.class === "arrow strong" && fill !== "none" && context.style.transform?.includes("rotate")) return barbsOf(context);
  const parts = polylinesOf(d).map((points) => points.map(({ x, y }) => place(context, x, y)));
  const [left, top, right, bottom] = boundsOf(parts.flat());
  if (Math.max(right - left, bottom - top) < LENGTH_MIN) return [];
  if (fill !== "none") return parts.flatMap((points) => painted(boundsOf(points), context));
  if (context.opacity < SOLID) return [];
  const segments = parts.flatMap((points) => points.slice(1).map((end, index) => [...points[index], ...end]));
  return segments.map((corners) => ({ kind: "line", colour: stroke, corners }));
}

/** @param {Context} context of an arrowhead, which is rotated around its tip @returns {Shape[]} */
function barbsOf({ x, y, style }) {
  const degrees = Number(/rotate\((\S+?)\)/.exec(style.transform)?.[1]);
  return [-BARB.degrees, BARB.degrees].map((spread) => {
    const angle = ((degrees + spread) * Math.PI) / 180;
    const corners = [x, y, x - BARB.length * Math.cos(angle), y - BARB.length * Math.sin(angle)];
    return { kind: "line", colour: style.fill, corners };
  });
}

/** @param {number[][]} points */
function boundsOf(points) {
  const [xs, ys] = [points.map(([x]) => x), points.map(([, y]) => y)];
  return [Math.min(...xs), Math.min(...ys), Math.max(...xs), Math.max(...ys)];
}

/** @param {string} d a path of straight lines */
function polylinesOf(d) {
  /** @type {{ x: number, y: number }[][]} */
  const polylines = [];
  const pen = { x: 0, y: 0 };
  for (const [, command, list] of d.matchAll(/([mlhv])([^a-z]*)/gi)) {
    const numbers = (list.match(/-?\d*\.?\d+/g) ?? []).map(Number);
    const verb = command.toLowerCase();
    const origin = verb === command ? pen : { x: 0, y: 0 };
    if (verb === "m") polylines.push([]);
    while (numbers.length > 0) {
      if (verb !== "v") pen.x = origin.x + (numbers.shift() ?? 0);
      if (verb !== "h") pen.y = origin.y + (numbers.shift() ?? 0);
      polylines.at(-1)?.push({ ...pen });
    }
  }
  return polylines;
}

/** The time axis of Messages: times in seconds or ticks, and for each fold its length and what was awaited. */

import { durationText, secondsText } from "../format.js";
import { round } from "../stage/geometry.js";
import { nodeLabel } from "../stage/sides.js";
import { line, tag } from "../draw/svg.js";
import { label } from "../strip/marks.js";

/** @import { Point } from "../timeline/types.js" */
/** @import { Stretch } from "./scale.js" */
/** @import { Piece, Sheet } from "./types.js" */

/** @typedef {{ y: number, top: number, bottom: number }} Place of the axis' labels, and of the lanes */

const SIZE = 12;
/** The least distance between two times, in pixels. */
const SPACING = { seconds: 70, ticks: 30 };
/** An axis of up to this many ticks labels every second one, and a longer one every fifth. */
const SHORT_TICKS = 20;
/** How far a fold's label may reach beyond each of its ends. */
const OVERHANG = 12;

/** @param {Point[]} points */
const pathThrough = (points) => `M${points.map(({ x, y }) => `${round(x)} ${round(y)}`).join("L")}`;

/** @param {Stretch} fold @param {Sheet} sheet @returns {string[]} longest first */
function foldTexts({ from, to, wait, isInFlight }, { isFiltered, isEssential }) {
  const length = durationText(to - from);
  // Its few lanes have room to say what was awaited.
  if (isEssential) return [`${length} skipped`, `+${length}`];
  const quiet = isFiltered ? "later" : "idle";
  const pause = isInFlight ? "in flight" : quiet;
  if (!wait || (isInFlight && wait.kind === "reply")) return [`${length} ${pause}`, `+${length}`];
  const isRetry = wait.kind === "timeout" && wait.lane.startsWith("c");
  const labels = isRetry ? ["retry timeout", "retry"] : wait.labels.slice(wait.kind === "disk" ? 0 : -2);
  const owned = labels.map((text) => `${nodeLabel(wait.lane)} ${text}`);
  return [...[...owned, labels.at(-1)].map((text) => `${length}: ${text}`), `+${length}`];
}

/** A band with torn edges. @param {Stretch} fold @param {Place} place @param {Sheet} sheet @returns {Piece} */
function foldPiece(fold, { y, top, bottom }, sheet) {
  const { scale, labels, colours } = sheet;
  const [left, right] = [scale.x(fold.from), scale.x(fold.to)];
  const inset = Math.min(8, (right - left) / 4);
  const teeth = Math.ceil((bottom - top) / 7);
  const heights = Array.from({ length: teeth + 1 }, (_, index) => top + (index * (bottom - top)) / teeth);
  const edge = (/** @type {number} */ x) => heights.map((y, index) => ({ x: x + (index % 2 ? 2 : -2), y }));
  const d = `${pathThrough([...edge(left + inset), ...edge(right - inset).reverse()])}Z`;
  const band = tag("path", { class: "fold", d, fill: colours.ink, "fill-opacity": 0.055 });
  const room = (right - left) / 2 + OVERHANG;
  const spots = (/** @type {Point} */ half) => (half.x <= room ? [{ x: (left + right) / 2, y }] : []);
  const style = { size: SIZE, fill: colours.ink, isBold: fold.wait !== undefined };
  const placed = labels.place(foldTexts(fold, sheet), style, spots);
  const draw = (/** @type {number} */ now) => {
    if (!placed || now >= fold.to) return band + (placed?.markup ?? "");
    const soFar = foldTexts({ ...fold, to: now }, sheet).find((text) => text.length <= placed.text.length + 1);
    return band + (soFar ? labels.write(soFar, style, placed.box) : "");
  };
  return { from: fold.from + 1, draw };
}

/** @param {Sheet} sheet @returns {number[]} */
function unfoldedTicks({ scale: { range, folds } }) {
  const ticks = [];
  for (let tick = range.from; tick <= range.to; tick = folds.find(({ from }) => from === tick)?.to ?? tick + 1) {
    ticks.push(tick);
  }
  return ticks;
}

/** @param {Sheet} sheet @returns {number[]} the unfolded ticks, roundest first */
function ticksToLabel(sheet) {
  const { folds } = sheet.scale;
  const ticks = unfoldedTicks(sheet);
  const step = ticks.length > SHORT_TICKS ? 5 : 2;
  const roundness = (/** @type {number} */ tick) => Number(tick % 10 === 0) + Number(tick % step === 0);
  return ticks.filter((tick) => folds.length > 0 || roundness(tick) > 0).sort((a, b) => roundness(b) - roundness(a));
}

/** A line for each tick, and the name of the axis. @param {Place} place @param {Sheet} sheet @returns {Piece} */
function tickGrid({ y, top, bottom }, sheet) {
  const { scale, colours } = sheet;
  const rules = unfoldedTicks(sheet).map((tick) => `M${round(scale.x(tick))} ${top}V${round(bottom + 6)}`);
  const grid = line(rules.join(""), colours.ink, 1, { "stroke-opacity": 0.12 });
  return { from: 0, draw: () => grid + label(0, y, "tick", SIZE, colours.soft) };
}

/** @param {Place} place @param {Sheet} sheet @returns {Piece[]} */
export function axisPieces(place, sheet) {
  const { scale, labels, colours } = sheet;
  const longestFirst = scale.folds.toSorted((a, b) => b.to - b.from - (a.to - a.from));
  const pieces = longestFirst.map((fold) => foldPiece(fold, place, sheet));
  if (sheet.countsTicks) pieces.push(tickGrid(place, sheet));
  const spacing = sheet.countsTicks ? SPACING.ticks : SPACING.seconds;
  /** @type {number[]} */
  const labelled = [];
  for (const tick of ticksToLabel(sheet)) {
    const x = scale.x(tick);
    if (labelled.some((other) => Math.abs(other - x) < spacing)) continue;
    const time = sheet.countsTicks ? String(tick) : secondsText(tick);
    const placed = labels.place([time], { size: SIZE, fill: colours.soft }, () => [{ x, y: place.y }]);
    if (!placed) continue;
    labelled.push(x);
    // A time beyond a fold would give away how long that will last.
    pieces.push({ from: scale.folds.findLast(({ to }) => to <= tick)?.to ?? 0, draw: () => placed.markup });
  }
  return pieces;
}

/**
 * Marks where two runs first differ.
 * @param {number} tick
 * @param {Place} place
 * @param {Sheet} sheet
 * @returns {Piece}
 */
export function divergencePiece(tick, { top, bottom }, sheet) {
  const { scale, labels, colours } = sheet;
  const x = scale.x(tick);
  const ends = [top, bottom].map((y) => ({ x, y }));
  const rule = scale.has(tick) ? line(pathThrough(ends), colours.ink, 1.2, { "stroke-dasharray": "5 4" }) : "";
  const text = rule ? "runs diverge" : `runs diverge at ${secondsText(tick)}`;
  const spots = (/** @type {Point} */ half) => {
    const places = rule ? [x + half.x, x - half.x, x + 2 * half.x, x + 3 * half.x] : [scale.right - half.x];
    return places.map((place) => ({ x: place, y: top + half.y + 2 }));
  };
  const placed = labels.place([text], { size: SIZE, fill: colours.ink, isBold: true }, spots, () => true);
  return { from: tick, draw: () => rule + (placed?.markup ?? "") };
}

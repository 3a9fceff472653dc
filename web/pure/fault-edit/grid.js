/** The values that a curve covers, the horizon that they need, and the ticks to which a drag snaps. */

import { countText, durationText, percentText } from "../format.js";

/** @import { CurvePoint, FaultHandle, FigureSlider } from "../types.js" */

/**
 * @typedef {"start" | "length"} Quantity
 * @typedef {object} Grid its values are its ends, and the multiples of `spacing` between them
 * @property {number} from where its axis starts
 * @property {number} least its first value
 * @property {number} to its last value
 * @property {number} spacing
 * @property {FigureSlider["unit"]} unit
 */

const CURVE_POINTS = 100;
/** This many gaps are divided into so many parts, again and again, until they are one unit wide. */
const REFINED = { gaps: 3, parts: 10 };
const SPAN_TICKS = 1000;
/** A grid that is this many times as long as its fault gives way to a finer one. */
const ZOOM_RATIO = 10;
/** A horizon is a multiple of this. */
const HORIZON_TICKS = 500;
/** In pixels: the least distance between round times, and how near an edge pulls a drag. */
const SNAP = { round: 4, edge: 6 };

/** @param {number} least @returns {number} the first of 1, 2, 5, 10, 20 and so on that is not less */
export function roundAbove(least) {
  const power = 10 ** Math.floor(Math.log10(Math.max(1, least)));
  return power * ([1, 2, 5].find((factor) => factor * power >= least) ?? 10);
}

/** @param {FaultHandle} fault @returns {number | null} null if it never ends, or has no length */
export const lengthOf = ({ from, until }) => (until === null ? null : until - from);

/** @param {FaultHandle} fault @param {Quantity} quantity */
export const amountOf = (fault, quantity) => (quantity === "start" ? fault.from : lengthOf(fault));

/** @param {Grid} grid */
export function gridValues({ least, to, spacing }) {
  const first = Math.floor(least / spacing);
  const steps = Array.from({ length: Math.ceil(to / spacing) - first }, (_, index) => Math.max(least, (first + index) * spacing));
  return [...steps, to];
}

/** @param {Grid} grid @param {number} amount @returns {number} the nearest of its values */
export const onGrid = ({ least, to, spacing }, amount) => (amount >= to ? to : Math.min(to, Math.max(least, Math.round(amount / spacing) * spacing)));

/** @param {FigureSlider} slider @returns {Grid} */
export function sliderGrid({ min, max, unit }) {
  // A range that nearly reaches 0 is easier to read from there.
  return { from: min <= max / 20 ? 0 : min, least: min, to: max, spacing: roundAbove((max - min) / CURVE_POINTS), unit };
}

/** @param {Grid["unit"]} unit @param {number} value */
export const valueText = (unit, value) => ({ ticks: durationText, percent: percentText, count: countText })[unit](value);

/** @param {CurvePoint[]} points by value @returns {number[]} values within the first gaps across which the number of view changes differs */
export function finerValues(points) {
  const gaps = points.slice(1).flatMap((point, index) => {
    const last = points[index];
    return last.outcome && point.outcome && last.outcome.view_changes !== point.outcome.view_changes ? [[last.value, point.value]] : [];
  });
  return gaps.slice(0, REFINED.gaps).flatMap(([from, to]) => {
    const step = Math.ceil((to - from) / REFINED.parts);
    return Array.from({ length: Math.ceil((to - from) / step) - 1 }, (_, index) => from + (index + 1) * step);
  });
}

/**
 * A grid stays while it has the fault's value, so that the curve does not move under its slider.
 * @param {FaultHandle} fault
 * @param {Record<Quantity, Grid>} [old]
 * @returns {Record<Quantity, Grid>}
 */
export function gridsFor(fault, old) {
  const length = lengthOf(fault) ?? 0;
  /** @type {(from: number, span: number) => Grid} */
  const grid = (from, span) => ({ from, least: from + span / CURVE_POINTS, to: from + span, spacing: span / CURVE_POINTS, unit: "ticks" });
  const first = Math.max(0, Math.round((fault.from - SPAN_TICKS / 2) / 100) * 100);
  return {
    start: old && old.start.from <= fault.from && fault.from <= old.start.to ? old.start : grid(first, SPAN_TICKS),
    length: old && old.length.to <= ZOOM_RATIO * length && length <= old.length.to ? old.length : grid(0, roundAbove(Math.max(SPAN_TICKS, length))),
  };
}

/** @param {FaultHandle} fault @param {number} tick @returns {number} a horizon that leaves time for a failover after it */
export const horizonAfter = (fault, tick) => Math.ceil((tick + fault.failover_ticks) / HORIZON_TICKS) * HORIZON_TICKS;

/** @param {FaultHandle} fault @param {Record<Quantity, Grid>} grids @param {Quantity} quantity */
export function horizonFor(fault, grids, quantity) {
  const other = quantity === "start" ? (lengthOf(fault) ?? 0) : fault.from;
  return horizonAfter(fault, other + grids[quantity].to);
}

/** @param {FaultHandle} fault @returns {number} a horizon for both of its curves */
export function firstHorizon(fault) {
  const grids = gridsFor(fault);
  return Math.max(horizonFor(fault, grids, "start"), fault.has_length ? horizonFor(fault, grids, "length") : 0);
}

/**
 * @param {number} tick where the pointer has put an edge
 * @param {{ edges: number[], origin: number, ticksPerPixel: number }} axis round times count from `origin`
 */
export function snapped(tick, { edges, origin, ticksPerPixel }) {
  const [edge] = edges.toSorted((a, b) => Math.abs(a - tick) - Math.abs(b - tick));
  if (Math.abs(edge - tick) <= SNAP.edge * ticksPerPixel) return Math.max(1, edge);
  const step = roundAbove(SNAP.round * ticksPerPixel);
  return Math.max(1, origin + Math.round((tick - origin) / step) * step);
}

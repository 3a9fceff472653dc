/** The values that a fault's curve covers, the horizon that they need, and the ticks to which a drag snaps. */

/** @import { FaultHandle } from "../types.js" */

/**
 * @typedef {"start" | "length"} Quantity
 * @typedef {{ from: number, to: number, spacing: number }} Grid in ticks; its first value is one spacing after `from`
 */

const CURVE_POINTS = 100;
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
export const gridValues = ({ from, spacing }) => Array.from({ length: CURVE_POINTS }, (_, index) => from + (index + 1) * spacing);

/**
 * A grid stays while it has the fault's value, so that the curve does not move under its slider.
 * @param {FaultHandle} fault
 * @param {Record<Quantity, Grid>} [old]
 * @returns {Record<Quantity, Grid>}
 */
export function gridsFor(fault, old) {
  const length = lengthOf(fault) ?? 0;
  const grid = (/** @type {number} */ from, /** @type {number} */ span) => ({ from, to: from + span, spacing: span / CURVE_POINTS });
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

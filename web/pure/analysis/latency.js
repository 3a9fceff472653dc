/** Words for the engine's breakdown of a request's latency. */

import { durationText } from "../format.js";

/** @typedef {import("../types.js").Breakdown} Breakdown */

/**
 * @param {Breakdown} breakdown
 * @returns {string} `10 ms until a primary prepared it, 80 ms to reach a quorum, …`
 */
export function phasesText({ phases }) {
  return phases.map(({ ticks, text }) => `${durationText(ticks)} ${text}`).join(", ");
}

/** @param {Breakdown} breakdown */
export function breakdownText(breakdown) {
  const { client, op, phases } = breakdown;
  return `C${client} waited ${durationText(phases.reduce((sum, { ticks }) => sum + ticks, 0))} for op ${op}: ${phasesText(breakdown)}.`;
}

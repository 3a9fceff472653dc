/** The ticks at which the recipient of a share URL can start, besides the tick on screen. */

import { tickOf } from "../link.js";

/** Long enough to see the healthy cluster, and short enough that the fault follows soon after Play. */
const LEAD_TICKS = 20;

/**
 * @param {import("../types.js").FaultSpan[]} faults all faults up to the shown tick
 * @returns {{ tick: number, label: string }[]} just before the last fault and the first. Random faults count only if there are no others.
 */
export function startsBefore(faults) {
  const chosen = faults.filter(({ by }) => by === "person" || by === "story");
  const sorted = (chosen.length > 0 ? chosen : [...faults]).sort((a, b) => a.from - b.from);
  const [first, last] = [sorted[0], sorted.at(-1)];
  if (!first || !last) return [];
  const start = (/** @type {string} */ which, { from, label } = first) => ({ tick: from - LEAD_TICKS, label: `Just before the ${which}: ${label}` });
  const starts = first.from === last.from ? [start("fault")] : [start("last fault", last), start("first fault")];
  // The beginning is always on offer.
  return starts.filter(({ tick }) => tick > 0);
}

/**
 * @param {string[]} acts the author's
 * @param {import("../types.js").FaultSpan[]} faults all faults up to the shown tick
 * @returns {number | null} just before the first action, or without any the first fault; null if there is neither
 */
export function startOfPlay(acts, faults) {
  const first = acts.length > 0 ? tickOf(acts[0]) : faults.reduce((least, { from }) => Math.min(least, from), Number.POSITIVE_INFINITY);
  return Number.isFinite(first) ? Math.max(0, first - LEAD_TICKS) : null;
}

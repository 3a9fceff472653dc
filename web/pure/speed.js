/** Reads and writes the playback speed in URLs, and derives the default duration of a clog from it. */

import { PACES } from "./format.js";

/** @typedef {{ isAutoPace: boolean, pace: number, skipsQuiet: boolean }} Speed pace: ticks per second */

/** The automatic speed. Here `pace` is the speed to which a story slows down near a card. @type {Speed} */
export const AUTO = { isAutoPace: true, pace: 2, skipsQuiet: true };

/** At a fixed speed, a clog lasts at most this long on screen. */
const CLOG_SECONDS = 15;
const CLOG_TICKS = { min: 100, max: 3000 };

/** @param {Speed} speed @returns {[string, string][]} its query parameters; none for the automatic speed */
export function speedParameters({ isAutoPace, pace, skipsQuiet }) {
  if (isAutoPace) return [];
  /** @type {[string, string]} */
  const speed = ["speed", String(Number((pace / 100).toPrecision(6)))];
  return skipsQuiet ? [speed] : [speed, ["idle", "play"]];
}

/**
 * @param {URLSearchParams} query
 * @returns {Speed} automatic unless `speed` is a positive number such as `0.5` or `2x`, which is clamped to the menu's range
 */
export function speedIn(query) {
  const factor = Number((query.get("speed") ?? "").replace(/[x×]\s*$/i, "").replace(",", "."));
  if (!(factor > 0)) return AUTO;
  const pace = Math.min(Math.max(...PACES), Math.max(Math.min(...PACES), Number((factor * 100).toPrecision(6))));
  return { isAutoPace: false, pace, skipsQuiet: query.get("idle") !== "play" };
}

/** @param {number} pace @returns {number} the index of the first speed in `PACES` that is at least as fast */
export function paceIndex(pace) {
  return PACES.findIndex((each) => each >= pace);
}

/**
 * The default duration of a clog: twice the heartbeat timeout, so that the cluster has to react. It is shorter at slow fixed speeds.
 * @param {Speed & { frame: import("./types.js").Frame | null }} state
 * @returns {number} ticks
 */
export function clogTicksFor({ frame, isAutoPace, pace }) {
  const ticks = Math.min(CLOG_TICKS.max, Math.max(CLOG_TICKS.min, 2 * (frame?.knobs.heartbeat_wait_ticks ?? 0)));
  return isAutoPace ? ticks : Math.min(ticks, Math.ceil(pace * CLOG_SECONDS));
}

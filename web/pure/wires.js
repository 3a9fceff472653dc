/**
 * The links of the simulated network, found and worded. In the page's code they are wires, since a link there is the
 * address of a run. Pure: must never know the DOM.
 */

import { durationText, secondsText } from "./format.js";
import { nodeLabel } from "./stage/sides.js";

/** @typedef {import("./types.js").Frame} Frame */
/** @typedef {import("./types.js").Wire} Wire */

/** Nine replicas and eight clients have 216 directions; each drawing asks for most of them. @type {WeakMap<Frame, Map<string, Wire>>} */
const indexes = /* @__PURE__ */ new WeakMap();

/**
 * @param {Frame} frame
 * @param {string} from
 * @param {string} to
 * @returns {Wire | undefined}
 */
export function wireOf(frame, from, to) {
  let index = indexes.get(frame);
  if (!index) {
    index = new Map(frame.links.map((wire) => [`${wire.from}to${wire.to}`, wire]));
    indexes.set(frame, index);
  }
  return index.get(`${from}to${to}`);
}

/**
 * @param {Wire | undefined} wire
 * @returns {boolean}
 */
export function isBlocked(wire) {
  return wire !== undefined && (wire.cut || wire.partitioned);
}

/** @param {Frame} frame @param {string} a @param {string} b @returns {boolean} whether either direction is cut */
export function hasCut(frame, a, b) {
  return Boolean(wireOf(frame, a, b)?.cut || wireOf(frame, b, a)?.cut);
}

/**
 * Unclogging sets a one-tick clog, which should look cleared even on a paused page.
 * @param {Wire} wire
 * @param {number} tick
 * @returns {boolean} whether the link is still clogged in the next tick
 */
export function staysClogged({ clogged, clogged_until: until }, tick) {
  return clogged && (until === null || until > tick + 1);
}

/**
 * @param {Wire | undefined} wire
 * @returns {string} what is done to one direction, in words
 */
export function wireWords(wire) {
  if (!wire) return "";
  const words = [];
  if (wire.cut) words.push("cut");
  if (wire.partitioned) words.push("partitioned by the fault profile");
  const until = wire.clogged_until === null ? "until healed" : `until ${secondsText(wire.clogged_until)}`;
  if (wire.clogged) words.push(`clogged, ${wire.waiting} queued, ${until}`);
  if (wire.filtered.length > 0) words.push(`filters ${wire.filtered.join(", ")}`);
  if (wire.held_kinds.length > 0) words.push(`holds ${wire.held_kinds.join(", ")}`);
  if (wire.extra_delay_ticks > 0) words.push(`delayed by ${durationText(wire.extra_delay_ticks)}`);
  return words.length === 0 ? "" : `${nodeLabel(wire.from)} to ${nodeLabel(wire.to)} ${words.join(", ")}`;
}

/**
 * @param {string} from
 * @param {string} to
 * @returns {[string, string]} as the stage names the link: clients first, then the lower number
 */
export function wireEnds(from, to) {
  if (from.startsWith("c")) return [from, to];
  if (to.startsWith("c")) return [to, from];
  return Number(from) < Number(to) ? [from, to] : [to, from];
}

/** Numbers as people read them: times, sizes, rates, paces. Pure: must never know the page. */

export const TICK_MS = 10;

/** Ticks a second, from slow motion to a hundred times real time. */
export const PACES = [0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 10_000];

/**
 * @param {number} ticksPerSecond
 * @returns {string} the speed relative to real time: `0.02×`
 */
export function paceText(ticksPerSecond) {
  return `${Number((ticksPerSecond / 100).toPrecision(ticksPerSecond < 10 ? 1 : 2))}×`;
}

/**
 * @param {number} ticks
 * @returns {string} a duration of virtual time
 */
export function durationText(ticks) {
  const ms = ticks * 10;
  return durationUnit(ticks) === "ms" ? `${ms} ms` : `${Number((ms / 1000).toFixed(2))} s`;
}

/** @param {number} ticks @returns {"ms" | "s"} the unit in which that duration is shown */
export const durationUnit = (ticks) => (ticks * TICK_MS < 1000 ? "ms" : "s");

/**
 * @param {number} tick
 * @returns {string} a time in the run: `7.30 s`
 */
export function secondsText(tick) {
  return `${seconds(tick)} s`;
}

/** @param {number} from @param {number} until @returns {string} such as `1.20–1.35 s` */
export const secondsRangeText = (from, until) => `${seconds(from)}–${secondsText(until)}`;

/** @param {number} tick */
const seconds = (tick) => ((tick * TICK_MS) / 1000).toFixed(2);

/**
 * @param {number} micros
 * @returns {string} a signed time difference in its largest unit: `+1 µs`, `−4.9 s`
 */
export function offsetText(micros) {
  /** @type {[string, number][]} */
  const units = [["h", 3600e6], ["min", 60e6], ["s", 1e6], ["ms", 1e3]];
  const [unit, size] = units.find(([, size]) => Math.abs(micros) >= size) ?? ["µs", 1];
  return `${micros < 0 ? "−" : "+"}${Number((Math.abs(micros) / size).toFixed(1))} ${unit}`;
}

/**
 * @param {number} perMillion
 * @returns {string} `0.5 %`
 */
export function percentText(perMillion) {
  const percent = perMillion / 10_000;
  return `${Number(percent.toPrecision(3))} %`;
}

/**
 * @param {number} value
 * @returns {string} digits in groups of three
 */
export function countText(value) {
  return String(value).replace(/\B(?=(\d{3})+$)/g, "\u2009");
}

/** @param {number} count @param {string} one */
export const counted = (count, one, many = `${one}s`) => `${countText(count)} ${count === 1 ? one : many}`;

/** @param {string} text */
export const capitalised = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/**
 * @param {(number | string)[]} ids
 * @returns {string} `0`, `0 and 1`, `0, 1 and 2`
 */
export function listText(ids) {
  if (ids.length < 2) return ids.join("");
  return `${ids.slice(0, -1).join(", ")} and ${ids[ids.length - 1]}`;
}

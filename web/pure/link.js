/**
 * Pure helpers over the text of a link's fragment: read a key, change some, split acts. The grammar itself belongs to
 * the engine, which alone says whether a link is good. Must never know the store, the DOM or the simulator.
 */

/** @typedef {{ tick: number, step: number }} Position a whole tick, or the n-th event inside one */

/**
 * @param {string} link a fragment, with or without `#`
 * @returns {[string, string][]} its pairs, in order
 */
export function pairsOf(link) {
  return link
    .replace(/^#/, "")
    .split("&")
    .filter((part) => part !== "")
    .map((part) => {
      const cut = part.indexOf("=");
      return cut < 0 ? [part, ""] : [part.slice(0, cut), part.slice(cut + 1)];
    });
}

/**
 * @param {string} text
 * @returns {boolean} whether it may have a link in it; the engine finds that, or says what is wrong with it
 */
export function hasRun(text) {
  return /(?:\b|%23|%2523)[vV](?:=|%3[Dd])\d|(?:#|%23)challenge=|\bworkload-fuzz\b|^\s*--[a-z]/.test(text);
}

/**
 * Some programs turn a URL's `#` into `%23`, which makes the run part of the path or the query.
 * `404.html` has the same pattern.
 * @param {string} url
 * @returns {string} with its `#` restored
 */
export function withRestoredHash(url) {
  return url.includes("#") ? url : url.replace(/%(?:25)?23(?=[a-z-]+=|(?:v|challenge)%3D)/i, "#");
}

/** @param {string} text base64; anything else is left for the engine to read or reject */
export function decodeCompared(text) {
  try {
    return atob(text);
  } catch {
    return text;
  }
}

/**
 * @param {string} link
 * @param {string} key
 * @returns {string | null} the value of a key
 */
export function valueIn(link, key) {
  const found = pairsOf(link).find(([name]) => name === key);
  return found ? found[1] : null;
}

/**
 * Replaces, adds or removes keys. What is not named keeps its place.
 * @param {string} link
 * @param {Record<string, string | number | null>} changes null removes a key
 * @returns {string}
 */
export function mergeLink(link, changes) {
  const left = new Map(Object.entries(changes));
  const pairs = [];
  for (const [key, value] of pairsOf(link)) {
    if (!left.has(key)) {
      pairs.push([key, value]);
      continue;
    }
    const change = left.get(key);
    left.delete(key);
    if (change !== null && change !== undefined) pairs.push([key, String(change)]);
  }
  for (const [key, change] of left) {
    if (change !== null && change !== undefined) pairs.push([key, String(change)]);
  }
  return pairs.map(([key, value]) => `${key}=${value}`).join("&");
}

/**
 * @param {string} base
 * @param {string} link
 * @returns {Record<string, string>} the keys that `link` adds to `base`, or gives another value
 */
export function changedKeys(base, link) {
  return Object.fromEntries(pairsOf(link).filter(([key, value]) => valueIn(base, key) !== value));
}

/** Keys that say where in a run one stands, not which run it is. */
const PLACE = { at: null, epoch: null, hash: null };

/**
 * @param {string} link
 * @returns {string} the run alone, without where one stands in it
 */
export function runOf(link) {
  return mergeLink(link, PLACE);
}

/**
 * @param {string} link
 * @returns {string} the cluster and its dice, without anything a person did
 */
export function clusterOf(link) {
  return mergeLink(link, { ...PLACE, act: null, story: null, do: null });
}

/**
 * @param {string} link
 * @returns {string[]} the person's acts, `731.crash.2`
 */
export function actsOf(link) {
  return actsIn(valueIn(link, "act") ?? "");
}

/** @param {string} script actions joined by `_` */
export const actsIn = (script) => (script === "" ? [] : script.split("_"));

/**
 * @param {string} act
 * @returns {number} the tick it is done at
 */
export function tickOf(act) {
  return Number.parseInt(act, 10);
}

/**
 * @param {string[]} acts
 * @param {number} tick
 * @returns {string[]} those done at or before `tick`
 */
export function actsUpTo(acts, tick) {
  return acts.filter((act) => tickOf(act) <= tick);
}

/**
 * @param {string[]} acts
 * @param {number} tick
 * @returns {string[]} those still to come
 */
export function actsAfter(acts, tick) {
  return acts.filter((act) => tickOf(act) > tick);
}

/**
 * @param {string} text the value of `at` as the engine returns it: `1234` or `1234.7`
 * @returns {Position | null}
 */
export function parsePosition(text) {
  const match = /^(\d{1,15})(?:\.(\d{1,9}))?$/.exec(text);
  return match ? { tick: Number(match[1]), step: Number(match[2] ?? 0) } : null;
}

/**
 * @param {Position} position
 * @returns {string} as people and links write it
 */
export function positionText(position) {
  return position.step > 0 ? `${position.tick}.${position.step}` : String(position.tick);
}

/**
 * @param {Position} a
 * @param {Position} b
 * @returns {number} negative if `a` comes first
 */
export function comparePositions(a, b) {
  return a.tick - b.tick || orderInTick(a.step) - orderInTick(b.step);
}

/**
 * A tick without a step is the whole tick, so it stands behind every step in it.
 * @param {number} step
 * @returns {number} finite, so that two whole ticks are equal
 */
function orderInTick(step) {
  return step === 0 ? Number.MAX_SAFE_INTEGER : step;
}

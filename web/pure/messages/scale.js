/** The time axis of Messages. It is linear while something happens, and folds the stretches in between. */

/** @import { LaneWait, Sequence } from "../engine-types.js" */
/** @import { Range } from "../timeline/types.js" */

/**
 * The time between two ticks in which something happens.
 * @typedef {object} Stretch
 * @property {number} from
 * @property {number} to
 * @property {number} size its width, in unfolded ticks
 * @property {number} load how much of a drawing's capacity it takes
 * @property {boolean} isFolded
 * @property {LaneWait | undefined} wait what fills it
 * @property {boolean} [isInFlight] whether a message is on its way throughout
 */

/** By what fills a stretch: the most ticks that stay unfolded, and the width of a fold. */
const FOLDS = {
  disk: { after: 12, size: 11 },
  timeout: { after: 8, size: 6 },
  peers: { after: 8, size: 6 },
  reply: { after: 8, size: 3 },
  idle: { after: 4, size: 1.5 },
};
/** The most specific explanation first. */
const WAIT_KINDS = ["disk", "timeout", "peers", "reply"];
/** Extra pixels for each fold, so that its length fits under it. */
const FOLD_PADDING = 34;
/** A range that leaves this many pixels for each tick is not folded at all. */
const UNFOLDED_TICK_WIDTH = 22;
const LOADS = { counted: 0.3, other: 0.12, fold: 2 };

/** @param {number} length of the axis, in pixels @returns {number} the load that leaves room for most labels */
export const pageCapacity = (length) => Math.max(18, length / 32);

/** @param {number} length of the axis, in pixels @returns {number} the load at which arrows can still be told apart */
export const fullCapacity = (length) => Math.max(64, length / 10);

/** @param {Sequence[]} runs @returns {Map<number, number>} the ticks in which something happens, with their load */
function activeTicks(runs) {
  const loads = new Map();
  const add = (/** @type {number | null} */ tick, load = 0) => {
    if (tick !== null) loads.set(tick, (loads.get(tick) ?? 0) + load / runs.length);
  };
  for (const { arrows, waits, decisions } of runs) {
    for (const { sent, ended, effect } of arrows) {
      add(sent, effect === "counted" ? LOADS.counted : LOADS.other);
      add(ended);
    }
    for (const { from, until } of waits) {
      add(from);
      add(until);
    }
    for (const { tick } of decisions) add(tick);
  }
  return loads;
}

/** @param {LaneWait | undefined} wait @param {boolean} isInFlight */
function foldFor(wait, isInFlight) {
  if (wait) return wait.lane.startsWith("c") ? FOLDS.reply : FOLDS[wait.kind];
  return isInFlight ? FOLDS.peers : FOLDS.idle;
}

/** @param {Sequence[]} runs @param {Range} range @returns {Stretch[]} */
function stretchesOf(runs, range) {
  const loads = activeTicks(runs);
  const inside = [...loads.keys()].filter((tick) => tick > range.from && tick < range.to);
  const ticks = [range.from, ...inside.sort((a, b) => a - b), range.to];
  const waits = WAIT_KINDS.flatMap((kind) => runs.flatMap((run) => run.waits.filter((wait) => wait.kind === kind)));
  const arrows = runs.flatMap((run) => run.arrows);
  return ticks.slice(1).map((to, index) => {
    const from = ticks[index];
    const isLong = to - from > FOLDS.idle.after;
    const wait = isLong ? waits.find((each) => each.from <= from && (each.until ?? to) >= to) : undefined;
    const isInFlight = isLong && arrows.some(({ sent, ended }) => sent <= from && (ended ?? to) >= to);
    const fold = foldFor(wait, isInFlight);
    const isFolded = to - from > fold.after;
    const size = isFolded ? fold.size : to - from;
    const load = Math.max(isFolded ? size + LOADS.fold : size, loads.get(from) ?? 0);
    return { from, to, size, load, isFolded, wait, isInFlight };
  });
}

/**
 * The part of a range around a tick that is not too busy to draw.
 * @param {Sequence[]} runs
 * @param {Range} range
 * @param {{ tick: number, capacity: number, past: number }} page past: the share of it that lies before the tick
 * @returns {Range}
 */
export function narrow(runs, range, { tick, capacity, past }) {
  const stretches = stretchesOf(runs, range);
  let first = stretches.findLastIndex(({ from }) => from <= Math.max(tick, range.from));
  let last = first;
  let load = stretches[first].load;
  const extendBack = (/** @type {number} */ limit) => {
    for (; first > 0 && load + stretches[first - 1].load <= limit; first -= 1) load += stretches[first - 1].load;
  };
  extendBack(past * capacity);
  for (; last + 1 < stretches.length && load + stretches[last + 1].load <= capacity; last += 1) {
    load += stretches[last + 1].load;
  }
  if (past > 0) extendBack(capacity);
  return { from: stretches[first].from, to: stretches[last].to };
}

export class Scale {
  #ticks;
  #places;

  /** @param {Sequence[]} runs @param {Range} range @param {number} left @param {number} right */
  constructor(runs, range, left, right) {
    const length = right - left;
    const isRoomy = length >= UNFOLDED_TICK_WIDTH * (range.to - range.from);
    const whole = { ...range, size: 1, load: 0, isFolded: false, wait: undefined };
    const stretches = isRoomy ? [whole] : stretchesOf(runs, range);
    this.range = range;
    this.left = left;
    this.right = right;
    /** @type {Stretch[]} */
    this.folds = stretches.filter(({ isFolded }) => isFolded);
    const padding = Math.min(FOLD_PADDING, length / 2 / this.folds.length);
    const unit = (length - padding * this.folds.length) / stretches.reduce((sum, { size }) => sum + size, 0);
    this.#ticks = [range.from, ...stretches.map(({ to }) => to)];
    this.#places = [left];
    for (const [index, { size, isFolded }] of stretches.entries()) {
      this.#places.push(this.#places[index] + size * unit + (isFolded ? padding : 0));
    }
  }

  /** A tick outside the range is at its nearer end. */
  x = (/** @type {number} */ tick) => interpolate(this.#ticks, this.#places, tick);

  /** @param {number} x */
  tickAt(x) {
    return Math.round(interpolate(this.#places, this.#ticks, x));
  }

  /** @param {number | null} tick */
  has(tick) {
    return tick !== null && tick >= this.range.from && tick <= this.range.to;
  }
}

/** @param {number[]} inputs ascending, at least two @param {number[]} outputs @param {number} value */
function interpolate(inputs, outputs, value) {
  let [low, high] = [0, inputs.length - 1];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (inputs[middle] <= value) low = middle;
    else high = middle;
  }
  const share = (value - inputs[low]) / (inputs[high] - inputs[low]) || 0;
  return outputs[low] + (outputs[high] - outputs[low]) * Math.min(1, Math.max(0, share));
}

/**
 * Places the Tasks level's marks from left to right. Polls take no virtual time, so the axis shows order, not duration:
 * each mark follows the previous one, and leaves room for the words before it on its own lane.
 */

import { textWidth } from "../draw/svg.js";
import { foldIdle, isAsleep, lanesOf } from "./lanes.js";
import { awaitLabels, PHASES, TICK_PHASES } from "./text.js";
import { isActive } from "./trace.js";

/**
 * @import { TickPhase } from "../engine-types.js"
 * @import { Lane, Lanes, Mark } from "./lanes.js"
 * @import { Traced } from "./trace.js"
 */

/**
 * @typedef {{ name?: string, ticks: Traced[] }} Run
 * @typedef {{ tick: number, phase: TickPhase | null, left: number, right: number }} Column without a phase, it stands
 *   for idle ticks, of which `tick` is the last
 * @typedef {{ columns: Column[], xs: number[][], right: number }} Axis xs: by run and place
 * @typedef {{ words: 0 | -1 | null, hasNames: boolean, gap: number }} Density words: which of a poll's labels gets room
 */

export const POLL_RADIUS = 10;
export const ENVELOPE_WIDTH = 16;
export const ROW = { min: 22, wanted: 28, max: 40 };
export const HEAD_HEIGHT = 40;
export const KEY_HEIGHT = 22;
export const NAME_HEIGHT = 20;
const FOLD_WIDTH = 26;
const DOWN_WIDTH = 100;
const PADDING = 4;
/** From roomy to tight. @type {Density[]} */
const DENSITIES = [
  { words: 0, hasNames: true, gap: 24 },
  { words: -1, hasNames: true, gap: 14 },
  { words: null, hasNames: true, gap: 10 },
  { words: null, hasNames: false, gap: 8 },
];

/** @param {number} width */
export const fontSize = (width) => (width < 600 ? 11.5 : 13);

/** @param {string} words @param {number} size */
export const chipWidth = (words, size) => textWidth(words, size) + 10;

/** The width of the lanes' names. @param {number} width */
export const namesWidth = (width) => (width < 600 ? 64 : 84);

/** @param {Lanes[]} models @param {number} row */
export function heightOf(models, row) {
  const names = models.length > 1 ? models.length * NAME_HEIGHT : 0;
  return HEAD_HEIGHT + names + models.flatMap(({ lanes }) => lanes).length * row + KEY_HEIGHT;
}

/** Leaves out the ticks in which no run does anything. @param {Run[]} runs @param {number[]} kept @returns {Run[]} */
export function withoutIdleTicks(runs, kept) {
  const active = runs.flatMap(({ ticks }) => ticks.filter(isActive).map(({ tick }) => tick));
  return withTicks(runs, (tick) => kept.includes(tick) || active.includes(tick));
}

/** @param {Run[]} runs @param {(tick: number) => boolean} isKept @returns {Run[]} */
export function withTicks(runs, isKept) {
  return runs.map((run) => ({ ...run, ticks: run.ticks.filter(({ tick }) => isKept(tick)) }));
}

/**
 * Chooses the ticks to show: the anchor, and then later and earlier ones while all their words fit.
 * @param {Run[]} runs
 * @param {number} anchor
 * @param {{ width: number, height: number }} size
 */
export function pageAround(runs, anchor, { width, height }) {
  const active = withoutIdleTicks(runs, [anchor]);
  const ticks = active[0].ticks.map(({ tick }) => tick);
  const shown = new Set([anchor]);
  const page = () => withTicks(active, (tick) => shown.has(tick));
  const models = () => page().map((run) => foldIdle(lanesOf(run.ticks)));
  const heightMax = Math.max(height, heightOf(models(), ROW.min));
  const fits = (/** @type {Lanes[]} */ wider) => {
    return heightOf(wider, ROW.min) <= heightMax && place(wider, DENSITIES[0], anchor, width).right <= width;
  };
  for (const side of [ticks.filter((tick) => tick > anchor), ticks.filter((tick) => tick < anchor).reverse()]) {
    for (const tick of side) {
      const isEmpty = !page().some((run) => run.ticks.some(isActive));
      shown.add(tick);
      if (isEmpty || fits(models())) continue;
      shown.delete(tick);
      break;
    }
  }
  return page();
}

/**
 * @param {Lanes[]} models of the same ticks
 * @param {number | null} detailed the tick that also shows its empty phases, if there is room
 * @param {number} width
 * @returns {Axis}
 */
export function layOut(models, detailed, width) {
  let axis = place(models, DENSITIES[0], detailed, width);
  if (axis.right > width) axis = place(models, DENSITIES[1], detailed, width);
  for (const density of DENSITIES.slice(1)) if (axis.right > width) axis = place(models, density, null, width);
  const left = namesWidth(width);
  const stretch = (/** @type {number} */ x) => left + ((x - left) * (width - 1 - left)) / (axis.right - left);
  const columns = axis.columns.map((column) => ({
    ...column,
    left: stretch(column.left),
    right: stretch(column.right),
  }));
  return { columns, xs: axis.xs.map((xs) => xs.map(stretch)), right: width - 1 };
}

/** @param {Lanes[]} models @param {Density} density @param {number | null} detailed @param {number} width */
function place(models, density, detailed, width) {
  const size = fontSize(width);
  const placers = models.map((model) => new Placer(model, density, size));
  const ticks = [...new Set(models[0].places.map(({ traced }) => traced.tick))];
  /** @type {Column[]} */
  const columns = [];
  let right = namesWidth(width);
  /** @type {(tick: number, phase: TickPhase | null, end: number) => void} */
  const add = (tick, phase, end) => {
    columns.push({ tick, phase, left: right, right: end });
    right = end;
  };
  for (const [index, tick] of ticks.entries()) {
    if (index > 0 && ticks[index - 1] < tick - 1) add(tick - 1, null, right + FOLD_WIDTH);
    const titleEnd = right + textWidth(`tick ${tick}`, size) + 2 * PADDING;
    for (const phase of TICK_PHASES) {
      const end = Math.max(...placers.map((placer) => placer.placePhase(tick, phase, right)));
      const isNamed = density.words !== null && tick === detailed;
      const name = isNamed ? textWidth(PHASES[phase].labels.at(density.words ?? 0) ?? "", size - 1) + 2 * PADDING : 0;
      const wordEnds = placers.map((placer) => (tick === ticks.at(-1) ? placer.barsEnd : placer.wordsEnd));
      add(tick, phase, Math.max(end, right + name, ...(phase === "drain" ? [titleEnd, ...wordEnds] : [])));
    }
    for (const placer of placers) placer.endTick(right);
  }
  return { columns, xs: placers.map(({ xs }) => xs), right };
}

/** Places the marks of one run, phase by phase. A place's x is the centre of a poll, or the left edge of an arrival. */
class Placer {
  /** @type {number[]} */
  xs = [];
  /** Where the polls' words end. Those of bars may reach on into the next tick. */
  wordsEnd = 0;
  barsEnd = 0;
  #model;
  #density;
  #size;
  /** The first free x of each lane. @type {Map<Lane, number>} */
  #free = new Map();
  /** By place. @type {{ lane: Lane, mark: Mark }[][]} */
  #marks;

  /** @param {Lanes} model @param {Density} density @param {number} size */
  constructor(model, density, size) {
    this.#model = model;
    this.#density = density;
    this.#size = size;
    this.#marks = model.places.map(() => []);
    for (const lane of model.lanes) for (const mark of lane.marks) this.#marks[mark.at].push({ lane, mark });
  }

  /** @param {number} tick @param {TickPhase} phase @param {number} left @returns {number} the phase's right edge */
  placePhase(tick, phase, left) {
    const { places, downs } = this.#model;
    let [x, right] = [left, left];
    for (let at = this.xs.length; places[at]?.traced.tick === tick; at += 1) {
      const { entry } = places[at];
      if (entry.phase !== phase && entry.phase !== "start") break;
      const marks = this.#marks[at];
      if (marks.length > 0) {
        const reach = entry.poll ? POLL_RADIUS : 0;
        const start = Math.max(left + PADDING, ...marks.map(({ lane }) => this.#free.get(lane) ?? 0)) + reach;
        x = x > left ? Math.max(start, x + this.#density.gap) : start;
        right = Math.max(right, ...marks.map(({ lane, mark }) => this.#reserve(lane, mark, x) + PADDING));
      } else if (phase === "time" && entry.changed.length > 0) {
        x = Math.max(left, ...this.#lanesChangedAt(at).map((lane) => this.#free.get(lane) ?? 0));
        right = x + POLL_RADIUS;
      }
      if (downs.some(({ from }) => from === at)) this.barsEnd = Math.max(this.barsEnd, x + DOWN_WIDTH);
      this.xs.push(x);
    }
    const enclosesWords = this.#density.words === 0 && phase.endsWith("round") && right > left;
    return enclosesWords ? Math.max(right, this.wordsEnd) : right;
  }

  /** A tick's last place is at its right edge. @param {number} right */
  endTick(right) {
    this.xs[this.xs.length - 1] = right;
  }

  /** @param {number} at */
  #lanesChangedAt(at) {
    return this.#model.lanes.filter(({ states }) => states.some(({ from }) => from === at));
  }

  /** @param {Lane} lane @param {Mark} mark @param {number} x @returns {number} its right edge, without its words */
  #reserve(lane, { at, labels, items }, x) {
    const { words, hasNames, gap } = this.#density;
    if (items) {
      const right = x + (hasNames ? chipWidth(labels.at(words ?? -1) ?? "", this.#size) : ENVELOPE_WIDTH);
      const isStuck = lane.queued.some(({ from }) => from === at);
      if (isStuck) this.barsEnd = Math.max(this.barsEnd, right + chipWidth("lost wakeup", this.#size) + PADDING);
      this.#free.set(lane, right + gap / 2);
      return right;
    }
    const task = lane.states.find(({ from }) => from === at)?.task;
    const awaited = task?.waits_for && !isAsleep(task) ? awaitLabels(task).at(words === 0 ? -3 : -1) : undefined;
    const caption = awaited ?? (words === null ? "" : labels.at(words));
    const end = x + POLL_RADIUS + (caption ? chipWidth(caption, this.#size) + 1 : 2);
    this.#free.set(lane, end);
    this.barsEnd = Math.max(this.barsEnd, end);
    if (!awaited) this.wordsEnd = Math.max(this.wordsEnd, end);
    return x + POLL_RADIUS;
  }
}

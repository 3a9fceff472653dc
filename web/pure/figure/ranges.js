/** The range that Share proposes for each view of a figure, and the step that its poster shows. */

import { changesBetween } from "../editor/captions.js";

/**
 * @import { Frame, Moment, MomentKind } from "../types.js"
 * @import { Range } from "./forms.js"
 * @import { Recording, Step } from "./steps.js"
 * @typedef {keyof typeof RANGES} Scale views of one scale share their steps
 * @typedef {{ frame: () => Frame, moments: (from: number, kinds: readonly MomentKind[]) => Moment[] }} Source
 * @typedef {(tick: number) => Promise<Source | null>} OpenAt
 * @typedef {object} Focus what the author is probably looking at
 * @property {Range} range around a fault, or else the latest activity
 * @property {number | null} fault its tick
 * @property {number | null} outcome the tick of the most important change in the range
 * @property {Moment[]} write the Prepare of a nearby write, and the fsyncs after it; empty if there is none
 */

const WRITE_KINDS = /** @type {const} */ (["prepared", "synced"]);
const TICKS = { before: 5, after: 30, open: 1000, withoutFault: 100, baseline: 200, exchange: 20 };
/** Each gives the crash grid about five rows. */
const FSYNCS_MAX = 3;

/** @satisfies {Record<string, (focus: Focus) => Range>} */
const RANGES = {
  cluster: ({ range }) => range,
  // An outage stands out only beside normal operation.
  clients: ({ range }) => ({ from: range.from - TICKS.baseline, to: range.to }),
  messages({ range, fault, outcome, write }) {
    if (outcome !== null) return { from: outcome - TICKS.exchange, to: outcome + TICKS.exchange };
    const start = write.find(({ tick }) => tick >= range.from && tick <= range.to)?.tick ?? fault ?? range.from;
    return { from: start - TICKS.before, to: start + TICKS.exchange };
  },
  executor({ range, fault, outcome, write }) {
    const tick = outcome ?? write[0]?.tick ?? fault ?? range.from;
    return { from: tick - 1, to: tick + 2 };
  },
  crashes({ range, write }) {
    const from = write[0]?.tick ?? range.from;
    return { from, to: (write.slice(0, 1 + FSYNCS_MAX).at(-1)?.tick ?? from) + 1 };
  },
};

/** @param {string} view @returns {Scale} */
export function scaleOf(view) {
  if (view === "charts") return "clients";
  return view in RANGES ? /** @type {Scale} */ (view) : "cluster";
}

/** @param {Focus} focus @param {string} view @param {Range} axis @returns {Range} */
export function defaultRange(focus, view, axis) {
  const { from, to } = RANGES[scaleOf(view)](focus);
  return { from: Math.max(axis.from, from), to: Math.min(axis.to, to) };
}

/**
 * @param {Recording} recording
 * @param {number} shown a tick
 * @param {OpenAt} openAt
 * @returns {Promise<Focus>} on the latest fault, by preference the author's own
 */
export async function findFocus(recording, shown, openAt) {
  const { strip, axis } = recording;
  const faults = strip.faults.filter(({ from }) => from >= axis.from && from <= shown + 1);
  const fault = faults.findLast(({ by }) => by === "person") ?? faults.at(-1);
  const replies = strip.replies.map(([tick]) => tick);
  const replyBy = (/** @type {number} */ end) => replies.findLast((tick) => tick <= end) ?? replies.at(0);
  const end = Math.max(TICKS.withoutFault, Math.min(shown, (replyBy(shown) ?? shown) + TICKS.after));
  const range = fault ? faultRange(fault) : { from: end - TICKS.withoutFault, to: end };
  const outcome = outcomeIn(recording, range);
  // If the fault changes nothing else, the point is a write that meets it.
  const replied = replyBy((outcome === null ? fault?.until : fault?.from) ?? range.to);
  const write = replied === undefined ? [] : await findWrite(openAt, { from: axis.from, to: replied });
  return { range, fault: fault?.from ?? null, outcome, write };
}

/** @param {OpenAt} openAt @param {Range} range @returns {Promise<Focus["write"]>} one of its last */
async function findWrite(openAt, { from, to }) {
  const source = await openAt(to + TICKS.after);
  if (!source) return [];
  const moments = source.moments(0, WRITE_KINDS);
  const prepares = moments.filter(({ kind, tick }) => kind === "prepared" && tick >= from && tick < to);
  // The disk writes of a checkpoint would crowd the picture.
  const checkpoints = source.frame().replicas.map(({ checkpoint }) => checkpoint);
  const alone = prepares.findLast(({ op }) => checkpoints.every((other) => Math.abs((op ?? 0) - other) > 1));
  const prepare = alone ?? prepares.at(-1);
  return prepare ? [prepare, ...moments.filter(({ kind, tick }) => kind === "synced" && tick > prepare.tick)] : [];
}

/** @param {{ from: number, until: number | null }} fault @returns {Range} */
function faultRange({ from, until }) {
  const isOpen = until === null || until === from;
  return { from: from - TICKS.before, to: isOpen ? from + TICKS.open : until + TICKS.after };
}

/** @param {Recording} recording @param {Range} range @returns {number | null} the tick of its most important change */
function outcomeIn({ samples }, { from, to }) {
  const changes = samples.slice(1).flatMap(({ summary }, index) => changesBetween(samples[index].summary, summary));
  const inside = changes.filter(({ tick }) => tick >= from && tick <= to);
  return inside.sort((a, b) => b.weight - a.weight)[0]?.tick ?? null;
}

/**
 * A time axis is full only at the last step. The cluster may be calm again by then, so it shows the outcome or a fault.
 * @param {Recording} recording
 * @param {Step[]} steps
 * @param {string} view
 * @returns {number} an index of `steps`
 */
export function posterStep(recording, steps, view) {
  const last = steps.length - 1;
  if (scaleOf(view) !== "cluster") return last;
  const outcome = outcomeIn(recording, { from: steps[0].tick, to: steps[last].tick });
  if (outcome !== null) return steps.findIndex(({ tick }) => tick >= outcome);
  const { faults } = recording.strip;
  const faulty = steps.findLastIndex(({ tick }) => faults.some(({ from, until }) => from <= tick && tick < (until ?? 0)));
  return faulty < 0 ? last : faulty;
}

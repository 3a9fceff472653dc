/**
 * The pictures of a run besides the cluster, for figures, posters, images and clips. Each use plans a picture,
 * reads it from a simulator at the plan's tick, and draws it in a box.
 */

import { tasksPicture } from "../executor/draw.js";
import { WRITE_TICKS_MAX, writeTasksPicture } from "../executor/essentials.js";
import { withoutIdleTicks, withTicks } from "../executor/layout.js";
import { readTasks, windowAround } from "../executor/trace.js";
import { stripRange } from "../figure/forms.js";
import { entriesOnly } from "../logs/essentials.js";
import { logsPicture } from "../logs/picture.js";
import { readLogs } from "../logs/read.js";
import { messagesPicture } from "../messages/draw.js";
import { essentialsOf } from "../messages/essentials.js";
import { isSetup } from "../messages/lanes.js";
import { readMessages } from "../messages/read.js";
import { at, BOLD, fitted } from "../draw/svg.js";
import { overviewPicture, readOverview } from "../strip/picture.js";
import { AUTOMATIC } from "../table/choice.js";
import { LIMITS } from "../timeline/zoom.js";

/**
 * @import { Source as TaskSource } from "../executor/trace.js"
 * @import { Focus, LogsData, Source as LogSource } from "../logs/types.js"
 * @import { Source as MessageSource } from "../messages/read.js"
 * @import { Palette } from "../stage/palette.js"
 * @import { TableChoice } from "../table/choice.js"
 * @import { Range } from "../figure/forms.js"
 * @import { Marks } from "../story/marks.js"
 * @import { Frame } from "../types.js"
 */

/**
 * @typedef {"clients" | "charts" | "messages" | "executor" | "logs"} PictureName as in an embed's `show`
 * @typedef {TaskSource & LogSource & MessageSource & Parameters<typeof readOverview>[0]} Source a `Sim` fits
 * @typedef {{ hidesNames?: boolean, hidesExtras?: boolean, hidesSessions?: boolean, countsTicks?: boolean }} Layers
 * @typedef {Layers & { width: number, height: number, colours: Palette, followed?: Marks | null }} Form
 *   followed: the marks of the step, if the picture leaves out other writes
 *
 * @typedef {object} Scene
 * @property {number} tick nothing later is drawn
 * @property {Range} range it may be endless
 * @property {boolean} [isFitted] whether the range is known to fit, as the timeline's does
 * @property {TableChoice | null} [choice] of Logs, a view change or Disks
 * @property {Focus} [focus]
 * @property {number | null} [divergence] the tick at which two runs diverge
 *
 * @typedef {{ tick: number, range: Range }} Plan where the simulator must stand, and the ticks to read
 * @typedef {Plan & Pick<Scene, "choice" | "focus"> & { frame: Frame }} Request
 * @typedef {Form & { range: Range, now: number, names: string[], divergence: number | null }} Context
 *
 * @typedef {object} Picture
 * @property {(scene: Scene) => Plan} plan
 * @property {(source: Source, request: Request) => unknown} read
 * @property {(runs: any[], context: Context) => string} draw takes what `read` returned for one run or two
 * @property {boolean} [advances] whether reading moves the simulator
 * @property {number} [pageTicks] the length of one page of a long range
 */

/** The engine retains the events of this many ticks, even of a busy cluster. */
const MESSAGE_PAGE_TICKS = 200;
/** A range up to this length is read whole, as on the timeline, so that no page cuts a failover in two. */
const MESSAGE_TICKS_MAX = LIMITS.messages.max;
/** In a long range, a followed write is read in windows that move by this much, and so overlap. */
const FOLLOWING = { ticks: 2000, stride: 500, ahead: 100 };
const TASK_PAGE_TICKS = 4;
/** A range up to this length is one picture, if each of its ticks that is not idle can have this width. */
const TASK_RANGE = { ticks: 500, tickWidth: 80 };
/** Keeps the descenders of an axis or a key inside the box. */
const BOTTOM_MARGIN = 4;
const NAME_HEIGHT = 20;

/** @type {Record<PictureName, Picture>} */
export const PICTURES = {
  clients: overview(false),
  charts: overview(true),
  messages: {
    pageTicks: MESSAGE_PAGE_TICKS,
    plan({ tick, range, isFitted }) {
      if (isFollowing(tick, range)) {
        const window = followingWindow(tick, range);
        return { tick: window.to, range: window };
      }
      const isWhole = isFitted || (tick <= range.to && range.to - range.from <= MESSAGE_TICKS_MAX);
      const read = isWhole ? range : pageOf(range.from, tick, MESSAGE_PAGE_TICKS);
      return { tick: read.to, range: read };
    },
    read(source, { range }) {
      const recording = readMessages(source, range);
      if (range.isFollowing) recording.arrows.push(...lostRequests(source, range));
      // Heartbeats are all that an idle cluster has to show.
      return recording.arrows.length > 0 ? recording : readMessages(source, range, true);
    },
    draw(runs, { range, names, divergence, hidesExtras = false, followed = null, ...form }) {
      // Two runs share one axis, so they cannot turn their own pages.
      const shown = hidesExtras && runs.length === 1 ? essentialsOf(runs[0], range, form.now, followed) : { runs, range };
      return messagesPicture({ ...shown, names, divergence }, { ...form, hasTagRows: hidesExtras });
    },
  },
  executor: {
    pageTicks: TASK_PAGE_TICKS,
    advances: true,
    plan({ tick, range, isFitted }) {
      if (isFollowing(tick, range)) {
        const window = followingWindow(tick, range);
        return { tick: Math.max(0, window.from - 1), range: window };
      }
      const isOnePage = Boolean(range.isOnePage) && tick <= range.to && range.to - range.from <= WRITE_TICKS_MAX;
      const isShort = !isFitted && !isOnePage && tick >= range.from && tick <= range.to && range.to > 0 && range.to - range.from <= TASK_RANGE.ticks;
      if (isShort) return { tick: Math.max(0, range.from - 1), range: { from: range.from, to: range.to, isShort } };
      const [from, to] = isFitted || isOnePage ? [range.from, range.to] : windowAround(Math.max(1, tick), range);
      return { tick: Math.max(0, from - 1), range: { from, to, isOnePage } };
    },
    read(source, { range: { from, to, isOnePage } }) {
      const ticks = readTasks(source, to);
      const { faults } = isOnePage ? source.strip(from, to, 1) : { faults: [] };
      const carriers = isOnePage ? source.sequence(from, to, false).arrows.filter(({ word }) => word !== null) : [];
      return { ticks, carriers, faults: faults.filter((it) => !isSetup(it) && it.from <= to && (it.until ?? Infinity) > from) };
    },
    draw(/** @type {Parameters<typeof writeTasksPicture>[0][]} */ runs, context) {
      const { range, now, names } = context;
      const write = range.isOnePage && runs.length === 1 && writeTasksPicture(runs[0], context);
      if (write) return write;
      const named = runs.map(({ ticks }, index) => ({ ticks, name: names[index] }));
      if (range.isShort && range.to - range.from >= TASK_PAGE_TICKS) {
        const active = withoutIdleTicks(named, [range.from, range.to]);
        if (active[0].ticks.length * TASK_RANGE.tickWidth <= context.width) return tasksPicture(active, context);
      }
      const [from, to] = range.isOnePage || range.isShort ? windowAround(Math.max(1, now), range) : [0, Infinity];
      const shown = withTicks(named, (tick) => tick >= from && tick <= to);
      return tasksPicture(shown, context);
    },
  },
  logs: {
    plan: ({ tick, range }) => ({ tick, range }),
    read(source, { frame, choice, focus }) {
      const data = readLogs(source, frame, choice ?? AUTOMATIC, focus);
      const { faults } = data ? source.strip(frame.tick, frame.tick, 1) : { faults: [] };
      // A row has room for one fault, and a partition explains more than a slow disk.
      const lasting = [...faults.filter((it) => it.is_network), ...faults.filter(({ kind }) => kind === "slow-disk" || kind === "hung-disk")];
      const cuts = lasting.filter((it) => !isSetup(it) && (it.until ?? Infinity) > frame.tick);
      return data && { ...data, cuts };
    },
    draw(whole, context) {
      const runs = context.hidesExtras ? whole.map(entriesOnly) : whole;
      return runs.length > 1 ? stackedLogs(runs, context) : logsPicture(runs[0], context);
    },
  },
};

/** A reader's action can take the run past the last step. @param {number} tick @param {Range} range */
const isFollowing = (tick, range) => Boolean(range.isFollowing) && tick <= range.to && Number.isFinite(range.to);

/** @param {number} tick @param {Range} range @returns {Range} the whole, or else a part of it with the tick */
function followingWindow(tick, range) {
  const { ticks, stride, ahead } = FOLLOWING;
  const to = Math.min(range.to, Math.max(range.from + ticks, Math.ceil(tick / stride) * stride + ahead));
  return { ...range, from: Math.max(range.from, to - ticks), to };
}

/** @param {Source} source @param {Range} range @returns the typed writes that were sent to a crashed replica */
function lostRequests(source, { from, to }) {
  const { arrows } = source.sequence(from, to, false);
  return arrows.filter(({ kind, word, fate }) => kind === "Request" && word !== null && fate === "target-down");
}

/** @param {boolean} hasCharts @returns {Picture} */
function overview(hasCharts) {
  return {
    plan: ({ tick, range }) => ({ tick, range: stripRange(range, tick) }),
    read: (source, { range }) => readOverview(source, range, hasCharts).runs[0],
    draw(runs, { range, names, width, height, colours, hidesSessions }) {
      const named = runs.map((run, index) => ({ ...run, name: names[index] }));
      return overviewPicture({ runs: named, range }, { width, height, colours }, hidesSessions);
    },
  };
}

/** @param {LogsData[]} runs @param {Context} context */
function stackedLogs(runs, { names, width, height, colours }) {
  const share = height / runs.length;
  const parts = runs.map((data, index) => {
    const name = fitted(-NAME_HEIGHT / 2, names[index], 13, width, colours.ink, { ...BOLD, "text-anchor": "start" });
    const picture = logsPicture(data, { width, height: share - NAME_HEIGHT, colours });
    return at({ x: 0, y: index * share + NAME_HEIGHT }, name + picture);
  });
  return parts.join("");
}

/** @param {string} view @returns {view is PictureName} */
export const isPicture = (view) => Object.hasOwn(PICTURES, view);

/** @param {PictureName} name @param {number} tick @returns {Scene} what led up to the tick */
export function recentScene(name, tick) {
  const { pageTicks = Number.POSITIVE_INFINITY } = PICTURES[name];
  return { tick, range: { from: Math.max(0, tick - pageTicks + 1), to: tick } };
}

/** @param {number} start of the first page @param {number} tick @param {number} length @returns {Range} with the tick */
export function pageOf(start, tick, length) {
  const from = Math.max(0, start + Math.floor((tick - start) / length) * length);
  return { from, to: from + length - 1 };
}

/** @param {PictureName} name @param {Scene} scene @param {Source} source at the plan's tick @param {Frame} frame */
export function readPicture(name, scene, source, frame = source.frame()) {
  return PICTURES[name].read(source, { ...scene, ...PICTURES[name].plan(scene), frame });
}

/**
 * @param {PictureName} name
 * @param {Scene} scene
 * @param {unknown[]} runs from `readPicture`
 * @param {string[]} names of two runs
 * @returns {(form: Form) => string} writes SVG markup that fits the box
 */
export function painterOf(name, scene, runs, names = []) {
  const { plan, draw } = PICTURES[name];
  const context = { range: plan(scene).range, now: scene.tick, names, divergence: scene.divergence ?? null };
  return (form) => draw(runs, { ...form, ...context, height: form.height - BOTTOM_MARGIN });
}

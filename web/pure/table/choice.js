/** Which of Logs, View change and Disks is shown: the visitor's choice, else the story card's, else the view change that is in progress. */

import { isPictureCue, showCueAt } from "../story/picture-cue.js";
import { findView, packView, shortViewText, withoutMembers } from "../views.js";

/**
 * @typedef {object} TableChoice
 * @property {typeof TABLE_MODES[number] | null} mode null lets the table follow view changes
 * @property {number | null} view the view change to show; with `logs`, the last one that was dismissed
 * @property {[number, number] | null} ops the range that stays in view
 */

export const TABLE_MODES = /** @type {const} */ (["logs", "view-change", "disk"]);

/** @type {TableChoice} */
export const AUTOMATIC = { mode: null, view: null, ops: null };
/** The logs, which give way to each view change. Unlike `AUTOMATIC`, a URL can name it. @type {TableChoice} */
export const LOGS = { mode: "logs", view: 0, ops: null };

/**
 * Reads the `table` and `ops` parameters. Invalid values are ignored.
 * @param {URLSearchParams} query
 * @returns {TableChoice | null}
 */
export function parseTable(query) {
  const [, name, configuration, count] = /^([a-z-]+)(?:(?:\.([12]?\d|3[01]))?\.(\d{1,9}))?$/.exec(query.get("table")?.trim().toLowerCase() ?? "") ?? [];
  const mode = TABLE_MODES.find((mode) => mode === name) ?? null;
  const [, first, last = first] = /^([1-9]\d{0,8})(?:\D+([1-9]\d{0,8}))?$/.exec(query.get("ops")?.trim() ?? "") ?? [];
  const ends = [Number(first), Number(last)];
  if (!mode && !first) return null;
  const view = Number(configuration) > 1 ? packView(Number(configuration), Number(count) & 0xffff) : Number(count);
  return { mode, view: mode && count ? view : null, ops: first ? [Math.min(...ends), Math.max(...ends)] : null };
}

/**
 * @param {TableChoice | null} choice
 * @param {URLSearchParams} query
 */
export function writeTable(choice, query) {
  if (choice?.mode) query.set("table", choice.view === null ? choice.mode : `${choice.mode}.${shortViewText(choice.view)}`);
  if (choice?.ops) query.set("ops", choice.ops.join("-"));
}

/**
 * @param {{ step: string }} caption
 * @returns {boolean} whether the story's cards still describe the run
 */
export function isNarrating({ step }) {
  return step !== "over" && step !== "aside";
}

/**
 * @param {import("../types.js").Cue[] | undefined} cues
 * @returns {import("../types.js").Cue[]} the `Show:` lines of logs and disks
 */
export function tableCues(cues = []) {
  return cues.filter((cue) => !cue.query.startsWith("follow=") && !isPictureCue(cue));
}

/**
 * @param {import("../types.js").Cue[] | undefined} cues a story's `Show:` and `Follow:` lines
 * @param {{ step: string, told: { number: number } } | null} caption
 * @returns {TableChoice | null} the last `Show:` line up to the current card, while the story narrates the run
 */
export function cuedTable(cues, caption) {
  if (!caption || !isNarrating(caption)) return null;
  const cue = showCueAt(cues, caption.told.number);
  return cue ? parseTable(new URLSearchParams(cue.query)) : null;
}

/**
 * @param {TableChoice} choice
 * @param {number | null} current the view change in progress, which the table shows by default
 * @returns {typeof TABLE_MODES[number]}
 */
export function modeOf({ mode, view }, current) {
  const follows = mode === null || (mode === "logs" && view !== null && withoutMembers(current ?? 0) > withoutMembers(view));
  return follows ? (current === null ? "logs" : "view-change") : mode;
}

/**
 * @param {TableChoice} choice
 * @param {number[]} views those of the recent view changes, ascending
 * @returns {number | undefined} the view whose view change the table shows
 */
export function shownView({ mode, view }, views) {
  return mode === "view-change" && view !== null ? findView(views, view) : views.at(-1);
}

/**
 * @param {[number, number] | null} range
 * @param {number} count
 * @returns {number[]} up to `count` ops of the range, most important first: both ends, then upwards
 */
export function opsOf(range, count) {
  if (!range) return [];
  const [first, last] = range;
  return [...new Set([first, last, ...Array.from({ length: Math.min(count, last - first) }, (_, index) => first + index)])].slice(0, count);
}

/**
 * @param {number[]} ops ascending
 * @returns {string} `op 3`, `ops 9–11` or `ops 2, 5–6`
 */
export function opsText(ops) {
  const starts = ops.filter((op) => !ops.includes(op - 1));
  const ends = ops.filter((op) => !ops.includes(op + 1));
  return `${ops.length === 1 ? "op" : "ops"} ${starts.map((op, index) => (op === ends[index] ? op : `${op}–${ends[index]}`)).join(", ")}`;
}

/** What the page's table of What happened and its picture share: time labels, the marks of cells, and the key. */

import { secondsRangeText, secondsText } from "../format.js";
import { shortViewText, viewText } from "../views.js";

/** @import { CellEntry, NarratedStep, ReplicaCell } from "../types.js" */
/** @typedef {ReplicaCell["role"] | "paused"} Mark */
/** @typedef {{ cell: ReplicaCell } | { entry: CellEntry | null } | { isFence: true }} Example */
/** @typedef {{ meaning: string } & Example} KeyItem */

/**
 * `badge` is a role of the cluster drawing. `word` stands beside it where there is room, and `meaning` in the key.
 * @type {Record<Mark, { badge?: string, hasView?: boolean, word?: string, meaning?: string }>}
 */
export const MARKS = {
  primary: { badge: "primary", hasView: true, meaning: "primary" },
  "stale-primary": { badge: "primary", hasView: true, meaning: "stale primary" },
  abdicated: { badge: "primary", hasView: true, meaning: "abdicated" },
  backup: { hasView: true, meaning: "backup" },
  "view-change": { badge: "view change", hasView: true, meaning: "view change" },
  recovering: { badge: "recovering", meaning: "recovering" },
  spare: { word: "spare" },
  down: { word: "down", meaning: "down" },
  paused: { badge: "paused", word: "paused", meaning: "paused" },
};

/** @type {Record<CellEntry["holding"], string>} */
const HOLDINGS = { stored: "in its log", committed: "committed", lost: "discarded or lost" };

/** @type {KeyItem} */
const FENCE_ITEM = { isFence: true, meaning: "cut off" };

/** @param {ReplicaCell} cell @returns {Mark} */
export const markOf = ({ role, is_paused: isPaused }) => (isPaused && role !== "down" ? "paused" : role);

/** @param {NarratedStep[]} steps @returns {boolean} whether they follow a log entry, and not only the roles */
export const hasEntries = (steps) => steps.some(({ cells }) => cells.some(({ entry }) => entry));

/**
 * Labels the subject's entries with their ops if it has several, as after a retry, or if its text would be clipped.
 * The caption has the text.
 * @param {NarratedStep[]} steps
 * @param {(label: string) => boolean} fits
 * @returns {NarratedStep[]}
 */
export function withOpLabels(steps, fits) {
  const entries = steps.flatMap(({ cells }) => cells.flatMap(({ entry }) => entry ?? []));
  const own = entries.filter((entry) => !entry.is_rival);
  const isClipped = own.some((entry) => entry.is_typed && !fits(entry.label));
  if (!isClipped && own.every(({ op }) => op === own[0].op)) return steps;
  const relabelled = (/** @type {ReplicaCell} */ cell) => {
    const { entry } = cell;
    return entry && !entry.is_rival ? { ...cell, entry: { ...entry, label: `op ${entry.op}` } } : cell;
  };
  return steps.map((step) => ({ ...step, cells: step.cells.map(relabelled) }));
}

/**
 * @param {NarratedStep[]} steps
 * @param {number} tick of a step or a folded fault
 * @returns {number} the index of the first step from then on, or else of the last
 */
export function stepAt(steps, tick) {
  const index = steps.findIndex((step) => step.tick >= tick);
  return index < 0 ? steps.length - 1 : index;
}

/** Closing sentences are about the run so far, and the others can span a moment. @param {NarratedStep} step */
export function timeLabel({ tick, sentences: [first] }) {
  const end = secondsText(tick);
  if (first.kind === "summary") return `By ${end}`;
  return first.tick >= tick ? end : secondsRangeText(first.tick, tick);
}

/** @param {NarratedStep[]} steps @param {number} index @returns {string} such as `Step 2 of 5 (5.96–6.04 s)` */
export const stepLabel = (steps, index) => `Step ${index + 1} of ${steps.length} (${timeLabel(steps[index])})`;

/** @param {NarratedStep[]} steps @returns {KeyItem[]} the marks that they use */
export function keyOf(steps) {
  const cells = steps.flatMap((step) => step.cells);
  const entries = cells.flatMap(({ entry }) => entry ?? []);
  const roles = Object.entries(MARKS).flatMap(([mark, { meaning }]) => {
    const cell = cells.find((each) => markOf(each) === mark);
    return cell && meaning ? { cell, meaning } : [];
  });
  const holdings = Object.entries(HOLDINGS).flatMap(([holding, meaning]) => {
    const example = entries.find((entry) => entry.holding === holding);
    return example ? { entry: { ...example, is_rival: false }, meaning } : [];
  });
  const rival = entries.find((entry) => entry.is_rival);
  const isMissing = entries.length > 0 && cells.some(({ entry }) => !entry);
  return [
    ...roles,
    ...(cells.some((cell) => cell.is_cut_off) ? [FENCE_ITEM] : []),
    ...holdings,
    ...(rival ? [{ entry: rival, meaning: "another entry at that op" }] : []),
    ...(isMissing ? [{ entry: null, meaning: "no copy" }] : []),
  ];
}

/** @param {NarratedStep[]} steps @returns {string} the end of the key, on how views are shown; it may be empty */
export function viewNote(steps) {
  const cells = steps.flatMap((step) => step.cells);
  const ofRoles = cells.filter((cell) => MARKS[markOf(cell)].hasView).map(({ view }) => view);
  const ofEntries = cells.flatMap(({ entry }) => entry?.view ?? []);
  const notes = ofRoles.slice(0, 1).map((view) => `v${shortViewText(view)} is view ${viewText(view)}.`);
  if (new Set([...ofRoles, ...ofEntries]).size > 1) {
    const forEntries = ofEntries.length > 0 ? " (for an entry, the view it was appended in)" : "";
    notes.push(`Colour means view${forEntries}.`);
  }
  return notes.join(" ");
}

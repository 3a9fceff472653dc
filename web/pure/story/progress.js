/** Progress in the course: its form in a URL, and the lesson to continue with. */

import { COURSE_IDS, LESSONS, SLOWER_START, SUCCESSORS } from "./course.js";

/** @typedef {Map<string, number>} Progress what is done, by id, with the fewest moves; 0 where none are counted */
/** @typedef {Record<string, string>} Rules the expressions that the visitor wrote, by the rule's name */

const URL_VERSION = 1;
/** The longer lesson on view changes is still there, but it covers the shorter one. @type {Record<string, string>} */
const COUNTS_FOR = { ...SUCCESSORS, "view-change-lesson": "what-to-report" };

/**
 * Adds the lessons that take the place of finished ones. They inherit no score, since their task is different.
 * @param {Progress} stored as in local storage or a progress URL
 * @returns {Progress}
 */
export function upgradeProgress(stored) {
  const progress = new Map(stored);
  for (const [id, lesson] of Object.entries(COUNTS_FOR)) {
    if (stored.has(id) && !stored.has(lesson)) progress.set(lesson, 0);
  }
  return progress;
}

/** @param {string | null} text @returns {number | null} */
export const parseMoves = (text) => (/^\d{1,4}$/.test(text ?? "") ? Number(text) : null);

/**
 * The version, the results, and their number, which reveals a truncated URL.
 * @param {Progress} progress
 * @returns {string} such as `1.rescue.lose-hi_4.2`
 */
export function encodeProgress(progress) {
  const results = [...progress].map(([id, moves]) => (moves > 0 ? `${id}_${moves}` : id));
  return [URL_VERSION, ...results, results.length].join(".");
}

/** @param {string} code @returns {Progress} throws an error with a message for the visitor */
export function decodeProgress(code) {
  const [version, ...results] = code.split(".");
  if (Number(version) > URL_VERSION) {
    throw new Error("This progress URL is from a newer version of the course. Open it on the site that made it.");
  }
  const count = results.pop();
  const progress = new Map();
  for (const result of results) {
    const [id, digits = "0"] = result.split("_");
    const moves = parseMoves(digits);
    if (COURSE_IDS.includes(id) && moves !== null) progress.set(id, moves);
  }
  if (count === undefined || encodeProgress(progress) !== code) {
    throw new Error("This progress URL is incomplete or damaged. Copy it again on the other device.");
  }
  return progress;
}

/**
 * @param {Progress} progress from `upgradeProgress`
 * @param {string | null | undefined} lastOpened the id of a story
 * @returns {string | undefined} the first unfinished lesson from that one on, or else from the furthest finished one
 */
export function lessonToContinue(progress, lastOpened) {
  const opened = LESSONS.indexOf(lastOpened ?? "");
  // Earlier releases began with the slower start, and had another order. Its gaps are not lessons that were skipped.
  const mayBeOtherOrder = [...progress.keys()].some((id) => SLOWER_START.includes(id) || id in COUNTS_FOR);
  const furthest = mayBeOtherOrder ? -1 : LESSONS.findLastIndex((id) => progress.has(id));
  // The front page always opens the first lesson, so that says nothing about where a visitor left off.
  const from = opened > 0 ? opened : furthest + 1;
  return [...LESSONS.slice(from), ...LESSONS].find((id) => !progress.has(id));
}

/**
 * The order of the course's lessons, and when one is over. They are ordinary stories and challenges.
 * Saved progress and progress URLs contain their ids.
 */

export const UNITS = [
  ["rescue", "fix-commit", "fix-retry", "fix-read"],
  ["what-to-report", "fix-log", "fix-fsync", "restart-lesson"],
  ["fuzz-it", "seed-144", "rolling-bug"],
];
// The annotations let the bundler drop these lists from an embed's poster.
export const LESSONS = /* @__PURE__ */ UNITS.flat();
export const FINALE_ID = "finale";
/** The optional lessons between the first and the second. */
export const SLOWER_START = ["split-it", "clog-it", "one-write"];
/** The optional lessons of “Go deeper”. */
export const DEEPER = ["view-change-lesson", "late-prepare", "pull-the-plug", "unreadable-entry", "m13", "mid-await", "sleeping-shard", "endless-view-change"];
/** Stories that were lessons. The course page lists one only for those who have finished it. */
export const FORMER_LESSONS = ["your-seed"];
/** Those whose best score the course page shows. */
export const CHALLENGES = ["lose-hi", "two-primaries", "choose-primary", "repair-loop"];
/**
 * What an earlier release's course had, and what takes its place and inherits its progress.
 * @type {Record<string, string>}
 */
export const SUCCESSORS = {
  "when-to-reply": "fix-commit",
  "retried-payment": "fix-retry",
  "quick-read": "fix-read",
  "stale-read": "fix-read",
  "when-to-ack": "fix-fsync",
  "two-logs": "fix-log",
  "one-seed": "your-seed",
  "plant-a-bug": "fuzz-it",
  "same-length": "seed-144",
  "rolling-restart": "rolling-bug",
};
const REPLACED = /* @__PURE__ */ Object.keys(SUCCESSORS);
export const COURSE_IDS = /* @__PURE__ */ [LESSONS, FINALE_ID, SLOWER_START, DEEPER, FORMER_LESSONS, CHALLENGES, REPLACED].flat();

/** @param {{ name: string | null } | null | undefined} story @returns {boolean} whether it is any kind of lesson */
export const isInCourse = (story) => [...LESSONS, ...SLOWER_START, ...DEEPER].includes(story?.name ?? "");

/** @param {{ name: string | null } | null | undefined} story @returns {number} from 1; 0 if it is not a lesson */
export const lessonNumber = (story) => LESSONS.indexOf(story?.name ?? "") + 1;

/** @param {{ name: string | null } | null | undefined} story @returns {boolean} whether a later lesson teaches them */
export function precedesInvariants(story) {
  return [...SLOWER_START, ...LESSONS.slice(0, LESSONS.indexOf("fuzz-it"))].includes(story?.name ?? "");
}

/**
 * The first lesson's own title is the front page's headline.
 * @param {{ name: string | null, title: string }} story
 */
export const lessonTitle = (story) => (lessonNumber(story) === 1 ? "Crash it" : story.title);

/**
 * A last card that waits for the reader ends with an outcome that lasts, and that asks for nothing more.
 * @param {{ step: string, told: { number: number, count: number, isFinished: boolean,
 *   outcome: { invites: unknown[] } | null } }} caption
 */
export function isAtEnd({ step, told: { number, count, isFinished, outcome } }) {
  if (step !== "outcome") return step === "end" || step === "over";
  return number === count && isFinished && !outcome?.invites.length;
}

/**
 * The order of the course's lessons, and when one is over. They are ordinary stories and challenges.
 * Saved progress and progress URLs contain their ids.
 */

export const UNITS = [
  ["rescue", "split-it", "clog-it"],
  ["one-write", "view-change-lesson", "restart-lesson"],
  ["fix-commit", "fix-retry", "fix-read", "fix-fsync", "fix-log"],
  ["your-seed", "fuzz-it", "seed-144", "rolling-bug"],
];
// The annotations let the bundler drop these lists from an embed's poster.
export const LESSONS = /* @__PURE__ */ UNITS.flat();
export const FINALE_ID = "finale";
/** The optional lessons of “Go deeper”. */
export const DEEPER = ["what-to-report", "late-prepare", "pull-the-plug", "unreadable-entry", "m13", "mid-await", "sleeping-shard", "endless-view-change"];
/** Those whose best score the course page shows. */
export const CHALLENGES = ["lose-hi", "two-primaries", "choose-primary", "repair-loop"];
/**
 * What an earlier release's course had, and the lesson that inherits its progress.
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
export const COURSE_IDS = /* @__PURE__ */ [LESSONS, FINALE_ID, DEEPER, CHALLENGES, REPLACED].flat();

/** @param {{ name: string | null } | null | undefined} story @returns {boolean} whether it is any kind of lesson */
export const isInCourse = (story) => [...LESSONS, ...DEEPER].includes(story?.name ?? "");

/** @param {{ name: string | null } | null | undefined} story @returns {number} from 1; 0 if it is not a lesson */
export const lessonNumber = (story) => LESSONS.indexOf(story?.name ?? "") + 1;

/** @param {{ name: string | null } | null | undefined} story @returns {boolean} whether a later lesson teaches them */
export const precedesInvariants = (story) => LESSONS.slice(0, LESSONS.indexOf("your-seed")).includes(story?.name ?? "");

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

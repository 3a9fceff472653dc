/** The order of the course's lessons and challenges, and when a lesson is over. The lessons are ordinary stories. */

export const PLANT_ID = "plant-a-bug";

/** Saved progress and progress URLs contain these ids. */
export const UNITS = [
  { lessons: ["rescue", "split-it", "clog-it"], challenge: "two-primaries" },
  { lessons: ["when-to-reply", "what-to-report", "two-logs"], challenge: "choose-primary" },
  { lessons: ["late-prepare", "retried-payment", "quick-read"], challenge: "stale-read" },
  { lessons: ["when-to-ack", "pull-the-plug", "unreadable-entry"], challenge: "lose-hi" },
  { lessons: ["one-seed", "mid-await", "sleeping-shard"], challenge: PLANT_ID },
  { lessons: ["same-length", "endless-view-change", "rolling-restart"], challenge: "repair-loop" },
];
export const LESSONS = UNITS.flatMap(({ lessons }) => lessons);
export const CHALLENGES = UNITS.map(({ challenge }) => challenge);

/** @param {{ name: string | null } | null | undefined} story @returns {number} from 1; 0 if it is not a lesson */
export const lessonNumber = (story) => LESSONS.indexOf(story?.name ?? "") + 1;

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

/** The words of the course page. They are not with the course's order, because the first visit does not need them. */

import { CHALLENGES, DEEPER, FINALE_ID, LESSONS, SLOWER_START, UNITS } from "./course.js";

/** The title and summary of each of `UNITS`. */
export const UNIT_TEXTS = [
  ["Writes and reads", "Break a cluster, then fix its bug."],
  ["Crashes", "Replace a primary, and lose nothing."],
  ["Find the bug", "With a simulator, as Apache Iggy did."],
];

/**
 * A finished lesson shows its recap, or else the rule of that name which the visitor wrote.
 * The index of stories has the titles that are missing here.
 * @type {Record<string, { title?: string, recap?: string, rule?: string } | undefined>}
 */
export const LESSON_TEXTS = {
  rescue: { recap: "Two majorities share a replica" },
  "what-to-report": { recap: "Vote, report, start" },
  "restart-lesson": { recap: "Read the disk, then catch up" },
  "fix-commit": { title: "When to commit", recap: "Wait for a quorum of acks", rule: "commit" },
  "fix-retry": { title: "A payment, retried", recap: "Execute each request once", rule: "new-request" },
  "fix-read": { title: "A quick read", recap: "A read needs a quorum too" },
  "fix-fsync": { title: "When to ack", recap: "First fsync, then ack" },
  "fix-log": { title: "Two different logs", recap: "The latest view’s log wins", rule: "log" },
  "fuzz-it": { recap: "Fuzz, then shrink" },
  "seed-144": { title: "Iggy's seed 144", recap: "Compare checksums, not lengths" },
  "rolling-bug": { recap: "Repair from the first missing op" },
  finale: { title: "The finale" },
  "pull-the-plug": { title: "kill -9" },
  "lose-hi": { title: "Lose “hi”" },
  "two-primaries": { title: "Two primaries" },
  "choose-primary": { title: "Make R2 primary" },
  "repair-loop": { title: "Repair loop" },
};

export const FINALE = {
  name: FINALE_ID,
  title: "Finale: a code review",
  hook: "A colleague rewrote three rules, and one is subtly wrong. Find it, and fix it.",
  tags: ["code review", "final exam"],
};

export const ARTICLES = [
  { url: "article.html", title: "How not to lose a write", hook: "Consensus, from one machine up." },
  { url: "simulation.html", title: "How to test it", hook: "Deterministic simulation testing." },
];

/** The course page's headings, each with what it lists. @type {[string, string[]][]} */
export const COURSE_SECTIONS = [
  ...UNITS.map((ids, index) => /** @type {[string, string[]]} */ ([UNIT_TEXTS[index][0], ids])),
  ["Course", [...LESSONS, FINALE_ID]],
  ["Lessons", LESSONS],
  ["Slower start", SLOWER_START],
  ["Go deeper", DEEPER],
  ["Challenges", CHALLENGES],
  ["I know Raft", ["from-raft"]],
];

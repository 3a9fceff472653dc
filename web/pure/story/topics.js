/** The stories that All stories lists, and their order. The others are reached by search, from their rule, and by URL. */

import { isInCourse, SUCCESSORS } from "./course.js";

/** @import { StoryEntry } from "../types.js" */

/** The lesson or story that takes each story's rank in the search. @type {Record<string, string>} */
export const REPLACED_BY = {
  ...SUCCESSORS,
  opening: "rescue",
  survive: "rescue",
  m01: "fix-commit",
  unheard: "what-to-report",
  a1: "fix-log",
  m14: "late-prepare",
  a45: "fix-retry",
  a42: "fix-read",
  a25: "fix-fsync",
  kill9: "pull-the-plug",
  a21: "unreadable-entry",
  replay: "your-seed",
  await: "mid-await",
  a54: "sleeping-shard",
  a16: "seed-144",
  a8: "endless-view-change",
  iggy4433: "rolling-bug",
  raft: "from-raft",
  m21: "paper-bug",
  "duplicate-write": "fix-retry",
  "lost-write": "fix-fsync",
  dare: "lose-hi",
};

/** One story for each idea that the course does not teach, easiest first. All titles but the last are `Topic:` lines. */
const SECTIONS = {
  "View changes": ["a5", "a37", "a41", "m03", "a2"],
  "Replication and quorums": ["a39", "a44", "a30", "m50"],
  "Network faults": ["a9", "m58", "a36", "a33", "a32", "a43"],
  "Crash recovery": ["a11", "m61", "a10"],
  "Storage faults": ["a26", "a22", "m29", "superblock", "a27"],
  "Repair and state transfer": ["m27", "m24", "paper-bug"],
  "Clients and sessions": ["m46", "a48", "m62"],
  Membership: ["swap", "replace", "step-down", "m84"],
  "Deterministic simulation": ["tick", "timeouts", "your-seed"],
  "Real bugs": ["a3", "a49", "halves", "a20"],
};

/** Bugs of Apache Iggy and TigerBeetle, which a search for "real bugs" finds whether they are listed or not. */
export const REAL_BUGS = ["a3", "a4", "a15", "a49", "rolling", "halves", "a51", "a17", "late", "a20", "a19"];
const LEVELS = ["beginner", "intermediate", "advanced"];

/** @param {StoryEntry} story @returns {string | undefined} the id of the lesson or story that replaces it */
export function replacementOf({ name }) {
  return REPLACED_BY[name ?? ""];
}

/** @param {StoryEntry} challenge */
export const isListedChallenge = (challenge) => !isInCourse(challenge) && !replacementOf(challenge);

/** Sorts the easiest first. @param {StoryEntry} a @param {StoryEntry} b */
export function byLevel(a, b) {
  return LEVELS.indexOf(a.level ?? "") - LEVELS.indexOf(b.level ?? "");
}

/**
 * @template {StoryEntry} Story
 * @param {Story[]} stories
 * @returns {{ title: string, stories: Story[] }[]} in display order
 */
export function sectionsOf(stories) {
  const storyOf = (/** @type {string} */ id) => stories.find(({ name }) => name === id) ?? [];
  return Object.entries(SECTIONS).map(([title, ids]) => ({ title, stories: ids.flatMap(storyOf) }));
}

/**
 * @param {StoryEntry[]} stories the built-in ones
 * @param {string | null} name of the current story; null if it is not built in
 * @returns {StoryEntry | undefined} the next listed story, wrapping around; after an unlisted one, its topic's first
 */
export function storyAfter(stories, name) {
  const order = sectionsOf(stories).flatMap((section) => section.stories);
  const index = order.findIndex((story) => story.name === name);
  if (index >= 0) return order[(index + 1) % order.length];
  const topic = stories.find((story) => story.name === name)?.shelf;
  return order.find(({ shelf }) => shelf === topic) ?? order[0];
}

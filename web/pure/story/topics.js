/** The reference of all stories by topic. It leaves out the lessons, and the stories that others replace. */

import { isInCourse, SUCCESSORS } from "./course.js";

/** @import { StoryEntry } from "../types.js" */

/** The lesson or story that takes each story's place in the lists and the search. @type {Record<string, string>} */
export const REPLACED_BY = {
  ...SUCCESSORS,
  opening: "rescue",
  survive: "rescue",
  m01: "when-to-reply",
  unheard: "what-to-report",
  a1: "two-logs",
  m14: "late-prepare",
  a45: "retried-payment",
  a42: "quick-read",
  a25: "when-to-ack",
  kill9: "pull-the-plug",
  a21: "unreadable-entry",
  replay: "one-seed",
  await: "mid-await",
  a54: "sleeping-shard",
  a16: "same-length",
  a8: "endless-view-change",
  iggy4433: "rolling-restart",
  raft: "from-raft",
  m21: "paper-bug",
  "duplicate-write": "fix-retry",
  "lost-write": "fix-fsync",
  dare: "lose-hi",
};

/** The first sections. A story's `Topic:` line names its own. */
const TOPICS = [
  "View changes",
  "Replication and quorums",
  "Network faults",
  "Crash recovery",
  "Storage faults",
  "Repair and state transfer",
  "Clients and sessions",
];

/** The last sections, which choose their stories and their order. */
export const COLLECTIONS = [
  {
    title: "Membership",
    description: "Replace, add and remove machines while the cluster runs, and see what each rule prevents.",
    ids: ["swap", "replace", "step-down", "m88", "m84", "m80", "m81", "m82", "m83", "m85", "m86", "m87"],
  },
  {
    title: "Real bugs",
    description: "More bugs from Apache Iggy and TigerBeetle. After the correct run, Break it replays the bug.",
    ids: ["a3", "a4", "a15", "a49", "rolling", "halves", "a51", "a17", "late", "a20", "a19"],
  },
];
const LEVELS = ["beginner", "intermediate", "advanced"];

/** @param {StoryEntry} story @returns {string | undefined} the id of the lesson or story that replaces it */
export function replacementOf({ name }) {
  const next = REPLACED_BY[name ?? ""];
  return REPLACED_BY[next] ?? next;
}

/** @param {StoryEntry} story or challenge */
export const isListed = (story) => !isInCourse(story) && !replacementOf(story);

/** Sorts the easiest first. @param {StoryEntry} a @param {StoryEntry} b */
export function byLevel(a, b) {
  return LEVELS.indexOf(a.level ?? "") - LEVELS.indexOf(b.level ?? "");
}

/**
 * @template {StoryEntry} Story
 * @param {Story[]} stories
 * @returns {{ title: string, description?: string, stories: Story[] }[]} the non-empty sections, in display order
 */
export function sectionsOf(stories) {
  const listed = stories.filter(isListed);
  const collections = COLLECTIONS.map(({ ids, ...heading }) => ({
    ...heading,
    stories: ids.flatMap((id) => listed.find(({ name }) => name === id) ?? []),
  }));
  const collected = collections.flatMap((collection) => collection.stories);
  const rest = listed.filter((story) => !collected.includes(story)).sort(byLevel);
  const titles = new Set([...TOPICS, ...rest.map(({ shelf }) => shelf)]);
  const topics = [...titles].map((title) => ({ title, stories: rest.filter(({ shelf }) => shelf === title) }));
  return [...topics, ...collections].filter((section) => section.stories.length > 0);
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

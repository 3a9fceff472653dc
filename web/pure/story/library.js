/** The sections of the story library: ordered learning paths first, then the remaining stories by topic. */

/** @typedef {import("../types.js").StoryEntry} StoryEntry */
/** @typedef {{ title: string, description: string, isNumbered: boolean }} Heading */

/** The story that the page opens by default. */
export const OPENING_ID = "rescue";
/** The challenge that follows it. */
export const DARE_ID = "lose-hi";
/** The fewest moves that win each version of that game. A test searches for fewer. @type {Record<string, number>} */
export const DARE_BEST = { [DARE_ID]: 4, dare: 6 };
/** The first tag of a found bug's replay. The second is the bug's id. */
export const PLANTED_TAG = "planted bug";

/** @param {{ tags: string[] } | null | undefined} story @returns {string | undefined} the id of the planted bug that it replays */
export const plantedBugOf = (story) => (story?.tags[0] === PLANTED_TAG ? story.tags[1] : undefined);

/** @type {(Heading & { ids: string[], ending?: string })[]} A story may be on several paths. ending: shown on the last card of the last story */
export const PATHS = [
  {
    title: "Start here",
    description: "The core of Viewstamped Replication, in order. No prior knowledge of the protocol is needed.",
    isNumbered: true,
    ids: [OPENING_ID, "raft", "m01", "a9", "a5", "a1", "a42", "a45", "a25"],
    ending: "This is the last story of “Start here”. Next, try a challenge or the real bugs.",
  },
  {
    title: "Real bugs",
    description: "Bugs from Apache Iggy and TigerBeetle. After the correct run, Break it replays the bug step by step.",
    isNumbered: false,
    ids: ["iggy4433", "a3", "a4", "a8", "a16", "a15", "a49", "rolling", "halves", "a51", "a17", "late", "a20", "a19"],
  },
  {
    title: "How deterministic simulation works",
    description: "Ticks, tasks and seeds: how one thread runs a whole cluster, and the concurrency bugs that this catches.",
    isNumbered: true,
    ids: ["tick", "timeouts", "replay", "streams", "hop", "await", "a54", "spin", "borrow", "seed211"],
  },
  {
    title: "Membership",
    description: "Replace, add and remove machines while the cluster runs, and see what each rule of the handover prevents.",
    isNumbered: true,
    ids: ["swap", "replace", "step-down", "m88", "m84", "m80", "m81", "m82", "m83", "m85", "m86", "m87"],
  },
];

/**
 * @param {string | null | undefined} name a built-in story's id
 * @returns {string | undefined} the closing text of the learning path whose last story this is
 */
export function pathEnding(name) {
  return PATHS.find(({ ids }) => ids.at(-1) === name)?.ending;
}

/** Topics that are not listed here come last. */
const TOPICS = [
  "Replication and quorums",
  "View changes",
  "Network faults",
  "Crash recovery",
  "Storage faults",
  "Repair and state transfer",
  "Clients and sessions",
];
const LEVELS = ["beginner", "intermediate", "advanced"];

/**
 * @param {StoryEntry} a
 * @param {StoryEntry} b
 * @returns {number} sort order, easiest first
 */
export function byLevel(a, b) {
  return LEVELS.indexOf(a.level ?? "") - LEVELS.indexOf(b.level ?? "");
}

/**
 * @template {StoryEntry} Story
 * @param {Story[]} stories
 * @returns {(Heading & { stories: Story[] })[]} the non-empty sections, in display order
 */
export function sectionsOf(stories) {
  const paths = PATHS.map(({ ids, title, description, isNumbered }) => ({
    title,
    description,
    isNumbered,
    stories: ids.flatMap((id) => stories.find(({ name }) => name === id) ?? []),
  }));
  const rest = stories.filter((story) => !paths.some((path) => path.stories.includes(story))).sort(byLevel);
  const titles = new Set([...TOPICS, ...rest.map(({ shelf }) => shelf)]);
  const topics = [...titles].map((title) => ({ title, description: "", isNumbered: false, stories: rest.filter(({ shelf }) => shelf === title) }));
  return [...paths, ...topics].filter((section) => section.stories.length > 0);
}

/** The titles and hints of “Try this”. The engine judges the goals of one run, and the fault editor that of two. */

/** @import { FreePlayGoal } from "../engine-types.js" */
/** @import { Frame } from "../types.js" */

/**
 * @typedef {object} GoalText
 * @property {FreePlayGoal | "shorter-partition"} id
 * @property {string} title
 * @property {(frame: Frame) => string} hint
 * @property {string} lesson replaces the hint once the goal is reached
 */

/** @type {GoalText[]} */
export const GOALS = [
  {
    id: "new-primary",
    title: "replace the primary",
    hint: ({ diagnosis }) => `Backups vote when the heartbeats stop. Crash R${diagnosis.primary}, and wait.`,
    lesson: "That was a view change. The new primary built its log from the logs of a quorum.",
  },
  {
    id: "two-primaries",
    title: "have two primaries at once",
    hint: ({ diagnosis }) => `R${diagnosis.primary} must stay up, and not hear of the next view. Try Partition.`,
    lesson: "They were primaries of different views. A primary commits only with a quorum in its own view.",
  },
  {
    id: "stall",
    title: "stall it without a crash",
    hint: () => "Stop all commits for 10 s while a request waits. What if no side has a quorum?",
    lesson: "Running is not enough. A commit needs a client, a primary and a quorum that can work together.",
  },
  {
    id: "truncation",
    title: "get your write truncated",
    hint: truncationHint,
    lesson: "The new view’s log lacked that entry, so it was dropped. A client retries until it has a reply.",
  },
  {
    id: "state-transfer",
    title: "make a backup need a snapshot",
    hint: ({ knobs }) => `A WAL keeps ${knobs.journal_slots} ops. Crash a backup, and heal once it has missed more.`,
    lesson: "That was a state transfer. The log alone could not bring the replica up to date.",
  },
  {
    id: "shorter-partition",
    title: "make a shorter partition hurt more",
    hint: ({ diagnosis }) => `Partition R${diagnosis.primary}. Press that fault on the timeline, drag its end, and watch the longest wait.`,
    lesson: "A client waited longer under the shorter partition. The outage’s card says which timers it waited for.",
  },
];

/** @param {Frame} frame */
function truncationHint({ diagnosis, data }) {
  const pending = data.writes.filter(({ state, text }) => state === "pending" && text !== null);
  const stranded = pending.findLast(({ entry }) => entry && diagnosis.stale_primaries.includes(entry.primary));
  if (stranded) return `Your “${stranded.text}” is on a stale primary, which cannot commit it. What if you heal?`;
  return `Partition R${diagnosis.primary} and your client from the rest, and send a word. Heal after the failover.`;
}

/** @param {GoalText} goal @param {Frame} frame @param {boolean} isReached @returns {string} what pressing the goal shows */
export function hintOf({ id, hint, lesson }, frame, isReached = frame.goals.some((goal) => goal === id)) {
  if (isReached) return lesson;
  const { members } = frame.membership;
  if (id !== "stall" && members.length < 3) return "This cluster cannot spare a replica. Settings can add more.";
  const down = members.find((member) => !frame.replicas[member].up);
  const needsAllUp = id !== "new-primary" && id !== "state-transfer";
  return needsAllUp && down !== undefined ? `Restart R${down} first. ${hint(frame)}` : hint(frame);
}

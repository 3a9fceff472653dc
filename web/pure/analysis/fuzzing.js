/** Chooses the runs to fuzz and groups the failures found. */

import { counted, countText, listText } from "../format.js";
import { actsOf, clusterOf, mergeLink, tickOf, valueIn } from "../link.js";
import { writtenKeys } from "../rule/written.js";

/** @typedef {import("../types.js").Finding} Finding */
/** @typedef {import("../engine-types.js").Survival} Survival */
/** @typedef {"all" | "here" | "storm" | "swarm"} FaultMode the faults to inject. `all` is `workload-fuzz sweep --all` */

/** @type {Record<FaultMode, string>} */
export const FAULT_MODES = {
  storm: "Crashes and network faults",
  here: "This run’s random faults",
  all: "Every strategy, any cluster",
  swarm: "Swarm: crashes and more, any cluster",
};

/** The heavy fault profile, plus what it lacks: crashes and client load. */
const HEAVY_FAULTS = { faults: "heavy", ordered: null, "cluster-crash": "0.005", "cluster-restart": "0.02", "crash-primary": "yes", load: "0.1" };

/** These steer one seed's schedule or a story's script. A sweep disables its rules from the start instead of `mutate`. */
const UNKEPT_VERBS = ["luck", "pick", "omit", "end-story", "mutate"];
/** The fault phase goes on for at least this long after the last action, which is time for a failover. */
const AFTERMATH_TICKS = 1000;

/** A change of the fault profile consists of these, in one tick. */
const PROFILE_VERBS = ["profile", "set", "skew"];

/** @param {string} act */
const verbOf = (act) => act.split(".")[1];

/** @param {string} link @param {string} faultMode @returns {string[]} the user's actions that every seed repeats */
export function keptActions(link, faultMode) {
  // A story's regions are not kept.
  const unkept = valueIn(link, "story") === null ? UNKEPT_VERBS : [...UNKEPT_VERBS, "fail-region"];
  const acts = actsOf(link).filter((act) => !unkept.includes(verbOf(act)));
  if (faultMode !== "storm") return acts;
  // Another profile, or quiescing, would end the faults that the user asked for.
  const changes = acts.filter((act) => verbOf(act) === "profile").map(tickOf);
  const isChange = (/** @type {string} */ act) => changes.includes(tickOf(act)) && PROFILE_VERBS.includes(verbOf(act));
  return acts.filter((act) => verbOf(act) !== "settle" && !isChange(act));
}

/** @param {string} run @param {number} ticks as chosen @returns {number} a length that includes every action */
export function faultPhaseTicks(run, ticks) {
  const last = actsOf(run).at(-1);
  return last ? Math.max(ticks, tickOf(last) + AFTERMATH_TICKS) : ticks;
}

/**
 * @param {string} link the link of the shown run
 * @param {{ replicas: number, clients: number, mutations: string[] }} cluster as of the current tick, so `mutations` includes rules that
 *   were disabled mid-run
 * @param {FaultMode} faultMode
 * @returns {string} the link of the run to repeat with each seed
 */
export function fuzzedRun(link, { replicas, clients, mutations }, faultMode) {
  const rules = { mutations: mutations.join("-") || null, ...writtenKeys(link) };
  if (faultMode === "all") return mergeLink("v=1", rules);
  if (faultMode === "swarm") return mergeLink("v=1", { faults: "swarm-4", ...rules });
  // A story's link implies its settings through the story id, so start from the defaults instead.
  const isStory = valueIn(link, "story") !== null;
  const run = isStory ? mergeLink("v=1", { replicas, clients }) : mergeLink(clusterOf(link), { seed: null });
  const act = keptActions(link, faultMode).join("_") || null;
  // The visitor's own client takes no load, so as the only one it would leave the cluster idle.
  const storm = { ...HEAVY_FAULTS, ...(clients === 1 && { "own-client": null }) };
  return mergeLink(run, { ...(faultMode === "storm" ? storm : {}), ...rules, act });
}

/**
 * @param {string[]} mutations the disabled rules
 * @param {number} first
 * @param {number} seeds
 * @param {string} run the link that has the written rules
 * @returns {string} the command that runs the same seeds with every strategy
 */
export function sweepCommand(mutations, first, seeds, run = "") {
  const written = Object.entries(writtenKeys(run)).map(([key, value]) => ` --set ${key}=${value}`);
  const rules = mutations.length > 0 ? ` --mutations ${mutations.join("-")}` : "";
  return `workload-fuzz sweep --all --seeds ${first}..=${first + seeds - 1}${rules}${written.join("")}`;
}

/**
 * @typedef {object} Kind
 * @property {string} name the failure's display name
 * @property {Finding[]} found
 */

/** @type {Record<string, string>} */
const VERDICTS = {
  stuck: "Unexpected stall",
  "engine-fault": "Engine error",
  "story-stuck": "Script did not finish",
  "memory-limit": "Memory limit reached",
};

/**
 * @param {Finding[]} findings
 * @returns {Kind[]} grouped by failure, in order of discovery, so that new findings move no row
 */
export function groupFailures(findings) {
  /** @type {Map<string, Kind>} */
  const kinds = new Map();
  for (const finding of findings) {
    const name = failureName(finding);
    const kind = kinds.get(name) ?? { name, found: [] };
    kinds.set(name, kind);
    kind.found.push(finding);
  }
  return [...kinds.values()];
}

/** @param {Finding} finding */
function failureName({ property, verdict }) {
  if (!property) return VERDICTS[verdict] ?? verdict;
  const [id, name] = property;
  return id === "I0" ? "Assertion failed (I0)" : `${name} violated (${id})`;
}

/**
 * @param {number} failed
 * @param {number} total
 * @returns {string} `5 of 62 seeds failed`
 */
export function sweepText(failed, total) {
  const seeds = `${countText(total)} ${total === 1 ? "seed" : "seeds"}`;
  return failed === 0 ? `${seeds} passed` : `${countText(failed)} of ${seeds} failed`;
}

/** @param {Survival} batch @param {Survival} [earlier] @returns {Survival} their sum */
export function addSurvival(batch, earlier) {
  const sum = { ...batch };
  for (const key of /** @type {(keyof Survival)[]} */ (Object.keys(sum))) sum[key] += earlier?.[key] ?? 0;
  return sum;
}

/**
 * @param {Survival} survival of the seeds that passed
 * @param {number} passed their number
 * @param {number} actions of the user, in each seed
 * @returns {string} what they survived, and what they did not
 */
export function survivalText(survival, passed, actions) {
  const { crashes, lost_packets, disk_faults, skipped_actions, seeds_with_loss, seeds_stalled } = survival;
  const faults = [
    actions > 0 ? `your ${counted(actions, "action")}` : "",
    crashes > 0 ? counted(crashes, "crash", "crashes") : "",
    disk_faults > 0 ? counted(disk_faults, "disk fault") : "",
    lost_packets > 0 ? counted(lost_packets, "lost packet") : "",
  ].filter(Boolean);
  const verb = seeds_with_loss + seeds_stalled > 0 ? "went through" : "survived";
  const ordeal = faults.length > 0 ? `${verb} ${listText(faults)}` : "had no crash, disk fault or lost packet";
  const work = listText([counted(survival.view_changes, "view change"), counted(survival.commits, "commit"), counted(survival.replies, "reply", "replies")]);
  const idle = survival.seeds_without_replies;
  const hasSkipped = actions > 0 && skipped_actions > 0;
  const sentences = [
    `${counted(passed, "seed")} ${ordeal}, with ${work} in total.`,
    idle > 0 && idle < passed && `In ${counted(idle, "seed")}, no request was answered, so no write was acknowledged.`,
    idle === passed && "No request was answered, so no write was acknowledged or checked. Send a write, then fuzz again.",
    hasSkipped && `An action was impossible at its time, and skipped, in ${counted(skipped_actions, "case")}.`,
    seeds_with_loss > 0 && `In ${counted(seeds_with_loss, "seed")}, faults destroyed every copy of an acknowledged op.`,
    seeds_stalled > 0 && `${counted(seeds_stalled, "seed")} ended in an expected stall.`,
  ];
  return sentences.filter(Boolean).join(" ");
}

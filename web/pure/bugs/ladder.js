/** The bugs of “Plant a bug”, easiest to find first, and the runs that search for them. */

import { mergeLink } from "../link.js";

/**
 * @typedef {object} Bug
 * @property {string} id for URLs
 * @property {string} rule the one that it disables
 * @property {string} name
 * @property {string} note beside the name
 * @property {string} text what the code is doing at the changed line
 * @property {[correct: string, planted: string]} diff simplified
 * @property {[file: string, text: string]} source the real line, in `vsr/src/protocol/`
 * @property {import("../types.js").RuleName} [writable] the rule with which a visitor can fix it
 * @property {string[]} invariants those whose violation is the bug's harm
 * @property {string} harm completes “3 of 1,000 clusters”
 * @property {string} lesson why the rule prevents the harm
 * @property {Record<string, string>} [settings] in place of the usual ones
 * @property {number} [embedSeeds] the size of the search in an embed, where published captions state it
 */

const LOST = { invariants: ["I4"], harm: "lost an acknowledged write" };

/** A primary that is cut off must have time to prepare writes, and its successor must get other writes, not only their retries. */
const RIVALS = { clients: "4", pipeline: "2", retry: "30", load: "0.01", "partition-stability": "80" };

/** Each passes every run without faults. @type {Bug[]} */
export const BUGS = [
  {
    id: "early-reply",
    rule: "M25",
    writable: "commit",
    name: "Reply too early",
    note: "easy to find",
    text: "The primary tells a client that its write is safe.",
    diff: ["if acks >= quorum { reply(op) }", "reply(op)"],
    source: ["normal/mutations.rs", "mutation_applies(Mutation::ReplyBeforeCommit"],
    ...LOST,
    lesson: "A primary must reply only once a majority has the write. Every view change hears from a majority, so it always finds one copy.",
    embedSeeds: 120,
  },
  {
    id: "retry",
    rule: "M23",
    writable: "new-request",
    name: "Forget past requests",
    note: "easy to find",
    text: "The primary gets a request, which may be a retry.",
    diff: ["if is_new(request) { prepare(request) }", "prepare(request)"],
    source: ["normal/mutations.rs", "mutation_applies(Mutation::ExecuteDuplicates"],
    invariants: ["I5"],
    harm: "executed one write twice",
    lesson: "Replicas must remember each client’s last request and its reply. A retry then gets that reply again, and executes nothing.",
    settings: { loss: "0.01" },
    embedSeeds: 120,
  },
  {
    id: "stale-entry",
    rule: "M65",
    name: "Keep a stale entry",
    note: "Iggy’s seed 144",
    text: "A replica rejoins. Apache Iggy’s simulator found this one.",
    diff: ["log.replace(start_view.headers)", "log.head = start_view.head"],
    source: ["view_change/start_view.rs", "mutation_applies(Mutation::IgnoreStartViewHeaders"],
    invariants: ["I1"],
    harm: "had two versions of one op",
    lesson: "The primary must send each op’s checksum, not only its number. A rejoining replica then sees the conflict, and replaces its entry.",
    settings: RIVALS,
  },
  {
    id: "own-log",
    rule: "M08",
    writable: "log",
    name: "Trust your own log",
    note: "harder",
    text: "A new primary has collected the logs of a majority.",
    diff: ["log = best_of(reported_logs)", "log = own_log"],
    source: ["view_change/mod.rs", "mutation_applies(Mutation::SkipLogMerge"],
    ...LOST,
    lesson: "A new primary must adopt the most recent of the reported logs. A majority stored the write, so one of the reports has it.",
    embedSeeds: 120,
  },
  {
    id: "longest-log",
    rule: "M06",
    writable: "log",
    name: "The longest log wins",
    note: "rare",
    text: "A new primary chooses among the logs that it collected.",
    diff: ["max_by_key(|log| (log.view, log.head))", "max_by_key(|log| log.head)"],
    source: ["view_change/dvc_merge/mod.rs", "contains(Mutation::LongestLogWins"],
    // A new primary that has executed the dropped op halts on an assertion.
    invariants: ["I4", "I0"],
    harm: "left out a committed write",
    lesson: "The log from the latest view must win, however short. Whatever an older view committed is already in it.",
    settings: { ...RIVALS, partition: "0.0055", "cluster-crash": "0.004" },
  },
];

const SEEDS = 1000;
export const TICKS = 1000;

/** Three replicas and one client that only writes. Short timeouts fit many failovers into a run. Heartbeats are most of its cost. */
export const CLUSTER =
  "v=1&load=0.04&plane=producer&ordered=yes&delay-mean=2&retry=60&heartbeat=20&heartbeat-wait=45&view-change-wait=60&vote-resend=10&vote-expiry=60&prepare-resend=20&abdicate=120&probe=20&repair-retry=20";
const FAULTS =
  "cluster-crash=0.008&cluster-restart=0.05&crash-primary=yes&crash-stability=30&restart-stability=50&partition=0.008&unpartition=0.02&partition-mode=isolate-single";

/** @param {Bug} bug @param {boolean} isFixed @returns {string} the link of each seed's run, without the seed */
export const bugRun = ({ rule, settings }, isFixed) => mergeLink(`${CLUSTER}&${FAULTS}`, { ...settings, mutations: isFixed ? null : rule });

/** @param {Pick<Bug, "embedSeeds">} bug @param {boolean} isEmbed @returns {number} */
export const seedCount = ({ embedSeeds }, isEmbed) => (isEmbed && embedSeeds) || SEEDS;

/** @param {Bug} bug @param {import("../types.js").Finding} finding */
export const hasHarm = ({ invariants }, { property }) => invariants.includes(property?.[0] ?? "");

/**
 * Whether a failure is a clear example: its steps follow a request, and include the wrong decision and the harm.
 * @param {import("../types.js").WhatHappened} result
 */
export function isClearExample({ request, steps }) {
  const kinds = steps.flatMap(({ sentences }) => sentences.map(({ kind }) => kind));
  return request !== null && kinds.includes("decision") && kinds.includes("harm");
}

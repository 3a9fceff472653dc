/**
 * The page's own words: message kinds and their classes, timers, statuses, the glossary. What happened is worded by the
 * engine; this names what stands on the page. Must never know the store.
 */

import { groupNameOf, isShown } from "./groups.js";

/** @typedef {"replication" | "client" | "view-change" | "repair" | "heartbeat"} PacketClass */

/** Message kinds by their number in the engine. */
export const KINDS = /** @type {const} */ ([
  "Request",
  "Prepare",
  "PrepareOk",
  "Reply",
  "Eviction",
  "Commit",
  "StartViewChange",
  "DoViewChange",
  "StartView",
  "RequestStartView",
  "RequestPrepares",
  "RepairPrepare",
  "RepairDone",
  "RequestStateTransfer",
  "StateTransferTarget",
  "RequestStateChunk",
  "StateChunk",
  "RequestRebuild",
  "RebuildAnswer",
  "Login",
  "LoginReply",
]);

/** Kinds by which clients and replicas talk, by who says them. */
export const CLIENT_KINDS = { up: ["Request", "Login"], down: ["Reply", "Eviction", "LoginReply"] };

/** Kinds that travel between replicas, for filters. */
export const REPLICA_KINDS = /* @__PURE__ */ KINDS.filter((kind) => !CLIENT_KINDS.up.includes(kind) && !CLIENT_KINDS.down.includes(kind));

/** @type {PacketClass[]} */
const CLASSES = [
  "client",
  "replication",
  "replication",
  "client",
  "client",
  "heartbeat",
  "view-change",
  "view-change",
  "view-change",
  "view-change",
  "repair",
  "repair",
  "repair",
  "repair",
  "repair",
  "repair",
  "repair",
  "repair",
  "repair",
  "client",
  "client",
];

/** Kinds that answer or acknowledge; drawn hollow. */
const ANSWERS = new Set([2, 3, 12, 18, 20]);

/**
 * @param {number} kind
 * @returns {PacketClass}
 */
export function classOf(kind) {
  return CLASSES[kind] ?? "repair";
}

/**
 * @param {number} kind
 * @returns {boolean}
 */
export function isAnswer(kind) {
  return ANSWERS.has(kind);
}

/**
 * @param {number} kind
 * @param {number} op -1 for none
 * @returns {string} `Prepare 7`
 */
export function packetText(kind, op) {
  const name = KINDS[kind] ?? "message";
  return isAboutOp(kind) && op >= 0 ? `${name} ${op}` : name;
}

/**
 * @param {number} kind
 * @returns {boolean} whether a packet of this kind is about one op
 */
export function isAboutOp(kind) {
  return kind === 1 || kind === 2 || kind === 3 || kind === 11;
}

/**
 * @param {import("./types.js").LogEntry} entry
 * @returns {boolean} the disk could not give it back
 */
export function isDamaged(entry) {
  return entry.damaged === true || /** @type {string} */ (entry.state) === "damaged";
}

/**
 * @param {import("./types.js").Replica} replica
 * @returns {boolean} a hundredth of a second and more, or on its way there
 */
export function isClockOff({ clock }) {
  return Math.abs(clock.offset_micros) >= 10_000 || clock.drift_ppm !== 0;
}

/**
 * @param {import("./types.js").Replica} replica
 * @returns {string[]} what is wrong with its disk, in words
 */
export function diskTroubles({ disk, log }) {
  const damaged = log.filter(isDamaged).length;
  return [
    damaged > 0 ? `${damaged} damaged on disk` : "",
    disk.lies ? "disk ignores fsync" : "",
    disk.tears ? "next crash tears writes" : "",
    disk.slow_factor > 1 ? "slow disk" : "",
    disk.full ? "disk full" : "",
    disk.fails_sync ? "next fsync fails" : "",
    disk.fails_read ? "next read fails" : "",
  ].filter((text) => text !== "");
}

/** @type {Record<string, string>} */
const STATES = {
  committed: "committed",
  prepared: "prepared",
  writing: "being written",
  header: "header only",
  missing: "missing",
  unproven: "stored, not yet verified",
};

/**
 * @param {import("./types.js").LogEntry} entry
 * @returns {string} `op 5 of view 1, committed, damaged on disk`
 */
export function entryText(entry) {
  const view = entry.view === null ? "" : ` of view ${entry.view}`;
  const state = STATES[entry.state] ?? entry.state;
  return `op ${entry.op}${view}, ${state}${isDamaged(entry) ? ", damaged on disk" : ""}`;
}

/**
 * @param {import("./types.js").Frame} frame
 * @param {number} replica
 * @returns {Set<number>} ops at which a property is violated that this replica is concerned in
 */
export function brokenOps({ violations, group, groups }, replica) {
  const isHere = (/** @type {import("./types.js").Violation} */ violation) =>
    violation.op !== null && violation.replicas.includes(replica) && isShown({ group: groupNameOf(groups, violation.group) }, { group });
  return new Set(violations.filter(isHere).map(({ op }) => op ?? 0));
}

/**
 * One bug often breaks a property again and again: what is told is the first time, and how often. Of several that broke in
 * the same tick, what a client would notice comes first.
 * @template {{ property: string, tick: number, felt: boolean }} V
 * @param {V[]} violations in the order in which they were found
 * @returns {{ property: string, first: V, count: number }[]} one for each property
 */
export function violatedProperties(violations) {
  /** @type {Map<string, { property: string, first: V, count: number }>} */
  const found = new Map();
  for (const violation of violations) {
    const known = found.get(violation.property);
    if (known) known.count += 1;
    else found.set(violation.property, { property: violation.property, first: violation, count: 1 });
  }
  return [...found.values()].sort((a, b) => a.first.tick - b.first.tick || Number(b.first.felt) - Number(a.first.felt));
}

/**
 * What an acknowledged message outlives, by the durability of its topic.
 * @type {Record<string, string>}
 */
export const DURABILITIES = {
  persisted: "An acknowledged message is on the disks of a quorum: it survives a power loss on all replicas.",
  replicated: "An acknowledged message is in the memory of a quorum: it is lost if a quorum crashes at once, and the next view reports the loss.",
};

/** What clients ask for, by the engine's names. @type {Record<string, string>} */
export const PLANES = { partition: "messages", metadata: "metadata", mixed: "messages and metadata", uniform: "all operations, uniformly", lifecycle: "messages, with topic creation and deletion", consumer: "mostly reads", producer: "writes only" };

/** @type {Record<string, string>} */
const TIMERS = {
  heartbeat: "next heartbeat",
  "heartbeat-wait": "heartbeat timeout",
  "view-change-wait": "view change timeout",
  "start-view-change-resend": "resend StartViewChange",
  "do-view-change-resend": "resend DoViewChange",
  "prepare-resend": "resend Prepares",
  abdicate: "abdication timeout",
  probe: "resend RequestStartView",
  "repair-retry": "retry repair",
};

/**
 * @param {string} timer
 * @returns {string}
 */
export function timerText(timer) {
  return TIMERS[timer] ?? timer;
}

/** The timers whose end changes what a replica is, in the order in which they decide. */
export const DECIDING = ["view-change-wait", "heartbeat-wait", "abdicate", "probe", "heartbeat"];

/**
 * @param {import("./types.js").Replica} replica
 * @returns {{ timer: string, left: number, of: number } | null} the timer that decides next
 */
export function decidingTimer(replica) {
  for (const name of DECIDING) {
    const found = replica.timers.find(({ timer }) => timer === name);
    if (found) return found;
  }
  return null;
}

/**
 * @param {import("./types.js").Replica} replica
 * @returns {string} what it is, in one or two words
 */
export function roleOf(replica) {
  if (!replica.up) return "crashed";
  if (replica.paused) return "paused";
  if (replica.status === "view-change") return "view change";
  if (replica.status === "recovering" || replica.status === "recovering-head") return "recovering";
  if (replica.status === "rebuilding") return "rebuilding";
  if (replica.status === "booting") return "starting";
  return replica.primary ? "primary" : "backup";
}

/**
 * @param {import("./types.js").Replica} replica
 * @param {import("./types.js").Replica[]} all
 * @returns {string} the same, with the truth where the replica is wrong about itself
 */
export function roleInTruth(replica, all) {
  const role = roleOf(replica);
  if (role !== "primary") return role;
  const isReplaced = all.some((other) => other.up && other.status === "normal" && other.view > replica.view);
  return isReplaced ? "stale primary" : role;
}

/**
 * A row of the log says what its process did; apart from the log it needs to say who.
 * @param {import("./types.js").EventRow} row
 * @returns {string}
 */
export function rowText(row) {
  if (row.replica !== null) return `Replica ${row.replica} ${row.text}`;
  if (row.client !== null) return `Client ${row.client} ${row.text}`;
  return row.text.charAt(0).toUpperCase() + row.text.slice(1);
}

const HEARTBEAT_TIMEOUT = "How long a backup waits without hearing from the primary before it votes for a view change.";
const VIEW_CHANGE_TIMEOUT = "How long a view change may take before the replicas try the next view.";

/** Tooltip definitions, by term. @type {Record<string, string>} */
export const GLOSSARY = {
  view: "A numbered period with one primary, like a term in Raft. When the primary fails, the replicas move to the next view.",
  primary: "The replica that orders requests in a view (the leader, in Raft). Its index is the view number modulo the replica count.",
  backup: "A replica that stores and acknowledges the primary’s Prepares (a follower, in Raft).",
  op: "A position in the log, starting at 1. All replicas must commit the same entry at the same op.",
  log: "The ordered list of operations that the replicas agree on.",
  head: "The highest op in a replica’s log, committed or not.",
  held: "The op up to which the replica has full entries, not just headers.",
  commit: "An op is committed once a replication quorum has it on disk. After that it must never be lost or changed.",
  checkpoint: "A snapshot of the state machine at some op. WAL slots before it can be reused.",
  prepare: "The message in which the primary replicates an op, and the log entry it carries.",
  quorum: "The number of replicas needed to commit an op or to change view. The two quorums always intersect, so a new view sees every committed op.",
  heartbeat: "A periodic Commit message that tells the backups that the primary is alive.",
  "heartbeat timeout": HEARTBEAT_TIMEOUT,
  "heartbeat wait": HEARTBEAT_TIMEOUT,
  "view change": "VSR’s leader election: replicas vote to leave the view, send their logs to the next primary, and adopt the log it selects.",
  "view change timeout": VIEW_CHANGE_TIMEOUT,
  "view-change wait": VIEW_CHANGE_TIMEOUT,
  log_view: "The last view whose log this replica adopted. A view change prefers the highest log_view over the longest log.",
  recovering: "The replica restarted from disk and must learn the current view before it takes part.",
  rebuilding: "The replica’s disk was wiped. It cannot vote or ack until it has copied the log from its peers.",
  incarnation: "How many times this replica has started. It lets the replica ignore responses meant for it before a restart.",
  login: "A client authenticates to a replica with a password or access token. The login lasts until the replica restarts, the user is deleted or the token expires.",
  session: "Tracks a client’s request numbers, so that a retried request executes only once.",
  journal: "The write-ahead log (WAL): a ring of slots on disk that are reused after a checkpoint.",
  hash: "A fingerprint of every event so far. The same run has the same hash on every platform.",
  clog: "A clogged link queues its packets and delivers them together when the clog ends.",
  cut: "A cut link drops every packet until it is healed.",
  filter: "The link drops messages of the selected types and delivers the rest.",
  hold: "The link queues messages of the selected types until they are released.",
  seed: "The PRNG seed for all randomness in the run. The same seed gives the same run.",
  tick: "One step of simulated time: 10 ms.",
  superblock: "A replica’s durable metadata (view, log_view, commit number), stored in four copies. It needs two matching copies to start.",
  damaged: "The entry cannot be read: it is corrupt, torn, erased or overwritten by a misdirected write. The replica repairs it from its peers.",
  "fault atlas": "Limits random disk faults to what the cluster can repair. It does not limit faults that you inject.",
  group: "A consensus group with its own log, views and primary. There is one for metadata and one per topic partition.",
  metadata: "The consensus group that stores streams, topics, topic partitions and users.",
  partition: "A topic partition: the consensus group that stores part of a topic’s messages.",
  "network partition": "A fault that splits the cluster into sides that cannot reach each other, in one or both directions.",
  shard: "A part of a replica with its own inbox and message pump. Each group runs on one shard.",
  mutation: "A protocol rule that is disabled on purpose, to show why it is needed and which invariant catches the bug.",
  invariant: "A safety or liveness condition that the simulator checks throughout the run.",
  pipeline: "The maximum number of uncommitted ops that a primary has in flight.",
  digest: "A checksum of the state machine. Replicas at the same commit number must have the same digest.",
};

/** The engine's message kinds: their names, display classes and packet labels. */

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

/** The messages that share another's kind. Their numbers follow those of the kinds. */
export const SHARING = ["ClaimIncarnation", "ClaimAnswer", "CommitSynced", "Ping", "Pong", "RebuildOffer"];

/** Message kinds from clients to replicas (`up`), and back (`down`). */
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

/** Replies and acks, which are drawn hollow. */
const REPLY_KINDS = new Set([2, 3, 12, 18, 20]);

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
  return REPLY_KINDS.has(kind);
}

/**
 * @param {number} kind
 * @param {number} op -1 for none
 * @param {string | null} to the receiver, such as `1` or `c0`
 * @param {string} [message] its own name, if it shares its kind
 * @returns {string} `Prepare 7`
 */
export function packetText(kind, op, to, message) {
  // A redirect shares its kind with heartbeats, which no client gets.
  const name = classOf(kind) === "heartbeat" && to?.startsWith("c") ? "Redirect" : (message ?? KINDS[kind] ?? "message");
  return isAboutOp(kind) && op >= 0 ? `${name} ${op}` : name;
}

/**
 * @param {number} kind
 * @returns {boolean} whether a packet of this kind is about one op
 */
export function isAboutOp(kind) {
  return kind === 1 || kind === 2 || kind === 3 || kind === 11;
}

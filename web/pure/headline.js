/** Free play's headline: the situation now, in at most two clauses. The status line has the reasons and countdowns. */

import { listText } from "./format.js";

/** @import { WaitCause } from "./engine-types.js" */
/** @import { Frame } from "./types.js" */

/** A longer list of replicas would not fit on the line. */
const NAMES_MAX = 3;

/** The other backups may still hear from it. @param {string} primary @param {number[]} waiting */
function silenceText(primary, waiting) {
  if (waiting.length === 0) return `The cluster is waiting for ${primary}.`;
  const who = waiting.length > NAMES_MAX ? `${waiting.length} replicas` : listText(waiting.map((id) => `R${id}`));
  return `${who} ${waiting.length === 1 ? "has" : "have"} stopped hearing from ${primary}.`;
}

/** @type {Record<WaitCause, (primary: string, involved: number[]) => string>} */
const WAITS = {
  "no-quorum": () => "There is no quorum, so new writes must wait.",
  recovering: () => "The replicas are looking for a primary.",
  "primary-silent": silenceText,
  "view-change": (primary) => `The view is changing, with ${primary} as the next primary.`,
  "untrusted-replicas": () => "The view change needs more logs.",
  "undecided-op": () => "The view change can neither keep nor truncate an op.",
  "too-few-backups": (primary) => `${primary} is the primary, but has no quorum.`,
  "blocked-disk": (primary) => `${primary} is the primary, but a disk is blocking new writes.`,
  "missing-acks": (primary) => `${primary} is the primary, and is waiting for acks.`,
  "full-wal": (primary) => `${primary} is the primary, but its WAL is full.`,
  "client-cut-off": (primary) => `${primary} is the primary, but a client is cut off from it.`,
  "client-at-backup": (primary) => `${primary} is the primary, but a client has yet to find it.`,
  "no-reply": (primary) => `${primary} is the primary, and a client is waiting for its reply.`,
  "data-lost": () => "The cluster needs data that no replica has.",
  evictions: () => "The clients keep evicting each other’s sessions.",
};

/** @param {Frame} frame */
export function headlineOf({ diagnosis, replicas, violations, quorums, lost_ops: lost }) {
  const { cause, phase, quorum, involved } = diagnosis;
  const stale = diagnosis.stale_primaries.filter((id) => !replicas[id].abdicated);
  const primary = `R${diagnosis.primary}`;
  if (violations.length > 0) return "The cluster has broken an invariant.";
  const hasQuorum = quorum.length >= quorums.replication;
  if (hasQuorum && stale.length > 0) {
    return `${stale.length === 1 ? "Two" : stale.length + 1} primaries, but only ${primary} has a quorum.`;
  }
  if (cause === "primary-silent" && phase === "votes") return `A vote to replace ${primary} has begun.`;
  if (cause === "primary-silent" && phase === "do-view-change") return `The view change is waiting for ${primary}.`;
  if (cause === "no-quorum" && lost > 0) return "Acknowledged data is lost, and there is no quorum.";
  if (cause !== null) return WAITS[cause](primary, involved);
  if (!hasQuorum) return `${primary} is the primary, and needs no quorum to commit.`;
  return `${primary} is the primary, and has a quorum.`;
}

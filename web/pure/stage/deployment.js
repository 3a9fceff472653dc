/** Quorums and the placement of nodes in regions. A test compares the placement with the engine's. */

/** The URL keys of quorums, regions and retries. No fault profile sets them. */
export const DEPLOYMENT_KEYS = ["replication-quorum", "view-change-quorum", "regions", "client-regions", "region-latency", "retry-to"];

/** @param {Pick<import("../types.js").Frame, "quorums" | "membership">} frame */
export const hasUnsafeQuorums = ({ quorums, membership }) => quorums.replication + quorums.view_change <= membership.members.length;

/** Unsafe quorums always include one. @param {Pick<import("../types.js").Frame, "quorums" | "membership">} frame */
export const hasMinorityQuorum = ({ quorums, membership }) => 2 * Math.min(quorums.replication, quorums.view_change) <= membership.members.length;

/**
 * @param {string} placement a value of `regions` or `client-regions`
 * @param {number} count the number of replicas or clients
 * @returns {string[]} the region letter of each
 */
export function lettersOf(placement, count) {
  const pattern = "abc".slice(0, Number(placement) || 0) || placement;
  return Array.from({ length: count }, (_, id) => pattern.charAt(id % pattern.length));
}

/** @param {import("../types.js").Frame} frame @returns {boolean} whether some machine is a spare, or was one */
export const hasHadSpares = ({ view, replica_count }) => view.configuration > 1 || view.members.length < replica_count;

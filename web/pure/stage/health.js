/** Whether the shown group has a working primary and, if not, whether it can elect one. Narration and playback speed depend on it. */

import { isBlocked, wireOf } from "../wires.js";

/**
 * @typedef {import("../types.js").Frame} Frame
 * @typedef {import("../types.js").Replica} Replica
 * @typedef {object} Health
 * @property {"available" | "detecting" | "view-change" | "no-quorum"} phase detecting: a quorum could replace the primary, but has not voted yet
 * @property {Replica[]} members the replicas that can commit or elect; without a quorum, the largest connected group
 * @property {number} view
 */

/** @param {Frame} frame @param {number} from @param {number} to */
export function delivers(frame, from, to) {
  const wire = wireOf(frame, String(from), String(to));
  // A clog that ends within a second is only latency.
  return !isBlocked(wire) && !(wire?.clogged && (wire.clogged_until ?? Number.POSITIVE_INFINITY) - frame.tick > 100);
}

/** @param {Frame} frame @returns {Health} */
export function healthOf(frame) {
  const running = frame.replicas.filter(({ up, paused, status }) => up && !paused && status !== "rebuilding");
  const peersOf = (/** @type {Replica} */ { id }) => running.filter((other) => delivers(frame, id, other.id) && delivers(frame, other.id, id));
  for (const primary of running.filter((replica) => replica.primary && replica.status === "normal").sort((a, b) => b.view - a.view)) {
    const members = peersOf(primary).filter(({ view }) => view <= primary.view);
    if (members.length >= frame.quorums.replication) return { phase: "available", members, view: primary.view };
  }
  const members = running.map(peersOf).reduce((most, peers) => (peers.length > most.length ? peers : most), []);
  const view = Math.max(0, ...members.map((replica) => replica.view));
  if (members.length < frame.quorums.view_change) return { phase: "no-quorum", members, view };
  return { phase: members.some(({ status }) => status === "view-change") ? "view-change" : "detecting", members, view };
}

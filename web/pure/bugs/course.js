/** The course of a short run, tick by tick: what each replica held, and which writes were acknowledged. A replay's sentences are read from it. */

import { isBlocked, wireOf } from "../wires.js";

/**
 * @typedef {import("../types.js").Frame} Frame
 * @typedef {object} Write a client's write at one op. A retry that is prepared again is another one
 * @property {number} op
 * @property {number} view in which it was prepared
 * @property {number} client
 * @property {number} request
 * @property {number} primary the replica that prepared it
 * @property {number} prepared a tick, like the next two
 * @property {number | null} executed first by any replica
 * @property {number | null} acknowledged when its client had the reply
 * @typedef {object} Holder a replica at one tick
 * @property {boolean} isChangingView
 * @property {number} view
 * @property {number} logView
 * @property {number} head
 * @property {Map<Write, boolean>} log whether it has executed each
 * @property {string} fault completes “R1 is”; empty if it is up and connected
 * @typedef {{ tick: number, replicas: Holder[], reported: Frame["counted"]["view_change"] }} Moment
 */

export class Course {
  /** By tick. @type {Moment[]} */
  moments = [];
  /** In the order of their preparation. @type {Write[]} */
  writes = [];
  /** @type {Frame["violations"]} */
  violations = [];
  /** @type {Map<string, Write>} */
  #byChecksum = new Map();
  #nextEvent = 0;

  /**
   * Call it at every tick, from tick 0.
   * @param {Frame} frame
   * @param {(from: number) => Pick<import("../types.js").Row, "waited_ticks" | "client" | "op">[]} eventsFrom
   */
  observe(frame, eventsFrom) {
    const { tick } = frame;
    // A frame has only the end of each log.
    const older = (/** @type {number} */ id, /** @type {number} */ first) =>
      [...(this.moments.at(-1)?.replicas[id].log ?? [])].filter(([{ op }]) => op < first);
    const replicas = frame.replicas.map(({ id, status, view, log_view: logView, head, log }) => ({
      isChangingView: status === "view-change",
      view,
      logView,
      head,
      log: new Map([...older(id, log[0]?.op ?? head + 1), ...log.flatMap((entry) => this.#held(entry, id, tick))]),
      fault: faultOf(frame, id),
    }));
    this.moments.push({ tick, replicas, reported: frame.counted.view_change });
    this.violations = frame.violations;
    for (const reply of eventsFrom(this.#nextEvent).filter((row) => row.waited_ticks !== null)) {
      const write = this.writes.findLast(({ client, op, executed }) => client === reply.client && op === reply.op && executed !== null);
      if (write) write.acknowledged ??= tick;
    }
    this.#nextEvent = frame.next_event;
  }

  /** @param {import("../types.js").OpFrame} entry @param {number} replica @param {number} tick @returns {[Write, boolean][]} none for a registration, or without a body */
  #held({ op, view, checksum, state, label }, replica, tick) {
    if (!label || label.request === 0 || checksum === null || view === null) return [];
    let write = this.#byChecksum.get(checksum);
    if (!write) {
      write = { op, view, client: label.client, request: label.request, primary: replica, prepared: tick, executed: null, acknowledged: null };
      this.#byChecksum.set(checksum, write);
      this.writes.push(write);
    }
    if (state === "committed") write.executed ??= tick;
    return [[write, state === "committed"]];
  }

  /** @param {Write} write @param {number} tick @returns {number[]} the replicas whose log has it */
  holders(write, tick) {
    return this.moments[tick].replicas.flatMap(({ log }, id) => (log.has(write) ? id : []));
  }

  /** @param {Write} write @returns {Write[]} it, and its retries that were prepared */
  attempts(write) {
    return this.writes.filter((other) => isSameRequest(write, other));
  }

  /** @param {number} replica @param {number} view @returns {Moment | undefined} the first in which it has left the views before that one */
  entry(replica, view) {
    return this.moments.find(({ replicas }) => replicas[replica].view >= view);
  }
}

/** @param {Write} one @param {Write} other */
export const isSameRequest = (one, other) => one.client === other.client && one.request === other.request;

/** @param {Frame} frame @param {number} id */
function faultOf(frame, id) {
  if (!frame.replicas[id].up) return "down";
  const peers = frame.replicas.filter((peer) => peer.id !== id);
  const isUnheard = peers.every((peer) => isBlocked(wireOf(frame, `${id}`, `${peer.id}`)));
  const isDeaf = peers.every((peer) => isBlocked(wireOf(frame, `${peer.id}`, `${id}`)));
  return isUnheard && isDeaf ? "cut off" : isUnheard ? "unable to reach the others" : isDeaf ? "unable to hear the others" : "";
}

/** The facts from which a found bug's replay is written: the engine's moments of a short run, and its state at a tick. */

import { isBlocked, wireOf } from "../wires.js";

/**
 * @import { FaultSpan, Frame, LogEntry, Moment, MomentKind } from "../types.js"
 * @typedef {object} Write a client's write at one op. A retry that is prepared again is another one
 * @property {number} op
 * @property {string | null} checksum
 * @property {number} view in which it was prepared
 * @property {number} client
 * @property {number} request
 * @property {number} primary the replica that prepared it
 * @property {number} prepared a tick, like the next two
 * @property {number | null} executed first by any replica
 * @property {number | null} acknowledged when its client had the reply
 * @typedef {object} RunState
 * @property {() => Frame} frame
 * @property {(replica: number, ops: number[]) => LogEntry[] | null} logEntries
 * @property {(since: number) => FaultSpan[]} faultHistory
 */

/** The moments that a course needs. @type {MomentKind[]} */
export const COURSE_KINDS = ["prepared", "stored", "executed", "reply", "view-change", "joined"];

export class Course {
  #moments;
  #seek;
  /** By tick. @type {Map<number, Frame>} */
  #frames = new Map();

  /**
   * @param {Moment[]} moments from tick 0
   * @param {number} end the last tick
   * @param {(tick: number) => RunState} seek its result is valid until the next call
   */
  constructor(moments, end, seek) {
    this.#moments = moments;
    this.#seek = seek;
    this.end = end;
    /** In the order of their preparation. */
    this.writes = writesOf(moments);
    this.violations = this.frameAt(end).violations;
    this.faults = seek(end).faultHistory(0);
  }

  /** @param {MomentKind[]} kinds */
  moments(...kinds) {
    return this.#moments.filter(({ kind }) => kinds.includes(kind));
  }

  /** @param {number} tick */
  frameAt(tick) {
    const frame = this.#frames.get(tick) ?? this.#seek(tick).frame();
    this.#frames.set(tick, frame);
    return frame;
  }

  /** @param {number} replica @param {Write} write @param {number} tick */
  hasExecuted(replica, { checksum }, tick) {
    return this.moments("executed").some((moment) => moment.replica === replica && moment.checksum === checksum && moment.tick <= tick);
  }

  /** @param {number} replica @param {Write} write @param {number} tick @returns {boolean} false for a mere header */
  holds(replica, write, tick) {
    const { head, log } = this.frameAt(tick).replicas[replica];
    if (write.op > head) return false;
    // A frame has only the end of each log.
    const entry = log.find(({ op }) => op === write.op) ?? this.#seek(tick).logEntries(replica, [write.op])?.[0];
    // An entry that has left the log is in the snapshot.
    if (!entry) return this.hasExecuted(replica, write, tick);
    return entry.checksum === write.checksum && entry.label !== null;
  }

  /** @param {Write} write @param {number} tick @returns {number[]} the replicas that have it */
  holders(write, tick) {
    return this.frameAt(tick).replicas.flatMap(({ id }) => (this.holds(id, write, tick) ? id : []));
  }

  /** @param {Write} write @returns {Write[]} it, and its retries that were prepared */
  attempts(write) {
    return this.writes.filter((other) => isSameRequest(write, other));
  }

  /** @param {number} id a replica @param {number} tick @returns {string} completes “R1 is”; empty if it is up and connected */
  faultOf(id, tick) {
    const frame = this.frameAt(tick);
    if (!frame.replicas[id].up) return "down";
    const peers = frame.replicas.filter((peer) => peer.id !== id);
    const isUnheard = peers.every((peer) => isBlocked(wireOf(frame, `${id}`, `${peer.id}`)));
    const isDeaf = peers.every((peer) => isBlocked(wireOf(frame, `${peer.id}`, `${id}`)));
    if (isUnheard) return isDeaf ? "cut off" : "unable to reach the others";
    return isDeaf ? "unable to hear the others" : "";
  }
}

/** @param {Pick<Moment, "client" | "request">} one @param {Pick<Moment, "client" | "request">} other */
export const isSameRequest = (one, other) => one.client === other.client && one.request === other.request;

/** @param {Moment[]} moments @returns {Write[]} without registrations, which are request 0 */
function writesOf(moments) {
  /** @type {Write[]} */
  const writes = [];
  for (const moment of moments) {
    const { kind, tick, replica, client, request, op, view, checksum } = moment;
    if (kind === "prepared" && request && replica !== null && client !== null && op !== null && view !== null) {
      writes.push({ op, checksum, view, client, request, primary: replica, prepared: tick, executed: null, acknowledged: null });
    } else if (kind === "executed") {
      const write = writes.findLast((each) => each.checksum === checksum);
      if (write) write.executed ??= tick;
    } else if (kind === "reply") {
      const write = writes.findLast((each) => each.op === op && isSameRequest(each, moment) && each.executed !== null);
      if (write) write.acknowledged ??= tick;
    }
  }
  return writes;
}

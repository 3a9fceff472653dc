/**
 * When nothing happens, and how far one may skip then. A stretch is quiet while only heartbeats and retries travel and
 * no replica or client changes; skipping stops before a timer that decides. Pure: must never know the clock.
 */

import { ownWrite } from "../pure/data.js";
import { isBlocked, wireOf } from "../pure/wires.js";

/** @typedef {import("../pure/types.js").Frame} Frame */
/** @typedef {import("../pure/types.js").Packet} Packet */

const REQUEST = 0;
const COMMIT = 5;
/** Sends that changed nothing for this long are repetitions. */
const STALE_TICKS = 30;
/** How many ticks before a deciding timer skipping ends. */
const LEAD_TICKS = 3;
/** Virtual ticks a second at the height of a skip. */
export const SKIP_TICKS_PER_SECOND = 320;

/** A failover is many round trips, so slow motion speeds up by this factor, to at most this many ticks a second. */
const FAILOVER = { factor: 6, paceMax: 20 };

const TIMERS_THAT_DECIDE = new Set(["heartbeat-wait", "view-change-wait", "abdicate", "probe"]);

/**
 * @param {Frame} frame
 * @returns {string} equal as long as no replica and no client changes
 */
export function signatureOf(frame) {
  const replicas = frame.replicas.map((replica) =>
    [
      replica.up,
      replica.paused,
      replica.status,
      replica.view,
      replica.log_view,
      replica.head,
      replica.held,
      replica.commit_min,
      replica.commit_max,
      replica.leave_votes.length,
      replica.log_votes.length,
    ].join(),
  );
  const clients = frame.clients.map((client) => [client.state, client.request, client.replies].join());
  const groups = frame.groups.map((group) => [group.view, group.primary, group.commit_max, group.head].join());
  return `${replicas.join(";")}|${clients.join(";")}|${groups.join(";")}`;
}

/**
 * @param {Frame} frame
 * @param {Packet[]} packets
 * @param {number} unchangedTicks for how long the signature has stood
 * @returns {boolean}
 */
export function isQuiet(frame, packets, unchangedTicks) {
  if (unchangedTicks >= STALE_TICKS) return true;
  return packets.every((packet) => packet.kind === COMMIT || packet.isHeld || isRetry(frame, packet));
}

/**
 * @param {Frame} frame
 * @param {Packet} packet
 * @returns {boolean}
 */
function isRetry(frame, packet) {
  if (packet.kind !== REQUEST) return false;
  const client = frame.clients[Number(packet.from.slice(1))];
  return client !== undefined && client.attempts > 1;
}

/**
 * @param {Frame} frame
 * @returns {number} ticks that may pass before a timer decides something
 */
export function skippableTicks(frame) {
  let least = Number.POSITIVE_INFINITY;
  for (const replica of frame.replicas) {
    if (!replica.up || replica.paused) continue;
    for (const { timer, left } of replica.timers) {
      // During a view change the probe only repeats a question.
      if (timer === "probe" && replica.status === "view-change") continue;
      if (TIMERS_THAT_DECIDE.has(timer)) least = Math.min(least, left);
    }
  }
  return Math.max(0, least - LEAD_TICKS);
}

/** Under the automatic speed, in ticks a second: a write takes about a second. */
const AUTO_PACE = { routine: 8, cruise: 12, randomFaults: 50 };
/**
 * The limit while the visitor acts, so that faults which are meant as one land together. It is the speed of a healthy
 * cluster under load. Without load, idle time is skipped, which would be far too fast.
 */
export const ACTING_PACE = AUTO_PACE.cruise;
/** Routine traffic gains this many ticks a second with each second in which nothing notable happens. */
const ROUTINE_GAIN = 4;
/** What is left of a wait passes in about this many seconds, so time eases out just before it ends. */
const HURRY_SECONDS = { timeout: 0.6, clog: 2 };
/** About one round trip with an fsync. */
const OWN_WRITE_TICKS = 12;
/** A longer clog is not worth hurrying through. */
const CLOG_TICKS_MAX = 3000;

/**
 * The automatic speed while packets are in flight.
 * @param {Frame} frame
 * @param {number} routineMs since the last milestone or user action
 * @param {boolean} hasMilestone its line is still on screen
 * @returns {number} ticks a second
 */
export function autoPace({ faults, knobs, replicas, links, tick }, routineMs, hasMilestone) {
  if (hasMilestone) return AUTO_PACE.routine;
  const hasRandomFaults = faults.profile !== "none" || faults.crash_per_million > 0;
  const routine = Math.min(hasRandomFaults ? AUTO_PACE.randomFaults : AUTO_PACE.cruise, AUTO_PACE.routine + (ROUTINE_GAIN * routineMs) / 1000);
  // A healthy cluster resets these timers with every heartbeat or commit.
  const timeouts = replicas
    .flatMap(({ up, paused, timers }) => (up && !paused ? timers : []))
    .filter(({ timer, left, of }) => (timer === "heartbeat-wait" || timer === "abdicate") && of - left > 1.5 * knobs.heartbeat_ticks)
    .map(({ left }) => left / HURRY_SECONDS.timeout);
  const clogs = links.map(({ clogged_until: until }) => (until ?? tick) - tick).filter((left) => left <= CLOG_TICKS_MAX);
  return Math.min(SKIP_TICKS_PER_SECOND, Math.max(routine, ...timeouts, ...clogs.map((left) => left / HURRY_SECONDS.clog)));
}

/**
 * How to play the present moment when idle time is skipped.
 * @param {Frame} frame
 * @param {Packet[]} packets
 * @param {number} unchangedTicks
 * @param {number} pace the chosen speed, in ticks a second
 * @returns {{ least: number, isIdle: boolean }} least: the speed when not skipping
 */
export function tempoOf(frame, packets, unchangedTicks, pace) {
  const { phase, cause, quorum } = frame.diagnosis;
  const isLaterView = frame.view.count > 0 || frame.view.configuration > 1;
  const isElecting = quorum.length === 0 && phase !== "no-quorum" && frame.tick > 0;
  // A failover ends when the clients have found the new primary.
  const isFailover = isElecting || (isLaterView && frame.clients.some(({ state, attempts }) => state === "waiting" && attempts > 1));
  const timedOut = frame.replicas.filter(({ id, leave_votes: votes }) => votes.includes(id));
  // Until a quorum has timed out, no packet changes anything.
  const awaitsTimeout = isElecting && (cause === "primary-silent" || phase === "normal") && timedOut.length < frame.quorums.view_change;
  const arriving = packets.filter(({ from, to }) => !isBlocked(wireOf(frame, from, to)) && frame.replicas[Number(to)]?.up !== false);
  // Skipping ahead would close the window in which a power cut loses an acknowledged write.
  const running = frame.replicas.filter(({ up }) => up);
  const isHeadVolatile = running.every((replica) => replica.writes_pending > 0) && running.some(({ head, commit_min }) => commit_min === head);
  const awaitsWriteback = isHeadVolatile || running.some(({ disk }) => !disk.lies && disk.unsynced > 0 && disk.pending === 0);
  return {
    least: isFailover ? Math.max(pace, Math.min(FAILOVER.paceMax, pace * FAILOVER.factor)) : pace,
    isIdle: skippableTicks(frame) > 0 && (awaitsTimeout || (!awaitsWriteback && isQuiet(frame, arriving, unchangedTicks))),
  };
}

/**
 * @param {Frame} frame
 * @returns {string} changes with each step of the own client's write that is worth a pause; empty if there is none
 */
export function ownWriteStep(frame) {
  const write = ownWrite(frame);
  if (!write || write.stage === "queued" || write.stage === "sent") return "";
  return `${write.id} ${write.stage} ${write.entry?.checksum}`;
}

/**
 * @param {Frame} frame
 * @param {number} stepTick when the own client's write took its last step
 * @returns {number | null} the automatic speed just after that, while the next step may be in flight
 */
export function ownWritePace(frame, stepTick) {
  const write = ownWrite(frame);
  if (write?.state !== "pending") return null;
  return frame.tick - Math.max(write.tick, stepTick) < OWN_WRITE_TICKS ? AUTO_PACE.routine : null;
}

/** Derives a replica's role, next timeout, and disk and clock faults from its frame. */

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
    disk.partial_writeback ? "next crash keeps some unsynced writes" : "",
    disk.hangs ? "disk hangs" : "",
    disk.slow_factor > 1 ? "slow disk" : "",
    disk.full ? "disk full" : "",
    disk.fails_sync ? "next fsync fails" : "",
    disk.fails_read ? "next read fails" : "",
  ].filter((text) => text !== "");
}

/** @param {string | undefined} role @returns {boolean} whether it is that of a replica without a process */
export const isDownRole = (role) => role === "crashed" || role === "killed" || role === "exited";

/** @param {import("./types.js").Replica} replica @returns {boolean} whether a crash can still take its page cache */
export const hasPower = ({ up, disk }) => up || disk.killed;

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
  if (!replica.up) return replica.disk.killed ? "killed" : replica.disk.starts_again === null ? "crashed" : "exited";
  if (replica.paused) return "paused";
  if (replica.status === "view-change") return "view change";
  if (replica.status === "recovering" || replica.status === "recovering-head") return "recovering";
  if (replica.status === "rebuilding") return "rebuilding";
  if (replica.status === "booting") return "starting";
  return replica.primary ? "primary" : "backup";
}

/**
 * @param {import("./types.js").Replica} replica
 * @param {import("./types.js").Diagnosis} diagnosis
 * @returns {string} the same, with the truth where the replica is wrong about itself
 */
export function roleInTruth(replica, diagnosis) {
  return diagnosis.stale_primaries.includes(replica.id) ? "stale primary" : roleOf(replica);
}

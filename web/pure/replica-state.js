/** Derives a replica's role, next timeout, and disk and clock faults from its frame. */

import { secondsText } from "./format.js";

/**
 * @param {import("./types.js").LogEntry} entry
 * @returns {boolean} whether the entry is unreadable on disk
 */
export function isDamaged(entry) {
  return entry.damaged === true || /** @type {string} */ (entry.state) === "damaged";
}

/**
 * @param {import("./types.js").Replica} replica
 * @returns {boolean} whether the clock is off by at least 10 ms, or is drifting
 */
export function isClockOff({ clock }) {
  return Math.abs(clock.offset_micros) >= 10_000 || clock.drift_ppm !== 0;
}

/**
 * @param {import("./types.js").Replica} replica
 * @returns {string[]} a description of each of its disk faults
 */
export function diskFaults({ disk, log }) {
  const damaged = log.filter(isDamaged).length;
  return [...(damaged > 0 ? [`${damaged} damaged on disk`] : []), ...disk.faults.flatMap(({ label, is_on_disk }) => (is_on_disk ? [label] : []))];
}

/** @param {import("./types.js").Replica} replica @returns {string} the state of its disk, in a few words */
export function diskText(replica) {
  const { starts_again: startsAgain } = replica.disk;
  return [...diskFaults(replica), ...(startsAgain === null ? [] : [`restarts at ${secondsText(startsAgain)}`])].join(", ") || "healthy";
}

/** @param {import("./types.js").Replica} replica @returns {string} its clock's offset and drift */
export function clockText({ clock: { offset_micros: micros, drift_ppm: drift } }) {
  const direction = micros > 0 ? "ahead" : "behind";
  const offset = micros === 0 ? "no offset" : `${Math.abs(micros) / 1000} ms ${direction}`;
  if (drift === 0) return offset;
  return `${offset}, ${drift > 0 ? "gains" : "loses"} ${Math.abs(drift)} ppm`;
}

/** @param {string | undefined} role @returns {boolean} whether the role means that the process is not running */
export const isDownRole = (role) => role === "crashed" || role === "killed" || role === "exited" || role === "halted";

/** @param {string | undefined} role @returns {boolean} whether the role means that the machine is running, but is not a member */
export const isSpareRole = (role) => role === "spare" || role === "removed";

/** @param {import("./types.js").Replica} replica @returns {boolean} whether the machine is on, so that a power cut can still lose its page cache */
export const hasPower = ({ up, disk }) => up || disk.killed;

/** The timers that the page shows on a replica, highest priority first. */
export const DISPLAYED_TIMERS = ["view-change-wait", "heartbeat-wait", "abdicate", "probe", "heartbeat"];

/**
 * @param {import("./types.js").Replica} replica
 * @returns {{ timer: string, left: number, of: number } | null} its highest-priority running timer
 */
export function displayedTimer(replica) {
  for (const name of DISPLAYED_TIMERS) {
    const found = replica.timers.find(({ timer }) => timer === name);
    if (found) return found;
  }
  return null;
}

/**
 * @param {import("./types.js").Replica} replica
 * @returns {string} its role or status, in one or two words
 */
function roleOf(replica) {
  if (!replica.up) return replica.disk.killed ? "killed" : replica.disk.starts_again === null ? "crashed" : "exited";
  if (replica.paused) return "paused";
  if (replica.status === "view-change") return "view change";
  if (replica.status === "recovering" || replica.status === "recovering-head") return "recovering";
  if (replica.status === "rebuilding") return "rebuilding";
  if (replica.status === "booting") return "starting";
  if (replica.primary) return replica.abdicated ? "abdicated" : "primary";
  return "backup";
}

/**
 * @param {import("./types.js").Replica} replica
 * @param {Pick<import("./types.js").Frame, "diagnosis" | "active_faults" | "membership" | "views">} frame
 * @returns {string} like `roleOf`, but "halted" for a replica that stopped itself, "stale primary" for a deposed primary that still acts as one,
 *   and "spare", "joining" or "removed" for a running machine that does not serve as a member
 */
export function roleInTruth(replica, { diagnosis, active_faults: faults, membership, views }) {
  if (faults.some(({ kind, by, undo }) => kind === "crashed" && by === null && undo.includes(`restart.${replica.id}`))) return "halted";
  if (!replica.abdicated && diagnosis.stale_primaries.includes(replica.id)) return "stale primary";
  const [role, standing] = [roleOf(replica), membership.roles[replica.id] ?? "member"];
  if (standing === "member" || !replica.up || replica.paused || role === "primary") return role;
  // With a rule disabled, a machine can serve in a configuration that the others have not agreed on.
  const { configuration, members } = views[replica.id];
  const ahead = configuration - membership.configuration;
  if ((ahead > 0 || (ahead < 0 && diagnosis.may_miscount)) && members.includes(replica.id)) return role;
  if (standing === "leaving") return membership.members.includes(replica.id) ? role : "removed";
  return standing;
}

/** Suggests the range of a clip: the visitor's actions, or else the last fault, and the cluster's reaction. */

import { inSlices } from "../../sim/replay.js";
import { whatHappenedIn } from "../../sim/what-happened.js";

/**
 * @typedef {import("../../pure/types.js").FaultSpan} FaultSpan
 * @typedef {{ from: number, to: number }} TickRange both ends are included
 * @typedef {TickRange & { ending: "commit" | "quorum" | "unaffected" | "stall" | "violation" | "no-fault" }} SuggestedRange
 */

/** About a second of playback before the fault, and half of one after the recovery. */
const LEAD_TICKS = 8;
const TAIL_TICKS = 4;
/** How much routine traffic is shown where nothing marks the end of the range. */
const ROUTINE_TICKS = 60;
/** An older fault is too far from a violation to share a clip with it. */
const CAUSE_TICKS_MAX = 2000;
/** An action this long before the last one would not fit into the same clip. */
const ACTIONS_TICKS_MAX = 3000;
/** How long after a fault to look for a recovery: at least the first, and up to the shown tick within the second. */
const RECOVERY_TICKS = { min: 3000, max: 20_000 };
/** The least time for which a group must stay healthy without a commit to count as idle. */
const IDLE_TICKS_MIN = 300;
/** The moments at which a group may become blocked, or unblocked. @type {import("../../pure/types.js").MomentKind[]} */
const TURNS = ["action", "fault", "crash", "kill", "restart", "retry", "timeout", "abdication", "view-change", "start-view", "joined", "handover", "violation"];

/**
 * The range may end after the shown tick, since the run's future is determined.
 * @param {{ link: string, group: string }} run
 * @param {{ tick: number, faults: FaultSpan[], actions: number[], violation: number | undefined }} shown the faults so far, and the ticks of the
 *   visitor's actions and of the first violation
 * @param {() => boolean} isWanted
 * @param {import("../../sim/replay.js").OpenRun} open
 * @returns {Promise<SuggestedRange | null>} null if cancelled
 */
export async function suggestRange({ link, group }, { tick, faults, actions, violation }, isWanted, open) {
  const leadIn = (/** @type {number} */ start) => Math.max(0, start - LEAD_TICKS);
  const firstActionFor = (/** @type {number} */ end) => actions.find((at) => at <= end && end - at <= ACTIONS_TICKS_MAX);
  if (violation !== undefined) {
    const cause = firstActionFor(violation) ?? lastStart(faults.filter(({ from }) => from <= violation && violation - from <= CAUSE_TICKS_MAX));
    return { from: leadIn(cause ?? violation - ROUTINE_TICKS), to: violation, ending: "violation" };
  }
  const fault = actions.at(-1) ?? lastStart(faults);
  if (fault === undefined) return { from: Math.max(0, tick - ROUTINE_TICKS), to: Math.max(tick, ROUTINE_TICKS), ending: "no-fault" };
  const sim = await open(link, fault, isWanted);
  if (!sim) return null;
  const horizon = Math.min(fault + RECOVERY_TICKS.max, Math.max(fault + RECOVERY_TICKS.min, tick));
  const end = await inSlices(recoverySearch(sim, group, fault, horizon), isWanted);
  if (!end) return null;
  const first = firstActionFor(fault) ?? fault;
  if (first === fault || end.ending === "violation" || end.ending === "stall") return { from: leadIn(first), ...end };
  // An earlier action may still have an effect, such as the retry of a write after the heal.
  const told = await whatHappenedIn(link, fault, { looksAhead: true }, isWanted);
  return told && { from: leadIn(first), ...end, to: Math.max(end.to, Math.min(horizon, told.until)) };
}

/** @param {FaultSpan[]} faults */
const lastStart = (faults) => (faults.length === 0 ? undefined : Math.max(...faults.map(({ from }) => from)));

/**
 * @param {import("../../sim/engine.js").Sim} sim at the fault
 * @param {string} group
 * @param {number} fault its tick
 * @param {number} horizon
 * @returns {() => Omit<SuggestedRange, "from"> | null} runs a few ticks; null until the end of the range is known
 */
function recoverySearch(sim, group, fault, horizon) {
  sim.selectGroup(group);
  let frame = sim.frame();
  // A fault may have no effect until a timeout expires.
  const reactionTicks = 2 * frame.knobs.heartbeat_wait_ticks;
  const idleTicks = Math.max(IDLE_TICKS_MIN, reactionTicks);
  let [wasBlocked, lastTrouble] = [false, fault];
  return () => {
    if (frame.violations.length > 0) return { to: Math.max(fault, frame.violations[0].tick), ending: "violation" };
    const isBlocked = frame.diagnosis.cause !== null;
    wasBlocked ||= isBlocked;
    const deadline = Math.min(horizon, lastTrouble + idleTicks);
    if (frame.tick >= deadline) {
      if (isBlocked) return { to: Math.min(horizon, fault + reactionTicks), ending: "stall" };
      return { to: lastTrouble + ROUTINE_TICKS, ending: wasBlocked ? "quorum" : "unaffected" };
    }
    const firstEvent = sim.eventCount();
    sim.advanceTicks(TAIL_TICKS);
    sim.selectGroup(group);
    const moments = sim.moments(firstEvent, wasBlocked ? [...TURNS, "commit"] : TURNS);
    if (moments.length === 0 && sim.tick() < deadline) return null;

    const committed = frame.groups.find(({ name }) => name === group)?.commit_max ?? 0;
    const hasCommit = moments.some(({ kind, op }) => kind === "commit" && op !== null && op > committed);
    frame = sim.frame();
    const isHealthy = frame.diagnosis.cause === null && frame.violations.length === 0;
    if (isBlocked || !isHealthy) lastTrouble = frame.tick;
    return hasCommit && isHealthy ? { to: frame.tick + TAIL_TICKS, ending: "commit" } : null;
  };
}

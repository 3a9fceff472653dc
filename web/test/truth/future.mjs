/**
 * Observes what a run actually does next, using only actions, raw frame fields and the event log, so that it is independent of the engine's
 * diagnosis.
 */

import { withCacheFaults } from "../../sim/frames.js";

/** @typedef {import("../../pure/types.js").Frame} Frame */
/** @typedef {import("../../pure/types.js").Playground} Run */

const RANDOM_RATES =
  "partition unpartition clog hold hold-all crash restart cluster-crash cluster-restart view-change-crash wipe lie slow disk-full sync-fail read-fail rot misdirect snapshot-rot superblock-rot".split(
    " ",
  );
/** A clog that ends within this many ticks counts as latency, not as a fault. */
const BRIEF_TICKS = 100;
const PAGE = 100;

export const COMMIT = /^committed op \d+/;

/** @param {Frame} frame @returns {string[]} such as `cut 0to1` and `full 2` */
export function rawFaults({ replicas, links, tick }) {
  const named = (/** @type {string | number} */ where, /** @type {Record<string, unknown>} */ states) =>
    Object.keys(states).flatMap((what) => (states[what] ? [`${what} ${where}`] : []));
  return [
    ...replicas.flatMap(({ id, up, paused, disk, clock }) =>
      named(id, {
        down: !up,
        paused,
        full: disk.full,
        hung: disk.hangs,
        slow: disk.slow_factor > 1,
        lies: disk.lies,
        skew: clock.offset_micros || clock.drift_ppm,
      }),
    ),
    ...links.flatMap((link) =>
      named(`${link.from}to${link.to}`, {
        cut: link.cut || link.partitioned,
        clog: link.clogged && (link.clogged_until ?? Number.POSITIVE_INFINITY) > tick + 1,
        delay: link.extra_delay_ticks,
        filter: link.filtered.length,
        hold: link.held_kinds.length,
      }),
    ),
  ];
}

/** @param {Frame} frame @returns {number | undefined} the group's id, since its name is reused when a topic partition is deleted */
export const groupOf = (frame) => frame.groups.find(({ name }) => name === frame.group)?.id;

/** @param {Frame} frame */
const lastingFaults = (frame) =>
  rawFaults(frame)
    .filter((fault) => !/^(clog|hold)/.test(fault))
    .join();

/**
 * @param {Frame} frame
 * @param {Frame} later
 * @returns {boolean} whether a replica stopped or was restarted, a temporary fault ended, the group was deleted or an invariant was violated
 */
export function isDisturbed(frame, later) {
  const hasRestarted =
    later.totals.restarts > frame.totals.restarts || later.replicas.some(({ incarnation, up }, id) => up && incarnation > frame.replicas[id].incarnation + 1);
  return hasRestarted || lastingFaults(later) !== lastingFaults(frame) || groupOf(later) !== groupOf(frame) || later.violations.length > 0;
}

/** @param {Frame} frame @returns {string[]} actions that stop random faults from beginning or ending */
export function stopRandomFaults({ faults, step }) {
  const hasRates = Object.entries(faults).some(([key, value]) => key.endsWith("per_million") && value);
  // In the middle of a tick, a later action of that tick may still enable random faults.
  const rates = hasRates || step > 0 || faults.profile !== "none" ? RANDOM_RATES.map((rate) => `set.${rate}.0`) : [];
  // No rate controls the chaos profile, and leaving it resets the network.
  const { loss_per_million: loss, delay_mean_ticks: mean, delay_min_ticks: min } = faults;
  const kept = [`set.loss.${loss}`, `set.delay-mean.${mean}`, `set.delay-min.${min}`];
  return faults.profile === "chaos" ? ["profile.none", ...kept, ...rates] : rates;
}

/** @param {Frame} frame @returns {string[]} actions that keep the faults as they are */
export function holdFaults(frame) {
  const clogs = frame.links.filter(({ clogged_until: until }) => until !== null && until > frame.tick + BRIEF_TICKS);
  return [...stopRandomFaults(frame), ...clogs.map(({ from, to }) => `clog.${from}to${to}.0`)];
}

/** @param {Frame} frame @returns {string[]} every undoing verb for every replica; the engine skips those that do not apply */
export function healEverything({ replicas, active_faults: faults }) {
  // Only a restart ends a wrong cluster size, and it would harm any other running replica.
  const isMisconfigured = (/** @type {number} */ id) => faults.some(({ label }) => label === `R${id} wrong cluster size`);
  const crashes = replicas.filter(({ id }) => isMisconfigured(id)).map(({ id }) => `crash.${id}`);
  return ["heal", ...crashes, ...replicas.flatMap(({ id }) => [`resume.${id}`, `fill.${id}.off`, `hang.${id}.off`, `slow.${id}.1`, `restart.${id}`])];
}

/** @param {Run} run @param {string[]} acts actions that replace the rest of the script, applied at the next tick */
export function replan(run, acts) {
  run.plan(["end-story", ...acts].map((act) => `${run.tick() + 1}.${act}`).join("_"));
}

/**
 * @param {Run} run
 * @param {Frame} since
 * @param {RegExp} pattern
 * @param {(row: import("../../pure/types.js").LogRow) => boolean} [isWanted]
 * @returns {number | null} the tick of the group's first such event after that frame
 */
export function firstEvent(run, since, pattern, isWanted = () => true) {
  const group = groupOf(since);
  for (let from = since.next_event; ;) {
    const rows = run.events(from, PAGE);
    const found = rows.find((row) => row.group === group && pattern.test(row.text) && isWanted(row));
    if (found || rows.length < PAGE) return found?.tick ?? null;
    from = rows[PAGE - 1].number + 1;
  }
}

/** @param {Run} run @param {number} from an event number @returns {import("../../pure/types.js").LogRow[]} */
export function eventsSince(run, from) {
  return run.events(from, 2 ** 31);
}

/** @param {Run} run @param {Frame} before @param {Frame} after @returns {boolean} whether a primary committed in between */
export function hasCommitted(run, before, after) {
  // Reading the event log is slow, so check the counters first. After a restart, a new view may commit the same op again.
  const hasMoved =
    after.totals.commits > before.totals.commits ||
    after.replicas.some(({ commit_max: op, view }, id) => op !== before.replicas[id].commit_max || view !== before.replicas[id].view);
  return hasMoved && firstEvent(run, before, COMMIT) !== null;
}

/**
 * @param {Run} run at `frame`
 * @param {Frame} frame
 * @param {number} earliest
 * @returns {number} the tick of the last commit, or `earliest` if that is later
 */
export function lastCommit(run, frame, earliest) {
  const group = groupOf(frame);
  for (let end = frame.next_event; end > 0; end -= PAGE) {
    const rows = run.events(Math.max(0, end - PAGE), Math.min(PAGE, end));
    const found = rows.findLast((row) => row.group === group && COMMIT.test(row.text));
    if (found || rows[0].tick <= earliest) return Math.max(earliest, found?.tick ?? 0);
  }
  return earliest;
}

/**
 * Advances in growing steps until `isDone`.
 * @param {Run} run
 * @param {Frame} start
 * @param {{ ticks: number, writes?: boolean }} how writes: idle clients are given a write before each step
 * @param {(frame: Frame, previous: Frame) => boolean} isDone
 * @returns {Frame | null} the frame that ended it
 */
export function watch(run, start, { ticks, writes = false }, isDone) {
  let previous = start;
  for (let step = 40; previous.tick < start.tick + ticks; step = Math.min(2 * step, 1500)) {
    if (writes) for (const { id, since_tick: since } of previous.clients) if (since === null) run.act(`write.c${id}.queued.${start.group}`);
    run.advance_ticks(Math.min(step, start.tick + ticks - previous.tick));
    const frame = withCacheFaults(run.frame());
    if (isDone(frame, previous)) return frame;
    if (frame.tick === previous.tick) break;
    previous = frame;
  }
  return null;
}

/** The time axis shared by the timeline and the charts. */

import { listedBranches, pathTo } from "./branches.js";
import { liveOf } from "./store.js";
import { stepTicks } from "./what-happened/shown.js";

/** @typedef {import("./branches.js").Branch} Branch */

/** The minimum length of the axis in ticks, so that a new run does not fill it at once. */
const TICKS_MIN = 200;
/** The axis is at most this many times as long as the shown branch. Longer branches are clipped. */
const LENGTH_RATIO_MAX = 4;
/** The most other branches that the timeline shows. */
export const RAILS_MAX = 3;

/**
 * @param {import("./store.js").State} state
 * @returns {number} the last tick that has been played, or if later, the last step of What happened or the horizon of an edit
 */
export const reachOf = (state) => Math.max(liveOf(state).tick, state.faultEdit.session?.horizon ?? 0, ...stepTicks(state));

/**
 * @param {import("./store.js").State} state
 * @returns {number} the last tick of the axis, which covers the other visible branches too
 */
export function endOf(state) {
  const live = Math.max(TICKS_MIN, reachOf(state));
  const others = railsOf(state.run.branches, state.run.branch).slice(0, RAILS_MAX);
  const longest = Math.max(live, ...others.map(({ other }) => other.live.tick));
  return Math.min(longest, live * LENGTH_RATIO_MAX);
}

/**
 * The other branches of the shown run, newest first, each with the tick at which it diverges from the shown one.
 * @param {Branch[]} branches
 * @param {number} shown
 * @returns {{ other: Branch, from: number }[]}
 */
export function railsOf(branches, shown) {
  const path = pathTo(branches, shown);
  const run = path[0]?.run;
  return listedBranches(branches, shown)
    .filter((other) => other.id !== shown && other.run === run)
    .map((other) => {
      const place = path.indexOf(other);
      const from = place >= 0 ? (path[place + 1]?.fork.tick ?? 0) : other.fork.tick;
      return { other, from };
    })
    .filter(({ other, from }) => other.live.tick > from)
    .reverse();
}

/**
 * The scale of time, the same for all that is drawn over it: scrubber, charts, odds. Pure: must never know who draws.
 */

import { pathTo } from "./branches.js";
import { liveOf } from "./store.js";

/** @typedef {import("./branches.js").Branch} Branch */

/** The scale shows at least this much, so that the start is not a single block. */
const TICKS_LEAST = 200;
/** Beside a branch that is so many times as long, the shown one would be a sliver: then the other runs out of the picture. */
const LONGER_MAX = 4;
/** Other branches that are seen with the shown one. */
export const RAILS_MAX = 3;

/**
 * @param {import("./store.js").State} state
 * @returns {number} the last tick of the scale: branches that are seen together stand on one
 */
export function endOf(state) {
  const live = Math.max(TICKS_LEAST, liveOf(state).tick);
  const others = railsOf(state.branches, state.branch).slice(0, RAILS_MAX);
  const longest = Math.max(live, ...others.map(({ other }) => other.live.tick));
  return Math.min(longest, live * LONGER_MAX);
}

/**
 * The other branches of the shown run, the newest first, each from where it goes another way.
 * @param {Branch[]} branches
 * @param {number} shown
 * @returns {{ other: Branch, from: number }[]}
 */
export function railsOf(branches, shown) {
  const path = pathTo(branches, shown);
  const run = path[0]?.run;
  return branches
    .filter((other) => other.id !== shown && other.run === run)
    .map((other) => {
      const place = path.indexOf(other);
      const from = place >= 0 ? (path[place + 1]?.fork.tick ?? 0) : other.fork.tick;
      return { other, from };
    })
    .filter(({ other, from }) => other.live.tick > from)
    .reverse();
}

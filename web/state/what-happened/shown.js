/** Questions about What happened that span several slices. */

import { actsOf, actsUpTo, mergeLink, tickOf } from "../../pure/link.js";
import { linkOf } from "../branches.js";
import { branchOf, liveOf } from "../store.js";

/** @import { Answer } from "../slices/what-happened.js" */
/** @import { State } from "../store.js" */

/** A branch is a new object in every frame, but its list of actions is not. */
const links = /** @type {WeakMap<string[], { cluster: string, link: string }>} */ (new WeakMap());

/** @param {Readonly<State>} state @returns {string} the shown run without its position; empty if none is open */
export function runLink(state) {
  const branch = branchOf(state);
  if (!branch) return "";
  const known = links.get(branch.acts);
  if (known?.cluster === branch.cluster) return known.link;
  const link = linkOf(branch, null);
  links.set(branch.acts, { cluster: branch.cluster, link });
  return link;
}

/** @param {Readonly<State>} state @returns {boolean} whether the shown run came in a URL, and is unchanged */
export const isShared = (state) => state.whatHappened.sharedLink === runLink(state);

/** @param {Readonly<State>} state @returns {number} the end of the sender's account of the shown run; 0 if unknown */
export const sharedUntil = (state) => (isShared(state) ? state.whatHappened.sharedUntil : 0);

/** @param {Readonly<State>} state @returns {number} the tick up to which the shown run is told, wherever the playhead is */
export const toldUntil = (state) => Math.max(liveOf(state).tick, sharedUntil(state));

/**
 * An action changes nothing before its tick, so an answer outlasts those that come after what it covers.
 * @param {Answer | null} answer
 * @param {Readonly<State>} state
 * @returns {boolean} whether it is true of the shown run, although it may lack the latest actions
 */
export function isStillTrue(answer, state) {
  const branch = branchOf(state);
  if (!answer?.result || !branch) return false;
  const { link, openTick, result } = answer;
  if (link === runLink(state)) return true;
  if (mergeLink(link, { act: null }) !== branch.cluster) return false;
  const [told, shown] = [actsOf(link), branch.acts].map((acts) => actsUpTo(acts, result.until));
  const isInOpenTick = (/** @type {string} */ act) => tickOf(act) === openTick && openTick === result.until;
  return told.every((act, index) => act === shown[index]) && shown.slice(told.length).every(isInOpenTick);
}

/** @param {Readonly<State>} state @returns {number[]} the ticks of the steps on screen, for the timeline */
export function stepTicks(state) {
  const { answer } = state.whatHappened;
  return answer?.result && isStillTrue(answer, state) ? answer.result.steps.map(({ tick }) => tick) : [];
}

/** Questions about What happened that span several slices. */

import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";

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

/** @param {Readonly<State>} state @returns {number[]} the ticks of the steps on screen, for the timeline */
export function stepTicks(state) {
  const { answer } = state.whatHappened;
  return answer?.result && answer.link === runLink(state) ? answer.result.steps.map(({ tick }) => tick) : [];
}

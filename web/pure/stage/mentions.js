/** Finds the replicas, clients, ops and messages that marks name in a frame, so that the drawing can dim the rest. */

/** @import { Marks } from "../story/marks.js" */
/** @import { Frame } from "../types.js" */

/**
 * @typedef {object} Mentions
 * @property {string[]} nodes by script name: `0` or `c0`
 * @property {number[]} ops most important first
 * @property {number[]} kinds of message
 */

/** @type {Mentions} */
export const NO_MENTIONS = { nodes: [], ops: [], kinds: [] };

/** @param {Marks} marks @param {Pick<Frame, "replicas">} frame @returns {Mentions} */
export function mentionsOf({ nodes, ops, writes, requests, kinds }, { replicas }) {
  const hasNames = writes.length > 0 || requests.length > 0;
  const entries = hasNames ? replicas.flatMap(({ pinned, log }) => [...pinned, ...log]) : [];
  const named = entries.filter(({ label }) => {
    if (!label) return false;
    const isRequest = requests.some(([client, request]) => client === label.client && request === label.request);
    return isRequest || (label.text && writes.includes(label.text));
  });
  return { nodes, ops: [...new Set([...named.map(({ op }) => op), ...ops])], kinds };
}

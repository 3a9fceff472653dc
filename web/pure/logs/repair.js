/** The ranges of each log repair and state transfer, and their sentences. */

import { counted } from "../format.js";
import { cellOf } from "../stage/logs.js";

/** @import { Fetch, Replica } from "../types.js" */
/** @import { Repair, Span } from "./types.js" */

/** With more repairs than this, the notes only list them. */
const EXPLAINED_MAX = 2;

/** @param {Span} span @returns {string} `op 3` or `ops 9–11` */
export const spanNumbers = ({ from, through }) => (from === through ? `${from}` : `${from}–${through}`);

/** @param {Span} span */
export const spanText = (span) => `${span.from === span.through ? "op" : "ops"} ${spanNumbers(span)}`;

/** @param {Fetch} fetch @param {Replica} replica with its whole log @returns {Repair} */
export function repairOf(fetch, replica) {
  const { is_snapshot, from, through, limit, needed, served, served_through } = fetch;
  if (is_snapshot) {
    const isPending = replica.transfer !== null || replica.commit_min < through;
    return { ...fetch, reply: { from: 1, through }, rest: null, isLooping: false, isPending };
  }
  const holds = (/** @type {number} */ op) => {
    const { state, isDamaged } = cellOf(replica, op, []);
    return state !== "" && state !== "header" && !isDamaged;
  };
  const end = served > 0 ? Math.max(from, served_through) : Math.min(through, from + limit - 1);
  let lacking = end + 1;
  while (lacking <= needed && holds(lacking)) lacking += 1;
  const rest = lacking <= needed ? { from: lacking, through: needed } : null;
  // Replies are also repeated when they are lost, but then the replica still lacks their ops.
  const hasReply = from === replica.commit_min + 1 && holds(from) && holds(end);
  const isLooping = fetch.attempts > 2 && served > 2 && rest !== null && hasReply;
  const isPending = replica.asked !== null || (needed > 0 && from > replica.commit_min);
  return { ...fetch, reply: { from, through: end }, rest, isLooping, isPending };
}

/** @param {Repair[]} repairs @returns {string} */
export function repairsText(repairs) {
  const requests = repairs.map(requestText).join(" ");
  const partial = repairs.find(({ reply, rest, limit }) => rest && reply.through - reply.from + 1 === limit);
  const isExplained = repairs.length <= EXPLAINED_MAX || repairs.some(({ isLooping }) => isLooping);
  return partial && isExplained ? `${requests} A reply holds ${counted(partial.limit, "op")}.` : requests;
}

/** @param {Repair} repair */
function requestText(repair) {
  const { replica, peer, is_snapshot, from, attempts, reply } = repair;
  if (peer === null) return `R${replica} needs a snapshot that covers op ${reply.through}.`;
  if (is_snapshot) return `R${replica} asked R${peer} for its snapshot of ${spanText(reply)}.`;
  const times = attempts > 1 ? ` (${attempts} times from op ${from})` : "";
  return `R${replica} asked R${peer} for ${spanText(repair)}${times}.`;
}

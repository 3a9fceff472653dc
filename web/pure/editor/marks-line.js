/** Writes the `Marks:` line of a card. */

import { KINDS } from "../message-kinds.js";
import { nodeLabel } from "../stage/sides.js";
import { marksInProse } from "../story/prose-marks.js";

/** @import { CardMark } from "../engine-types.js" */
/** @import { Marks } from "../story/marks.js" */

/** The marks that name a message by its everyday name. @type {Partial<Record<string, CardMark>>} */
const EVERYDAY_MARKS = {
  PrepareOk: "acks",
  Reply: "replies",
  Commit: "heartbeats",
  StartViewChange: "votes",
  DoViewChange: "reports",
};
/** Without a `Subject:`, no other keyword changes anything. @type {CardMark[]} */
const GENERAL_MARKS = ["question", "heal"];
/** A quotation mark that the parser would take for the end of the write. */
const CLOSING_MARK = /[“”„‟]|"[\s\p{Po}\p{Cf}]/u;
const OP_MAX = 2 ** 32 - 1;

/** @param {Marks} marks of a card without a `Subject:` @returns {string} plain text */
export function marksLine({ nodes, ops, writes, requests, kinds, terms, shows }) {
  const messages = kinds.map((kind) => (terms.includes(kind) ? undefined : EVERYDAY_MARKS[KINDS[kind]]) ?? KINDS[kind]);
  /** A request also names its client. @param {string} node */
  const nodeItems = (node) => {
    const own = requests.filter(([client, request]) => node === `c${client}` && request <= OP_MAX);
    return own.length > 0 ? own.map(([client, request]) => `C${client} request #${request}`) : nodeLabel(node);
  };
  const items = [
    ...nodes.flatMap(nodeItems),
    ...writes.filter((write) => write !== "" && !CLOSING_MARK.test(write)).map((write) => `“${write}”`),
    ...ops.filter((op) => op > 0 && op <= OP_MAX).map((op) => `op ${op}`),
    // `votes` includes the log reports.
    ...messages.filter((message) => message !== "reports" || !messages.includes("votes")),
    ...shows.filter((mark) => GENERAL_MARKS.includes(mark)),
  ];
  return `Marks: ${[...new Set(items)].join(", ") || "none"}`;
}

/**
 * A new card marks what its first caption names, and keeps its picture when that is reworded.
 * @param {{ title: string, text: string }} caption
 * @param {Partial<import("./cards.js").Followed>} [followed]
 */
export function marksLineFor(caption, { writes = [], ops = [], nodes } = {}) {
  // A part of a write that has quotation marks would look like another write.
  const isPart = (/** @type {string} */ quoted) => writes.some((write) => CLOSING_MARK.test(write) && write.includes(quoted));
  const named = marksInProse(caption);
  const followed = { writes: [...writes, ...named.writes.filter((quoted) => !isPart(quoted))], ops: [...ops, ...named.ops] };
  return marksLine({ ...named, ...followed, nodes: nodes ?? named.nodes });
}

/** What the page adds to the engine's report of a wrong decision. */

/** @import { RuleDecision, RuleRow } from "../types.js" */

/** @param {RuleRow} row @param {string} name */
const readOf = ({ reads }, name) => reads.find((read) => read.name === name);

/** @param {RuleDecision} decision @param {RuleRow} row @returns {number} how many ops follow its last tile */
export function opsBeyond({ ops }, row) {
  return Math.max(0, (readOf(row, "log.length")?.value ?? 0) - (ops.at(-1) ?? Infinity));
}

/** @param {RuleDecision} decision @returns {boolean} whether a newer last op beat a later view's log, as it would in Raft */
export function isRaftChoice({ rows }) {
  const chosen = rows.find((row) => row.is_chosen);
  if (!chosen || !readOf(chosen, "log.last_op_view")?.is_used) return false;
  /** @param {RuleRow} row @param {string} name */
  const leadOver = (row, name) => Number(readOf(chosen, name)?.value) - Number(readOf(row, name)?.value);
  return rows.some((row) => leadOver(row, "log.last_op_view") > 0 && leadOver(row, "log.view") < 0);
}

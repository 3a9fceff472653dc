/** Describes a view change in sentences, from the engine's table of it. */

import { capitalised, counted } from "../format.js";
import { opsText } from "./choice.js";
import { viewText } from "../views.js";

/** @typedef {import("../types.js").ViewChangeTable} Table */
/** @typedef {import("../types.js").MergeFrame} Merge */
/** @typedef {import("../types.js").OpVerdict} Verdict */
/** @typedef {{ fate: string, reason?: string, shortReason?: string, rule?: string }} VerdictParts */

/** @type {Record<import("../types.js").LogStanding, string>} */
export const STANDINGS = {
  down: "down",
  spare: "spare",
  silent: "not received",
  void: "void",
  rebuilding: "rebuilding",
  received: "received",
  wins: "wins",
  ties: "same",
  shorter: "shorter",
  older: "older",
  ignored: "ignored",
};

/** @type {Record<Verdict, "kept" | "dropped" | "waiting" | "">} */
export const FATES = {
  committed: "kept",
  kept: "kept",
  "in-own-log": "kept",
  nacked: "dropped",
  "no-copy": "dropped",
  unproven: "dropped",
  "after-dropped": "dropped",
  "beyond-winner": "dropped",
  awaited: "waiting",
  pending: "",
};

const NAMES_MAX = 3;

/** @param {number[]} ids */
const names = (ids) => ids.map((id) => `R${id}`).join(", ");

/**
 * @param {Merge | null} merge
 * @returns {number | null} the head of the chosen log
 */
function headOf(merge) {
  return merge && "head" in merge.outcome ? merge.outcome.head : null;
}

/**
 * @param {Table} table
 * @returns {string} `View 2: R2 chose the log`
 */
export function titleOf({ view, primary, progress, merge, rows, have, need }) {
  const pending = rows[primary]?.standing === "down" ? "is down" : have < need ? "needs more logs" : "is choosing the log";
  const deeds = {
    started: "chose the log",
    "in-progress": headOf(merge) === null ? pending : "chose the log",
    forfeited: "gave up its turn",
    abandoned: "never started it",
    halted: "halted",
  };
  return `View ${viewText(view)}: R${primary} ${deeds[progress]}`;
}

/**
 * @param {Table} table
 * @returns {string}
 */
export function countOf({ have, need }) {
  return have > need ? `${have} DoViewChanges, ${need} needed` : `${have} of ${need} DoViewChanges`;
}

/**
 * @param {Table} table
 * @param {boolean} isBrief omit what the table already shows: the committed ops, and the winner of a merge that cannot finish
 * @returns {string[]} why a log won or what the merge waits for, then the verdicts
 */
export function explanationOf(table, isBrief) {
  const { merge, progress, rows } = table;
  const lines = [];
  if (progress === "forfeited") return [`R${table.primary} gave up its turn as primary, because its log ends before a peer’s checkpoint.`];
  if (progress === "halted")
    lines.push(`R${table.primary} halted: ${merge ? "the new log contradicts what it knows to be committed" : "the logs contradict each other"}.`);
  else if (headOf(merge) === null) lines.push(waitText(table));
  const isUnfinished = lines.length > 0;
  if (merge && merge.winner !== null && !(isBrief && isUnfinished)) lines.push(winnerText(table, merge, merge.winner));
  if (merge) lines.push(...verdictLines(table, merge, isBrief));
  const voided = rows.flatMap(({ standing }, id) => (standing === "void" ? [id] : []));
  if (voided.length > 0) lines.push(`Void: sent by ${names(voided)} before a disk wipe.`);
  return lines;
}

/**
 * @param {Table} table
 * @returns {string} how the merge would have ended with all rules enabled; empty if the same
 */
export function byRuleText({ by_rule, mutations, ops, rule }) {
  if (!by_rule) return "";
  const { outcome, winner } = by_rule;
  const all = rule ? "With the built-in rules" : "With all rules";
  const rules = mutations.length > 0 && !rule ? `With ${mutations.length === 1 ? "rule" : "rules"} ${mutations.join(" and ")} enabled` : all;
  if ("head" in outcome) return `${rules}, R${winner}’s log wins and the new log ends at op ${outcome.head}.`;
  if (outcome.is === "awaiting-votes") return `${rules}, the merge waits: ${outcome.have} of ${outcome.need} DoViewChanges.`;
  if (outcome.is === "awaiting-trust") return `${rules}, the merge waits: only ${outcome.trusted} of ${outcome.need} senders can vouch for their acks.`;
  const { copies = 0, nacks = 0 } = by_rule.verdicts[ops.indexOf(outcome.op)] ?? {};
  return `${rules}, the merge waits: op ${outcome.op} has ${counted(copies, "copy", "copies")} and ${nacks} of ${by_rule.nack_quorum} nacks.`;
}

/**
 * @param {Table} table
 * @param {Merge} merge
 * @param {number} winner
 */
function winnerText({ rows, rule }, { basis }, winner) {
  const { log_view = 0, head = 0 } = rows[winner] ?? {};
  const wins = `R${winner}’s log wins`;
  if (basis === "written-rule") {
    const ranks = rows.flatMap(({ rank }, id) => (rank ? `${rank} for R${id}` : []));
    return `${wins} by the written rule ${rule}, which gives ${ranks.join(", ")}.`;
  }
  if (basis === "own-log") return `R${winner} kept its own log and ignored the others.`;
  if (basis === "longest-log") return `${wins} because it is the longest, whatever its log_view.`;
  if (basis === "last-entry") return `${wins} because its last entry is the newest, whatever its log_view.`;
  if (basis === "surviving-prefix") return `Too many senders lost their memory, so R${winner}’s log is kept as far as copies of it survive.`;
  const has = (/** @type {string} */ wanted) => rows.some(({ standing }) => standing === wanted);
  const longer = rows.flatMap((row, id) => (row.standing === "older" && row.head > head ? [id] : []));
  const although = longer.length > 0 ? `, although ${names(longer)} ${longer.length === 1 ? "has" : "have"} more ops` : "";
  if (has("older")) return `${wins}: it has the newest log_view (like a Raft term)${has("shorter") ? " and, among those, the highest head" : ""}${although}.`;
  if (has("shorter")) return `${wins}: all are from view ${viewText(log_view)}, and it has the highest head.`;
  return has("ties") ? `The logs have the same log_view and head, so R${winner}’s is as good as any.` : `${wins}: it is the only one.`;
}

/**
 * @param {Table} table
 * @param {Merge} merge
 * @param {number} column
 * @returns {string} `kept: 1 copy (R2), 1 nack (R0: “never acked”); dropping takes 2 nacks`
 */
export function verdictText(table, merge, column) {
  if (!merge.verdicts[column]) return "";
  const { fate, reason, rule } = verdictParts(table, merge, column);
  return withReason(fate, reason) + (rule ? `; ${rule}` : "");
}

/** @param {Table} table @param {Merge} merge @param {number} column @returns {string[]} its verdict, longest first */
export function verdictLabels(table, merge, column) {
  const { fate, reason, shortReason = reason } = verdictParts(table, merge, column);
  return [withReason(fate, reason), withReason(fate, shortReason), fate];
}

/** @param {string} fate @param {string | undefined} reason */
const withReason = (fate, reason) => (reason ? `${fate}: ${reason}` : fate);

/** @param {Table} table @param {Merge} merge @param {number} column @returns {VerdictParts} */
function verdictParts({ rows }, { verdicts, nack_quorum, basis, winner }, column) {
  const cell = verdicts[column];
  /** @type {(vote: string, count: number, one: string, many?: string) => string} */
  const tally = (vote, count, one, many) => {
    const ids = rows.flatMap(({ cells }, id) => (cells[column]?.vote === vote ? [id] : []));
    return `${counted(count, one, many)}${count > 0 && count <= NAMES_MAX && ids.length === count ? ` (${names(ids)}${vote === "nack" ? ": “never acked”" : ""})` : ""}`;
  };
  const votes = [
    tally("present", cell.copies, "copy", "copies"),
    tally("nack", cell.nacks, "nack"),
    cell.abstentions > 0 && tally("abstain", cell.abstentions, "abstention"),
  ]
    .filter(Boolean)
    .join(", ");
  const shortReason = counted(cell.copies, "copy", "copies");
  const byVotes = { reason: votes, shortReason, rule: `dropping takes ${counted(nack_quorum, "nack")}` };
  const byCopies = { reason: tally("present", cell.copies, "copy", "copies"), shortReason };
  const isPrefix = basis === "surviving-prefix";
  /** @type {Record<Verdict, VerdictParts>} */
  const reasons = {
    committed: { fate: "kept", reason: isPrefix ? "already executed" : "already committed" },
    kept: { fate: "kept", ...(isPrefix ? byCopies : byVotes) },
    "in-own-log": { fate: "kept without a vote" },
    nacked: { fate: "dropped", ...byVotes },
    "no-copy": { fate: "dropped", reason: "no surviving copy continues the log" },
    unproven: { fate: "dropped without proof", ...byVotes },
    "after-dropped": { fate: "dropped", reason: "after a dropped op" },
    "beyond-winner": { fate: "dropped", reason: `R${winner}’s log ends earlier` },
    awaited: { fate: "undecided", ...byVotes },
    pending: { fate: "not decided yet" },
  };
  return reasons[cell.verdict];
}

/**
 * One sentence for each run of ops with the same verdict, and one for the entries that were replaced.
 * @param {Table} table
 * @param {Merge} merge
 * @param {boolean} isBrief
 */
function verdictLines(table, merge, isBrief) {
  /** @type {Map<string, number[]>} */
  const groups = new Map();
  table.ops.forEach((op, column) => {
    const text = verdictText(table, merge, column);
    const verdict = merge.verdicts[column]?.verdict;
    if (verdict !== "pending" && !(isBrief && verdict === "committed")) groups.set(text, [...(groups.get(text) ?? []), op]);
  });
  const isReplaced = (/** @type {number} */ id, /** @type {number} */ column) =>
    table.rows[id]?.cells[column]?.is_dropped && (table.ops[column] ?? 0) <= (headOf(merge) ?? 0);
  const ops = table.ops.filter((_, column) => table.rows.some((_, id) => isReplaced(id, column)));
  const ids = table.rows.flatMap((_, id) => (table.ops.some((_, column) => isReplaced(id, column)) ? [id] : []));
  // Where the logs differ, an op number alone does not say which entry stays.
  const subject = (/** @type {number[]} */ kept) =>
    merge.winner !== null && kept.some((op) => ops.includes(op)) ? `R${merge.winner}’s ${opsText(kept)}` : capitalised(opsText(kept));
  const isCommitted = (/** @type {number} */ op) => merge.verdicts[table.ops.indexOf(op)]?.verdict === "committed";
  const lines = [...groups].map(([text, group]) => (isCommitted(group[0]) ? `Up to op ${group.at(-1)} ${text}.` : `${subject(group)} ${text}.`));
  if (ops.length > 0) lines.push(`${names(ids)} must replace ${ids.length === 1 ? "its" : "their"} own ${opsText(ops)}.`);
  return lines;
}

/** @param {Table} table */
function waitText({ merge, primary, rows, have, need, progress }) {
  const waits = progress === "in-progress" ? "Waiting" : "It was waiting";
  const missing = rows.flatMap(({ standing }, id) => (["down", "silent", "void"].includes(standing) ? [id] : []));
  const down = missing.filter((id) => rows[id].standing === "down");
  const state = progress === "in-progress" ? (down.length === 1 ? "is" : "are") : down.length === 1 ? "was" : "were";
  const absent = names(missing) + (down.length > 0 ? ` (${names(down)} ${state} down)` : "");
  if (rows[primary]?.standing === "down") return `R${primary}, this view’s primary, is down.`;
  const outcome = merge?.outcome;
  switch (outcome?.is) {
    case "awaiting-copy":
      return `${waits} for ${absent} to supply op ${outcome.op} or nack it, because it may be committed.`;
    case "awaiting-rest":
      return `${waits} briefly for ${absent}: earlier views failed, and R${primary} lacks op ${outcome.op}.`;
    case "undecidable":
      return `Every replica has reported. Op ${outcome.op} may be committed, so the view cannot start.`;
    case "awaiting-trust":
      return `${waits} for ${absent}: only ${outcome.trusted} of ${outcome.need} senders can vouch for their acks after a restart.`;
    default:
      return have >= need
        ? `${waits} for R${primary} to write the new view to its own disk.`
        : `${waits} for ${counted(need - have, "more DoViewChange")}, from ${absent}.`;
  }
}

/** The View change picture: the logs that the new primary received, the one that won, and the verdict on each op. */

import { entryName, entryWords } from "../data.js";
import { hueIndex } from "../stage/palette.js";
import { BOLD } from "../draw/svg.js";
import { byRuleText, countOf, explanationOf, FATES, STANDINGS, titleOf, verdictLabels, verdictText } from "../table/view-change-text.js";
import { shortViewText, viewText, withoutMembers } from "../views.js";
import { BLANK, RANK, spansOf, startsOf } from "./columns.js";
import { NARROW } from "./layout.js";
import { GAP, wordsIn } from "./tiles.js";

/** @import { SenderRow } from "../engine-types.js" */
/** @import { Cell } from "../stage/logs.js" */
/** @import { MergeFrame, TableEntry, ViewChangeTable } from "../types.js" */
/** @import { Grid, Remark, Row, Side, Tile, ViewChangeData } from "./types.js" */

const VOTES = { present: "has a copy", nack: "nacks it", abstain: "abstains" };
const HINT = "A log’s log_view is the last view in which it was up to date. Its head is its last op.";

/** @type {Grid} */
const EMPTY = {
  name: "View change",
  titles: [],
  rows: [],
  starts: [],
  last: 0,
  pinned: [],
  before: [],
  after: [],
  pitch: 52,
  hasRoles: false,
  repairs: [],
  remarks: [],
  notes: [],
  hints: [],
  key: { done: "committed", plain: "not known to be committed", truncated: "not in the new log" },
};

/** @param {SenderRow} sender */
const isAbsent = ({ standing }) => standing === "down" || standing === "silent";

/** @param {ViewChangeData} data @param {number} width @returns {Grid} */
export function viewChangeGrid(data, width) {
  const { table } = data;
  if (!table) return { ...EMPTY, notes: [{ text: absenceText(data) }] };
  const { view, ops, merge, by_rule, mutations, have, need } = table;
  const ids = [...table.rows.keys()].filter((id) => table.rows[id].standing !== "spare");
  const rows = [...ids.map((id) => senderRow(data, table, id)), resultRow("New log", table, merge)];
  if (by_rule) {
    const name = mutations.length === 1 ? `With ${mutations[0]} enabled` : "With all rules";
    // The senders' votes belong to the merge that happened.
    rows.push(resultRow(table.rule ? "Built-in rules" : name, { ...table, rows: [] }, by_rule));
  }
  const [reason = "", ...verdicts] = explanationOf(table, width < NARROW);
  const last = ops.at(-1) ?? 0;
  const tally = have > need ? have : `${have} of ${need}`;
  const title = titleOf(table);
  const byRule = byRuleText(table);
  const brief = `View ${shortViewText(view)}`;
  const senders = ids.map((id) => table.rows[id]);
  return {
    ...EMPTY,
    name: `View change to view ${viewText(view)}`,
    titles: [`${title} · ${countOf(table)}`, `${title} · ${tally} logs`, `${brief}: ${tally} logs`, brief],
    rows,
    starts: startsOf(ops, last),
    last,
    before: comparisonSides(senders, width),
    remarks: merge ? verdictRemarks(table, merge, ids.length) : [],
    notes: [{ text: reason, isStrong: true }, { text: verdicts.join(" ") }, { text: byRule, isStrong: true }],
    hints: [HINT],
  };
}

/** @param {ViewChangeData} data */
function absenceText({ view, changes }) {
  if (view === null) return "No view change yet. Crash the primary to start one.";
  const isForgotten = withoutMembers(view) < withoutMembers(changes.views[0] ?? 0);
  return `${isForgotten ? "Rewind to see the" : "There has been no"} change to view ${viewText(view)}.`;
}

/** @param {TableEntry | null | undefined} entry @param {Cell["state"]} state @returns {Cell} */
function cellFor(entry, state) {
  return entry ? { ...GAP, state, hue: hueIndex(entry.view), view: entry.view, request: entry } : { ...GAP, state };
}

/** @param {ViewChangeData} data @param {ViewChangeTable} table @param {number} id @returns {Row} */
function senderRow({ replicas }, { rows, ops, view }, id) {
  const sender = rows[id];
  const { standing, log_view, head } = sender;
  const compared = isAbsent(sender) ? "" : `, log_view ${viewText(log_view)}, head ${head}`;
  return {
    id,
    // The view change may be long past, so the disc does not show the replica's present role.
    disc: { ...replicas[id], role: standing === "down" ? "crashed" : "backup", view },
    // A sender has entered the new view. The new primary knows nothing of the others.
    isViewUnknown: isAbsent(sender),
    name: `R${id}`,
    text: `R${id}${compared}: ${STANDINGS[standing]}`,
    placeholder: isAbsent(sender) ? `${standing === "down" ? "down, " : ""}log not received` : undefined,
    isWinner: standing === "wins",
    tile: (op) => senderTile(sender, op, ops.indexOf(op)),
    describe: (op) => senderText(sender, id, op, ops.indexOf(op)),
  };
}

/** @param {SenderRow} sender @param {number} op @param {number} column @returns {Tile} */
function senderTile({ cells, commit, head }, op, column) {
  const { entry, vote, is_dropped } = cells[column] ?? {};
  const isCommitted = op <= Math.min(commit, head);
  const held = isCommitted ? "done" : "plain";
  const cell = cellFor(entry, is_dropped ? "truncated" : held);
  if (vote === "nack" || vote === "abstain") {
    const word = entry ? `${vote} · ${entryName(entry)}` : vote;
    return { cell: entry ? cell : GAP, word, shortWord: vote, kind: vote, rank: RANK.damaged };
  }
  if (!entry && !vote && op > head) return { cell: GAP, word: "", kind: "none", rank: RANK.gap };
  if (!entry && !vote && !isCommitted) return { ...BLANK, word: "not listed", kind: "not listed" };
  const kind = isCommitted ? "committed" : "copy";
  const words = entry ? entryWords(entry) : { word: kind };
  if (is_dropped) return { cell, ...words, kind: "dropped", rank: RANK.notable };
  return { cell, ...words, kind, rank: isCommitted ? RANK.settled : RANK.held };
}

/** @param {SenderRow} sender @param {number} id @param {number} op @param {number} column */
function senderText({ cells, commit, head, is_trusted }, id, op, column) {
  const { entry, vote, is_dropped } = cells[column] ?? {};
  const absence = op <= head ? "not listed" : "no entry";
  const distrust = vote === "abstain" && !is_trusted ? ", as it may have lost ops in a restart" : "";
  const facts = [
    `R${id}, op ${op}: ${entry ? `${entryName(entry)} from view ${viewText(entry.view)}` : absence}`,
    op <= Math.min(commit, head) && "committed",
    vote && `R${id} ${VOTES[vote]}${distrust}`,
    is_dropped && "not in the new log",
  ];
  return facts.filter(Boolean).join("; ");
}

/** @param {string} name @param {ViewChangeTable} table @param {MergeFrame | null} merge @returns {Row} */
function resultRow(name, table, merge) {
  return {
    name,
    text: name,
    placeholder: merge?.verdicts.some(({ verdict }) => verdict !== "pending") ? undefined : "not chosen",
    tile(op) {
      const { verdict, entry } = merge?.verdicts[table.ops.indexOf(op)] ?? {};
      if (!verdict) return { ...BLANK, word: "not listed", kind: "not listed" };
      const kind = FATES[verdict] || "undecided";
      if (kind !== "kept") return { cell: GAP, word: kind, kind, rank: RANK.notable };
      const isCommitted = verdict === "committed";
      const cell = cellFor(entry, isCommitted ? "done" : "plain");
      const words = entry ? entryWords(entry) : { word: kind };
      return { cell, ...words, kind, rank: isCommitted ? RANK.settled : RANK.held };
    },
    describe: (op) => `Op ${op} ${(merge && verdictText(table, merge, table.ops.indexOf(op))) || "not listed"}`,
  };
}

/** @param {ViewChangeTable} table @param {MergeFrame} merge @param {number} row @returns {Remark[]} */
function verdictRemarks(table, merge, row) {
  const texts = table.ops.map((_, column) => verdictText(table, merge, column));
  return [...new Set(texts)].flatMap((text) => {
    const { verdict } = merge.verdicts[texts.indexOf(text)] ?? {};
    if (!verdict || verdict === "pending") return [];
    const labels = verdictLabels(table, merge, texts.indexOf(text));
    const spans = spansOf(table.ops.filter((_, column) => texts[column] === text));
    return spans.map((span) => ({ ...span, row, labels, isStrong: verdict !== "committed" }));
  });
}

/** The two numbers by which logs are compared, and the result. @param {SenderRow[]} senders @param {number} width */
function comparisonSides(senders, width) {
  /** @type {(heading: string, least: number, wordOf: (sender: SenderRow) => string) => Side} */
  const side = (heading, least, wordOf) => ({
    heading,
    width: width < NARROW ? least : least * 1.4,
    draw(row, box, size, { ink, soft }) {
      const sender = senders[row];
      if (!sender) return "";
      const wins = sender.standing === "wins";
      return wordsIn(box, [wordOf(sender)], size, wins ? ink : soft, wins ? BOLD : {});
    },
  });
  return [
    side("log_view", 48, ({ log_view }) => shortViewText(log_view)),
    side("head", 32, ({ head }) => `${head}`),
    side("", 48, ({ standing }) => STANDINGS[standing]),
  ];
}

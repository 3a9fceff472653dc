/**
 * Reduces Logs, View change and Disks to a card's subject, in a story that has a decision. There the card is the
 * only narrator, so the notes go, and so do the columns that it does not discuss.
 */

import { deciderAt } from "../focus/card.js";
import { isDownRole } from "../replica-state.js";
import { NO_MARKS } from "../story/marks.js";
import { decisionAt, isReaderLed, subjectAt } from "../story/playback.js";
import { RANK, startsOf } from "./columns.js";
import { NARROW } from "./layout.js";
import { drawTile, GAP } from "./tiles.js";

/** @import { Cue } from "../focus/types.js" */
/** @import { Cell } from "../stage/logs.js" */
/** @import { DisksData, Focus, Grid, LogsData, Row, Side, Tile, ViewChangeData } from "./types.js" */

/** A phone has room for this many short words, in columns that would be too narrow for a fold. */
const WORDS_MAX = 8;
const WORD_PITCH = 34;
const WIDE_PITCH = 70;
const CACHED_OPS_MAX = 2;

/** @param {Cue | undefined} cue @returns {Focus} */
export function focusOf(cue) {
  if (!cue) return {};
  const { story, card, subject } = cue;
  const { ops: named, nodes } = subject ?? subjectAt(story, card) ?? NO_MARKS;
  return { named, nodes, you: deciderAt(story, decisionAt(story, card)), isBrief: isReaderLed(story) };
}

/** @param {Grid} whole @param {LogsData} data @param {number} width @returns {Grid} */
export function briefGrid(whole, data, width) {
  if (whole.rows.length === 0) return whole;
  const rows = whole.rows.map(plainRow);
  const grid = { ...whole, rows, repairs: briefRepairs(whole, data), notes: [], hints: [] };
  const ops = (data.focus.named ?? []).toSorted((a, b) => a - b);
  if (data.mode === "logs") return { ...grid, pitch: width < NARROW && grid.last <= WORDS_MAX ? WORD_PITCH : grid.pitch };
  if (ops.length === 0) return grid;
  const last = ops[ops.length - 1];
  const narrowed = { ...grid, starts: startsOf(ops, last), last, pitch: WIDE_PITCH };
  if (data.mode === "view-change") return withNacks(narrowed, data, ops) ?? grid;
  return last - ops[0] < CACHED_OPS_MAX ? withPageCache(narrowed, data, ops) : grid;
}

/** @param {Grid} grid @param {LogsData} data @returns {Grid["repairs"]} the first that the card's subject is about */
function briefRepairs({ repairs }, { focus: { named = [], nodes = [] }, replicas }) {
  const byNode = nodes.flatMap((node) => repairs.filter(({ replica }) => `${replica}` === node));
  const repair = (nodes.length > 0 ? byNode : repairs).find(({ reply }) => named.length === 0 || named.some((op) => op >= reply.from && op <= reply.through));
  if (!repair) return [];
  // A replica that is down sends nothing, and arrows that pass its row would seem to come from it.
  const ends = [repair.replica, repair.peer ?? repair.replica];
  const crossed = replicas.slice(Math.min(...ends), Math.max(...ends) + 1);
  return [crossed.some(({ role }) => isDownRole(role)) ? { ...repair, peer: null } : repair];
}

/** @param {Row} row @returns {Row} without view numbers, lag or the marks of violations */
function plainRow(row) {
  return {
    ...row,
    ...(row.disc && { disc: { ...row.disc, lag: undefined } }),
    tile(op) {
      const tile = row.tile(op);
      if (!tile.cell) return tile;
      const { view, isBroken, ...cell } = tile.cell;
      return { ...tile, cell };
    },
  };
}

/** @param {Grid} grid @param {ViewChangeData} data @param {number[]} ops @returns {Grid | undefined} if votes decide */
function withNacks(grid, { table }, ops) {
  const isVote = (/** @type {Tile} */ { kind }) => kind === "nack" || kind === "abstain";
  const merge = table?.merge;
  if (!table || !merge || !grid.rows.some((row) => ops.map(row.tile).some(isVote))) return undefined;
  const cellFor = (/** @type {Cell["state"]} */ state) => ({ ...GAP, state });
  const senders = grid.rows.filter(({ id }) => id !== undefined);
  const rows = senders.map((row) => ({
    ...row,
    isWinner: false,
    tile(/** @type {number} */ op) {
      const tile = row.tile(op);
      const cell = cellFor(tile.kind === "nack" ? "known" : "memory");
      return isVote(tile) ? { ...tile, cell, word: tile.kind, isPlain: true } : tile;
    },
  }));
  const result = grid.rows[senders.length];
  const resultTile = (/** @type {number} */ op) => {
    const tile = result.tile(op);
    const { nacks } = merge.verdicts[table.ops.indexOf(op)] ?? {};
    if (nacks === undefined || tile.kind === "kept") return tile;
    const fate = tile.kind === "dropped" ? "truncated" : tile.kind;
    return { ...tile, cell: cellFor("done"), word: `${fate}: ${nacks} of ${merge.nack_quorum} nacks`, isPlain: true };
  };
  const title = `${grid.name}: the log reports`;
  const word = senders.map((row) => row.tile(ops[0]).cell?.request?.text).find(Boolean);
  const heading = `votes on op ${ops[0]}${word ? `, “${word}”` : ""}`;
  const shown = [...rows, { ...result, name: "", tile: resultTile }];
  return {
    ...grid,
    titles: [title, grid.name],
    ...(ops.length === 1 && { heading }),
    key: {},
    rows: shown,
    before: [],
    remarks: [],
    pitch: 2.4 * WIDE_PITCH,
  };
}

/** @param {Grid} grid @param {DisksData} data @param {number[]} ops @returns {Grid} with only durable tiles */
function withPageCache(grid, { disks, words }, ops) {
  /** @type {Tile} */
  const empty = { cell: GAP, word: "empty", kind: "none", rank: RANK.gap, isPlain: true };
  /** @param {Row} row @param {number} op @param {boolean} isCache @returns {Tile} */
  const tileIn = (row, op, isCache) => {
    const { header, ...tile } = row.tile(op);
    const stored = disks[row.id ?? 0].wal.find((slot) => slot.op === op)?.prepare ?? "absent";
    if (stored === "absent" || stored === "memory" || isCache !== (stored === "cached")) return empty;
    const word = words[row.id ?? 0][op];
    return word && !tile.cell?.isDamaged ? { ...tile, word, isPlain: true } : tile;
  };
  /** @type {Side[]} */
  const before = ops.map((op) => ({
    heading: "page cache",
    width: ops.length > 1 ? WIDE_PITCH : 130,
    draw(index, box, size, colours) {
      const options = { span: { from: op, through: op }, size, namesView: false, isDown: false };
      const inset = { ...box, left: box.left + 8, right: box.right - 8 };
      return drawTile(tileIn(grid.rows[index], op, true), inset, colours, options);
    },
  }));
  const rows = grid.rows.map((row) => ({ ...row, tile: (/** @type {number} */ op) => tileIn(row, op, false) }));
  return { ...grid, titles: ["Each replica’s storage"], heading: "disk", rows, before, after: [], remarks: [], key: {} };
}

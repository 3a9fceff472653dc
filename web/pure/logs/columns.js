/**
 * Divides all ops among the columns that fit. No op is left out: a fold stands for several, and must show any gap,
 * damage or difference among them.
 */

import { opsOf } from "../table/choice.js";
import { isAbsent } from "./tiles.js";

/** @import { Grid, LogsData, Row, Span, Tile } from "./types.js" */

/** How much a tile matters in a fold. From `notable` upwards, the fold counts such tiles. */
export const RANK = { snapshot: 0, settled: 1, held: 2, notable: 3, damaged: 4, gap: 5 };

/** @type {Tile} */
export const BLANK = { cell: null, word: "", kind: "", rank: RANK.snapshot };

/** @param {Span} span */
export const opsIn = ({ from, through }) => Array.from({ length: through - from + 1 }, (_, index) => from + index);

/** @param {number[]} ops @param {number} last @returns {number[]} each op and its successor, ascending */
export function startsOf(ops, last) {
  const starts = new Set(ops.flatMap((op) => [op, op + 1]));
  return [...starts].filter((op) => op >= 1 && op <= last).sort((a, b) => a - b);
}

/** @param {number[]} ops ascending @returns {Span[]} their consecutive runs */
export function spansOf(ops) {
  const ends = ops.filter((op, index) => ops[index + 1] !== op + 1);
  return ops.filter((op, index) => ops[index - 1] !== op - 1).map((from, index) => ({ from, through: ends[index] }));
}

/** The longest range that is sure to be unfolded, beside two folds and the newest op. @param {number} columns */
export const pageSize = (columns) => Math.max(1, columns - 3);

/**
 * @param {Grid} grid
 * @param {Pick<LogsData, "range" | "focus">} data
 * @param {number} count the most columns that fit
 * @returns {Span[]}
 */
export function chooseColumns(grid, { range, focus }, count) {
  const { starts, last, pinned, repairs, remarks } = grid;
  if (starts.length === 0) return [];
  const alone = (/** @type {number} */ op) => [op, op + 1];
  const around = (/** @type {Span} */ span) => [span.from, span.through + 1];
  const asked = opsOf(range, count).flatMap(alone);
  const isPage = range !== null && range[1] - range[0] < pageSize(count);
  const changes = changesOf(grid);
  // The ops at which a column should begin, most important first.
  const wishes = [
    starts[0],
    ...alone(focus.op ?? 0),
    ...(isPage ? asked : []),
    ...[focus.divergence ?? 0, ...(focus.named ?? [])].flatMap(alone),
    // On a phone, a busy WAL would otherwise be nothing but folds.
    ...(grid.slots && pageSize(count) === 1 ? [last] : []),
    ...repairs.flatMap(({ reply, rest }) => [reply, rest ?? reply].flatMap(around)),
    ...changes.major,
    ...remarks.filter(({ isStrong }) => isStrong).flatMap(around),
    ...asked.slice(0, 4),
    last,
    ...pinned.slice(0, Math.ceil(count / 4)).flatMap(alone),
    ...asked,
    ...changes.minor.slice(0, count / 2),
    ...opsIn({ from: last - count, through: last }).reverse(),
  ];
  const possible = [...new Set(wishes)].filter((op) => op >= starts[0] && op <= last);
  const chosen = possible.slice(0, count).sort((a, b) => a - b);
  return chosen.map((from, index) => ({ from, through: (chosen[index + 1] ?? last + 1) - 1 }));
}

/** @param {Grid} grid @returns the ops at which trouble begins or ends, and those at which only a state or view does */
function changesOf({ rows, starts }) {
  const drawn = rows.filter(({ placeholder }) => placeholder === undefined);
  const tiles = starts.map((op) => drawn.map((row) => row.tile(op)));
  const changesIn = (/** @type {(tile: Tile) => unknown} */ aspect) =>
    starts.filter((_, at) => at > 0 && tiles[at].some((tile, row) => aspect(tile) !== aspect(tiles[at - 1][row])));
  return {
    major: [
      ...changesIn(({ cell }) => Boolean(cell?.isBroken)).slice(0, 2),
      ...changesIn(({ rank, kind, differs }) => (rank >= RANK.notable ? kind : Boolean(differs))),
    ],
    minor: [...changesIn(({ kind }) => kind), ...changesIn(({ cell }) => cell?.view).reverse()],
  };
}

/**
 * @param {Row} row
 * @param {Span} span
 * @param {number[]} starts
 * @returns {{ tile: Tile, summary: string }} one tile for all the ops, and how many are of each kind
 */
export function fold(row, { from, through }, starts) {
  const inside = [from, ...starts.filter((op) => op > from && op <= through)];
  const tiles = inside.map((op) => row.tile(op));
  const countOf = (/** @type {(tile: Tile) => unknown} */ matches) =>
    inside.reduce((sum, op, at) => sum + (matches(tiles[at]) ? (inside[at + 1] ?? through + 1) - op : 0), 0);
  const worst = tiles.reduce((known, tile) => (tile.rank >= known.rank ? tile : known));
  const kinds = [...new Set(tiles.map(({ kind }) => kind))];
  const total = through - from + 1;
  const isDamaged = tiles.some(({ cell, header }) => cell?.isDamaged || header?.isDamaged);
  const isBroken = tiles.some(({ cell }) => cell?.isBroken);
  const different = countOf(({ differs }) => differs);

  const wordWith = (/** @type {string} */ state) => {
    if (kinds.length === 1) return state;
    if (worst.rank === RANK.gap) return `${countOf(({ rank }) => rank === RANK.gap)} missing`;
    if (worst.rank >= RANK.notable) return `${countOf(({ kind }) => kind === worst.kind)} ${state}`;
    return `${countOf(({ cell }) => cell)} ops`;
  };
  const words = { word: wordWith(worst.kind), shortWord: wordWith(worst.shortKind ?? worst.kind) };

  const view = worst.cell?.view;
  const hasOneView = view !== undefined && countOf(({ cell }) => cell?.view === view) === total;
  const colour = hasOneView ? { hue: worst.cell?.hue ?? -1, view } : { hue: -1 };
  const cell = worst.cell && { state: worst.cell.state, isDamaged, isBroken, ...colour };
  const facts = [
    ...kinds.filter(Boolean).map((kind) => `${countOf((tile) => tile.kind === kind)} ${kind}`),
    different > 0 && `${different} different from another log`,
    isBroken && "an invariant is violated here",
  ];
  const summary = facts.filter(Boolean).join(", ") || "nothing";
  const held = countOf((tile) => tile.cell && !isAbsent(tile.cell)) / total;
  return { tile: { cell, ...words, kind: worst.kind, rank: worst.rank, differs: different > 0, held }, summary };
}

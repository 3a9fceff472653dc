/** The Logs picture: every replica's log, aligned by op, and how far each replica has executed. */

import { entryName, entryWords, fullLabel } from "../data.js";
import { offsetText } from "../format.js";
import { entryText } from "../labels.js";
import { truncatedCell } from "../stage/logs.js";
import { BOLD } from "../draw/svg.js";
import { opsText } from "../table/choice.js";
import { viewText } from "../views.js";
import { BLANK, RANK } from "./columns.js";
import { NARROW } from "./layout.js";
import { repairsText } from "./repair.js";
import { wordsIn } from "./tiles.js";

/** @import { TruncatedEntry } from "../types.js" */
/** @import { Grid, LogCell, LogsOnly, Row, Side, Tile } from "./types.js" */

/** @type {Record<LogCell["state"], { kind: string, rank: number }>} */
const STATES = {
  snapshot: { kind: "snapshot", rank: RANK.snapshot },
  done: { kind: "executed", rank: RANK.settled },
  known: { kind: "stored", rank: RANK.held },
  plain: { kind: "stored", rank: RANK.held },
  memory: { kind: "unsynced", rank: RANK.held },
  truncated: { kind: "truncated", rank: RANK.gap },
  header: { kind: "missing", rank: RANK.gap },
  "": { kind: "missing", rank: RANK.gap },
};

const KEY = {
  done: "committed and executed",
  known: "stored, not executed",
  plain: "stored, not executed",
  memory: "not fsynced",
  truncated: "truncated",
};

/** @param {LogsOnly} data @param {number} width @returns {Grid} */
export function logsGrid(data, width) {
  const { logs, starts, last, pinned, changes, focus } = data;
  const repairs = data.repairs.filter(({ isPending }) => isPending);
  const indexes = new Map(starts.map((op, index) => [op, index]));
  /** @type {(id: number, op: number) => LogCell} */
  const cellAt = (id, op) => logs[id].cells[indexes.get(op) ?? starts.findLastIndex((start) => start <= op)];
  const rows = logs.map((_, id) => replicaRow(data, id, (op) => cellAt(id, op)));
  const replaced = changes.truncated.filter(({ replica, entry }) => cellAt(replica, entry.op).state !== "truncated");
  if (replaced.length > 0) rows.push(replacedRow(replaced));
  if (changes.timestamps.length > 0) rows.push(timestampRow(data));
  const notes = [
    repairsText(repairs),
    ...logs.map((_, id) => truncationText(changes.truncated, id)),
    focus.divergence ? `The two runs differ from op ${focus.divergence}.` : "",
    changes.timestamps.length > 0 ? "“time” is the op’s timestamp minus the previous op’s." : "",
  ];
  return {
    name: "Logs",
    titles: ["Each replica’s log"],
    rows,
    starts,
    last,
    pinned,
    before: [],
    after: [progressSide(data, width)],
    pitch: 52,
    hasRoles: true,
    repairs,
    remarks: [],
    notes: [{ text: notes.filter(Boolean).join(" ") }],
    hints: [],
    key: KEY,
  };
}

/** @param {LogsOnly} data @param {number} id @param {(op: number) => LogCell} cellAt @returns {Row} */
function replicaRow({ replicas, logs, committed }, id, cellAt) {
  const disc = replicas[id];
  const { isUp, head, executed, checkpoint } = logs[id];
  const standing = [disc.role, disc.standing].filter(Boolean).join(", ");
  const progress = isUp ? `head ${head}, ${executed} executed` : `log ends at op ${head}`;
  const isExpected = (/** @type {number} */ op) => op <= Math.max(head, committed);
  return {
    id,
    disc,
    name: `R${id}`,
    text: `R${id}, ${standing}, ${progress}, checkpoint ${checkpoint}`,
    placeholder: disc.standing !== undefined && head === 0 && disc.role !== "joining" ? standing : undefined,
    isDown: !isUp,
    tile: (op) => tileOf(cellAt(op), isExpected(op)),
    describe: (op) => describeCell(cellAt(op), op, isExpected(op)),
  };
}

const HEADER_ONLY = { word: "header only", shortWord: "header" };

/** @param {LogCell} cell @param {boolean} isExpected whether the lack of it is a gap @returns {Tile} */
function tileOf(cell, isExpected) {
  const { state, request, isDamaged, isLost, differs = false } = cell;
  const { kind, rank } = isDamaged ? { kind: "damaged", rank: RANK.damaged } : STATES[state];
  if (state === "" && !isDamaged && !isExpected) return { cell, word: "", kind: "none", rank };
  const unnamed = state === "header" && !isDamaged ? HEADER_ONLY : { word: kind, shortWord: kind };
  const { word, shortWord } = request && state !== "header" ? entryWords(request) : unnamed;
  const tile = { cell, word, shortWord, kind, rank, differs };
  if (!isLost) return tile;
  return { ...tile, cell: { ...cell, isBroken: true }, word: `lost: ${word}`, shortWord: `lost: ${shortWord}` };
}

/** @param {LogCell} cell @param {number} op @param {boolean} isExpected */
function describeCell({ entry, state, request, place, isDamaged, isBroken, isLost, differs }, op, isExpected) {
  let absence = isExpected ? "missing" : "no entry";
  if (isDamaged) absence = "damaged on disk";
  else if (state === "snapshot") absence = "in the snapshot";
  else if (state === "truncated") absence = "truncated";
  const facts = [
    entry ? entryText(entry) : `op ${op}, ${absence}`,
    place,
    entry?.label ? fullLabel(entry.label) : request && entryName(request),
    differs && "different from another log",
    isLost && "acknowledged, then lost",
    isBroken && "an invariant is violated here",
  ];
  return facts.filter(Boolean).join(", ");
}

/** Truncated entries whose place another entry has taken. @param {TruncatedEntry[]} replaced @returns {Row} */
function replacedRow(replaced) {
  const entryAt = (/** @type {number} */ op) => replaced.findLast(({ entry }) => entry.op === op)?.entry;
  return {
    name: "old",
    text: "Old, truncated entries",
    tile(op) {
      const entry = entryAt(op);
      if (!entry) return BLANK;
      return { cell: truncatedCell(entry), ...entryWords(entry), kind: "truncated", rank: RANK.notable };
    },
    describe(op) {
      const entry = entryAt(op);
      if (!entry) return `op ${op}, not replaced`;
      const names = replaced.filter((each) => each.entry.op === op).map(({ replica }) => `R${replica}`);
      return `op ${op} of view ${viewText(entry.view)}, ${entryName(entry)}, truncated by ${names.join(", ")}`;
    },
  };
}

/** @param {LogsOnly} data @returns {Row} */
function timestampRow({ changes }) {
  const steps = new Map(changes.timestamps.map(({ op, micros }) => [op, offsetText(micros)]));
  return {
    name: "time",
    text: "Time since the previous op",
    tile: (op) => ({ ...BLANK, word: steps.get(op) ?? "" }),
    describe: (op) => `op ${op}, time since the previous op: ${steps.get(op) ?? "not known"}`,
  };
}

/** @param {TruncatedEntry[]} truncated @param {number} id @returns {string} `R0 truncated ops 9–11.` */
function truncationText(truncated, id) {
  const ops = new Set(truncated.filter(({ replica }) => replica === id).map(({ entry }) => entry.op));
  return ops.size > 0 ? `R${id} truncated ${opsText([...ops].sort((a, b) => a - b))}.` : "";
}

/** @param {LogsOnly} data @param {number} width @returns {Side} */
function progressSide({ logs, replicas, repairs, focus }, width) {
  const isNarrow = width < NARROW;
  return {
    heading: isNarrow ? "executed" : "",
    width: isNarrow ? 50 : 104,
    draw(id, box, size, { ink, soft }) {
      if (!logs[id]) return "";
      const { isUp, executed, checkpoint } = logs[id];
      const isStrong = (focus.isBrief && isUp) || repairs.some(({ replica, isPending }) => isPending && replica === id);
      const count = isNarrow ? `${executed}` : `${executed} executed`;
      const saved = checkpoint > 0 ? `checkpoint ${checkpoint}` : "";
      const lines = [isUp ? count : "down", isNarrow ? "" : replicas[id].standing || saved];
      return wordsIn(box, lines, size, isStrong ? ink : soft, isStrong ? BOLD : {});
    },
  };
}

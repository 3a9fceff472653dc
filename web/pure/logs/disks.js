/** The Disks picture: every replica's WAL slots, superblock copies and snapshots, and what recovery made of them. */

import { isDownRole } from "../replica-state.js";
import { hueIndex } from "../stage/palette.js";
import { opsText } from "../table/choice.js";
import {
  isBroken,
  isDurable,
  isNotable,
  newestCopy,
  recoveryLabels,
  recoveryNotes,
  recoveryText,
  slotText,
  slotWords,
  snapshotsText,
  superblockSummary,
  superblockText,
} from "../table/disk-text.js";
import { shortViewText } from "../views.js";
import { RANK, spansOf, startsOf } from "./columns.js";
import { NARROW } from "./layout.js";
import { repairsText } from "./repair.js";
import { drawBlocks, GAP, TWO_LINES, wordsIn } from "./tiles.js";

/** @import { BlockState } from "../engine-types.js" */
/** @import { Cell } from "../stage/logs.js" */
/** @import { DiskTable, Stored, WalCell } from "../types.js" */
/** @import { DisksData, Grid, Remark, Row, Side, Tile } from "./types.js" */

const WRITTEN_BACK = "Written back: no fsync ran, but the kernel flushes a dirty page after 30 s.";
const WRITTEN_TWICE = "Each op is written twice: first its prepare, then a copy of its header (H).";

/** @type {Cell} */
const DAMAGED = { ...GAP, state: "plain", isDamaged: true };

/** @param {DisksData} data @param {number} width @returns {Grid} */
export function disksGrid(data, width) {
  const { disks, repairs, range } = data;
  const slots = disks[0]?.durable.slots ?? 1;
  const ops = disks.flatMap(({ wal, recovery }) => [...wal, ...recovery.filter(isNotable)].map(({ op }) => op));
  const newest = ops.reduce((a, b) => Math.max(a, b), 1);
  const last = Math.max(newest, Math.min(range?.[1] ?? 0, newest + slots));
  const decisions = recoveryNotes(disks);
  const notes = [...decisions.map(({ text }) => text), repairsText(repairs)].filter(Boolean);
  const isWrittenBack = disks.some(({ wal }) => wal.some(({ prepare }) => prepare === "written-back"));
  const hints = [WRITTEN_TWICE, disks.flatMap(intactText).join(" ")];
  if (isWrittenBack && notes.length === 0) notes.push(WRITTEN_BACK);
  (notes.length === 0 ? notes : hints).push(superblockSummary(disks));
  const checkpoints = disks.flatMap((disk) => newestCopy(disk)?.checkpoint || []);
  const after = [superblockSide(disks, width)];
  if (width >= NARROW || disks.some(hasSnapshot)) after.push(snapshotSide(disks, width));
  return {
    name: "Disks",
    titles: [`Each replica’s disk · a WAL ring of ${slots} slots`, `WAL, ${slots} slots`],
    rows: disks.map((_, id) => diskRow(data, id)),
    starts: startsOf([newest, ...ops, ...checkpoints, ...(range ?? [])], last),
    last,
    pinned: decisions.flatMap((decision) => decision.ops),
    before: [],
    after,
    pitch: width < NARROW ? 54 : 66,
    slots,
    hasRoles: true,
    repairs: repairs.filter(({ isPending }) => isPending),
    remarks: disks.flatMap(recoveryRemarks),
    notes: notes.map((text) => ({ text })),
    hints,
    key: { known: "survives a power cut", memory: "lost in a power cut", truncated: "truncated" },
  };
}

/** @param {DiskTable} disk */
function hasSnapshot({ durable, cached_snapshots }) {
  return cached_snapshots.includes(true) || durable.snapshots.some(({ state }) => state !== "empty");
}

/** @param {DisksData} data @param {number} id @returns {Row} */
function diskRow({ disks, replicas }, id) {
  const { durable, wal, recovery } = disks[id];
  const disc = replicas[id];
  const bySlot = new Map(wal.map((cell) => [cell.slot, cell]));
  const recovered = new Map(recovery.map((slot) => [slot.op, slot]));
  const checkpoint = newestCopy(disks[id])?.checkpoint ?? 0;
  return {
    id,
    disc,
    name: `R${id}`,
    text: `R${id}, ${disc.role}`,
    placeholder: disc.role === "spare" && wal.length === 0 && !hasSnapshot(disks[id]) ? "spare" : undefined,
    tile(op) {
      const found = bySlot.get(op % durable.slots);
      if (found?.op !== op) {
        const freed = { kind: "not in WAL", shortKind: "freed", rank: RANK.notable };
        const state = op <= checkpoint ? freed : { kind: "none", rank: RANK.gap };
        return { cell: GAP, word: found ? `has op ${found.op}` : "", ...state };
      }
      // Only a crash tears a write, so a running replica found this one during its last recovery.
      const wasTorn = !isDownRole(disc.role) && found.prepare === "torn" && recovered.get(op)?.action === "truncate";
      return slotTile(found, found.is_truncated || wasTorn);
    },
    describe(op) {
      const [found, decision] = [bySlot.get(op % durable.slots), recovered.get(op)];
      const state = found ? slotText(found) : `slot ${op % durable.slots}: never written`;
      return `R${id}, ${state}.${decision ? ` At boot: ${recoveryText(decision)}.` : ""}`;
    },
  };
}

/** @param {WalCell} slot @param {boolean} isTruncated @returns {Tile} */
function slotTile(slot, isTruncated) {
  const [cell, header] = [storedCell(slot.prepare, slot.view), storedCell(slot.header, slot.view)];
  const [word, shortWord = word] = slotWords(slot);
  const tile = { cell, header, word, shortWord, kind: word, shortKind: shortWord, rank: RANK.notable };
  if (isTruncated) tile.cell = { ...cell, state: "truncated" };
  if (cell.isDamaged || header.isDamaged) return { ...tile, rank: RANK.damaged };
  if (isTruncated) return { ...tile, kind: "truncated", shortKind: "truncated" };
  if (slot.prepare === "absent") return { ...tile, rank: RANK.gap };
  if (!isDurable(slot.prepare)) return tile;
  return isDurable(slot.header) ? { ...tile, rank: RANK.settled } : { ...tile, kind: "no header", shortKind: "no H" };
}

/** @param {Stored} stored @param {number | null} view @returns {Cell} */
function storedCell(stored, view) {
  if (isBroken(stored)) return DAMAGED;
  if (stored === "absent") return GAP;
  return { ...GAP, state: isDurable(stored) ? "known" : "memory", ...(view !== null && { hue: hueIndex(view), view }) };
}

/** @param {BlockState} state @param {boolean} isCached @returns {Cell} */
function blockCell(state, isCached) {
  if (isCached) return { ...GAP, state: "memory" };
  if (state === "empty") return GAP;
  return state === "whole" ? { ...GAP, state: "known" } : DAMAGED;
}

/** @param {DiskTable} disk @returns {DiskTable["recovery"]} without the intact entries that are no longer in the WAL */
function relevantDecisions({ recovery, wal }) {
  const stored = new Set(wal.map(({ op }) => op));
  return recovery.filter((slot) => isNotable(slot) || stored.has(slot.op)).sort((a, b) => a.op - b.op);
}

/** @param {DiskTable} disk @param {number} row @returns {Remark[]} */
function recoveryRemarks(disk, row) {
  const slots = relevantDecisions(disk);
  const texts = slots.map(recoveryText);
  return [...new Set(texts)].flatMap((text) => {
    const same = slots.filter((_, index) => texts[index] === text);
    const remark = { row, labels: recoveryLabels(same[0]), isStrong: isNotable(same[0]) };
    return spansOf(same.map(({ op }) => op)).map((span) => ({ ...span, ...remark }));
  });
}

/** @param {DiskTable} disk @param {number} id */
function intactText(disk, id) {
  const ops = relevantDecisions(disk).flatMap((slot) => (isNotable(slot) ? [] : slot.op));
  return ops.length > 0 ? `R${id} found ${opsText(ops)} intact at boot.` : [];
}

/** @param {DiskTable[]} disks @param {number} width @returns {Side} */
function superblockSide(disks, width) {
  const isNarrow = width < NARROW;
  return {
    heading: "superblock",
    width: isNarrow ? 62 : 108,
    describe: (id) => `R${id}, ${superblockText(disks[id])}.`,
    draw(id, box, size, colours) {
      const { durable, cached_superblocks } = disks[id];
      const newest = newestCopy(disks[id]);
      const copies = durable.superblocks.map(({ copy, state, sequence }) => ({
        cell: blockCell(state, cached_superblocks[copy]),
        word: state === "whole" && sequence !== newest?.sequence ? "old" : "",
      }));
      const view = shortViewText(newest?.view ?? 0);
      if (box.bottom - box.top < TWO_LINES) {
        const split = box.left + (box.right - box.left) * 0.68;
        const words = wordsIn({ ...box, left: split - 4 }, [newest ? `v${view}` : ""], size, colours.soft);
        return drawBlocks(copies, { ...box, right: split }, colours) + words;
      }
      const middle = (box.top + box.bottom) / 2;
      const summary = isNarrow ? `view ${view}` : `view ${view}, commit ${newest?.commit_max}`;
      const words = wordsIn({ ...box, top: middle }, [newest ? summary : "none"], 12.5, colours.soft);
      return drawBlocks(copies, { ...box, bottom: middle }, colours) + words;
    },
  };
}

/** @param {DiskTable[]} disks @param {number} width @returns {Side} */
function snapshotSide(disks, width) {
  const isNarrow = width < NARROW;
  return {
    heading: "snapshots",
    width: isNarrow ? 54 : 88,
    describe: (id) => `R${id}, ${snapshotsText(disks[id])}.`,
    draw(id, box, _size, colours) {
      const { durable, cached_snapshots } = disks[id];
      const areas = durable.snapshots.map(({ place, state, op }) => ({
        cell: blockCell(state, cached_snapshots[place]),
        word: op === null ? "" : `${isNarrow ? "" : "op "}${op}`,
      }));
      return drawBlocks(areas, box, colours);
    },
  };
}

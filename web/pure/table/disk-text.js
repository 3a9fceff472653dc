/** Describes the state of WAL slots, superblocks and snapshots, and recovery's decisions. */

import { opsText } from "./choice.js";
import { viewText } from "../views.js";

/** @typedef {import("../types.js").DiskTable} DiskTable */
/** @typedef {import("../types.js").RecoveredSlot} RecoveredSlot */
/** @typedef {import("../types.js").Stored} Stored */

/** @type {Record<Stored, string>} */
const PLACES = {
  absent: "not written",
  memory: "in memory",
  cached: "in the page cache",
  fsynced: "fsynced",
  "written-back": "written back by the kernel, without an fsync",
  torn: "torn",
  corrupt: "corrupt",
  misdirected: "overwritten by a misdirected write",
};

/** Longest first. @type {Record<Stored, string[]>} */
const STORED_WORDS = {
  absent: ["missing"],
  memory: ["memory"],
  cached: ["page cache", "cache"],
  fsynced: ["fsynced"],
  "written-back": ["written back", "written"],
  torn: ["torn"],
  corrupt: ["corrupt"],
  misdirected: ["misdirected", "misdir."],
};

const SUMMARY_GROUPS_MAX = 3;

/** @param {Stored | undefined} stored */
export const isDurable = (stored) => stored === "fsynced" || stored === "written-back";

const BLOCKS = { empty: "never written", whole: "intact", damaged: "unreadable", astray: "misdirected" };

/** @type {Record<import("../types.js").SlotAction, string>} */
const ACTIONS = {
  keep: "kept it",
  "rewrite-header": "kept it and rewrote the header",
  "keep-and-abstain": "kept it, and will not nack the header’s entry",
  fetch: "cannot truncate it, and needs a peer’s copy",
  truncate: "truncated it",
  discard: "discarded it, as it is not in the superblock’s log",
};

/** @type {typeof ACTIONS} */
const BRIEF_ACTIONS = {
  keep: "kept",
  "rewrite-header": "header rewritten",
  "keep-and-abstain": "kept, will not nack",
  fetch: "needs a peer’s copy",
  truncate: "truncated",
  discard: "discarded",
};

/** @param {Stored} stored */
export const isBroken = (stored) => stored === "torn" || stored === "corrupt" || stored === "misdirected";

/**
 * @param {import("../types.js").WalCell} cell
 * @returns {string[]} the labels for the slot's cell, longest first
 */
export function slotWords({ prepare, header }) {
  return isBroken(header) && !isBroken(prepare) ? ["bad header", "bad H"] : STORED_WORDS[prepare];
}

/**
 * @param {import("../types.js").WalCell} cell
 * @returns {string}
 */
export function slotText({ slot, op, view, prepare, header, is_truncated }) {
  return `slot ${slot}, op ${op}${view === null ? "" : ` of view ${viewText(view)}`}: prepare ${PLACES[prepare]}, header ${PLACES[header]}${is_truncated ? "; truncated from the log" : ""}`;
}

/**
 * @param {RecoveredSlot} slot
 * @returns {string} what recovery found in the slot, and what it did
 */
export function recoveryText({ found, is_torn, action, mutation }) {
  const damage = is_torn ? "torn" : "corrupt";
  /** @type {Record<RecoveredSlot["found"], string>} */
  const findings = {
    intact: "intact",
    "both-unreadable": `${damage} with no readable header, so it may have been acked`,
    "append-unfinished": `${is_torn ? "a torn write" : "unreadable"} with no header, so it was never acked`,
    "prepare-unreadable": `${damage} but has a header${action === "truncate" && !mutation ? " of a truncated entry" : ", so it may have been acked"}`,
    "prepare-missing": "missing but has a header, so it may have been acked",
    "header-unreadable": `intact with a ${damage} header`,
    "header-missing": "intact with no header yet",
    "header-mismatch": "intact with another entry’s header",
    "beyond-wal": "beyond the ops that the WAL may hold",
  };
  return `${findings[found]}. Recovery ${ACTIONS[action]}${mutation ? `, because rule ${mutation} is disabled` : ""}`;
}

/** @param {RecoveredSlot} slot @returns {string[]} the decision, to stand beside its slot; longest first */
export function recoveryLabels(slot) {
  if (!isNotable(slot)) return ["intact at boot: kept", "kept"];
  const brief = BRIEF_ACTIONS[slot.action];
  return [`at boot: ${recoveryText(slot)}`, `recovery: ${brief}`, brief];
}

/** @param {RecoveredSlot} slot */
export const isNotable = ({ action, mutation }) => action !== "keep" || mutation !== null;

/**
 * Groups the decisions other than "keep", newest boot first.
 * @param {DiskTable[]} disks
 * @returns {{ replica: number, ops: number[], text: string }[]}
 */
export function recoveryNotes(disks) {
  const newestFirst = disks.map((disk, replica) => ({ disk, replica })).sort((a, b) => (b.disk.recovered_at ?? 0) - (a.disk.recovered_at ?? 0));
  return newestFirst.flatMap(({ disk, replica }) => {
    /** @type {Map<string, number[]>} */
    const groups = new Map();
    for (const slot of disk.recovery.filter(isNotable).sort((a, b) => a.op - b.op)) {
      const now = disk.wal.find(({ op }) => op === slot.op);
      const wasLost = slot.found !== "intact" && (slot.action === "fetch" || slot.action === "truncate");
      const isBack = wasLost && isDurable(now?.prepare) && !now.is_truncated;
      const text = `${recoveryText(slot)}.${isBack ? " Since rewritten." : ""}`;
      groups.set(text, [...(groups.get(text) ?? []), slot.op]);
    }
    return [...groups].map(([text, ops]) => ({ replica, ops, text: `R${replica} restarted and found ${opsText(ops)}: ${text}` }));
  });
}

/**
 * @param {DiskTable} disk
 * @returns {import("../types.js").SuperblockCopyView | undefined} the readable copy with the highest sequence number
 */
export function newestCopy({ durable }) {
  return durable.superblocks.filter(({ state }) => state === "whole").sort((a, b) => (b.sequence ?? 0) - (a.sequence ?? 0))[0];
}

/**
 * @param {DiskTable[]} disks
 * @returns {string} the newest durable view and commit of each replica, or a hint if they differ too much to list
 */
export function superblockSummary(disks) {
  /** @type {Map<string, string[]>} */
  const groups = new Map();
  for (const disk of disks) {
    const copy = newestCopy(disk);
    const text = copy ? `view ${viewText(copy.view ?? 0)}, commit ${copy.commit_max}` : "nothing readable";
    groups.set(text, [...(groups.get(text) ?? []), `R${disk.durable.replica}`]);
  }
  if (groups.size > SUMMARY_GROUPS_MAX) return "Select a superblock for what its four copies say.";
  return `The superblock has four copies. On disk: ${[...groups].map(([text, ids]) => (groups.size > 1 ? `${text} (${ids.join(", ")})` : text)).join("; ")}.`;
}

/**
 * @param {DiskTable} disk
 * @returns {string}
 */
export function superblockText({ durable, cached_superblocks }) {
  /** @type {Map<string, number[]>} */
  const groups = new Map();
  for (const { copy, state, sequence, view, log_view, commit_max, checkpoint } of durable.superblocks) {
    const content =
      state === "whole"
        ? `sequence ${sequence}, view ${viewText(view ?? 0)}, log_view ${viewText(log_view ?? 0)}, commit ${commit_max}, checkpoint ${checkpoint}`
        : BLOCKS[state];
    const text = `${content}${cached_superblocks[copy] ? ", newer version in the page cache" : ""}`;
    groups.set(text, [...(groups.get(text) ?? []), copy]);
  }
  return `superblock ${[...groups].map(([text, copies]) => `${copies.length === 1 ? "copy" : "copies"} ${copies.join(", ")}: ${text}`).join("; ")}`;
}

/**
 * @param {DiskTable} disk
 * @returns {string}
 */
export function snapshotsText({ durable, cached_snapshots }) {
  const texts = durable.snapshots.map(({ place, state, op, bytes }) => {
    const content = state === "whole" ? `op ${op}, ${bytes} bytes` : BLOCKS[state];
    return `snapshot area ${place}: ${content}${cached_snapshots[place] ? ", newer version in the page cache" : ""}`;
  });
  return texts.join("; ");
}

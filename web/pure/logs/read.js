/** Gathers what the engine knows for the chosen picture: the logs, a view change or the disks. */

import { HANDOVER } from "../data.js";
import { clusterOf } from "../share/still.js";
import { cellOf, lastOp, OPS_LISTED } from "../stage/logs.js";
import { modeOf, shownView } from "../table/choice.js";
import { brokenOps } from "../violations.js";
import { opsIn, startsOf } from "./columns.js";
import { repairOf } from "./repair.js";

/** @import { TableChoice } from "../table/choice.js" */
/** @import { Frame, LogEntry, Playground, RecentChanges, Replica } from "../types.js" */
/** @import { Focus, LogCell, LogsData, Source } from "./types.js" */

/** @param {Playground} run @returns {Source} */
export function sourceOf(run) {
  return {
    recentChanges: () => run.recent_changes(),
    viewChange: (view) => run.view_change(view),
    disks: () => run.disks(),
    logEntries: (replica, ops) => run.log_entries(replica, Uint32Array.from(ops)),
  };
}

/**
 * @param {Source} source
 * @param {Frame} frame
 * @param {TableChoice} choice
 * @param {Focus} focus
 * @returns {LogsData | null} null while the source is seeking
 */
export function readLogs(source, frame, choice, focus = {}) {
  const changes = source.recentChanges();
  if (!changes) return null;
  // A view change must not hide the evidence of a violation.
  const mode = modeOf(choice, focus.isHeld || frame.violations.length > 0 ? null : changes.current);
  const fetches = changes.fetches.filter(({ attempts }) => !focus.hidesRecovery || attempts <= 1);
  const repairs = fetches.map((fetch) => {
    const replica = frame.replicas[fetch.replica];
    return repairOf(fetch, { ...replica, log: [...entriesOf(source, replica).values()] });
  });
  repairs.sort((a, b) => a.replica - b.replica);
  const common = { replicas: clusterOf(frame).replicas, changes, repairs, range: choice.ops, focus };
  if (mode === "logs") return { mode, ...common, ...wholeLogs(source, frame, changes) };
  if (mode === "disk") {
    const disks = source.disks() ?? [];
    const words = frame.replicas.map(({ log }) => Object.fromEntries(log.map(({ op, label }) => [op, label?.text])));
    return { mode, ...common, words, disks: focus.hidesRecovery ? disks.map((disk) => ({ ...disk, recovery: [] })) : disks };
  }
  const view = shownView(choice, changes.views) ?? null;
  return { mode, ...common, view, table: view === null ? null : (source.viewChange(view) ?? null) };
}

/** @param {Source} source @param {Frame} frame @param {RecentChanges} changes */
function wholeLogs(source, frame, { truncated }) {
  const { replicas, data, membership } = frame;
  const entries = replicas.map((replica) => entriesOf(source, replica));
  const broken = replicas.map(({ id }) => brokenOps(frame, id));
  const violated = broken.flatMap((ops) => [...ops]).sort((a, b) => a - b);
  const dropped = truncated.map(({ entry }) => entry.op).sort((a, b) => a - b);
  const last = Math.max(1, ...replicas.map(lastOp), ...dropped, ...violated);
  const committed = Math.max(...replicas.map((replica) => replica.commit_max));
  const ends = replicas.flatMap((replica) => [replica.checkpoint, replica.commit_min, replica.head]);
  const listed = entries.flatMap((log) => [...log.keys()]);
  const starts = startsOf([1, committed, ...ends, ...listed, ...dropped, ...violated, ...membership.handovers], last);
  const lost = new Set(data.writes.filter(({ state }) => state === "lost").map(({ checksum }) => checksum));
  const logs = replicas.map((replica, id) => {
    const cells = starts.map((op) => {
      const cell = logCell(frame, replica, op, entries[id].get(op));
      cell.isBroken = broken[id].has(op);
      cell.isLost = Boolean(cell.entry?.checksum && lost.has(cell.entry.checksum));
      return cell;
    });
    const { up, head, commit_min, checkpoint } = replica;
    return { cells, isUp: up, head, executed: commit_min, checkpoint };
  });
  const newestFirst = replicas.toSorted((a, b) => b.log_view - a.log_view || b.commit_min - a.commit_min);
  for (const index of starts.keys()) markDifferences(newestFirst.map(({ id }) => logs[id].cells[index]));
  const pinned = [...violated.slice(0, 1), ...data.pinned_ops, ...dropped];
  return { starts, last, committed, logs, pinned };
}

/**
 * A frame lists only the end of a log, and a gap can be anywhere above the checkpoint.
 * @param {Source} source
 * @param {Replica} replica
 */
function entriesOf(source, { id, up, log, pinned, checkpoint }) {
  const isComplete = log.length === 0 || (up && log.length < OPS_LISTED);
  const unlisted = isComplete ? [] : opsIn({ from: checkpoint + 1, through: log[0].op - 1 });
  const older = unlisted.length > 0 ? (source.logEntries(id, unlisted) ?? []) : [];
  return new Map([...older, ...log, ...pinned].map((entry) => [entry.op, entry]));
}

/** @param {Frame} frame @param {Replica} replica @param {number} op @param {LogEntry} [entry] @returns {LogCell} */
function logCell({ truncated, membership }, replica, op, entry) {
  // Given just this entry, `cellOf` neither searches the log nor guesses at ops that the frame does not list.
  const cell = cellOf({ ...replica, pinned: [], log: entry ? [entry] : [] }, op, truncated);
  if (cell.state === "snapshot" && !cell.request && membership.handovers.includes(op)) cell.request = HANDOVER;
  return entry && entry.view !== null && cell.state !== "truncated" ? { ...cell, entry } : cell;
}

/** Marks the copies of one op that differ from the first. @param {LogCell[]} cells */
function markDifferences(cells) {
  const held = cells.filter(({ entry }) => entry?.checksum);
  for (const cell of held) cell.differs = cell.entry?.checksum !== held[0].entry?.checksum;
}

/** Reads the table that a story card's `Show:` line asks for, as a grid of short labels that a clip can draw. */

import { entryName, logColumns } from "../../pure/data.js";
import { isDamaged } from "../../pure/replica-state.js";
import { modeOf, opsOf, shownView } from "../../pure/table/choice.js";
import { isBroken, isDurable, newestCopy, STORED_WORDS } from "../../pure/table/disk-text.js";
import { FATES, STANDINGS } from "../../pure/table/view-change-text.js";
import { shortViewText } from "../../pure/views.js";

/**
 * @typedef {import("../../sim/engine.js").Sim} Sim
 * @typedef {import("../../pure/types.js").Frame} Frame
 * @typedef {import("../../pure/table/choice.js").TableChoice["ops"]} OpRange
 * @typedef {{ label: string, view: number, look: "filled" | "outlined" | "damaged" }} Box
 * @typedef {(string | Box)[][]} ClipTable rows of equal length. The first has the headings, and each begins with its name
 */

const COLUMNS = { logs: 8, disk: 4, viewChange: 4 };

/**
 * @param {Sim} sim
 * @param {Frame} frame
 * @param {import("../../pure/table/choice.js").TableChoice | null} choice
 * @returns {ClipTable | null} null if there is nothing to add to the newest ops, which the cluster drawing has
 */
export function tableOf(sim, frame, choice) {
  if (!choice) return null;
  const changes = sim.recentChanges();
  const mode = modeOf(choice, changes.current);
  if (mode === "disk") return diskTable(sim.disks(), choice.ops);
  if (mode === "logs") return choice.ops && logTable(sim, frame, choice.ops);
  const view = shownView(choice, changes.views);
  const table = view === undefined ? null : sim.viewChange(view);
  return table ? viewChangeTable(table, choice.ops) : null;
}

/** @param {number[]} ops */
const headings = (ops) => ops.map((op) => `op ${op}`);

/** @param {Sim} sim @param {Frame} frame @param {NonNullable<OpRange>} range @returns {ClipTable} */
function logTable(sim, { replicas }, range) {
  const ops = opsOf(range, COLUMNS.logs).sort((a, b) => a - b);
  const rows = replicas.map(({ id }) => {
    const entries = sim.logEntries(id, ops) ?? [];
    const cells = ops.map((op) => {
      const entry = entries.find((each) => each.op === op);
      if (!entry || entry.state === "missing") return "";
      const label = entry.label ? entryName(entry.label) : "header";
      return box(label, entry.view, isDamaged(entry), entry.state === "committed");
    });
    return [`R${id}`, ...cells];
  });
  return [["Logs", ...headings(ops)], ...rows];
}

/** @param {string} label @param {number | null} view @param {boolean} isBad @param {boolean} isFilled @returns {Box} */
function box(label, view, isBad, isFilled) {
  return { label, view: view ?? 0, look: isBad ? "damaged" : isFilled ? "filled" : "outlined" };
}

/** @param {import("../../pure/types.js").DiskTable[]} disks @param {OpRange} range @returns {ClipTable} */
function diskTable(disks, range) {
  const slots = disks.flatMap(({ wal }) => wal);
  const damaged = slots.filter(({ prepare, header }) => isBroken(prepare) || isBroken(header));
  const newest = Math.max(1, ...slots.map(({ op }) => op));
  const count = Math.min(COLUMNS.disk, Math.max(newest, range?.[1] ?? 0));
  const ops = logColumns(newest, count, [...opsOf(range, count), ...damaged.map(({ op }) => op)], count);
  const rows = disks.map((disk, id) => {
    const cells = ops.map((op) => {
      const slot = disk.wal.find((each) => each.op === op);
      if (!slot) return "";
      const { prepare, header, is_truncated } = slot;
      const word = (/** @type {typeof prepare} */ stored) => (stored === "cached" ? "page cache" : STORED_WORDS[stored]);
      const label = header === prepare ? word(prepare) : `${word(prepare)}, ${header === "absent" ? "no header" : `header ${word(header)}`}`;
      return box(is_truncated ? "truncated" : label, slot.view, damaged.includes(slot), isDurable(prepare) && isDurable(header) && !is_truncated);
    });
    const copy = newestCopy(disk);
    const copies = disk.durable.superblocks;
    const bad = copies.filter(({ state }) => state === "damaged" || state === "astray").length;
    const superblock = [copy && `view ${shortViewText(copy.view ?? 0)}`, bad > 0 && `${bad} of ${copies.length} bad`].filter(Boolean).join(", ");
    return [`R${id}`, ...cells, superblock];
  });
  return [["Disks", ...headings(ops), "superblock"], ...rows];
}

/** @param {import("../../pure/types.js").ViewChangeTable} table @param {OpRange} range @returns {ClipTable} */
function viewChangeTable({ view, ops, rows, merge }, range) {
  const wanted = [...opsOf(range, COLUMNS.viewChange).filter((op) => ops.includes(op)), ...ops.toReversed()];
  const shown = [...new Set(wanted)].slice(0, COLUMNS.viewChange).sort((a, b) => a - b);
  const columns = shown.map((op) => ops.indexOf(op));
  const senders = rows.map(({ standing, log_view, commit, cells }, id) => {
    const votes = columns.map((at) => {
      const { entry, vote } = cells[at] ?? {};
      if (vote === "nack" || vote === "abstain") return vote === "nack" ? "never acked" : "abstains";
      return entry ? box(entryName(entry), entry.view, false, ops[at] <= commit) : "";
    });
    const hasVoted = standing !== "down" && standing !== "silent";
    return [`R${id}`, STANDINGS[standing], hasVoted ? `view ${shortViewText(log_view)}` : "", ...votes];
  });
  const fates = columns.map((at) => FATES[merge?.verdicts[at]?.verdict ?? "pending"]);
  return [
    [`View ${shortViewText(view)}`, "vote", "log from", ...headings(shown)],
    ...senders.filter((_, id) => rows[id].standing !== "spare"),
    ["New log", "", "", ...fates],
  ];
}

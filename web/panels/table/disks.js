/** The Disk mode of the log table: every replica's WAL ring, superblock and snapshots, with recovery's decisions and repair ranges. */

import { css, html, nothing } from "lit";
import { logColumns } from "../../pure/data.js";
import { fetchText, opsOf } from "../../pure/table/choice.js";
import { shortViewText } from "../../pure/views.js";
import {
  isBroken,
  isDurable,
  isNotable,
  newestCopy,
  recoveryNotes,
  recoveryText,
  slotText,
  STORED_WORDS,
  snapshotsText,
  superblockSummary,
  superblockText,
} from "../../pure/table/disk-text.js";
import "../controls/term.js";
import { hueOf, shared } from "../panel.js";
import { crack } from "../stage/glyphs.js";
import { cellStyles } from "./cells.js";
import { modeStyles, TableMode } from "./mode.js";

/** @typedef {import("../../pure/types.js").DiskTable} DiskTable */
/** @typedef {(text: string, content: unknown, kind?: string) => unknown} Cell */

/** Pixel widths, as in the styles. */
const COLUMN = 76;
const LABELS = 140;
const NOTES = 420;
/** More notes would push a phone's story card off screen. The rest are available by selecting a cell. */
const STACKED_NOTES_MAX = 3;

const cracked = html`<svg viewBox="0 0 24 19" aria-hidden="true">${crack(0, 0, 24, 19)}</svg>`;

export class Disks extends TableMode {
  /** @override */
  static styles = [
    shared,
    cellStyles,
    modeStyles,
    css`
      .slot {
        display: flex;
        gap: 1px;
        margin-right: 3px;
      }
      .c {
        width: 54px;
        font-size: 11px;
      }
      .c.header {
        width: 16px;
      }
      .header.absent {
        border: 1px dotted var(--edge);
      }
      .memory {
        border-style: dotted;
      }
      .cached {
        border-style: dashed;
      }
      .c.broken {
        border: 1.5px solid var(--ink);
        color: var(--ink);
        font-weight: 600;
      }
      .c.broken svg {
        inset: -1.5px auto auto -11px;
      }
      .blocks {
        display: flex;
        gap: 2px;
        align-items: center;
        padding-left: 4px;
        font-size: 11px;
        white-space: nowrap;
      }
      .copy {
        width: 8px;
        height: 13px;
        border: 1px solid var(--soft);
        border-radius: 2px;
        line-height: 11px;
        text-align: center;
      }
      .copy.newest {
        background: var(--soft);
        forced-color-adjust: none;
      }
      .copy.cached,
      .area.cached {
        border: 1px dashed var(--ink);
        background: none;
      }
      .copy.damaged {
        border: 0;
        font-weight: 600;
      }
      .area {
        min-width: 22px;
        border: 1px solid var(--soft);
        border-radius: 3px;
        line-height: 13px;
        text-align: center;
      }
      .area.empty:not(.cached) {
        border: 1px dotted var(--rule);
      }
      .badge.kept {
        background: var(--paper);
        color: var(--ink);
      }
      tfoot :is(th, td) {
        font-size: 11px;
        color: var(--faint);
        text-align: center;
        padding: 0;
      }
      tr.down th {
        text-decoration: line-through;
      }
    `,
  ];

  /** The last disk state that was read, shown while a seek is in progress. @type {DiskTable[]} */
  #disks = [];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [...super.watched(state), Number(isQuizOpen(state))];
  }

  /** @override */
  render() {
    this.#disks = this.app.now.disks() ?? this.#disks;
    // Recovery's decisions could give away the answer to a quiz.
    const disks = isQuizOpen(this.state) ? this.#disks.map((disk) => ({ ...disk, recovery: [] })) : this.#disks;
    const replicas = this.state.run.frame?.replicas ?? [];
    const slots = disks[0]?.durable.slots ?? 1;
    const fetches = this.changes?.fetches ?? [];
    const notes = recoveryNotes(disks);
    const newest = Math.max(0, ...disks.flatMap(({ wal }) => wal.map(({ op }) => op)));
    const count = Math.min(slots, Math.max(3, newest + 1, this.choice.ops?.[1] ?? 0), Math.max(3, Math.floor((this.tableWidth(NOTES) - LABELS) / COLUMN)));
    const damaged = disks.flatMap(({ wal }) => wal.filter(({ prepare, header }) => isBroken(prepare) || isBroken(header)).map(({ op }) => op));
    const asked = fetches.flatMap(({ is_snapshot, from, through }) => (is_snapshot ? [through] : [from, through]));
    const pinned = [...opsOf(this.choice.ops, count), ...damaged, ...notes.flatMap(({ ops }) => ops), ...asked];
    const ops = logColumns(newest, count, pinned, this.choice.ops ? count : count - 1);
    const [first = 1, last = 1] = [ops[0], ops.at(-1)];
    /** @param {number} end */
    const showUpTo = (end) => () =>
      this.app.store.selection.showTable({ mode: "disk", view: null, ops: end >= newest ? null : [Math.max(1, end - count + 1), Math.max(end, count)] });
    const runStart = ops.filter((op) => !ops.includes(op - 1)).at(-1) ?? first;
    const lines = [
      ...notes.map(({ text }, index) => html`<p><i class="badge">${index + 1}</i>${text}</p>`),
      ...fetches.map((fetch) => html`<p><span class="asked">${fetchText(fetch, replicas[fetch.replica]?.asked)}</span></p>`),
    ];
    const hasRecovered = disks.some(({ recovery }) => recovery.some((slot) => ops.includes(slot.op) && !isNotable(slot)));
    if (lines.length === 0) {
      const isWrittenBack = disks.some(({ wal }) => wal.some(({ op, prepare }) => ops.includes(op) && prepare === "written-back"));
      if (isWrittenBack) lines.push(html`<p>Written back: no fsync ran, but the kernel flushes a dirty page after 30 s. Until then, a power cut loses it.</p>`);
      else if (!hasRecovered) lines.push(html`<p>An entry goes from memory to the page cache, and survives a power loss once it is fsynced.</p>`);
      lines.push(html`<p>${superblockSummary(disks)}</p>`);
    }
    if (hasRecovered && (!this.isStacked || lines.length < 2))
      lines.push(html`<p><i class="badge kept">✓</i>marks the entries that recovery found intact at boot.</p>`);
    lines.push(html`<p>Each op is written twice: first its prepare, then a copy of its header (H).</p>`);
    const down = replicas.filter(({ up }) => !up).map(({ id }) => `R${id}`);
    return this.layout({
      label: "Disks",
      ops,
      title: html`<p><b>${this.isCompact ? "WAL," : "WAL ring of"} ${slots} slots</b> <span class="soft">${down.length > 0 && !this.isCompact ? `· ${down.join(", ")} down` : ""}</span></p>
        ${this.pager("ops", runStart > 1 ? showUpTo(runStart - 1) : null, last < newest ? showUpTo(last + count) : null)}`,
      notes: lines.slice(0, this.isStacked ? STACKED_NOTES_MAX : undefined),
      rows: (cell, nextRow) => html`<thead>
          <tr>
            <th scope="col"><span class="unseen">replica</span></th>
            ${ops.map((op, at) => html`<th scope="col" class=${this.headingClass(op, ops[at - 1])}>op ${op}</th>`)}
            <th scope="col"><vsr-term word="superblock">superblock</vsr-term></th>
            <th scope="col">snapshot</th>
          </tr>
        </thead>
        <tbody>
          ${disks.map((disk, id) => {
            nextRow();
            const isAsked = (/** @type {number} */ op) => fetches.some(({ replica, from, through }) => replica === id && from <= op && op <= through);
            const noteOf = (/** @type {number} */ op) => notes.findIndex(({ replica, ops }) => replica === id && ops.includes(op)) + 1;
            return html`<tr class=${replicas[id]?.up ? "" : "down"}>
              <th scope="row"><b>R${id}</b></th>
              ${ops.map((op) => walCell(cell, disk, op, { note: noteOf(op), isAsked: isAsked(op), isUp: replicas[id]?.up ?? false }))} ${superblockCell(cell, disk)} ${snapshotCell(cell, disk)}
            </tr>`;
          })}
        </tbody>
        <tfoot>
          <tr>
            <th scope="row">slot</th>
            ${ops.map((op) => html`<td>${op % slots}</td>`)}
          </tr>
        </tfoot>`,
    });
  }
}

/** @param {Readonly<import("../../state/store.js").State>} state */
function isQuizOpen({ story: { caption } }) {
  return caption !== null && caption.told.answers.length > 0 && caption.told.chosen === null;
}

/**
 * @param {Cell} cell
 * @param {DiskTable} disk
 * @param {number} op
 * @param {{ note: number, isAsked: boolean, isUp: boolean }} marks note: the number of the note on its recovery, or 0
 */
function walCell(cell, { durable, wal, recovery }, op, { note, isAsked, isUp }) {
  const slot = op % durable.slots;
  const found = wal.find((it) => it.slot === slot);
  const recovered = recovery.find((it) => it.op === op);
  const state = found ? slotText(found) : `slot ${slot}: never written`;
  const text = `R${durable.replica}, ${state}.${recovered ? ` At boot: ${recoveryText(recovered)}.` : ""}${isAsked ? " Requested from a peer." : ""}`;
  const badge = !recovered ? nothing : isNotable(recovered) ? html`<i class="badge">${note}</i>` : html`<i class="badge kept">✓</i>`;
  const kind = isAsked ? "asked" : "";
  if (found?.op !== op) return cell(text, html`<span class="c word">${found ? `has op ${found.op}` : ""}${badge}</span>`, kind);
  const lookOf = (/** @type {import("../../pure/types.js").Stored} */ stored) =>
    isBroken(stored) ? "broken" : `${hueOf(found.view ?? 0)} ${isDurable(stored) && !found.is_truncated ? "committed" : stored}`;
  // Only a crash tears a write, so a running replica found this one during its last recovery.
  const isTruncated = found.is_truncated || (isUp && found.prepare === "torn" && recovered?.action === "truncate");
  return cell(
    text,
    html`<span class="slot">
      <span class="c ${lookOf(found.prepare)} ${isTruncated ? "struck" : ""}"><bdi>${STORED_WORDS[found.prepare]}</bdi>${isBroken(found.prepare) ? cracked : nothing}${badge}</span>
      <span class="c header ${lookOf(found.header)}">${isBroken(found.header) ? "×" : found.header === "absent" ? "" : "H"}</span>
    </span>`,
    kind,
  );
}

/**
 * @param {Cell} cell
 * @param {DiskTable} disk
 */
function superblockCell(cell, disk) {
  const newest = newestCopy(disk);
  const copies = disk.durable.superblocks.map(({ copy, state, sequence }) => {
    const look = disk.cached_superblocks[copy] ? "cached" : sequence === newest?.sequence ? "newest" : state;
    return html`<span class="copy ${look}">${look === "damaged" ? "×" : ""}</span>`;
  });
  return cell(
    `R${disk.durable.replica}, ${superblockText(disk)}.`,
    html`<span class="blocks">${copies}${newest ? `v${shortViewText(newest.view ?? 0)}` : ""}</span>`,
  );
}

/**
 * @param {Cell} cell
 * @param {DiskTable} disk
 */
function snapshotCell(cell, disk) {
  const areas = disk.durable.snapshots.map(
    ({ place, state, op }) =>
      html`<span class="area ${state} ${disk.cached_snapshots[place] ? "cached" : ""}">${op ?? (state === "empty" ? "\u00a0" : "×")}</span>`,
  );
  return cell(`R${disk.durable.replica}, ${snapshotsText(disk)}.`, html`<span class="blocks">${areas}</span>`);
}

customElements.define("vsr-disks", Disks);

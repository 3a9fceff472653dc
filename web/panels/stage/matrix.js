/**
 * The log matrix: one row per replica, one column per op. A cell names its request. Colour shows the view, and so does a tag
 * wherever it changes. Filled is committed, hollow is prepared, cracked is corrupt, struck out is truncated. Pointing at a cell
 * highlights its op, and selecting it follows the op. The element also switches to its two other modes, the view change table and the disks, which load on demand.
 */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { followedOp } from "../../pure/analysis/history.js";
import { entryName, fullLabel, logColumns } from "../../pure/data.js";
import { offsetText } from "../../pure/format.js";
import { entryText } from "../../pure/labels.js";
import { isAboutOp } from "../../pure/message-kinds.js";
import { isDamaged, roleInTruth, loggedEntries } from "../../pure/replica-state.js";
import { AUTOMATIC, cuedTable, fetchText, modeOf, opsOf, opsText, TABLE_MODES } from "../../pure/table/choice.js";
import { brokenOps } from "../../pure/violations.js";
import { membershipNote } from "../../pure/stage/membership.js";
import { shortViewText, viewText } from "../../pure/views.js";
import { branchOf, showsTable, tableChoice } from "../../state/store.js";
import { short } from "../controls/sizes.js";
import { lazy } from "../lazy.js";
import { cellStyles, followCell } from "../table/cells.js";
import { alarmSign, crack } from "./glyphs.js";
import { hueOf, shared, Panel } from "../panel.js";

/** @typedef {import("../../pure/types.js").Replica} Replica */
/** @typedef {import("../../pure/types.js").LogEntry} LogEntry */

/** A column's width in pixels, as in the styles. */
const COLUMN = 64;
const TAG_WIDTH = 20;
/** Above and below together, as in the styles. */
const NARROW_PADDING = 12;
/** How far back a frame reaches in each log. */
const ENTRIES_SHOWN = 64;
const SIZE = { width: 24, height: 19 };

const TIMESTAMP_STEP = "time since previous op";

const MODE_NAMES = { logs: "Logs", "view-change": "View change", disk: "Disk" };
/** From this width on, the mode buttons stand beside the table and take this much of it. */
const SIDE = { from: 640, width: 100 };

const viewChange = lazy("the view change table", () => import("../table/view-change.js"));
const disks = lazy("the disks", () => import("../table/disks.js"));

/** Rows of cells. */
export class Matrix extends Panel {
  /** @override */
  static styles = [
    shared,
    cellStyles,
    css`
      :host {
        /* A cell's height. Many replicas get lower rows, so that the row below them stays in view. */
        --cell: clamp(16px, 34px - var(--rows, 3) * 3px, 19px);
        padding: 9px 20px 10px;
        min-width: 0;
      }
      .modes {
        display: flex;
        width: fit-content;
      }
      .modes button {
        min-height: 24px;
        padding: 0 7px;
        font-size: 13px;
        text-align: left;
      }
      .modes [aria-pressed="true"] {
        color: var(--ink);
        background: var(--press);
        font-weight: 600;
      }
      /* Every mode has room for a heading, the replicas and one more row, so that switching moves nothing. */
      .side {
        display: grid;
        grid-template-columns: 92px minmax(0, 1fr);
        gap: 8px;
        height: 100%;
        min-height: max(92px, var(--rows) * (var(--cell) + 2px) + 42px);
      }
      .side :is(vsr-view-change, vsr-disks) {
        height: 100%;
      }
      .side .modes {
        flex-direction: column;
        width: auto;
        margin-left: -8px;
      }
      .notes {
        font-size: 12.5px;
        line-height: 15px;
        color: var(--soft);
      }
      thead th.lit {
        color: var(--ink);
        font-weight: 600;
      }
      thead th:first-child {
        text-align: left;
      }
      .c {
        width: 62px;
      }
      .message bdi {
        margin: 1px 4px;
        border-radius: 2px;
        line-height: calc(var(--cell) - 4px);
        background: var(--mark);
        color: var(--ink);
        font-weight: 600;
      }
      .handover bdi {
        font-weight: 600;
      }
      .lost bdi {
        text-decoration: line-through 2px var(--bad);
      }
      td.tagged {
        padding-left: 20px;
      }
      .c[data-view]::before {
        content: "v" attr(data-view);
        position: absolute;
        right: calc(100% + 3px);
        color: var(--h);
        font-weight: 600;
      }
      .c[data-view*="."]::before {
        content: attr(data-view);
        right: calc(100% + 2px);
        font-size: 11px;
      }
      thead th.tagged {
        padding-left: 20px;
      }
      thead th.skips::before {
        margin-left: -17px;
      }
      .header,
      .writing {
        border-style: dashed;
      }
      .unproven {
        border-style: dotted;
      }
      .none {
        border: 1px dotted var(--rule);
      }
      .missing {
        border: 1.5px dashed var(--edge);
        color: var(--edge);
      }
      .saved .c::after {
        content: "";
        position: absolute;
        inset: -3px -3.5px -3px auto;
        width: 3px;
        background: var(--ink);
      }
      .c .sign {
        inset: -6px -7px auto auto;
        width: 12px;
        height: 11px;
        z-index: 1;
      }
      .alarm {
        fill: var(--bad);
        stroke: var(--paper);
        stroke-width: 1.2;
        paint-order: stroke;
      }
      .alarm .mark {
        stroke: var(--on);
        stroke-width: 1.3;
      }
      .bad .c {
        outline: 2px solid var(--bad);
        outline-offset: 1px;
      }
      /* From here on two logs say different things: a line through the whole column. */
      .parts {
        position: relative;
      }
      .parts::before {
        content: "";
        position: absolute;
        inset: -2px auto -2px -3px;
        border-left: 2px dashed var(--ink);
      }
      .lit:not(.bad) .c {
        outline: 2px solid var(--ink);
        outline-offset: 1px;
      }
      td.says {
        position: relative;
        padding-left: 12px;
        font-size: 13.5px;
        line-height: var(--cell);
        color: var(--soft);
        white-space: nowrap;
      }
      td.step {
        font-size: 12px;
        text-align: center;
        white-space: nowrap;
      }
      .narrow td.says {
        display: none;
      }
      tr.down .c {
        --h: var(--faint);
      }
      .wrap {
        overflow: hidden;
      }
      @media (max-width: 820px), ${short} {
        :host {
          --cell: 16px;
          padding: 6px 12px;
        }
      }
    `,
  ];

  /** @override */
  static properties = { ...Panel.properties, parted: { attribute: false } };

  #width = 600;
  #resize = new ResizeObserver(([entry]) => {
    if (!entry) return;
    this.#width = entry.contentRect.width;
    this.requestUpdate();
  });
  /** The greatest height that the content has needed in this run and at this width, for a layout that can make room. */
  #tallest = { key: "", height: 0 };
  #growth = new ResizeObserver(([entry]) => {
    if (!entry) return;
    const key = `${branchOf(this.state)?.run} ${entry.contentRect.width}`;
    const height = Math.max(entry.contentRect.height + NARROW_PADDING, key === this.#tallest.key ? this.#tallest.height : 0);
    this.#tallest = { key, height };
    // Resizing this element inside an observer's callback would be reported as a loop.
    requestAnimationFrame(() => this.style.setProperty("--tallest", `${this.#width < SIDE.from ? height : 0}px`));
  });
  /** The one cell of many that takes part in the order of Tab. */
  #at = { row: 0, op: 1 };
  /** The op where the keyboard was; the head of the longest log, if it was nowhere. @type {number | null} */
  #op = null;

  constructor() {
    super();
    /** The op at which this log parts from another that is shown beside it. @type {number | null} */
    this.parted = null;
  }

  /** @override */
  get restMs() {
    return 110;
  }

  /** @override */
  get isTable() {
    return true;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.frame, state.selection.target, state.selection.lit, followedOp(state), state.selection.table, state.story.caption?.step, state.story.caption?.told.number];
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#resize.observe(this);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#resize.disconnect();
    this.#growth.disconnect();
    this.#observedRun = undefined;
  }

  /** @type {number | undefined} */
  #observedRun;

  /** Observing anew reports the size at once. @override */
  updated() {
    const [content, run] = [this.renderRoot.querySelector("div"), branchOf(this.state)?.run];
    if (!content || run === this.#observedRun) return;
    this.#observedRun = run;
    this.#growth.disconnect();
    this.#growth.observe(content);
  }

  /** @override */
  render() {
    const { frame } = this.state.run;
    if (!frame) return nothing;
    const { app } = this;
    const changes = app.now.recentChanges() ?? this.#changes;
    this.#changes = changes;
    const cued = cuedTable(branchOf(this.state)?.telling?.cues, this.state.story.caption);
    const choice = tableChoice(this.state);
    // A view change hides neither a violation's evidence nor the cell that has the keyboard focus.
    const isPinned = frame.violations.length > 0 || this.shadowRoot?.querySelector("td:focus-visible");
    const current = isPinned ? null : changes.current;
    const mode = modeOf(choice, current);
    const isSide = this.#width >= SIDE.from;
    const width = this.#width - (isSide ? SIDE.width : 0);
    /** Logs dismisses only the view changes so far: the next one appears by itself again. @param {typeof mode} next */
    const choose = (next) => {
      const { ops } = choice;
      // Without a choice, the table would vanish under the pointer.
      const isOnlyChosen = !isEmbed && !showsTable({ ...this.state, selection: { ...this.state.selection, table: null } }, false);
      if (next !== "logs") app.store.selection.showTable({ mode: next, view: null, ops });
      else if (current !== null || cued?.mode || isOnlyChosen) app.store.selection.showTable({ mode: next, view: changes.views.at(-1) ?? 0, ops });
      else app.store.selection.showTable(ops && { ...AUTOMATIC, ops });
    };
    const tables = {
      logs: () => this.#logs(frame, choice.ops, width),
      "view-change": () => viewChange(html`<vsr-view-change .app=${app} .width=${width} .isCompact=${!isSide} .choice=${choice} .changes=${changes}></vsr-view-change>`),
      disk: () => disks(html`<vsr-disks .app=${app} .width=${width} .isCompact=${!isSide} .choice=${choice} .changes=${changes}></vsr-disks>`),
    };
    this.style.setProperty("--rows", String(frame.replica_count));
    return html`<div class=${isSide ? "side" : ""}>
      <div class="modes" role="group" aria-label="Table">
        ${TABLE_MODES.map((each) => html`<button class="quiet" aria-pressed=${each === mode} @click=${() => choose(each)}>${MODE_NAMES[each]}</button>`)}
      </div>
      <div>${tables[mode]()}</div>
    </div>`;
  }

  /** While the run is seeking, the last ones stay. @type {import("../../pure/types.js").RecentChanges} */
  #changes = { views: [], current: null, truncated: [], fetches: [], timestamps: [] };

  /**
   * @param {import("../../pure/types.js").Frame} frame
   * @param {[number, number] | null} range the ops under discussion
   * @param {number} width
   */
  #logs(frame, range, width) {
    const isNarrow = width < 640;
    const { truncated, timestamps } = this.#changes;
    const repairs = this.#changes.fetches.filter(({ replica, is_snapshot }) => is_snapshot ? frame.replicas[replica]?.transfer : frame.replicas[replica]?.asked);
    const logs = frame.replicas.map((replica) => new Map(loggedEntries(replica).map((entry) => [entry.op, entry])));
    const head = Math.max(...frame.replicas.map((replica) => replica.head));
    const firstBroken = Math.min(...frame.replicas.flatMap(({ id }) => [...brokenOps(frame, id)]));
    const marked = [firstBroken, this.parted ?? 0].filter((op) => op + ENTRIES_SHOWN > head && logs.some((log) => log.has(op)));
    const room = width - (isNarrow ? 28 : 210);
    const asked = repairs.flatMap(({ is_snapshot, from, through }) => (is_snapshot ? [through] : [from, through]));
    const followed = followedOp(this.state);
    const pinned = [...opsOf(range, Math.ceil(room / COLUMN)), ...marked, ...frame.data.pinned_ops, ...asked, ...truncated.map(({ entry }) => entry.op).sort((a, b) => a - b), ...(followed && followed <= head ? [followed] : [])];
    const older = [...new Set(pinned)].filter((op) => op + ENTRIES_SHOWN <= head);
    if (older.length > 0) logs.forEach((log, id) => { for (const entry of this.app.now.logEntries(id, older) ?? []) log.set(entry.op, entry); });
    const { ops, tagged } = fitColumns(logs, Math.max(head, ...truncated.map(({ entry }) => entry.op)), pinned, room, COLUMN, range !== null);
    const truncation = truncationText(truncated);
    const notes = isNarrow ? [truncation, ...repairs.map((fetch) => fetchText(fetch, frame.replicas[fetch.replica]?.asked)), timestamps.length > 0 && "Δt is the op’s timestamp minus the previous op’s."].filter(Boolean).join(" ") : "";
    const lit = this.state.selection.lit ?? this.#selectedOp() ?? followed;
    const lost = new Set(frame.data.writes.filter(({ state }) => state === "lost").map(({ checksum }) => checksum));
    const columnClass = (/** @type {number} */ op) => `${op === lit ? "lit" : ""} ${op === this.parted ? "parts" : ""} ${tagged.has(op) ? "tagged" : ""}`;
    this.#at = { row: Math.min(this.#at.row, frame.replica_count - 1), op: ops.find((op) => op >= (this.#op ?? head)) ?? ops.at(-1) ?? 1 };
    return html`<div class="wrap ${isNarrow ? "narrow" : ""}">
      <table
        aria-label="Log matrix"
        class="num"
        @pointerover=${(/** @type {Event} */ event) => this.#light(event)}
        @pointerleave=${this.#unlight}
        @focusin=${(/** @type {Event} */ event) => this.#light(event)}
        @focusout=${this.#unlight}
        @click=${(/** @type {Event} */ event) => followCell(this.app, event)}
        @keydown=${(/** @type {KeyboardEvent} */ event) => this.#keyed(event, ops)}
      >
        <thead>
          <tr>
            <th scope="col">op</th>
            ${ops.map((op, index) => html`<th scope="col" class="${columnClass(op)} ${index > 0 && ops[index - 1] !== op - 1 ? "skips" : ""} ${range && range[0] <= op && op <= range[1] ? "discussed" : ""}">${op}</th>`)}
            <th class="unseen" scope="col">progress</th>
          </tr>
        </thead>
        <tbody>
          ${frame.replicas.map((replica, row) => {
            const broken = brokenOps(frame, replica.id);
            return html`<tr class=${replica.up ? "" : "down"}>
              <th scope="row" aria-label="replica ${replica.id}"><b>R${replica.id}</b></th>
              ${ops.map((op) => {
                const isBroken = broken.has(op);
                const entry = logs[row]?.get(op);
                const marks = [
                  columnClass(op),
                  isBroken ? "bad" : "",
                  repairs.some((fetch) => fetch.replica === replica.id && fetch.from <= op && op <= fetch.through) ? "asked" : "",
                  op === replica.checkpoint ? "saved" : "",
                  entry?.label?.text === undefined ? "" : "message",
                  entry && lost.has(entry.checksum) ? "lost" : "",
                ];
                return this.#cell(entry, row, op, { kind: marks.join(" "), isSaved: op <= replica.checkpoint, isBroken, isTagged: tagged.has(op) });
              })}
              <td class="says">${frontiers(replica, frame)}</td>
            </tr>`;
          })}
        </tbody>
        <tfoot>
          ${
            truncation
              ? html`<tr>
                  <th scope="row" aria-label="old, truncated entries">old</th>
                  ${ops.map((op) => truncatedCell(truncated.filter(({ entry }) => entry.op === op), tagged.has(op)))}
                  <td class="says">${truncation}</td>
                </tr>`
              : nothing
          }
          ${timestamps.length > 0 ? timestampRow(timestamps, ops, tagged) : nothing}
        </tfoot>
      </table>
      ${notes ? html`<p class="notes">${notes}</p>` : nothing}
    </div>`;
  }

  /** @returns {number | null} the op of the selected packet */
  #selectedOp() {
    const { target: selection } = this.state.selection;
    const { packets } = this.state.run;
    if (selection.kind !== "packet") return null;
    const packet = packets.find(({ key }) => key === selection.key);
    return packet && isAboutOp(packet.kind) && packet.op >= 0 ? packet.op : null;
  }

  /**
   * @param {LogEntry | undefined} entry
   * @param {number} row
   * @param {number} op
   * @param {{ kind: string, isSaved: boolean, isBroken: boolean, isTagged: boolean }} marks isSaved: the checkpoint has it; isBroken: it shows that a check is violated
   */
  #cell(entry, row, op, { kind, isSaved, isBroken, isTagged }) {
    const isHere = this.#at.row === row && this.#at.op === op;
    const view = entry?.view ?? null;
    const isFolded = isSaved && view === null && !(entry && isDamaged(entry));
    const state = isFolded ? "folded" : entry ? (view === null ? "missing" : `${entry.state} ${hueOf(view)}`) : "none";
    const text = isFolded ? `op ${op}, in the checkpoint` : entry ? entryText(entry) : "";
    // Its title is the cell's name. Words in the cell would be laid out, unseen as they are, and there are hundreds of cells.
    const title = [text, entry?.label && fullLabel(entry.label), isBroken && "an invariant is violated here"].filter(Boolean).join(", ");
    const isHandover = entry?.label ? entry.label.hands_over_to !== undefined : isFolded && this.state.run.frame?.membership.handovers.includes(op);
    const withoutBody = isFolded ? (isHandover ? "handover" : "snapshot") : view === null ? "missing" : "header";
    const label = entry?.label ? entryName(entry.label) : entry || isFolded ? withoutBody : "";
    return html`<td class="${kind} ${isHandover ? "handover" : ""}" data-op=${op} data-row=${row} tabindex=${isHere ? 0 : -1} title=${title || nothing}>
      <span class="c ${state}" data-view=${isTagged && view !== null ? shortViewText(view) : nothing} aria-hidden="true"
        ><bdi>${label}</bdi>${
          entry && isDamaged(entry) ? html`<svg viewBox="0 0 ${SIZE.width} ${SIZE.height}" aria-hidden="true">${crack(0, 0, SIZE.width, SIZE.height)}</svg>` : nothing
        }${isBroken ? html`<svg class="sign" viewBox="0 0 12 11" aria-hidden="true">${alarmSign(6, 6, 5)}</svg>` : nothing}</span
      >
    </td>`;
  }

  /** Pointing at a cell lights its op everywhere. @param {Event} event */
  #light(event) {
    const cell = /** @type {HTMLElement | null} */ (/** @type {Element} */ (event.target).closest("td[data-op]"));
    if (cell === null) {
      this.#unlight();
      return;
    }
    this.#own = Number(cell.dataset.op);
    this.app.store.selection.light(this.#own);
  }

  /** What was lit elsewhere stays lit. */
  #unlight() {
    if (this.#own !== null && this.#own === this.state.selection.lit) this.app.store.selection.light(null);
    this.#own = null;
  }

  /** The op that it lit itself. @type {number | null} */
  #own = null;

  /**
   * Arrows go from cell to cell, so that Tab need not pass them all.
   * @param {KeyboardEvent} event
   * @param {number[]} ops
   */
  #keyed(event, ops) {
    if (event.key === "Enter") followCell(this.app, event);
    const step = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] }[event.key];
    if (!step || event.shiftKey) return;
    event.preventDefault();
    event.stopPropagation();
    const rows = this.state.run.frame?.replica_count ?? 1;
    const row = Math.min(rows - 1, Math.max(0, this.#at.row + (step[0] ?? 0)));
    this.#op = ops[ops.indexOf(this.#at.op) + (step[1] ?? 0)] ?? this.#at.op;
    this.#at = { row, op: this.#op };
    this.requestUpdate();
    void this.updateComplete.then(() => this.#focusCell());
  }

  #focusCell() {
    const { row, op } = this.#at;
    /** @type {HTMLElement | null} */ (this.renderRoot.querySelector(`td[data-row="${row}"][data-op="${op}"]`))?.focus();
  }
}

/**
 * Chooses as many columns as fit. A column is tagged with its views if it follows a gap or the view changes in any log.
 * @param {Map<number, LogEntry>[]} logs
 * @param {number} head
 * @param {number[]} pinned
 * @param {number} room
 * @param {number} width of a column
 * @param {boolean} isChosen the first pinned ops were asked for by name, and may take all columns but the head's
 */
function fitColumns(logs, head, pinned, room, width, isChosen) {
  const startsView = (/** @type {number} */ op) => logs.some((log) => typeof log.get(op)?.view === "number" && log.get(op)?.view !== log.get(op - 1)?.view);
  for (let count = Math.max(2, Math.floor(room / width)); ; count--) {
    const ops = logColumns(head, count, pinned, isChosen ? count - 1 : undefined);
    const tagged = new Set(ops.filter((op, index) => ops[index - 1] !== op - 1 || startsView(op)));
    if (count === 2 || count * width + tagged.size * TAG_WIDTH <= room) return { ops, tagged };
  }
}

/**
 * @param {import("../../pure/types.js").RecentChanges["timestamps"]} timestamps
 * @param {number[]} ops
 * @param {Set<number>} tagged
 */
function timestampRow(timestamps, ops, tagged) {
  return html`<tr>
    <th scope="row" aria-label="Δt, ${TIMESTAMP_STEP}">Δt</th>
    ${ops.map((op) => {
      const step = timestamps.find((it) => it.op === op);
      return html`<td class="step ${tagged.has(op) ? "tagged" : ""}">${step ? offsetText(step.micros) : nothing}</td>`;
    })}
    <td class="says">${TIMESTAMP_STEP}</td>
  </tr>`;
}

/**
 * @param {import("../../pure/types.js").TruncatedEntry[]} truncated those of one op
 * @param {boolean} isTagged
 */
function truncatedCell(truncated, isTagged) {
  const entry = truncated.at(-1)?.entry;
  if (!entry) return html`<td></td>`;
  const title = `op ${entry.op} of view ${viewText(entry.view)}, truncated by ${truncated.map(({ replica }) => `R${replica}`).join(", ")}`;
  return html`<td class=${isTagged ? "tagged" : ""} data-op=${entry.op} title=${title}><span class="c struck ${hueOf(entry.view)}" aria-hidden="true"><bdi>${entryName(entry)}</bdi></span></td>`;
}

/**
 * @param {import("../../pure/types.js").TruncatedEntry[]} truncated
 * @returns {string} `R0 truncated ops 9–11.`
 */
function truncationText(truncated) {
  const sorted = (/** @type {number[]} */ numbers) => [...new Set(numbers)].sort((a, b) => a - b);
  const replicas = sorted(truncated.map(({ replica }) => replica)).map((id) => `R${id}`);
  return replicas.length > 0 ? `${replicas.join(", ")} truncated ${opsText(sorted(truncated.map(({ entry }) => entry.op)))}.` : "";
}

/**
 * @param {Replica} replica
 * @param {import("../../pure/types.js").Frame} frame
 * @returns {string}
 */
function frontiers(replica, frame) {
  const { asked } = replica;
  const role = roleInTruth(replica, frame);
  const note = membershipNote(replica, role, frame);
  if (note !== undefined) return role === "joining" && note ? `joining, ${note}` : note || role;
  if (replica.transfer) return `commit ${replica.commit_min}, fetching snapshot ${replica.transfer.checkpoint}`;
  if (replica.up && asked) return `commit ${replica.commit_min}, repairing ${asked.from}${asked.through > asked.from ? `–${asked.through}` : ""}${asked.times > 1 ? ` ×${asked.times}` : ""}`;
  if (replica.up) return `head ${replica.head}, committed ${replica.commit_min}`;
  return `down, WAL ends at op ${replica.log.at(-1)?.op ?? 0}`;
}

customElements.define("vsr-matrix", Matrix);

/**
 * The event log in plain words with reasons, filtered, drawn only where it is seen. A row expands in place.
 * The words are the engine's. Must never word an event itself.
 */

import { css, html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { matches } from "../../pure/filter.js";
import { counted, secondsText } from "../../pure/format.js";
import { groupText, isShown } from "../../pure/groups.js";
import { rowText } from "../../pure/labels.js";
import { EventSearch } from "../../state/analysis/event-search.js";
import { branchOf, liveOf } from "../../state/store.js";
import "../history/rule.js";
import { shared, Panel } from "../panel.js";

/** @typedef {import("../../pure/types.js").EventRow} EventRow */

const ROW = 42;
const SPARE = 8;
/** An expanded row takes the room of at most this many. */
const OPEN_ROWS_MAX = 20;
/** A log begins with few rows, so that every way is short, and reads these once nobody goes anywhere. */
const ROWS = 1000;
const FILL_MS = 130;

/** The filter for the rows that the engine marks as routine. */
const ROUTINE = "self-acks, late acks, expectations";

/** The filters. Those that start on select what the cluster decided, and what happened to it. @type {{ name: string, isDefault?: boolean, selects: (row: EventRow) => boolean }[]} */
const GROUPS = [
  { name: "view changes", isDefault: true, selects: (row) => row.class === "view-change" },
  { name: "faults", isDefault: true, selects: (row) => row.class === "fault" || row.class === "violation" },
  { name: "commits", isDefault: true, selects: (row) => row.commit !== null },
  { name: "repairs", isDefault: true, selects: (row) => row.class === "repair" },
  { name: "clients", isDefault: true, selects: (row) => row.class === "client" },
  { name: "replication", selects: (row) => row.class === "replication" },
  { name: "ignored messages, checkpoints", selects: (row) => row.class === "decision" },
  { name: "lost packets", selects: isLoss },
  { name: "packets", selects: (row) => row.class === "packet" },
  { name: "timers", selects: (row) => row.class === "timer" },
  { name: ROUTINE, selects: () => false },
];

/** A list that may be long. */
export class Events extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        display: grid;
        grid-template-rows: auto minmax(0, 1fr);
        min-height: 0;
      }
      .head {
        display: flex;
        flex-wrap: wrap;
        gap: 4px;
        align-items: center;
        padding: 0 8px 4px;
      }
      .filters {
        display: flex;
        flex-wrap: wrap;
        gap: 4px;
        width: 100%;
      }
      .filters input {
        width: calc(100% - 10px);
      }
      .chip {
        padding: 0 9px;
        min-height: 24px;
        border-radius: 20px;
        font-size: 13px;
        color: var(--soft);
        background: none;
        border-color: transparent;
      }
      .chip[aria-pressed="true"] {
        border-color: var(--edge);
        color: var(--ink);
        background: var(--sheet);
      }
      .scroll {
        overflow: auto;
        overscroll-behavior: contain;
        position: relative;
      }
      ol {
        list-style: none;
        margin: 0;
        padding: 0;
        position: relative;
      }
      li {
        position: absolute;
        left: 0;
        right: 0;
        height: 42px;
      }
      li.open {
        height: auto;
        background: var(--wash);
      }
      .open > button {
        height: auto;
        min-height: 42px;
      }
      .open .x {
        display: block;
      }
      li > button {
        display: grid;
        grid-template-columns: minmax(44px, auto) 18px minmax(0, 1fr);
        gap: 8px;
        width: 100%;
        height: 100%;
        border: 0;
        border-radius: 0;
        background: none;
        padding: 2px 18px;
        text-align: left;
        white-space: normal;
        align-items: center;
      }
      li > button:hover {
        background: var(--wash);
      }
      li > button:focus-visible {
        outline-offset: -2px;
      }
      .t {
        color: var(--soft);
        font-size: 13.5px;
        white-space: nowrap;
      }
      .who {
        text-align: center;
        font-weight: 600;
        color: var(--soft);
      }
      .x {
        display: -webkit-box;
        -webkit-line-clamp: 2;
        -webkit-box-orient: vertical;
        overflow: hidden;
        font-size: 14px;
        line-height: 18px;
      }
      .big .x {
        font-weight: 600;
      }
      .open .t,
      .lit .t,
      .lost .x,
      .timer .x,
      .packet .x {
        color: var(--soft);
      }
      .violation .x {
        color: var(--bad);
      }
      .now {
        background: var(--wash);
      }
      .parts {
        box-shadow: inset 3px 0 var(--accent);
        background: var(--mark);
      }
      .lit {
        box-shadow: inset 3px 0 var(--ink);
        background: var(--press);
      }
      .group {
        color: var(--soft);
        font-size: 13px;
      }
      .detail {
        padding: 0 18px 10px;
      }
      .none {
        padding: 14px 18px;
        color: var(--soft);
      }
    `,
  ];

  /** @type {Set<string>} */
  #shownGroups = new Set(GROUPS.filter(({ isDefault }) => isDefault).map(({ name }) => name));
  /** @type {EventRow[]} */
  #rows = [];
  #filteredUpTo = 0;
  #isFollowing = true;
  #top = 0;
  #height = 300;
  #heightAtLastScroll = 0;
  #resize = new ResizeObserver(([entry]) => {
    if (!entry) return;
    const { height } = entry.contentRect;
    // A list that was out of sight begins with what is newest.
    this.#isNew = this.#height === 0 && height > 0;
    this.#height = height;
    this.requestUpdate();
  });
  #isNew = false;
  /** The row that is expanded. @type {EventRow | null} */
  #open = null;
  /** Its index among the filtered rows, or -1. */
  #openIndex = -1;
  /** How much taller it is than other rows. */
  #extra = 0;
  #openSize = new ResizeObserver(([entry]) => {
    if (!entry?.target.matches(".open") || entry.contentRect.height === 0 || entry.contentRect.height - ROW === this.#extra) return;
    this.#extra = entry.contentRect.height - ROW;
    this.requestUpdate();
    void this.updateComplete.then(() => entry.target.scrollIntoView({ block: "nearest" }));
  });
  /** Somebody may have scrolled since it was last drawn: to ask how far costs a layout of the page. */
  #isMoved = true;
  /** It is on its way to the end. */
  #isGoing = false;
  /** How much there was when it last went to the end. */
  #drawn = "";
  /** How far from the end of the list the sight stays while earlier rows come before it. @type {number | null} */
  #kept = null;
  #filling = 0;
  /** The row that had the focus before this update. Elements are reused, so it may move to another. @type {EventRow | undefined} */
  #focused;

  /** @override */
  get restMs() {
    return 130;
  }

  /** @override */
  get isTable() {
    return true;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.rowsVersion, state.run.shown, state.selection.lit, state.selection.history, state.run.frame?.group, state.run.frame?.groups.length, state.run.beside];
  }

  /** @override */
  firstUpdated() {
    const scroll = this.renderRoot.querySelector(".scroll");
    if (scroll) this.#resize.observe(scroll);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#resize.disconnect();
    this.#openSize.disconnect();
    clearTimeout(this.#filling);
    this.#wholeRun?.cancel();
    this.#filteredFor = "";
  }

  /** Follows the end only while the end is in sight, as it is now: a scroll may not have been told yet. @override */
  willUpdate() {
    this.#focused = this.#rows[this.#focusedIndex ?? -1];
    this.#filter();
    // A seek reads the rows again, and another branch reuses their numbers.
    const open = this.#open;
    this.#openIndex = open ? this.#rows.findLastIndex(({ number, text }) => number === open.number && text === open.text) : -1;
    if (this.#openIndex < 0) [this.#open, this.#extra] = [null, 0];
    if (this.#kept !== null) {
      this.#top = this.#rows.length * ROW - this.#kept;
      return;
    }
    const scroll = this.renderRoot.querySelector(".scroll");
    if (!scroll || this.#isGoing || !(this.#isMoved || this.#isNew)) return;
    this.#isMoved = false;
    this.#top = scroll.scrollTop;
    // A list that shrank to make room for the selection has not been scrolled away from its end.
    const height = Math.max(scroll.clientHeight, this.#heightAtLastScroll);
    this.#heightAtLastScroll = scroll.clientHeight;
    this.#isFollowing = !this.#open && (this.#isNew || scroll.scrollTop + height >= scroll.scrollHeight - ROW);
    if (!this.#isFollowing && this.#top < SPARE * ROW && !this.state.playback.isPlaying) this.#readBackSoon(0);
  }

  /** @override */
  updated() {
    const scroll = this.renderRoot.querySelector(".scroll");
    const list = /** @type {HTMLElement | null} */ (this.renderRoot.querySelector("ol"));
    list?.style.setProperty("height", `${this.#rows.length * ROW + this.#extra}px`);
    const open = this.renderRoot.querySelector(".open");
    this.#openSize.disconnect();
    if (open) this.#openSize.observe(open);
    for (const item of this.renderRoot.querySelectorAll("li")) item.style.setProperty("top", `${item.dataset.top}px`);
    const drawn = `${this.#rows.length} in ${this.#height}`;
    if (scroll && this.#kept !== null) scroll.scrollTop = this.#top;
    this.#kept = null;
    if (this.#focused) this.#rowButton(this.#rows.lastIndexOf(this.#focused))?.focus({ preventScroll: true });
    if (scroll && this.#isFollowing && this.#drawn !== drawn) {
      this.#drawn = drawn;
      this.#isGoing = true;
      // With the next picture, for which the page is laid out in any case.
      requestAnimationFrame(() => {
        if (this.#isGoing) scroll.scrollTop = scroll.scrollHeight;
        this.#isGoing = false;
      });
    }
    this.#isNew = false;
    const { isPlaying } = this.state.playback;
    const { rows } = this.state.run;
    if (!isPlaying && rows.length < ROWS) this.#readBackSoon(FILL_MS);
  }

  /** @param {number} ms */
  #readBackSoon(ms) {
    clearTimeout(this.#filling);
    this.#filling = setTimeout(() => this.#readBack(), ms);
  }

  /** Earlier rows come before those that are there, and what is in sight stays there. */
  #readBack() {
    const { rowsVersion, beside } = this.state.run;
    if (beside || this.#wholeRun) return;
    this.app.now.readBack();
    if (this.state.run.rowsVersion !== rowsVersion && !this.#isFollowing) this.#kept = this.#rows.length * ROW - this.#top;
  }

  #filter() {
    const { rows, frame, branch } = this.state.run;
    const query = this.#query.trim();
    const searched = query && [query, branch, branchOf(this.state)?.acts];
    const key = [frame?.group, this.#hasOthers, ...this.#shownGroups, searched].join();
    const isOther = key !== this.#filteredFor;
    this.#filteredFor = key;
    const accepts = this.#predicate(query);
    if (isOther) {
      this.#wholeRun?.cancel();
      this.#wholeRun = query ? new EventSearch(this.app, accepts, () => this.requestUpdate()) : null;
    }
    if (this.#wholeRun) {
      void this.#wholeRun.extendTo(liveOf(this.state));
      this.#rows = this.#wholeRun.matches;
      return;
    }
    const last = this.#rows.at(-1);
    const isExtended = this.#filteredUpTo <= rows.length && last !== undefined && rows[this.#lastIndex] === last;
    if (isOther || !isExtended) {
      this.#rows = [];
      this.#filteredUpTo = 0;
    }
    for (let index = this.#filteredUpTo; index < rows.length; index += 1) {
      if (!accepts(rows[index])) continue;
      this.#rows.push(rows[index]);
      this.#lastIndex = index;
    }
    this.#filteredUpTo = rows.length;
  }

  /** @param {string} query @returns {(row: EventRow) => boolean} */
  #predicate(query) {
    const { frame } = this.state.run;
    const groups = GROUPS.filter(({ name }) => this.#shownGroups.has(name));
    return (row) => {
      if (!groups.some(({ selects }) => selects(row))) return false;
      if (row.routine && !this.#shownGroups.has(ROUTINE)) return false;
      if (!this.#hasOthers && !isShown(row, frame)) return false;
      const names = [row.replica === null ? "" : `R${row.replica}`, row.client === null ? "" : `C${row.client}`];
      return query === "" || matches(query, ...names, row.text);
    };
  }

  /** @param {EventSearch} search */
  #searchStatus({ matches: found, isBusy, isFull, refusal }) {
    const { isPlaying } = this.state.playback;
    const count = counted(found.length, "match", "matches");
    let text = `${count} in the whole run, among the chosen kinds.`;
    if (refusal) text = `The search stopped after ${count}: ${refusal}.`;
    else if (isFull) text = `The first ${count}. Add a word to narrow the search.`;
    else if (isBusy || isPlaying) text = `${count} so far…`;
    return html`<p class="soft small" role="status" aria-busy=${isBusy || isPlaying}>${text}</p>`;
  }

  /** While there is a query, its matches replace the recent rows. @type {EventSearch | null} */
  #wholeRun = null;
  #lastIndex = 0;
  #filteredFor = "";
  /** Rows of groups that are not shown, too. */
  #hasOthers = false;

  /** @override */
  render() {
    const count = this.#rows.length;
    const top = this.#isFollowing ? Math.max(0, count * ROW - this.#height) : this.#top;
    const first = Math.max(0, Math.floor(top / ROW) - Math.min(OPEN_ROWS_MAX, Math.ceil(this.#extra / ROW)) - SPARE);
    const last = Math.min(count, Math.ceil((top + this.#height) / ROW) + SPARE);
    const most = Math.ceil(this.#height / ROW) + 2 * SPARE + 1 + OPEN_ROWS_MAX;
    return html`<div class="head">
        <button class="quiet small" aria-expanded=${this.#showsFilters} @click=${this.#toggleFilters}>Filter</button>
        <div class="filters" role="group" aria-label="Filter events" ?hidden=${!this.#showsFilters}>
        <input type="text" aria-label="Search events" placeholder="Search the whole run" .value=${this.#query} @input=${this.#search} />
        ${GROUPS.map(
          ({ name }) =>
            html`<button class="chip" aria-pressed=${this.#shownGroups.has(name)} @click=${() => this.#toggle(name)}>${name}</button>`,
        )}
        ${
          (this.state.run.frame?.groups.length ?? 0) < 2
            ? nothing
            : html`<button class="chip" aria-pressed=${this.#hasOthers} @click=${this.#toggleOthers}>other groups</button>`
        }
        </div>
        ${this.#wholeRun ? this.#searchStatus(this.#wholeRun) : nothing}
      </div>
      <div class="scroll" tabindex="0" role="region" aria-label="Event log" @scroll=${this.#scrolled} @wheel=${this.#leave} @touchmove=${this.#leave} @keydown=${this.#keyed}>
        ${count === 0 && !this.#wholeRun ? html`<p class="none">${this.state.run.rows.length === 0 ? "No events yet." : "No recent event matches the filter."}</p>` : nothing}
        <ol>
          ${repeat(
            this.#rows.slice(first, last),
            // What leaves the sight on one side comes back on the other, and on a jump all of it is written anew: to make rows
            // takes longer than to write them.
            (_, index) => (first + index) % most,
            (row, index) => this.#row(row, first + index),
          )}
        </ol>
      </div>`;
  }

  /**
   * @param {EventRow} row
   * @param {number} index
   */
  #row(row, index) {
    const isNow = row.tick === this.state.run.shown.tick;
    const loss = isLoss(row) ? "lost" : "";
    const { lit, history } = this.state.selection;
    const isLit = lit === null ? history?.lines.some(({ events }) => events.includes(row.number)) : row.op === lit && isShown(row, this.state.run.frame);
    const other = isShown(row, this.state.run.frame) ? "" : groupText(row.group ?? "");
    const isOpen = index === this.#openIndex;
    return html`<li data-top=${index * ROW + (index > this.#openIndex ? this.#extra : 0)} class="${isOpen ? "open" : ""} ${row.class} ${row.big ? "big" : ""} ${loss} ${isNow ? "now" : ""} ${isLit ? "lit" : ""} ${this.state.run.beside?.parting?.number === row.number ? "parts" : ""}">
      <button tabindex="-1" data-row=${index} aria-expanded=${isOpen} @click=${() => this.#expand(isOpen ? null : row)} title=${rowText(row)}>
        <span class="t num">${secondsText(row.tick)}</span>
        <span class="who num">${row.replica !== null ? `R${row.replica}` : row.client === null ? nothing : `C${row.client}`}</span>
        <span class="x">${other === "" ? nothing : html`<span class="group">${other}: </span>`}${row.text}</span>
      </button>
      ${isOpen ? this.#detail(row) : nothing}
    </li>`;
  }

  /** @param {EventRow} row */
  #detail(row) {
    const { store, commands } = this.app;
    const op = isShown(row, this.state.run.frame) ? row.op : null;
    return html`<div class="detail">
      <vsr-rule .app=${this.app} .event=${row.number} .tick=${row.tick}></vsr-rule>
      <p class="row">
        <button class="small" @click=${() => commands.seek({ tick: row.tick, step: row.step })}>Go to this event</button>
        ${op ? html`<button class="small" @click=${() => store.selection.followOp(op)}>Follow op ${op}</button>` : nothing}
      </p>
    </div>`;
  }

  /** The list stops following new events while a row is expanded. @param {EventRow | null} row */
  #expand(row) {
    this.#open = row;
    this.#extra = 0;
    this.#leave();
    this.requestUpdate();
  }

  /**
   * Up and down go from row to row, so that Tab need not pass them all.
   * @param {KeyboardEvent} event
   */
  #keyed(event) {
    this.#leave();
    if (event.key !== "ArrowUp" && event.key !== "ArrowDown") return;
    event.preventDefault();
    const place = this.#focusedIndex ?? this.#rows.length;
    const next = Math.max(0, Math.min(this.#rows.length - 1, place + (event.key === "ArrowUp" ? -1 : 1)));
    this.#rowButton(next)?.focus();
  }

  get #focusedIndex() {
    const index = this.shadowRoot?.activeElement?.getAttribute("data-row");
    return index ? Number(index) : null;
  }

  /** @param {number} index @returns {HTMLElement | null} */
  #rowButton(index) {
    return this.renderRoot.querySelector(`[data-row="${index}"]`);
  }

  /** @param {string} name */
  #toggle(name) {
    if (this.#shownGroups.has(name)) this.#shownGroups.delete(name);
    else this.#shownGroups.add(name);
    this.requestUpdate();
  }

  #showsFilters = false;
  #query = "";

  /** @param {Event} event */
  #search(event) {
    this.#query = /** @type {HTMLInputElement} */ (event.target).value;
    this.requestUpdate();
  }

  #toggleFilters() {
    this.#showsFilters = !this.#showsFilters;
    this.#query = "";
    this.requestUpdate();
  }

  #toggleOthers() {
    this.#hasOthers = !this.#hasOthers;
    this.requestUpdate();
  }

  #scrolled() {
    this.#isMoved = true;
    this.requestUpdate();
  }

  /** A person is about to scroll, which is told of later than it is done: that goes before any way to the end. */
  #leave() {
    this.#isMoved = true;
    this.#isGoing = false;
  }
}

/**
 * @param {EventRow} row
 * @returns {boolean} whether it is a packet, other than a heartbeat, that did not arrive
 */
function isLoss(row) {
  return row.fate !== null && row.fate !== "delivered" && row.kind !== "Commit";
}

customElements.define("vsr-events", Events);

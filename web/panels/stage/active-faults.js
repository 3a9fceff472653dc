/**
 * One chip per active fault, which opens its card and has a button that ends it. The row has a fixed height, so the
 * stage never jumps. If not all chips fit, a button opens the list of all.
 */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { repeat } from "lit/directives/repeat.js";
import { isDamaged } from "../../pure/replica-state.js";
import { isStoryOnly } from "../../state/store.js";
import { shared } from "../panel.js";
import { controlStyles, FaultPanel, placePopover, popoverStyles } from "./controls.js";

/** @import { Fault } from "../../pure/faults.js" */

/** The partition chip's direction button cycles through these. */
const NEXT_FLOW = /** @type {const} */ ({ both: ["right", "Make one-way"], right: ["left", "Reverse"], left: ["both", "Block both ways"] });

const CHIP_GAP = 6;
const MORE_WIDTH = 68;
const LIST_WIDTH = 374;
/** A lower window has the list in two columns. */
const LOW_HEIGHT = 520;
/** Longer than a double tap. */
const HOLD_MS = 800;

/** A partition stays the same chip when its direction changes. @param {Fault} fault */
const keyOf = ({ split, label }) => (split ? "partition" : label);

export class ActiveFaults extends FaultPanel {
  /** @override */
  static styles = [
    shared,
    controlStyles,
    popoverStyles,
    css`
      :host {
        min-width: 0;
        font-size: 13.5px;
      }
      [role="group"] {
        display: flex;
        gap: ${CHIP_GAP}px;
        align-items: center;
        position: relative;
        height: 32px;
        white-space: nowrap;
        outline: none;
      }
      .chips {
        display: flex;
        gap: inherit;
        min-width: 0;
        overflow: clip;
      }
      /* A chip keeps its size, which decides whether it fits. */
      [inert] {
        visibility: hidden;
      }
      .more {
        position: absolute;
        right: 0;
        width: ${MORE_WIDTH}px;
        min-height: 28px;
        padding: 0;
        border: 2px solid var(--fault);
        border-radius: 14px;
        font-weight: 600;
        outline-offset: -1px;
      }
      .more:has(+ :popover-open) {
        background: var(--ink);
        color: var(--sheet);
      }
      :popover-open {
        display: grid;
        grid-template-columns: repeat(auto-fit, minmax(min(100%, 280px), 1fr));
        gap: 4px;
        align-content: start;
        white-space: normal;
        overscroll-behavior: contain;
      }
      [popover] .chip > :first-child {
        flex: 1;
        justify-content: start;
        text-align: left;
        white-space: normal;
      }
      .chip.ended {
        background: var(--wash);
        color: var(--soft);
      }
      [popover] .chip.ended button {
        background: none;
        color: inherit;
        outline-color: var(--ink);
        cursor: default;
      }
      p {
        overflow: hidden;
        text-overflow: ellipsis;
      }
      .chip {
        display: inline-flex;
        flex: none;
        gap: 3px;
        align-items: center;
        padding: 2px 2px 2px 11px;
        border-radius: 14px;
        background: var(--fault);
        color: var(--on-fault);
      }
      b {
        margin-right: 4px;
        font-weight: 600;
      }
      .chip button {
        min-height: 24px;
        padding: 0 9px;
        border: 0;
        border-radius: 12px;
        background: #fff6d6;
        outline-color: var(--on-fault);
        outline-offset: -1px;
      }
      .chip button:hover {
        background: #fff;
      }
      .chip button.label {
        margin-left: -9px;
        padding-right: 0;
        background: none;
      }
      .label:hover {
        text-decoration: underline;
      }
    `,
  ];

  /** How many chips fit the row. */
  #fitting = Number.POSITIVE_INFINITY;
  #resize = new ResizeObserver(() => this.#measure());
  /** @type {Element[]} */
  #observed = [];
  /** While the list is open, a fault that ends keeps its row, so that no button moves. @type {Map<string, Fault> | null} */
  #listed = null;
  /** The row at the last press. It closes up later, so that a second tap ends no other fault. @type {Fault[]} */
  #held = [];
  #holdTimer = 0;

  /** @override */
  get restMs() {
    return 150;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.frame, state.story.caption, state.selection.table, isStoryOnly(state)];
  }

  /** @override */
  render() {
    const { faults } = this.app.tools;
    const canDrag = this.state.selection.table === null;
    const hint = matchMedia("(pointer: coarse)").matches ? " Hold and drag a replica to isolate it." : " Drag a replica away to isolate it.";
    const canPartition = canDrag && this.allows("partition") && (this.state.run.frame?.replica_count ?? 0) > 1;
    const hasDamage = this.state.run.frame?.replicas.some(({ log }) => log.some(isDamaged));
    // Random loss has no chip, so “no active faults” would be false.
    const loss = this.state.run.frame?.faults.loss_per_million ?? 0;
    const network = loss > 0 ? `Links lose ${loss / 10_000}% of packets.` : "No active faults.";
    const isHidden = !isEmbed && isStoryOnly(this.state);
    const none = html`<p class="soft" ?hidden=${isHidden}>${hasDamage ? "A disk has damaged data." : network}${canPartition ? hint : ""}</p>`;
    const row = this.#row(faults);
    const shown = row.slice(0, this.#fitting).filter((fault) => faults.includes(fault));
    const chips = repeat(row, keyOf, (fault) => this.#chip(fault, { isHidden: !shown.includes(fault) }));
    return html`<div role="group" aria-label="Active faults" tabindex="-1" @keydown=${this.keepEscape}>
      ${faults.length === 0 ? none : html`<div class="chips">${chips}</div>`} ${this.#more(faults.length, shown.length)}
      <div id="all" popover role="dialog" aria-label="All active faults" @beforetoggle=${this.#toggle}>${this.#list(faults)}</div>
    </div>`;
  }

  /** @param {Fault[]} faults @returns {Fault[]} them, and those that have ended but still hold their place */
  #row(faults) {
    if (this.#held.length === 0 || faults.length === 0) return faults;
    return [...new Map([...this.#held, ...faults].map((fault) => [keyOf(fault), fault])).values()];
  }

  #holdRow() {
    this.#held = this.#row(this.app.tools.faults);
    clearTimeout(this.#holdTimer);
    this.#holdTimer = window.setTimeout(() => {
      this.#held = [];
      this.requestUpdate();
    }, HOLD_MS);
  }

  /** @param {string} selector */
  #part(selector) {
    return /** @type {HTMLElement} */ (this.renderRoot.querySelector(selector));
  }

  /** @override */
  updated() {
    const parts = [...this.renderRoot.querySelectorAll("[role=group], .chips > .chip")];
    if (parts.length === this.#observed.length && parts.every((part, index) => part === this.#observed[index])) return;
    this.#observed = parts;
    this.#resize.disconnect();
    for (const part of parts) this.#resize.observe(part);
  }

  #measure() {
    const [room, ...widths] = this.#observed.map((part) => part.getBoundingClientRect().width);
    // Presenter mode scales the page with a transform.
    const scale = room / this.offsetWidth || 1;
    let end = -CHIP_GAP;
    const ends = widths.map((width) => (end += width / scale + CHIP_GAP));
    const fitsAll = end <= room / scale + 1;
    const fitting = ends.filter((each) => each + CHIP_GAP + MORE_WIDTH <= room / scale).length;
    this.#fitting = fitsAll ? Number.POSITIVE_INFINITY : fitting;
    this.requestUpdate();
  }

  /** @param {number} count of faults @param {number} shown how many of them are in the row */
  #more(count, shown) {
    if (count === shown) return nothing;
    const all = count === 1 ? "1 fault" : `${count} faults`;
    return html`<button class="more" popovertarget="all">${shown > 0 ? `${count - shown} more` : all}</button>`;
  }

  /** @param {ToggleEvent} event */
  #toggle({ newState }) {
    const list = this.#part("#all");
    this.#listed = newState === "open" ? new Map() : null;
    this.requestUpdate();
    if (!this.#listed) {
      // The button that opened the list may be gone.
      if (list.matches(":focus-within")) (this.#part(".more") ?? this.#part("[role=group]")).focus({ preventScroll: true });
      return;
    }
    list.style.height = "";
    placePopover(list, this.#part(".more"), innerHeight < LOW_HEIGHT ? 2 * LIST_WIDTH : LIST_WIDTH);
    // A list that grew with a new fault would move its rows.
    requestAnimationFrame(() => list.style.setProperty("height", `${list.offsetHeight}px`));
  }

  /** @param {Fault[]} faults */
  #list(faults) {
    if (!this.#listed) return nothing;
    for (const fault of faults) this.#listed.set(keyOf(fault), fault);
    const active = faults.map(keyOf);
    return [...this.#listed].map(([key, fault]) => this.#chip(fault, { isListed: true, hasEnded: !active.includes(key) }));
  }

  /** @param {Fault} fault @param {{ isHidden?: boolean, isListed?: boolean, hasEnded?: boolean }} place */
  #chip({ label, verb, undo, control, split, incident }, { isHidden = false, isListed = false, hasEnded = false }) {
    const [flow, change] = NEXT_FLOW[split?.flow ?? "both"];
    const end = () => {
      if (hasEnded) return;
      if (!isListed) {
        // Move the focus first, because the button is about to disappear.
        this.#part("[role=group]").focus({ preventScroll: true });
        this.#holdRow();
      }
      void this.app.commands.act(...undo);
    };
    const turn = () => split && this.app.tools.partition({ ...split, flow });
    const action = hasEnded ? "Ended" : verb;
    const ender = html`<button aria-label="${action}: ${label}" aria-disabled=${hasEnded || nothing} @click=${end}>${action}</button>`;
    return html`<span class="chip ${hasEnded ? "ended" : ""}" ?inert=${isHidden}>
      ${incident === null || hasEnded ? html`<b>${label}</b>` : this.#opener(label, incident)}
      ${split && this.allows(control) ? html`<button ?inert=${hasEnded} @click=${turn}>${change}</button>` : nothing}
      ${this.allows(control) || this.allows("heal") ? ender : nothing}
    </span>`;
  }

  /** @param {string} label @param {number} incident */
  #opener(label, incident) {
    const open = () => {
      const { tick } = this.state.run.shown;
      if (this.#listed) this.#part("#all").hidePopover();
      // Cuts that began in the same tick can share a span, which names only the first of them.
      const named = this.app.now.strip(tick, tick, 1)?.faults.findLast((fault) => fault.label === label);
      this.app.store.selection.inspect({ kind: "fault", id: named?.id ?? incident, tick, isOpen: true });
    };
    return html`<button class="label" aria-label="Explain: ${label}" @click=${open}><b>${label}</b></button>`;
  }
}

customElements.define("vsr-active-faults", ActiveFaults);

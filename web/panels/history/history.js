/** The history of the selected op or violation. Clicking a step seeks to it. */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { groupNameOf, groupText } from "../../pure/groups.js";
import { comparePositions } from "../../pure/link.js";
import { ruleUrl } from "../../pure/help/manual.js";
import { keepHistoryCurrent } from "../../state/analysis/history-replay.js";
import { cardFollow } from "../../state/story/cued-history.js";
import { Panel, shared } from "../panel.js";

/** @typedef {import("../../pure/types.js").History} History */

export class HistoryPanel extends Panel {
  /** `inline`: it is part of a violation's entry in the Invariants panel. `docked`: it is inside a view. @override */
  static properties = { ...Panel.properties, inline: { type: Boolean }, docked: { type: Boolean } };

  /** @override */
  static styles = [
    shared,
    css`
      :host {
        --side: 18px;
        display: block;
        position: relative;
        min-height: 0;
        overflow: auto;
        background: var(--paper);
        font-size: 14px;
        line-height: 18px;
      }
      :host([inline]) {
        margin: 8px -12px 0;
        overflow: visible;
        border-block: 1px solid var(--rule);
      }
      :host([docked]) {
        --side: 12px;
        font-size: 13px;
        line-height: 16px;
      }
      :host([docked]) h2 {
        font-size: 15px;
      }
      :host([docked]) header {
        min-height: 30px;
      }
      section {
        padding-bottom: 6px;
      }
      header {
        position: sticky;
        top: 0;
        z-index: 1;
        display: flex;
        align-items: center;
        min-height: 34px;
        padding: 0 6px 0 var(--side);
        background: var(--paper);
      }
      :host([inline]) header {
        position: static;
      }
      h2 {
        margin: 0 auto 0 0;
      }
      .close {
        width: 30px;
        padding: 0;
        font-size: 18px;
      }
      p {
        padding: 2px var(--side);
        color: var(--soft);
      }
      ol {
        margin: 0;
        padding: 0;
        list-style: none;
      }
      li button {
        display: grid;
        grid-template-columns: 40px minmax(0, 1fr);
        gap: 8px;
        align-items: baseline;
        width: 100%;
        min-height: 24px;
        padding: 3px var(--side);
        border: 0;
        border-radius: 0;
        background: none;
        font: inherit;
        text-align: left;
        white-space: normal;
        outline-offset: -2px;
      }
      li button:hover,
      li button[aria-current="step"] {
        background: var(--press);
      }
      .num,
      .ahead {
        color: var(--soft);
      }
      .departure {
        background: var(--mark);
        box-shadow: inset 3px 0 var(--ink);
      }
      .departure .num,
      .departure p,
      a {
        color: var(--ink);
      }
      .departure p {
        padding: 0 var(--side) 5px calc(var(--side) + 48px);
      }
      .violation {
        color: var(--bad);
        font-weight: 600;
      }
    `,
  ];

  /** The op or invariant whose first wrong step has already been scrolled into view. @type {string | null} */
  #revealed = null;
  /** Where the focus returns when the history is closed. @type {Element | null} */
  #trigger = null;

  constructor() {
    super();
    this.inline = false;
    this.docked = false;
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    keepHistoryCurrent(this.app.store);
    this.#trigger = document.activeElement;
    while (this.#trigger?.shadowRoot?.activeElement) this.#trigger = this.#trigger.shadowRoot.activeElement;
  }

  /** @override */
  get restMs() {
    return 130;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ selection: { follow, history, tool }, run: { shown } }) {
    return [follow, history, shown, tool === null];
  }

  /** An embed must not scroll its host, so there only this panel scrolls. @override */
  updated() {
    const { follow, history, tool } = this.state.selection;
    // Close the history if it covers the cluster while a fault tool needs a target.
    const view = this.docked && tool ? this.parentElement?.parentElement?.firstElementChild : null;
    if (view && getComputedStyle(view).visibility === "hidden") this.app.store.selection.showHistory(null);
    if (!history || this.#revealed === follow) return;
    this.#revealed = follow;
    if (this.docked && !isEmbed) this.scrollIntoView({ block: "nearest" });
    const marked = this.renderRoot.querySelector(".departure");
    if (this.inline) marked?.scrollIntoView({ block: "nearest" });
    else if (marked instanceof HTMLElement) this.scrollTop = marked.offsetTop + marked.offsetHeight / 2 - this.clientHeight * 0.6;
    // A story card describes the latest steps, so scroll to the end.
    else this.scrollTop = cardFollow(this.state) === follow ? this.scrollHeight : 0;
  }

  /** @override */
  render() {
    const { follow, history } = this.state.selection;
    if (follow === null) return nothing;
    const title = this.#title(follow);
    return html`<section aria-label=${title} aria-busy=${history === null}>
      <header>
        <h2>${title}</h2>
        ${this.inline ? nothing : html`<button class="quiet close" aria-label="Close the history" @click=${this.#close}>×</button>`}
      </header>
      ${history ? this.#history(history, follow) : html`<p>Replaying the run…</p>`}
    </section>`;
  }

  #close() {
    if (this.#trigger instanceof HTMLElement && this.shadowRoot?.activeElement?.matches(":focus-visible")) this.#trigger.focus({ preventScroll: true });
    this.app.store.selection.showHistory(null);
  }

  /** @param {string} follow */
  #title(follow) {
    const { history } = this.state.selection;
    const { frame } = this.state.run;
    const op = follow.startsWith("I") ? (history?.op ?? null) : follow;
    const group = frame && typeof history?.group === "number" ? groupNameOf(frame.groups, history.group) : frame?.group;
    return `${op === null ? `Steps before ${follow}` : `History of op ${op}`}${group && group !== frame?.group ? ` in ${groupText(group)}` : ""}`;
  }

  /**
   * @param {History} history
   * @param {string} follow
   */
  #history({ lines, violation, omitted }, follow) {
    if (lines.length === 0)
      return html`<p>${follow.startsWith("I") ? `${follow} is not violated in this run.` : `No primary has prepared op ${follow} yet.`}</p>`;
    const { shown } = this.state.run;
    const current = lines.findLast((line) => comparePositions(line, shown) === 0);
    const first = lines.find(({ departure }) => departure !== null);
    return html`${violation === null || this.inline ? nothing : html`<p>${violation}</p>`}
      <ol>
        ${lines.map((line) => {
          const { tick, step, text, departure } = line;
          return html`<li class=${departure ? "departure" : ""}>
            <button aria-current=${line === current ? "step" : nothing} @click=${() => this.#go({ tick, step })}>
              <span class="num">${tick}</span>
              <span class=${line.is_violation ? "violation" : !departure && comparePositions(line, shown) > 0 ? "ahead" : ""}
                >${line === first ? html`<b>First wrong step:</b> ` : nothing}${text}</span
              >
            </button>
            ${departure ? html`<p>${departure.rule ? html`<a href=${ruleUrl(departure.rule)} target="_blank">Disabled rule</a>` : "Outside the fault model"}: ${departure.text}</p>` : nothing}
          </li>`;
        })}
      </ol>
      ${omitted > 0 ? html`<p>${omitted} more ${omitted === 1 ? "step is" : "steps are"} in Events.</p>` : nothing}
      ${violation !== null && !first ? html`<p>No disabled rule or fault outside the model explains this violation.</p>` : nothing}`;
  }

  /** @param {import("../../pure/link.js").Position} position */
  #go(position) {
    const { history } = this.state.selection;
    const { frame } = this.state.run;
    const group = frame?.groups.find(({ id }) => id === history?.group);
    if (group && group.name !== frame?.group) this.app.now.showGroup(group.name);
    void this.app.time.seek(position);
  }
}

customElements.define("vsr-history", HistoryPanel);

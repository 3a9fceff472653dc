/** What a row of the event log expands to: its cause, its rule, the manual's section and the source line. */

import { css, html, nothing } from "lit";
import { sourceUrl } from "../../browser/site.js";
import { isShown } from "../../pure/groups.js";
import { rowText } from "../../pure/labels.js";
import { ruleUrl } from "../../pure/help/manual.js";
import { eventDetail } from "../../state/analysis/history-replay.js";
import { Panel, shared } from "../panel.js";

/** @typedef {import("../../pure/types.js").EventRow} EventRow */

export class EventDetail extends Panel {
  /** @override */
  static properties = { ...Panel.properties, row: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    css`
      :host {
        display: block;
        padding: 0 18px 10px;
        font-size: 14px;
        line-height: 18px;
      }
      dl {
        display: grid;
        grid-template-columns: 58px minmax(0, 1fr);
        gap: 6px 8px;
        margin: 0 0 8px;
      }
      dd {
        grid-column: 2;
        margin: 0;
        text-align: left;
        overflow-wrap: anywhere;
      }
      a {
        color: inherit;
      }
      p {
        display: flex;
        flex-wrap: wrap;
        gap: 6px;
      }
    `,
  ];

  /** The row that `#detail` is for. @type {EventRow | null} */
  #asked = null;
  /** The details, or a status message until they have loaded. @type {import("../../pure/types.js").EventDetail | string} */
  #detail = "";

  constructor() {
    super();
    /** @type {EventRow | null} */
    this.row = null;
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#asked = null;
  }

  /** @override */
  willUpdate() {
    if (this.row && this.row !== this.#asked) void this.#load(this.row);
  }

  /** @param {EventRow} row */
  async #load(row) {
    this.#asked = row;
    this.#detail = "Replaying the run…";
    const isWanted = () => this.#asked === row;
    const detail = await eventDetail(this.state, row, isWanted).catch(() => null);
    if (!isWanted()) return;
    this.#detail = detail ?? "The replay did not reach this event.";
    this.requestUpdate();
  }

  /** @override */
  render() {
    const { row } = this;
    if (!row) return nothing;
    const { store, time } = this.app;
    const detail = this.#detail;
    const op = isShown(row, this.state.run.frame) ? row.op : null;
    return html`${typeof detail === "string" ? html`<dl aria-busy="true"><dt>Cause</dt><dd>${detail}</dd></dl>` : details(detail)}
      <p>
        <button class="small" @click=${() => time.seek({ tick: row.tick, step: row.step })}>Go to this event</button>
        ${op ? html`<button class="small" @click=${() => store.selection.followOp(op)}>Follow op ${op}</button>` : nothing}
      </p>`;
  }
}

/** @param {import("../../pure/types.js").EventDetail} detail */
function details({ causes, rule, mutation, manual, source }) {
  const place = `${source.path}:${source.line}`;
  return html`<dl>
    ${causes.length === 0 ? nothing : html`<dt>${causes.length === 1 ? "Cause" : "One of"}</dt>`}
    ${causes.map((cause) => html`<dd>${rowText(cause)} <span class="soft num">(tick ${cause.tick})</span></dd>`)}
    ${rule === null ? nothing : html`<dt>Rule</dt><dd>${rule} ${mutation ? html`<a href=${ruleUrl(mutation)} target="_blank">${mutation}</a>` : nothing}</dd>`}
    <dt>Manual</dt>
    <dd><a href="docs/${manual.page}.html#${manual.anchor}" target="_blank">${manual.heading}</a></dd>
    <dt>Source</dt>
    <dd>${sourceUrl === "" ? place : html`<a href="${sourceUrl}${source.path}#L${source.line}" target="_blank" rel="noopener noreferrer">${place}</a>`}</dd>
  </dl>`;
}

customElements.define("vsr-event-detail", EventDetail);

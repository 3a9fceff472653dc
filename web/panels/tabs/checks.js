/**
 * The properties that hold at every tick, with a plain sentence each. One that is violated stands above them, once: what it
 * means first, then its code, its tick and the engine's own sentence. Must never judge a property itself.
 */

import { css, html, nothing } from "lit";
import { countText, listText } from "../../pure/format.js";
import { violatedProperties } from "../../pure/words.js";
import { shared, Panel } from "../panel.js";

/** What the oracles say. */
export class Checks extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        padding: 16px 18px 24px;
      }
      .lead {
        color: var(--soft);
        margin-bottom: 14px;
      }
      ul {
        list-style: none;
        margin: 0;
        padding: 0;
      }
      li {
        display: grid;
        grid-template-columns: 20px 1fr auto;
        gap: 2px 8px;
        padding: 7px 0;
        border-top: 1px solid var(--rule);
      }
      li svg {
        width: 15px;
        height: 15px;
        margin-top: 3px;
        color: var(--ok);
      }
      .name {
        font-weight: 600;
      }
      .id {
        color: var(--faint);
      }
      .text {
        grid-column: 2 / 4;
        color: var(--soft);
        font-size: 14px;
      }
      .verdict {
        border-left: 3px solid var(--edge);
        padding-left: 12px;
        margin-bottom: 14px;
      }
      .verdict b {
        display: block;
      }
      .verdict b::first-letter {
        text-transform: uppercase;
      }
      .violations {
        border: 1px solid var(--bad);
        background: var(--bad-wash);
        border-radius: 8px;
        padding: 0 12px;
      }
      .violations li {
        display: block;
        padding: 10px 0;
      }
      .violations li:first-child {
        border-top: 0;
      }
      .violations h3 {
        margin: 0;
        text-wrap: pretty;
      }
      .violations h3 small {
        display: flex;
        gap: 6px;
        margin-top: 5px;
        font: 400 13px/1.3 var(--sans);
        letter-spacing: 0;
        color: var(--soft);
      }
      .violations h3 b {
        font-weight: 600;
        color: var(--bad);
      }
      .times {
        margin-left: auto;
      }
      .detail {
        font-size: 13px;
        line-height: 1.35;
        color: var(--soft);
        overflow-wrap: anywhere;
      }
      .detail::first-letter {
        text-transform: uppercase;
      }
      .violations .row {
        margin-top: 6px;
        gap: 4px;
      }
      .violations .quiet {
        padding: 4px 8px;
      }
      .on {
        margin: 10px 0 16px;
      }
    `,
  ];

  /** @override */
  get restMs() {
    return 300;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.frame];
  }

  /** @override */
  render() {
    const { frame } = this.state;
    if (!frame) return nothing;
    const { verdict } = frame;
    const compared = frame.totals.ops_compared ?? 0;
    return html`<h2>Checks</h2>
      <p class="lead">At every tick the cluster is held against these. So far ${countText(compared)} ops were compared between replicas.</p>
      ${verdict.kind === "running" || frame.violations.length > 0 ? nothing : html`<p class="verdict"><b>${verdict.kind.replace("-", " ")}</b> ${verdict.text}</p>`}
      ${frame.violations.length === 0 ? nothing : this.#violations(frame)}
      <ul aria-label="Properties">
        ${frame.checks
          .filter(({ state }) => state === "holds")
          .map(
            (check) => html`<li>
              <svg viewBox="0 0 16 16" role="img" aria-label="holds"><path d="M2.5 8.5l3.6 3.8L13.5 4" fill="none" stroke="currentColor" stroke-width="2"/></svg>
              <span><span class="name">${check.name}</span> <span class="id">${check.id}</span></span>
              <span class="soft small num">${check.compared > 0 ? countText(check.compared) : nothing}</span>
              <span class="text">${check.text}</span>
            </li>`,
          )}
      </ul>`;
  }

  /** @param {import("../../pure/types.js").Frame} frame */
  #violations(frame) {
    const { store, time } = this.app;
    return html`<ul class="violations" aria-label="Violations">
        ${violatedProperties(frame.violations).map(({ property, first, count }) => {
          const check = frame.checks.find(({ id }) => id === property);
          const times = check?.found ?? count;
          return html`<li>
            <h3>
              ${first.words}
              <small><b>${check?.name ?? property}</b> ${property}, tick ${first.tick} <span class="times num">${times === 1 ? "once" : `${countText(times)} times`}</span></small>
            </h3>
            <p class="detail">${first.text}</p>
            <p class="row">
              <button @click=${() => time.seek({ tick: first.tick, step: 0 })}>Go to tick ${first.tick}</button>
              ${first.replicas.length === 0 ? nothing : html`<button class="quiet" @click=${() => store.selectReplicas(first.replicas)}>Select ${listText(first.replicas)}</button>`}
            </p>
          </li>`;
        })}
      </ul>
      <p class="on"><button @click=${() => store.play()}>Go on past it</button></p>`;
  }
}

customElements.define("vsr-checks", Checks);

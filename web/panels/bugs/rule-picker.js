/** A searchable list of every rule that can be disabled. It fires `pick` with the rule's id, or with null if it is cancelled. */

import { css, html } from "lit";
import { matches } from "../../pure/filter.js";
import { Panel, shared } from "../panel.js";

export class RulePicker extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        display: grid;
        grid-template: auto minmax(0, 1fr) / minmax(0, 1fr) auto;
        gap: 6px;
        contain: size;
      }
      div {
        grid-column: span 2;
        overflow: auto;
        border: 1px solid var(--rule);
        border-radius: 10px;
        background: var(--sheet);
      }
      div > * {
        padding: 6px 12px;
      }
      div button {
        display: grid;
        width: 100%;
        border-width: 0 0 1px;
        border-radius: 0;
        outline-offset: -2px;
        line-height: 1.3;
        text-align: start;
        white-space: normal;
      }
    `,
  ];

  #query = "";

  /** @override */
  firstUpdated() {
    this.renderRoot.querySelector("input")?.focus();
    this.addEventListener("keydown", ({ key }) => key === "Escape" && this.#pick(null));
  }

  /** @override */
  render() {
    const mutations = new Map(this.state.run.frame?.mutations.map((mutation) => [mutation.id, mutation]));
    const rules = this.app.now.catalog()?.rules.map((entry) => ({ ...mutations.get(entry.id), ...entry })) ?? [];
    const found = rules.filter(({ id, name, topic, rule = "", instead = "" }) => matches(this.#query, id, name, topic, rule, instead));
    const row = (/** @type {(typeof rules)[number]} */ { id, name, instead }) =>
      html`<button @click=${() => this.#pick(id)}><b>${name}</b> <span class="soft small">${id}: ${instead}</span></button>`;
    return html`<input type="text" role="searchbox" aria-label="Search the rules" placeholder="Search ${rules.length} rules: fsync, nack, M17…"
        autocapitalize="off" autocomplete="off" spellcheck="false" @input=${this.#search} />
      <button @click=${() => this.#pick(null)}>Cancel</button>
      <div role="group" aria-label="Rules">${found.length > 0 ? found.map(row) : html`<p class="soft" role="status">No rule matches.</p>`}</div>`;
  }

  /** @param {Event} event */
  #search(event) {
    this.#query = /** @type {HTMLInputElement} */ (event.target).value;
    this.requestUpdate();
  }

  /** @param {string | null} detail */
  #pick(detail) {
    this.dispatchEvent(new CustomEvent("pick", { detail }));
  }
}

customElements.define("vsr-rule-picker", RulePicker);

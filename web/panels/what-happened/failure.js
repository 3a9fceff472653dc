/** What happened in a failed run that is not the shown one. “Watch it happen”, or a step, swaps its table for a replay. */

import { css, html, LitElement, nothing } from "lit";
import { stepAt } from "../../pure/what-happened/table.js";
import { shared } from "../panel.js";
import "./narrative.js";
import "./replay.js";

/** @import { WhatHappened } from "../../pure/types.js" */

const styles = css`
  :host {
    display: flex;
    flex-direction: column;
    gap: 4px;
  }
  vsr-run-replay {
    flex: 1;
    min-height: var(--replay-height, auto);
  }
  button {
    flex: none;
    min-width: 8.8em;
    border-color: var(--ink);
    font-size: 14px;
    font-weight: 600;
  }
`;

/** Its children go above the headline. It has the attribute `watching` while it shows the replay. */
export class Failure extends LitElement {
  /** @override */
  static styles = [shared, styles];

  /** @override */
  static properties = { link: { attribute: false }, result: { attribute: false }, isCalm: { attribute: false } };

  /** Null while the table is shown. @type {{ start: number | null } | null} */
  #replay = null;

  constructor() {
    super();
    this.link = "";
    /** @type {WhatHappened | null} */
    this.result = null;
    this.isCalm = false;
  }

  /** @override @param {import("lit").PropertyValues} changed */
  willUpdate(changed) {
    if (changed.has("result")) this.#replay = null;
    this.toggleAttribute("watching", this.#replay !== null);
  }

  /** @override */
  render() {
    const { link, result, isCalm } = this;
    if (!result) return nothing;
    const replay = this.#replay;
    const toggle = () => this.#show(replay ? null : { start: null });
    return html`<vsr-narrative exportparts="setup, wait" .result=${result} ?collapsed=${replay !== null} @go-to=${this.#goTo}>
        <slot slot="eyebrow"></slot>
        <button slot="button" ?hidden=${result.steps.length === 0} @click=${toggle}>
          ${replay ? "Back to the steps" : "Watch it happen"}
        </button>
      </vsr-narrative>
      ${replay && html`<vsr-run-replay .link=${link} .result=${result} .start=${replay.start} .isCalm=${isCalm}></vsr-run-replay>`}`;
  }

  /** A folded fault leads to the step that follows it. @param {CustomEvent<{ tick: number, index?: number }>} event */
  #goTo({ detail: { tick, index } }) {
    const steps = this.result?.steps ?? [];
    if (steps.length === 0) return;
    // The pressed step is about to disappear.
    this.renderRoot.querySelector("button")?.focus({ preventScroll: true });
    void this.#show({ start: index ?? stepAt(steps, tick) });
  }

  /** Fires `toggle`, after which its holder may scroll it into view. @param {{ start: number | null } | null} replay */
  async #show(replay) {
    this.#replay = replay;
    this.requestUpdate();
    await this.updateComplete;
    this.dispatchEvent(new Event("toggle"));
  }
}

customElements.define("vsr-failure", Failure);

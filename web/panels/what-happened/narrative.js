/** What happened in any run, drawn from the engine's answer. It knows nothing of the shown run. */

import { html, LitElement, nothing } from "lit";
import { secondsText } from "../../pure/format.js";
import { shared } from "../panel.js";
import { stepTable } from "./steps.js";
import { whatHappenedStyles } from "./styles.js";

/** @import { WhatHappened } from "../../pure/types.js" */
/** @import { GoTo, Playhead } from "./steps.js" */

/** From so many characters on, the type is smaller, so that more steps are on the first screen. */
const LENGTHS = { long: 650, longer: 1000 };

/** @param {WhatHappened} result @param {string} note shown with it */
export function lengthClass({ setup, steps }, note = "") {
  const { length } = [note, ...setup, ...steps.flatMap(({ text, waits }) => [text, ...waits])].join("");
  return Object.entries(LENGTHS).findLast(([, least]) => length >= least)?.[0] ?? "";
}

/** @param {WhatHappened} result @param {unknown} eyebrow the line above the headline @param {unknown} button */
export function resultHeader({ headline, is_harm: isHarm }, eyebrow, button) {
  return html`<header>
    <div>${eyebrow}<h2 class=${isHarm ? "harm" : ""}>${headline}</h2></div>
    ${button}
  </header>`;
}

/** @param {WhatHappened} result @param {GoTo} goTo */
export function foldedFaults({ folded, folded_label: label }, goTo) {
  if (!label) return nothing;
  const fault = (/** @type {WhatHappened["folded"][number]} */ { tick, text }) =>
    html`<li>
      <button class="quiet" @click=${() => goTo(tick)}><span class="when num">${secondsText(tick)}</span> ${text}</button>
    </li>`;
  return html`<details>
    <summary>${label}</summary>
    <ol>${folded.map(fault)}</ol>
  </details>`;
}

/**
 * Fires `go-to` when a step or a folded fault is pressed. Its detail has the `tick`, and for a step its `index`.
 * The slot `eyebrow` is above the headline, and `button` beside it. Other children follow the table.
 * With the attribute `collapsed`, it shows only its header.
 */
export class Narrative extends LitElement {
  /** @override */
  static styles = [shared, whatHappenedStyles];

  /** @override */
  static properties = { result: { attribute: false }, playhead: { attribute: false } };

  constructor() {
    super();
    /** @type {WhatHappened | null} */
    this.result = null;
    /** Without one, no step is grey or highlighted. @type {Playhead | null} */
    this.playhead = null;
  }

  /** @override */
  render() {
    const { result } = this;
    if (!result) return nothing;
    const playhead = this.playhead ?? { reached: result.steps.length, current: -1 };
    /** @type {GoTo} */
    const goTo = (tick, index) => this.dispatchEvent(new CustomEvent("go-to", { detail: { tick, index } }));
    return html`<section class=${lengthClass(result)} aria-label="What happened">
      ${resultHeader(result, html`<slot name="eyebrow"></slot>`, html`<slot name="button"></slot>`)}
      <p class="setup" part="setup">${result.setup.join(" ")}</p>
      ${result.steps.length > 0 ? stepTable(result, playhead, goTo) : nothing}
      <slot></slot>
      ${foldedFaults(result, goTo)}
    </section>`;
  }
}

customElements.define("vsr-narrative", Narrative);

/** What happened in a planted bug's shrunk failure, beside what happened without the bug. */

import { css, html, LitElement, nothing } from "lit";
import { secondsText } from "../../pure/format.js";
import { stepAt } from "../../pure/what-happened/table.js";
import { shared } from "../panel.js";
import "../what-happened/narrative.js";

/** @import { Comparison, Watched } from "../../state/analysis/planter.js" */
/** @import { ToldRun } from "../../state/analysis/without-bug.js" */

export const SIDE_NAMES = { broken: "With the bug", fixed: "Without the bug" };

const styles = css`
  :host {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 400px), 660px));
    gap: 20px 40px;
    justify-content: center;
  }
  @container (width >= 900px) {
    :host {
      grid-template-columns: repeat(2, minmax(0, 660px));
    }
  }
  .side {
    color: var(--soft);
    font-size: 13px;
  }
  .side b {
    color: var(--ink);
  }
  .lesson {
    grid-column: 1 / -1;
    font-size: 15px;
  }
`;

/** @param {ToldRun} fixed @returns {string} what was seen, which need not be a cure */
export function verdictText({ result }) {
  if (result.is_harm) return "The same faults still do harm.";
  return `The same faults violate no invariant in ${secondsText(result.until)}.`;
}

/** Fires `watch` when a step is pressed. Its detail is a `Watched`. */
export class PlantComparison extends LitElement {
  /** @override */
  static styles = [shared, styles];

  /** @override */
  static properties = { comparison: { attribute: false }, lesson: { attribute: false } };

  constructor() {
    super();
    /** @type {Comparison | null} */
    this.comparison = null;
    /** The rule that the bug breaks. */
    this.lesson = "";
  }

  /** @override */
  render() {
    if (!this.comparison) return nothing;
    const { broken, fixed, error } = this.comparison;
    return html`${this.#side("broken", broken, "")} ${fixed ? this.#side("fixed", fixed, verdictText(fixed)) : nothing}
      ${error ? html`<p role="alert">The run without the bug cannot be played: ${error}.</p>` : nothing}
      <p class="lesson"><b>The rule:</b> ${this.lesson}</p>`;
  }

  /** @param {Watched["side"]} side @param {ToldRun} run @param {string} verdict */
  #side(side, { result }, verdict) {
    const name = SIDE_NAMES[side];
    const goTo = (/** @type {CustomEvent<{ tick: number }>} */ { detail }) => {
      this.dispatchEvent(new CustomEvent("watch", { detail: { side, start: stepAt(result.steps, detail.tick) } }));
    };
    return html`<vsr-narrative role="group" aria-label=${name} .result=${result} @go-to=${goTo}>
      <p slot="eyebrow" class="side"><b>${name}.</b> ${verdict}</p>
    </vsr-narrative>`;
  }
}

customElements.define("vsr-plant-comparison", PlantComparison);

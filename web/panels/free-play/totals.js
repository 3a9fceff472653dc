/** How many writes were acknowledged and lost, up to the shown tick. */

import { css, html, nothing } from "lit";
import { Panel, shared } from "../panel.js";

export class Totals extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      h2 {
        margin: 0;
        font: 400 13.5px/15px var(--sans);
      }
      .harmed {
        color: var(--bad);
        font-weight: 600;
      }
    `,
  ];

  /** The engine cannot be read during a seek, so the last totals stay. @type {import("../../pure/types.js").StripHeadline | undefined} */
  #headline;

  /** @override */
  get restMs() {
    return 250;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ run: { frame, seeking } }) {
    return [frame, seeking];
  }

  /** @override */
  render() {
    this.#headline = this.app.now.strip(0, 0, 1)?.headline ?? this.#headline;
    this.updateAfterSeek();
    if (!this.#headline) return nothing;
    const { acknowledged, lost, is_harmed: isHarmed } = this.#headline;
    return html`<h2 class="num">${acknowledged}, <span class=${isHarmed ? "harmed" : ""}>${lost}</span></h2>`;
  }
}

customElements.define("vsr-totals", Totals);

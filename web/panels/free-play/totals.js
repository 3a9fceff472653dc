/** The heading of the run strip: how many writes were acknowledged and lost up to the shown tick. */

import { css, html, nothing } from "lit";
import { Panel, shared } from "../panel.js";

export class Totals extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        display: flex;
        gap: 10px;
        align-items: baseline;
        min-width: 0;
        white-space: nowrap;
      }
      h2 {
        margin: 0;
        overflow: hidden;
        font-size: 16px;
        text-overflow: ellipsis;
      }
      .harmed {
        color: var(--bad);
      }
      @media (width < 1100px) {
        h2 {
          font-size: 14px;
        }
      }
      @media (width < 1100px) and (height < 500px), (width < 600px) {
        p {
          display: none;
        }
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
    if (this.app.now.isBusy && this.isConnected) requestAnimationFrame(() => this.requestUpdate());
    if (!this.#headline) return nothing;
    const { acknowledged, lost, reads, is_harmed: isHarmed } = this.#headline;
    return html`<h2 class="num">${acknowledged}, <span class=${isHarmed ? "harmed" : ""}>${lost}</span></h2>
      ${reads ? html`<p class="soft small num">and ${reads}</p>` : nothing}`;
  }
}

customElements.define("vsr-totals", Totals);

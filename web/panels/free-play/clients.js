/** The run strip as a view of its own, for an embed's `show="clients"`. A card covers it while one is open. */

import { css, html, nothing } from "lit";
import { inspectedOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import "../timeline/timeline.js";

/** The height of the heading and the padding. */
const HEADING = 36;

export class ClientsView extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        position: relative;
        padding: 4px 10px 0;
        overflow: hidden auto;
      }
      vsr-totals {
        height: ${HEADING - 8}px;
        align-items: center;
      }
      vsr-span-card {
        position: absolute;
        inset: 0;
        background: var(--paper);
      }
    `,
  ];

  #room = 0;
  #resize = new ResizeObserver(() => {
    this.#room = this.clientHeight - HEADING;
    this.requestUpdate();
  });

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#resize.observe(this);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#resize.disconnect();
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [inspectedOf(state) === null];
  }

  /** @override */
  render() {
    const { app } = this;
    const hasCard = inspectedOf(this.state) !== null;
    return html`<vsr-totals .app=${app}></vsr-totals>
      <vsr-timeline .app=${app} .hasLanes=${true} .room=${this.#room}></vsr-timeline>
      ${hasCard ? html`<vsr-span-card .app=${app}></vsr-span-card>` : nothing}`;
  }
}

customElements.define("vsr-clients", ClientsView);

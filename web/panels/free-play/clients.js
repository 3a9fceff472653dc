/** The run strip as a view of its own, for an embed's `show="clients"`. */

import { css, html } from "lit";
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

  /** @override */
  render() {
    const { app } = this;
    return html`<vsr-totals .app=${app}></vsr-totals>
      <vsr-timeline .app=${app} .hasLanes=${true} .room=${this.#room}></vsr-timeline>`;
  }
}

customElements.define("vsr-clients", ClientsView);

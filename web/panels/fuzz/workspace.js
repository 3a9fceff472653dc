/** The Fuzz view: “Search from here”, and the tools to fuzz, shrink and estimate when a failure became inevitable. */

import { css, html } from "lit";
import { Panel, shared } from "../panel.js";
import "./probability.js";
import "./search.js";
import "./shrink.js";
import "./sweep.js";

export class Workspace extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        container-type: size;
        overflow: auto;
      }
      p {
        padding: 10px 10px 0;
      }
      div {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: 10px;
        padding: 10px;
      }
      @container (width >= 760px) {
        div {
          grid-template-columns: minmax(0, 6fr) minmax(0, 5fr);
          }
        vsr-search,
        vsr-probability {
          grid-column: span 2;
        }
      }
    `,
  ];

  /** @override */
  render() {
    const { app } = this;
    return html`<p class="soft">New to this? <button class="link" @click=${() => app.audience.plantBug()}>Plant a bug</button> and watch it being found.</p>
      <div>
        <vsr-search .app=${app}></vsr-search>
        <vsr-sweep .app=${app}></vsr-sweep><vsr-shrink .app=${app}></vsr-shrink><vsr-probability .app=${app}></vsr-probability>
      </div>`;
  }
}

customElements.define("vsr-fuzz", Workspace);

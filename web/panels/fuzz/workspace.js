/** The Fuzz view: “Plant a bug”, and under it the tools to search, fuzz, shrink and estimate when a failure became inevitable. */

import { css, html } from "lit";
import { hasUnsafeQuorums } from "../../pure/stage/deployment.js";
import { Panel, shared } from "../panel.js";
import "./plant.js";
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
      vsr-plant {
        margin: 10px;
      }
      summary {
        padding: 6px 16px;
        cursor: pointer;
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
          grid-template-rows: min-content auto auto;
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
    const { frame, planted, hunt, small, odds, search, wantsFuzzTools } = this.state;
    // A visitor who has broken the protocol, or used a tool, has come for the tools.
    const isBroken = frame && (frame.mutations.some(({ on }) => on) || frame.violations.length > 0 || hasUnsafeQuorums(frame));
    return html`<vsr-plant .app=${app}></vsr-plant>
      <details ?open=${wantsFuzzTools || (!planted && Boolean(isBroken || hunt || small || odds || search))}>
        <summary>All rules and options</summary>
        <div><vsr-search .app=${app}></vsr-search><vsr-sweep .app=${app}></vsr-sweep><vsr-shrink .app=${app}></vsr-shrink><vsr-probability .app=${app}></vsr-probability></div>
      </details>`;
  }
}

customElements.define("vsr-fuzz", Workspace);

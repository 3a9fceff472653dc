/** The Fuzz view: “Plant a bug”, “Search from here”, and under them the tools to fuzz, shrink and estimate when a failure became inevitable. */

import { css, html } from "lit";
import { Panel, shared } from "../panel.js";
import "./plant.js";
import "./probability.js";
import { isUnsafe } from "./search.js";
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
      vsr-plant,
      vsr-search {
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
          }
        vsr-probability {
          grid-column: span 2;
        }
      }
    `,
  ];

  /** @override */
  render() {
    const { app } = this;
    const { frame, planted, hunt, small, odds, wantsFuzzTools } = this.state;
    // A visitor who has broken the protocol, or used a tool, has come for the tools.
    const isBroken = frame && (isUnsafe(frame) || frame.violations.length > 0);
    return html`<vsr-plant .app=${app}></vsr-plant>
      <vsr-search .app=${app}></vsr-search>
      <details ?open=${wantsFuzzTools || (!planted && Boolean(isBroken || hunt || small || odds))}>
        <summary>All rules and options</summary>
        <div><vsr-sweep .app=${app}></vsr-sweep><vsr-shrink .app=${app}></vsr-shrink><vsr-probability .app=${app}></vsr-probability></div>
      </details>`;
  }
}

customElements.define("vsr-fuzz", Workspace);

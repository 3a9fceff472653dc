/** The layout of an embed: the cluster, the story card and the playback bar. */

import { css, html, nothing } from "lit";
import "../layout/overlays.js";
import "../layout/pair.js";
import "../share/leave.js";
import "../stage/stage.js";
import "../story/card.js";
import "../timeline/timeline.js";
import "../timeline/transport.js";
import { embedState } from "../../browser/host.js";
import { Panel, shared } from "../panel.js";

export class Embed extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        height: 100%;
        display: flex;
        flex-direction: column;
      }
      main {
        flex: 1;
        display: grid;
        min-height: 0;
      }
      footer {
        display: grid;
        grid-template-columns: auto minmax(0, 1fr) auto;
        gap: 9px;
        align-items: center;
        padding: 6px 10px;
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ phase, earlier, beside }) {
    return [phase, earlier, beside, embedState.exactReplay];
  }

  /** @override */
  render() {
    const { app } = this;
    const { phase, failure, earlier, beside } = this.state;
    const { exactReplay } = embedState;
    if (phase === "failed") return html`<p role="alert">The simulator could not start. ${failure}</p>`;
    if (earlier) return earlier.address ? nothing : html`<p role="status">${earlier.text}</p>`;
    if (phase === "loading") return nothing;
    return html`<vsr-banners .app=${app}></vsr-banners>
      ${exactReplay ? html`<p role="note">Recorded with an older version, so it may play differently here. <a href="./#${exactReplay}" target="_blank" rel="noopener">Open the exact replay</a></p>` : nothing}
      <main>${beside ? html`<vsr-pair .app=${app}></vsr-pair>` : html`<vsr-stage .app=${app}></vsr-stage>`}</main>
      <vsr-card .app=${app}></vsr-card>
      <vsr-notices .app=${app}></vsr-notices>
      <footer>
        <vsr-transport .app=${app}></vsr-transport>
        <vsr-timeline .app=${app}></vsr-timeline>
        <vsr-leave .app=${app}></vsr-leave>
      </footer>`;
  }
}

customElements.define("vsr-embed", Embed);

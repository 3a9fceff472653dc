/** The picture that a story card shows in the cluster's place: the tasks at a poll, or several runs. */

import { css, html, nothing } from "lit";
import { branchOf } from "../../state/store.js";
import { ShownPicture } from "../../state/story/shown-picture.js";
import { Panel } from "../panel.js";
import "../picture.js";

/** @import { State } from "../panel.js" */

export class CardPictureView extends Panel {
  /** @override */
  static styles = css`
    :host {
      display: grid;
      min-width: 0;
      padding: 4px 10px;
    }
  `;

  #shown = new ShownPicture(() => this.requestUpdate());

  /** @override */
  get restMs() {
    return 100;
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [state.run.shown.tick, state.story.caption, branchOf(state)];
  }

  /** @override */
  render() {
    const picture = this.isConnected && this.#shown.of(this.app);
    this.ariaBusy = !picture && this.#shown.isReading ? "true" : null;
    if (!picture) return nothing;
    return html`<vsr-picture role="img" aria-label=${picture.text} .draw=${picture.draw}></vsr-picture>`;
  }
}

customElements.define("vsr-card-picture", CardPictureView);

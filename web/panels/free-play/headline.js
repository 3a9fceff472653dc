/** The sentence above free play's picture. Its screen fixes its height, so that no sentence moves the picture. */

import { css, html } from "lit";
import { headlineOf } from "../../pure/headline.js";
import { Panel, shared } from "../panel.js";

const styles = css`
  :host {
    display: flex;
    align-items: center;
    container-type: size;
  }
  /* The longest sentence is about 26 em wide. */
  p {
    font: 600 clamp(var(--least-size, 13px), 3.8cqw, 25px) / 1.1 var(--serif);
    letter-spacing: -0.005em;
  }
`;

export class Headline extends Panel {
  /** @override */
  static styles = [shared, styles];

  /** @override */
  get restMs() {
    return 250;
  }

  get #text() {
    const { frame } = this.state.run;
    return frame ? headlineOf(frame) : "";
  }

  /** @override */
  watched() {
    return [this.#text];
  }

  /** @override */
  render() {
    return html`<p>${this.#text}</p>`;
  }
}

customElements.define("vsr-headline", Headline);

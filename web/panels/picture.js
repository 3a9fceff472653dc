/** Shows a drawing that is written as SVG markup, and redraws it whenever its box changes size. */

import { css, html, LitElement } from "lit";
import { PAGE_COLOURS } from "../pure/strip/bar.js";

/** In less, the labels would leave no room for the drawing. */
const WIDTH_MIN = 160;

export class Picture extends LitElement {
  /** @override */
  static properties = { draw: { attribute: false }, minHeight: { attribute: false } };

  /** @override */
  static styles = css`
    :host {
      display: block;
      position: relative;
    }
    @media (forced-colors: active) {
      svg {
        forced-color-adjust: none;
        background: var(--paper);
      }
    }
    svg {
      position: absolute;
      width: 100%;
      height: 100%;
      overflow: visible;
      direction: ltr;
    }
  `;

  #size = { width: 0, height: 0 };
  #resize = new ResizeObserver(([{ contentRect }]) => {
    this.#size = { width: contentRect.width, height: contentRect.height };
    this.requestUpdate();
  });

  constructor() {
    super();
    /** @type {(form: import("../pure/figure/forms.js").Form) => string} */
    this.draw = () => "";
    this.minHeight = 0;
  }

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
    this.style.minHeight = `${this.minHeight}px`;
    const markup = this.#size.width >= WIDTH_MIN ? this.draw({ ...this.#size, colours: PAGE_COLOURS }) : "";
    return html`<svg aria-hidden="true"><g .innerHTML=${markup}></g></svg>`;
  }
}

customElements.define("vsr-picture", Picture);

/** The base of a screen that shows the run. It knows the window's layout, and renders again when that changes. */

import { short, wide } from "../controls/sizes.js";
import { Panel } from "../panel.js";

const WIDE = matchMedia(wide.cssText);
const SHORT = matchMedia(short.cssText);

export class Screen extends Panel {
  #resized = () => this.requestUpdate();

  /** @returns {"wide" | "short" | "upright"} */
  get size() {
    if (WIDE.matches) return "wide";
    return SHORT.matches ? "short" : "upright";
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    addEventListener("resize", this.#resized);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    removeEventListener("resize", this.#resized);
  }
}

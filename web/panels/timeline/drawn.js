/** Tells the list what the page's timeline has drawn. The two are in different parts of the screen. */

/** @import { Viewport } from "./viewport.js" */

class Drawn extends EventTarget {
  /** @type {Viewport | null} */
  viewport = null;
  /** @type {unknown} */
  #drawing;

  /** Fires `change` if the drawing is new. @param {Viewport | null} viewport */
  publish(viewport) {
    this.viewport = viewport;
    if (viewport?.drawing === this.#drawing) return;
    this.#drawing = viewport?.drawing;
    this.dispatchEvent(new Event("change"));
  }
}

export const drawn = new Drawn();

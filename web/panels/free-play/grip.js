/** The handle that changes the timeline's height, by dragging, by the arrow keys, or by a press. */

import { html } from "lit";

/** In percent of the window's height. The screen's grid keeps room for the cluster. */
const HEIGHT = { min: 12, max: 60, step: 5 };
const TAP_SLOP = 4;

export class Grip {
  #screen;
  /** The visitor's choice, if any. @type {number | null} */
  #height = null;
  /** @type {{ y: number, height: number, hasMoved: boolean } | null} */
  #drag = null;

  /** @param {import("lit").LitElement} screen gets the height as `--timeline-height` */
  constructor(screen) {
    this.#screen = screen;
  }

  get isUsed() {
    return this.#height !== null;
  }

  render() {
    return html`<div class="grip" role="separator" tabindex="0" aria-label="Height of the timeline"
      title="Drag or press to resize the timeline" aria-valuemin=${HEIGHT.min} aria-valuemax=${HEIGHT.max}
      aria-valuenow=${Math.round(this.#height ?? HEIGHT.min)}
      aria-valuetext=${this.#height === null ? "automatic" : `${Math.round(this.#height)}% of the window`}
      @pointerdown=${this.#press} @pointermove=${this.#move} @pointerup=${this.#release} @pointercancel=${this.#release}
      @keydown=${this.#key}></div>`;
  }

  #measure() {
    return (100 * (this.#screen.renderRoot.querySelector("vsr-timeline")?.clientHeight ?? 0)) / innerHeight;
  }

  /** @param {number | null} height */
  #set(height) {
    this.#height = height === null ? null : Math.min(HEIGHT.max, Math.max(HEIGHT.min, height));
    this.#screen.style.setProperty("--timeline-height", height === null ? null : `${this.#height}dvh`);
    this.#screen.requestUpdate();
  }

  #toggle() {
    this.#set(this.#height === null ? HEIGHT.max : null);
  }

  #press = (/** @type {PointerEvent} */ { currentTarget, pointerId, clientY, button }) => {
    if (button !== 0) return;
    /** @type {Element} */ (currentTarget).setPointerCapture(pointerId);
    this.#drag = { y: clientY, height: this.#measure(), hasMoved: false };
  };

  #move = (/** @type {PointerEvent} */ { clientY }) => {
    const drag = this.#drag;
    if (!drag) return;
    drag.hasMoved ||= Math.abs(drag.y - clientY) > TAP_SLOP;
    if (drag.hasMoved) this.#set(drag.height + (100 * (drag.y - clientY)) / innerHeight);
  };

  #release = (/** @type {PointerEvent} */ { type }) => {
    if (type === "pointerup" && this.#drag?.hasMoved === false) this.#toggle();
    this.#drag = null;
  };

  #key = (/** @type {KeyboardEvent} */ event) => {
    const step = { ArrowUp: HEIGHT.step, ArrowDown: -HEIGHT.step }[event.key];
    if (step) this.#set(this.#measure() + step);
    else if (event.key === "Enter") this.#toggle();
    else return;
    event.preventDefault();
  };
}

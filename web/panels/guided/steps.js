/** The slider of a story's steps: its cards, and the outcomes of what the reader did. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { Panel, shared } from "../panel.js";

/** @typedef {import("../../state/story/navigation.js").Step} Step */

export class Steps extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        position: relative;
        display: block;
        height: 32px;
      }
      .track {
        position: absolute;
        inset: 14px 10px;
        pointer-events: none;
        container-type: inline-size;
        display: flex;
        justify-content: space-between;
        align-items: center;
        background: linear-gradient(to right, var(--ink) var(--done), var(--rule) var(--done));
      }
      i {
        flex: none;
        width: 10px;
        height: 10px;
        margin: -5px;
        border: 1.5px solid var(--edge);
        border-radius: 50%;
        background: var(--paper);
      }
      .done,
      .current {
        border-color: var(--ink);
        background: var(--ink);
        forced-color-adjust: none;
      }
      .current {
        scale: 1.9;
      }
      /* Many dots on a short track would run together. */
      @container (width < 200px) {
        .track:has(:nth-child(11)) i:not(.current) {
          scale: 0.55;
        }
      }
      /* The native control takes the pointer and the keys, and the track shows its value. */
      input {
        position: absolute;
        inset: 0;
        width: 100%;
        height: 100%;
        margin: 0;
        opacity: 0;
        cursor: pointer;
        touch-action: pan-y pinch-zoom;
      }
      input:focus-visible + .track .current {
        outline: 1px solid var(--accent);
        outline-offset: 1px;
      }
    `,
  ];

  /** The first step that it offers. A figure leaves out the cover. */
  first = 0;

  /** Going back from an outcome removes its steps, so they are kept until the drag ends. @type {Step[] | null} */
  #dragged = null;
  /** The step that is being sought. @type {number | null} */
  #wanted = null;

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ story: { caption } }) {
    return [caption];
  }

  /** @override */
  render() {
    const { caption } = this.state.story;
    if (!caption) return nothing;
    const shown = this.app.audience.steps;
    // A step that cannot be reached yet has its place on the track, and leads to the last one that can.
    const locked = Array(this.app.audience.lockedSteps).fill(shown.steps.at(-1));
    const steps = this.#dragged ?? [...shown.steps.slice(this.first), ...locked];
    const current = this.#wanted ?? Math.max(0, shown.current - this.first);
    const last = steps.length - 1;
    // A tap's input event follows its pointerup, and rendering in between would reset the value.
    const release = () =>
      setTimeout(() => {
        this.#dragged = null;
        this.requestUpdate();
      });
    return html`<input
        type="range"
        aria-label="Steps"
        aria-valuetext="step ${current + 1} of ${steps.length}${caption.title && `: ${caption.title}`}"
        max=${last}
        .value=${live(String(current))}
        @pointerdown=${() => (this.#dragged = steps)}
        @pointerup=${release}
        @pointercancel=${release}
        @input=${(/** @type {Event} */ { target }) => this.#go(steps, /** @type {HTMLInputElement} */ (target).valueAsNumber)}
      />
      <div class="track" aria-hidden="true">${steps.map((_, index) => html`<i class=${index < current ? "done" : index === current ? "current" : ""}></i>`)}</div>`;
  }

  /** @override */
  updated() {
    const input = this.renderRoot.querySelector("input");
    if (input) this.style.setProperty("--done", `${(100 * input.valueAsNumber) / Math.max(1, Number(input.max))}%`);
  }

  /** The thumb stays where it was put until its step is shown. @param {Step[]} steps @param {number} index */
  async #go(steps, index) {
    this.#wanted = index;
    this.requestUpdate();
    await this.app.audience.showStep(steps[index]);
    if (this.#wanted === index) this.#wanted = null;
    this.requestUpdate();
  }
}

customElements.define("vsr-steps", Steps);

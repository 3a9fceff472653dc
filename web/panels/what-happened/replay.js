/** “Watch it happen”: the cluster at each step of What happened, in any run. Its `app` is that of the replay. */

import { css, html, nothing } from "lit";
import { onFrame, wake } from "../../browser/animation.js";
import { stepLabel } from "../../pure/what-happened/table.js";
import { StepReplay } from "../../state/what-happened/replay.js";
import { Panel, shared } from "../panel.js";
import "../stage/stage.js";
import { sentenceSpans } from "./steps.js";
import { sentenceStyles } from "./styles.js";

/** @import { NarratedStep, WhatHappened } from "../../pure/types.js" */
/** @import { State } from "../panel.js" */

const styles = css`
  :host {
    display: grid;
    container: replay / inline-size;
  }
  section {
    display: grid;
    grid-template: auto minmax(190px, 1fr) auto / minmax(0, 1fr);
    gap: 6px;
  }
  /* All captions share one cell, so that the longest sets its height, and the cluster never moves. */
  .captions {
    display: grid;
    & p {
      grid-area: 1 / 1;
      font-size: 15px;
      line-height: 1.3;
      overflow-wrap: anywhere;
    }
    & [aria-hidden="true"] {
      visibility: hidden;
    }
    & small {
      display: block;
      color: var(--soft);
      font-size: 13px;
    }
  }
  vsr-stage {
    contain: size;
    border-radius: 9px;
    background: var(--stage);
  }
  .controls {
    position: sticky;
    bottom: 0;
    gap: 4px;
    background: var(--sheet);
  }
  .play {
    min-width: 4.6em;
    margin-right: auto;
  }
  .numbers {
    display: flex;
    gap: 2px;
    & button {
      min-width: 28px;
      padding-inline: 0;
    }
  }
  button[aria-current="step"] {
    border-color: var(--ink);
    box-shadow: inset 0 0 0 1px var(--ink);
    font-weight: 600;
  }
  [aria-disabled="true"] {
    opacity: 0.5;
  }
  @container replay (width < 480px) {
    .captions p {
      font-size: 14px;
    }
    .numbers {
      order: 1;
      width: 100%;
      & button {
        flex: 1;
      }
    }
  }
  @media (height < 480px) {
    @container replay (width >= 600px) {
      section {
        grid-template: minmax(150px, 1fr) auto / minmax(0, 2fr) minmax(0, 3fr);
      }
      .captions p {
        font-size: 14px;
      }
      .controls {
        grid-column: 1 / -1;
      }
    }
  }
`;

/** It reads its properties once, when it is first connected. Fires `step`, whose detail has the `index` of the new step. */
export class RunReplay extends Panel {
  /** @override */
  static styles = [shared, sentenceStyles, styles];

  link = "";
  /** With at least one step. */
  result = /** @type {WhatHappened} */ (/** @type {unknown} */ (null));
  /** The step at which it opens paused. Null plays from the first, unless `isCalm` is set. @type {number | null} */
  start = null;
  isCalm = false;

  #replay = /** @type {StepReplay} */ (/** @type {unknown} */ (null));
  #reported = -1;
  #stopAnimating = () => {};

  /** @override */
  connectedCallback() {
    if (!this.#replay) this.#open();
    super.connectedCallback();
    this.#stopAnimating = onFrame((time) => this.#replay.animate(time));
  }

  #open() {
    this.#replay = new StepReplay(this.link, this.result);
    this.app = this.#replay.app;
    this.app.store.preferences.setCalm(this.isCalm);
    void this.#replay.open(this.start ?? (this.isCalm ? 0 : null)).then(() => this.requestUpdate());
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#stopAnimating();
  }

  /** Pauses at a step. @param {number} index */
  async goTo(index) {
    await this.#replay.goTo(index);
    this.requestUpdate();
  }

  /** @override @param {Readonly<State>} state */
  watched({ notices, run, whatHappened }) {
    return [whatHappened.watch, this.#replay.index, this.#replay.isAtEnd, notices.broken, run.failure];
  }

  /** @override */
  updated() {
    wake();
    const { index, isOpen } = this.#replay;
    if (!isOpen || index === this.#reported) return;
    this.#reported = index;
    this.dispatchEvent(new CustomEvent("step", { detail: { index } }));
  }

  /** @override */
  render() {
    const replay = this.#replay;
    const error = this.state.notices.broken?.text ?? this.state.run.failure;
    if (error) return html`<p role="alert">Cannot replay this run: ${error}</p>`;
    if (!replay.isOpen) return html`<p class="lazy" aria-busy="true">Loading the run…</p>`;
    const { steps } = this.result;
    const { index, isAtEnd, isPlaying } = replay;
    const start = isAtEnd ? "Replay" : "Play";
    const number = (/** @type {NarratedStep} */ { text }, /** @type {number} */ each) =>
      html`<button class="num" aria-label="Step ${each + 1}" title=${text} aria-current=${each === index ? "step" : nothing}
        @click=${() => this.goTo(each)}>${each + 1}</button>`;
    return html`<section aria-label="Replay">
      <div class="captions">
        <p role="status">${this.#caption(index)}</p>
        ${steps.map((_, each) => html`<p aria-hidden="true">${this.#caption(each)}</p>`)}
      </div>
      <vsr-stage inert .app=${this.app} .controls=${[]}></vsr-stage>
      <div class="row controls">
        <button class="play" @click=${() => replay.togglePlay()}>${isPlaying ? "Pause" : start}</button>
        <button aria-label="Previous step" aria-disabled=${index === 0} @click=${() => this.goTo(index - 1)}>Previous</button>
        <span class="numbers">${steps.map(number)}</span>
        <button aria-label="Next step" aria-disabled=${index === steps.length - 1} @click=${() => this.goTo(index + 1)}>Next</button>
      </div>
    </section>`;
  }

  /** @param {number} index */
  #caption(index) {
    const { steps } = this.result;
    const step = steps[index];
    return html`<small class="num">${stepLabel(steps, index)}. ${step.waits.join(" ")}</small>${sentenceSpans(step)}`;
  }
}

customElements.define("vsr-run-replay", RunReplay);

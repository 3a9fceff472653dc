/** “Watch it happen”: the run that broke a rule, in the place of its decision. Its `app` is that of the replay. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { onFrame, wake } from "../../browser/animation.js";
import { secondsText } from "../../pure/format.js";
import { RuleReplay } from "../../state/analysis/rule-replay.js";
import { Panel, shared } from "../panel.js";
import "../stage/narration.js";
import "../stage/stage.js";

/** @import { RuleFailure } from "../../pure/types.js" */
/** @import { State } from "../panel.js" */

const styles = css`
  :host {
    display: grid;
    grid-template: minmax(60px, auto) minmax(150px, 1fr) auto / minmax(0, 1fr);
    gap: 6px;
  }
  vsr-stage {
    contain: size;
    border-radius: 9px;
    background: var(--stage);
  }
  p {
    line-height: 1.25;
  }
  strong {
    color: var(--bad);
    font-weight: 600;
  }
  input {
    flex: 1;
    width: 40px;
  }
  button {
    min-width: 4.4em;
  }
  .row {
    position: sticky;
    bottom: 0;
    flex-wrap: nowrap;
    background: var(--sheet);
  }
  [aria-disabled="true"] {
    opacity: 0.5;
  }
  @container (width >= 660px) and (height < 480px) {
    :host {
      grid-template: 1fr auto / 280px minmax(0, 1fr);
    }
    vsr-stage {
      grid-area: 1 / 2 / 3;
    }
  }
`;

export class ReplayView extends Panel {
  /** @override */
  static styles = [shared, styles];

  #failure;
  #replay;
  #stopAnimating = () => {};

  /** @param {RuleFailure} failure @param {boolean} isCalm */
  constructor(failure, isCalm) {
    super();
    this.#failure = failure;
    this.#replay = new RuleReplay(failure);
    this.app = this.#replay.app;
    void this.#replay.open(isCalm).then(() => this.requestUpdate());
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#stopAnimating = onFrame((time) => this.#replay.animate(time));
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#stopAnimating();
  }

  /** @override @param {Readonly<State>} state */
  watched({ run, playback }) {
    return [run.shown, playback.isPlaying];
  }

  /** @override */
  updated() {
    wake();
  }

  /** @override */
  render() {
    const replay = this.#replay;
    const error = this.state.notices.broken?.text ?? this.state.run.failure;
    if (error) return html`<p role="alert">Cannot replay this run: ${error}</p>`;
    if (!replay.isOpen) return html`<p class="lazy" aria-busy="true">Loading the run…</p>`;
    const { tick } = replay;
    const { decision, harm_text: harm, tick: end } = this.#failure;
    const [isAtDecision, isAtEnd] = [tick === decision?.tick, tick >= end];
    const start = isAtEnd ? "Replay" : "Play";
    const seek = (/** @type {Event} */ { target }) => replay.seek(/** @type {HTMLInputElement} */ (target).valueAsNumber);
    return html`<div>
        <p role="status">
          ${isAtDecision ? decision?.conclusion : nothing} ${isAtEnd ? html`<strong>${harm}</strong>` : nothing}
        </p>
        ${isAtDecision || isAtEnd ? nothing : html`<vsr-narration inert .app=${this.app}></vsr-narration>`}
      </div>
      <vsr-stage inert .app=${this.app} .controls=${[]}></vsr-stage>
      <div class="row">
        <button @click=${() => replay.togglePlay()}>${this.state.playback.isPlaying ? "Pause" : start}</button>
        <input type="range" aria-label="Time" aria-valuetext=${secondsText(tick)} min=${replay.from} max=${end}
          .value=${live(String(tick))} @input=${seek} />
        <span class="num soft small">${secondsText(tick)}</span>
        <button aria-disabled=${isAtEnd} @click=${() => replay.seek(replay.nextStop)}>Skip ahead</button>
      </div>`;
  }
}

customElements.define("vsr-rule-replay", ReplayView);

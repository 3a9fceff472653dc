/** “Watch it happen” for a planted bug: one of the two runs plays beside its steps. */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { isEmbed } from "../../browser/host.js";
import { Panel, shared } from "../panel.js";
import "../what-happened/narrative.js";
import "../what-happened/replay.js";
import { SIDE_NAMES, stepAt, verdictText } from "./plant-comparison.js";
import { openRun } from "./task.js";

/** @import { State } from "../panel.js" */

const styles = css`
  :host {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr) minmax(360px, 42%);
    gap: 8px 24px;
    min-height: 0;
  }
  header {
    grid-column: 1 / -1;
    display: flex;
    flex-wrap: wrap;
    gap: 2px 12px;
    align-items: center;
  }
  h2 {
    margin: 0;
    font-size: 22px;
    outline: none;
  }
  header p {
    flex: 1;
    font-size: 14px;
  }
  button {
    font-size: 14px;
  }
  .steps {
    padding-inline: 6px;
    overflow: auto;
  }
  .lesson {
    margin-top: 8px;
    font-size: 14px;
  }
  @container (width < 800px) {
    :host {
      grid-template: auto clamp(260px, 100cqh - 150px, 480px) auto / minmax(0, 1fr);
    }
    h2 {
      font-size: 19px;
    }
  }
  @container (width < 660px) {
    h2 {
      flex: 1;
    }
    header p {
      order: 1;
      flex-basis: 100%;
    }
  }
`;

export class PlantWatch extends Panel {
  /** @override */
  static styles = [shared, styles];

  /** @override */
  static properties = { ...Panel.properties, bug: { attribute: false }, lesson: { attribute: false } };

  /** The step that the replay is at. */
  #step = 0;
  /** @type {unknown} */
  #shown = null;

  constructor() {
    super();
    /** Its name. */
    this.bug = "";
    /** The rule that it breaks. */
    this.lesson = "";
  }

  /** @override @param {Readonly<State>} state */
  watched({ jobs }) {
    return [jobs.comparison];
  }

  /** @override */
  willUpdate() {
    const watched = this.state.jobs.comparison?.watched;
    if (watched !== this.#shown) this.#step = watched?.start ?? 0;
    this.#shown = watched;
  }

  /** @override */
  render() {
    const { comparison } = this.state.jobs;
    const watched = comparison?.watched;
    const run = watched && comparison[watched.side];
    if (!run) return nothing;
    const { link, result } = run;
    const goTo = (/** @type {CustomEvent<{ tick: number }>} */ { detail }) => {
      this.renderRoot.querySelector("vsr-run-replay")?.goTo(stepAt(result, detail.tick));
    };
    const replay = html`<vsr-run-replay .link=${link} .result=${result} .isCalm=${this.state.preferences.isCalm}
      .start=${watched.start} @step=${this.#follow}></vsr-run-replay>`;
    const playhead = { reached: result.steps.length, current: this.#step };
    return html`<header>
        <h2>${SIDE_NAMES[watched.side]}</h2>
        <p class="soft">${watched.side === "fixed" ? verdictText(run) : this.bug}</p>
        <button ?hidden=${isEmbed} @click=${() => openRun(this.app, link)}>Open this run</button>
      </header>
      ${keyed(watched, replay)}
      <div class="steps">
        <vsr-narrative .result=${result} .playhead=${playhead} @go-to=${goTo}></vsr-narrative>
        <p class="lesson"><b>The rule:</b> ${this.lesson}</p>
      </div>`;
  }

  /** @param {CustomEvent<{ index: number }>} event */
  #follow({ detail }) {
    this.#step = detail.index;
    this.requestUpdate();
  }
}

customElements.define("vsr-plant-watch", PlantWatch);

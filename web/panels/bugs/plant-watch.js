/** “Watch it happen” for a planted bug: one of the two runs plays beside its steps. */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { isEmbed } from "../../browser/host.js";
import { stepAt } from "../../pure/what-happened/table.js";
import { reveal } from "../controls/reveal.js";
import { figure, Panel, shared } from "../panel.js";
import "../what-happened/narrative.js";
import "../what-happened/replay.js";
import { SIDE_NAMES, verdictText } from "./plant-comparison.js";
import { openRun } from "./task.js";

/** @import { RunReplay } from "../what-happened/replay.js" */
/** @import { State } from "../panel.js" */

const styles = css`
  :host {
    display: grid;
    grid-template: auto clamp(190px, 100cqh - 150px, 480px) / minmax(0, 1fr);
    gap: 8px 24px;
  }
  header {
    display: flex;
    flex-wrap: wrap;
    gap: 2px 12px;
    align-items: center;
  }
  h2 {
    margin: 0;
    font-size: 20px;
    outline: none;
  }
  header p {
    flex: 1;
  }
  p,
  button {
    font-size: 14px;
  }
  .steps {
    padding-inline: 6px;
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
  /* An embed's page does the scrolling, so a small embed has only the replay. */
  @media ${figure} {
    :host {
      grid-template-rows: auto minmax(min-content, 1fr);
    }
    .steps {
      display: none;
    }
    @container (height < 600px) {
      .lesson {
        display: none;
      }
    }
  }
  @container (width >= 800px) and (height >= 480px) {
    :host {
      grid-template: auto minmax(0, 1fr) / minmax(0, 1fr) minmax(360px, 46%);
      height: calc(100cqh - var(--footer));
    }
    header,
    .lesson {
      grid-column: 1 / -1;
    }
    .steps {
      display: block;
      overflow: auto;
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
  /** The run and step that were last asked for. @type {unknown} */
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
  }

  /** Whatever was pressed to get here is gone, or has another meaning now. @override */
  updated() {
    const watched = this.state.jobs.comparison?.watched;
    if (watched !== this.#shown) this.renderRoot.querySelector("h2")?.focus({ preventScroll: true });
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
      const player = /** @type {RunReplay} */ (this.renderRoot.querySelector("vsr-run-replay"));
      void player.goTo(stepAt(result.steps, detail.tick));
      reveal(player, 0);
    };
    const replay = html`<vsr-run-replay .link=${link} .result=${result} .isCalm=${this.state.preferences.isCalm}
      .start=${watched.start} @step=${this.#follow}></vsr-run-replay>`;
    const playhead = { reached: result.steps.length, current: this.#step };
    return html`<header>
        <h2 tabindex="-1">${SIDE_NAMES[watched.side]}</h2>
        <p class="soft">${watched.side === "fixed" ? verdictText(run) : this.bug}</p>
        <button ?hidden=${isEmbed} @click=${() => openRun(this.app, link)}>Open this run</button>
      </header>
      ${result.steps.length > 0 ? keyed(watched, replay) : html`<p class="soft">This run has no steps to play.</p>`}
      <div class="steps">
        <vsr-narrative .result=${result} .playhead=${playhead} @go-to=${goTo}></vsr-narrative>
      </div>
      <p class="lesson"><b>The rule:</b> ${this.lesson}</p>`;
  }

  /** @param {CustomEvent<{ index: number }>} event */
  #follow({ detail }) {
    this.#step = detail.index;
    this.requestUpdate();
  }
}

customElements.define("vsr-plant-watch", PlantWatch);

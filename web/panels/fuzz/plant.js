/** “Plant a bug”: choose a bug, watch seeds fail, shrink one, replay it, and run the same seeds with the bug fixed. */

import { css, html, nothing } from "lit";
import { restoreExplore } from "../../browser/explore.js";
import { isEmbed } from "../../browser/host.js";
import { BUGS, bugRun, SEEDS, TICKS } from "../../pure/analysis/bugs.js";
import { sweepText } from "../../pure/analysis/fuzzing.js";
import { freePlayLink } from "../../pure/new-run.js";
import { planterOf } from "../../state/analysis/planter.js";
import { figure, Panel, shared } from "../panel.js";
import { counted, toolStyles } from "./tool.js";

/**
 * @typedef {import("../../state/analysis/fuzzer.js").Hunt} Hunt
 * @typedef {import("../../state/analysis/planter.js").Planted} Planted
 */

const TICKS_PER_MINUTE = 6000;

export class Plant extends Panel {
  /** @override */
  static styles = [
    shared,
    toolStyles,
    css`
      .bugs {
        display: grid;
        grid-template-columns: repeat(auto-fit, minmax(200px, 1fr));
        gap: 6px;
      }
      .bugs button {
        display: grid;
        align-content: start;
        padding: 6px 12px;
        border-color: var(--edge);
        text-align: left;
        white-space: normal;
      }
      .bugs button[aria-pressed="true"] {
        background: var(--mark);
        box-shadow: inset 0 0 0 1px var(--ink);
      }
      .results {
        display: grid;
        gap: 8px;
        scroll-margin: 10px;
      }
      .seeds {
        display: grid;
        grid-template-columns: repeat(auto-fill, minmax(24px, 1fr));
        gap: 2px;
      }
      .seeds button {
        height: 24px;
        min-height: 0;
        padding: 0;
        border-radius: 4px;
        font-size: 13px;
      }
      .seeds .passed {
        background: color-mix(in oklab, var(--ok) 14%, var(--sheet));
      }
      .seeds .failed {
        background: var(--bad);
        color: var(--on);
      }
      .seeds .fixed {
        background: var(--ok);
        color: var(--on);
      }
      .seeds [aria-current="true"] {
        box-shadow: 0 0 0 2px var(--ink);
      }
      .detail {
        display: grid;
        gap: 6px;
        align-content: start;
        min-height: 130px;
      }
      a {
        color: inherit;
      }
      @media ${figure} {
        :host {
          padding: 10px;
          font-size: 14px;
        }
        .detail {
          min-height: 0;
        }
      }
    `,
  ];

  /** The seed whose cell was pressed. @type {number | null} */
  #pressed = null;

  get #planter() {
    return planterOf(this.app.store);
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.figure, state.planted, state.hunt, state.small];
  }

  /** @override */
  render() {
    const { bug } = this.#planter;
    const { planted, hunt } = this.state;
    if (this.state.figure && bug && planted && hunt) return this.#results(bug, planted, hunt);
    return html`<section aria-label="Plant a bug">
      <div>
        <h2>Plant a bug</h2>
        <p class="soft">Each of these works until something fails. Choose one, and the simulator runs ${SEEDS} clusters with random faults, one for each seed.</p>
      </div>
      <div class="bugs">
        ${BUGS.map(({ id, name, text }) => html`<button aria-pressed=${id === bug?.id} @click=${() => this.#plant(id)}><b>${name}</b> <span class="small">${text}</span></button>`)}
      </div>
      ${planted && !bug ? html`<p role="alert">The URL names an unknown bug. Choose one of these.</p>` : nothing}
      ${bug && planted && hunt ? this.#results(bug, planted, hunt) : nothing}
    </section>`;
  }

  /** @param {string} id @param {number | null} first */
  async #plant(id, first = null) {
    this.#pressed = null;
    this.#planter.plant(id, first);
    await this.updateComplete;
    if (!isEmbed) this.renderRoot.querySelector(".results")?.scrollIntoView({ block: "nearest" });
  }

  /** @param {import("../../pure/analysis/bugs.js").Bug} bug @param {Planted} planted @param {Hunt} hunt */
  #results(bug, planted, hunt) {
    const { small } = this.state;
    const { isFixed, failed } = planted;
    const first = planted.first ?? 0;
    const seed = this.#pressed ?? (small && Number(small.seed));
    const finding = hunt.found.find((it) => it.seed === seed);
    const isBusy = hunt.isUnderWay || Boolean(small?.stage);
    const outcomeOf = (/** @type {number} */ it) =>
      hunt.found.some((each) => each.seed === it) ? "failed" : it < hunt.next[(it - first) % hunt.next.length] ? "passed" : "not run";
    const cell = (/** @type {unknown} */ _, /** @type {number} */ index) => {
      const [it, outcome] = [first + index, outcomeOf(first + index)];
      const isCured = isFixed && outcome === "passed" && failed?.some((each) => each.seed === it);
      return html`<button class=${isCured ? "fixed" : outcome} aria-label="Seed ${it}: ${outcome}" title="Seed ${it}" aria-current=${it === seed}
        tabindex=${it === (seed ?? first) ? 0 : -1} @click=${() => this.#press(it)}>${{ failed: "✕", passed: "✓", "not run": "" }[outcome]}</button>`;
    };
    const fix = () => this.app.store.update("planted", { isFixed: true });
    const open = () => this.#open(finding?.link || `${bugRun(bug, isFixed)}&seed=${seed}`);
    return html`<div class="results">
      <div class="seeds" role="toolbar" aria-label="Seeds ${first} to ${first + SEEDS - 1}" @keydown=${moveFocus}>${Array.from({ length: SEEDS }, cell)}</div>
      <p class="num" role="status" aria-busy=${isBusy}>${summary(planted, hunt)}</p>
      <p class="row">
        ${isBusy ? html`<button @click=${() => this.#planter.stop()}>Stop</button>` : nothing}
        ${finding && small?.result && !isFixed && !isEmbed ? html`<button class="main" @click=${this.#watch}>Watch it</button>` : nothing}
        ${!isBusy && !isFixed && hunt.found.length > 0 ? html`<button @click=${fix}>Fix the bug, and run the same seeds</button>` : nothing}
        ${!isBusy && !isFixed && hunt.found.length === 0 ? html`<button class="main" @click=${() => this.#plant(bug.id, first + SEEDS)}>Try ${SEEDS} more seeds</button>` : nothing}
        ${!isBusy && isFixed && !isEmbed ? html`<button class="main" @click=${() => this.#open(freePlayLink(first))}>Go on to free play</button>` : nothing}
        ${isEmbed ? html`<a href="./?bug=${bug.id}&first=${first}" target="_blank" rel="noopener">Open in the playground</a>` : nothing}
      </p>
      <div class="detail">
        ${seed === null ? nothing : html`<p><b>Seed ${seed}: ${outcomeOf(seed)}.</b> ${this.state.figure ? nothing : finding?.words} <button class="link" ?hidden=${isEmbed} @click=${open}>Open the whole run</button></p>`}
        ${finding && small ? shrinking(small) : nothing}
      </div>
    </div>`;
  }

  /** @param {number} seed */
  #press(seed) {
    this.#pressed = seed;
    const finding = this.state.hunt?.found.find((it) => it.seed === seed);
    if (finding) this.#planter.shrink(finding);
    this.requestUpdate();
  }

  async #watch() {
    const story = await this.#planter.narrate();
    if (story) await this.#open(story);
  }

  /** @param {string} text a link or a story */
  async #open(text) {
    const { opener, store } = this.app;
    if (!(await opener.open(text, { isCalm: this.state.isCalm, isGiven: true }))) return;
    // Explore stays open only if the visitor opened it.
    store.setExploring(false);
    restoreExplore(store);
  }
}

/** @param {Planted} planted @param {Hunt} hunt */
function summary({ isFixed, failed = [] }, { played, perSecond, found, isUnderWay, trouble }) {
  if (trouble || played === 0) return trouble || (isUnderWay ? "Starting…" : "Stopped.");
  const minutes = Math.round(found.reduce((sum, { tick }) => sum + tick, (played - found.length) * TICKS) / TICKS_PER_MINUTE);
  const isClean = played === SEEDS && found.length === 0;
  const cured = isFixed && isClean && failed.length > 0 ? `, including the ${failed.length} that failed` : "";
  return html`<b>${isFixed ? "With the bug fixed, " : ""}${sweepText(found.length, played)}${cured}.</b>
    ${counted(minutes, "minute")} of cluster time in ${(played / perSecond).toFixed(1)}&nbsp;s.
    ${played < SEEDS && !isUnderWay ? "Stopped." : isClean && !isFixed ? "The bug is still there: these seeds did not trigger it." : ""}`;
}

/** @param {import("../../state/analysis/fuzzer.js").Small} small */
function shrinking({ trail, stage, result, trouble }) {
  if (trouble) return html`<p role="alert">${trouble}</p>`;
  const counts = trail.filter((count) => count > (result?.acts.length ?? 0));
  return html`<p class="num">Shrinking removes every fault that the failure does not need: <b>${[...counts, result ? counted(result.acts.length, "step") : `${stage}…`].join(" → ")}</b></p>
    ${result?.steps.length ? html`<ol class="num steps" tabindex="0" aria-label="Remaining steps">${result.steps.map((step) => html`<li>${step}</li>`)}</ol>` : nothing}`;
}

/** The grid is one tab stop. @param {KeyboardEvent} event */
function moveFocus(event) {
  const cell = /** @type {HTMLElement} */ (event.target);
  if (!event.key.startsWith("Arrow")) return;
  event.preventDefault();
  event.stopPropagation();
  /** @type {HTMLElement | null} */ (/Left|Up/.test(event.key) ? cell.previousElementSibling : cell.nextElementSibling)?.focus();
}

customElements.define("vsr-plant", Plant);

/**
 * Hunting beside the shown run: many seeds until something breaks, what broke made small, and whether what this run came to was bound
 * to come. Must never play a run itself.
 */

import { css, html, nothing } from "lit";
import { copyText } from "../../browser/clipboard.js";
import { countText } from "../../pure/format.js";
import { kindsOf, WEATHERS } from "../../pure/hunting.js";
import { QUESTIONS } from "../../pure/odds.js";
import { shared, Panel } from "../panel.js";

/** @typedef {import("../../pure/hunting.js").Weather} Weather */
/** @typedef {import("../../pure/types.js").Finding} Finding */
/** @typedef {import("../../state/oddsmaker.js").Question} Question */

const SEEDS = { least: 1, usual: 500, most: 1_000_000 };
const TICKS = { least: 100, usual: 4000, most: 100_000 };

/** Two questions to other runs than the shown one. */
export class HuntPanel extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      section {
        margin-bottom: 20px;
      }
      form {
        display: grid;
        gap: 7px;
      }
      label {
        display: flex;
        gap: 8px;
        align-items: center;
        color: var(--soft);
        white-space: nowrap;
      }
      label > * {
        color: var(--ink);
      }
      select {
        flex: 1;
        min-width: 0;
      }
      form.row {
        display: flex;
        flex-wrap: nowrap;
      }
      .grow {
        flex: 1;
        min-width: 0;
      }
      input[type="number"] {
        width: 76px;
      }
      p {
        margin: 6px 0;
      }
      progress {
        width: 100%;
        height: 8px;
        accent-color: var(--accent);
      }
      ul {
        list-style: none;
        margin: 8px 0 0;
        padding: 0;
      }
      li {
        border-top: 1px solid var(--rule);
        padding: 8px 0;
      }
      .small {
        color: var(--soft);
      }
      .acts {
        margin: 6px 0;
        padding-left: 14px;
        border-left: 2px solid var(--rule);
        overflow-wrap: anywhere;
      }
    `,
  ];

  /** @type {Weather} */
  #weather = "storm";
  #seeds = SEEDS.usual;
  #first = 1;
  /** @type {Question} */
  #question = "violation";
  #said = "";

  /** @override */
  get restMs() {
    return 200;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.hunt, state.small, state.odds?.isUnderWay];
  }

  /** @override */
  render() {
    const { hunt, odds } = this.state;
    return html`<section aria-label="Was it bound to happen?">
        <h2>Was it bound to happen?</h2>
        <form class="row" @submit=${this.#ask}>
          <label class="grow">Futures in which <select @change=${(/** @type {Event} */ event) => (this.#question = /** @type {Question} */ (typed(event)))}>
            ${Object.entries(QUESTIONS).map(([value, { asked }]) => html`<option value=${value} ?selected=${value === this.#question}>${asked}</option>`)}
          </select></label>
          <button ?disabled=${odds?.isUnderWay === true}>Ask</button>
        </form>
        <p class="soft small">From many moments this run is played on with other luck, while nobody does anything more. <button class="link" @click=${this.#tryLuck}>Try one yourself</button></p>
      </section>
      <section aria-label="Hunt">
        <h2>Hunt</h2>
        <form @submit=${this.#start}>
          <label>with <select aria-label="What goes wrong" @change=${(/** @type {Event} */ event) => (this.#weather = /** @type {Weather} */ (typed(event)))}>
            ${Object.entries(WEATHERS).map(([value, text]) => html`<option value=${value} ?selected=${value === this.#weather}>${text}</option>`)}
          </select></label>
          <span class="row">
            ${this.#number("seeds", this.#seeds, SEEDS, (value) => (this.#seeds = value))}
            ${this.#number("from", this.#first, { least: 0, most: 2 ** 31 }, (value) => (this.#first = value))}
            ${hunt?.isUnderWay ? html`<button type="button" @click=${() => this.app.hunter.stop()}>Stop</button>` : html`<button class="main">Hunt</button>`}
          </span>
        </form>
        ${hunt ? this.#progress(hunt) : html`<p class="soft small">Plays other seeds until a check fails. The rules that are out here are out there, too.</p>`}
      </section>`;
  }

  /**
   * @param {string} name
   * @param {number} value
   * @param {{ least: number, most: number }} bounds
   * @param {(value: number) => void} set
   */
  #number(name, value, { least, most }, set) {
    const take = (/** @type {Event} */ event) => {
      const field = /** @type {HTMLInputElement} */ (event.target);
      const wanted = Math.round(Number(field.value));
      const taken = Number.isFinite(wanted) ? Math.min(most, Math.max(least, wanted)) : value;
      field.value = String(taken);
      set(taken);
    };
    return html`<label>${name} <input type="number" min=${least} max=${most} .value=${String(value)} @change=${take} /></label>`;
  }

  /** From the shown moment on; what was to come stays as another future. */
  async #tryLuck() {
    await this.app.hand.act(`luck.${this.state.branches.length}`);
    this.app.store.play();
  }

  /** @param {Event} event */
  #ask(event) {
    event.preventDefault();
    this.app.oddsmaker.ask(this.#question);
    // On a phone the answer would come under the panel that it was asked in.
    this.app.store.closeDrawer();
  }

  /** @param {Event} event */
  #start(event) {
    event.preventDefault();
    this.app.hunter.start(this.#weather, { first: this.#first, seeds: this.#seeds, ticks: TICKS.usual });
  }

  /** @param {import("../../state/hunter.js").Hunt} hunt */
  #progress({ seeds, played, perSecond, isUnderWay, found, trouble }) {
    const left = perSecond > 0 ? Math.ceil((seeds - played) / perSecond) : 0;
    const rate = perSecond >= 10 ? Math.round(perSecond) : Number(perSecond.toFixed(1));
    const kinds = kindsOf(found);
    return html`${isUnderWay ? html`<progress max=${seeds} value=${played} aria-label="Seeds played"></progress>` : nothing}
      <p role="status">
        ${countText(played)} of ${countText(seeds)} seeds${isUnderWay ? html`, ${rate} a second, ${left} s left` : nothing}.
        ${kinds.length > 0 ? nothing : isUnderWay ? "Nothing broke so far." : "Nothing broke."} ${trouble}
      </p>
      ${kinds.length === 0 ? nothing : html`<ul>${kinds.map((kind) => this.#kind(kind))}</ul>`}`;
  }

  /** @param {import("../../pure/hunting.js").Kind} kind */
  #kind({ name, code, found }) {
    const [first] = found;
    if (!first) return nothing;
    const { small } = this.state;
    return html`<li>
      <h3>${name} <small class="soft">${code} ${found.length === 1 ? "one seed" : `${countText(found.length)} seeds`}</small></h3>
      <p>${first.words}</p>
      <p class="row">
        <button @click=${() => this.#open(first.link)}>Open seed ${first.seed}</button>
        <button ?disabled=${small?.stage !== undefined && small.stage !== ""} @click=${() => this.app.hunter.shrink(first)}>Make it small</button>
      </p>
      ${small && found.some(({ seed }) => seed === small.seed) ? this.#small(small) : nothing}
    </li>`;
  }

  /** @param {import("../../state/hunter.js").Small} small */
  #small({ seed, stage, left, result, trouble }) {
    if (trouble) return html`<p role="status">${trouble}</p>`;
    if (!result) return html`<p role="status">Making seed ${seed} small: ${stage}, ${left} left. <button class="link" @click=${() => this.app.hunter.stopShrinking()}>Stop</button></p>`;
    const { link, acts, test, isMinimal } = result;
    return html`<p role="status">${acts.length === 0 ? "It takes no act at all." : `It takes ${acts.length === 1 ? "one act" : `${acts.length} acts`}${isMinimal ? "" : ", or fewer: time was up"}.`}</p>
      ${acts.length === 0 ? nothing : html`<p class="acts mono">${acts.map((act) => html`${act}<br />`)}</p>`}
      <p class="row">
        <button @click=${() => this.#open(link)}>Open it</button>
        <button @click=${() => this.#copy(`${location.href.split("#")[0]}#${link}`)}>Copy link</button>
        ${test === null ? nothing : html`<button @click=${() => this.#copy(test)}>Copy a Rust test</button>`}
        <span role="status">${this.#said}</span>
      </p>`;
  }

  /** @param {string} link */
  #open(link) {
    void this.app.opener.open(link, { isCalm: true, isGiven: true });
  }

  /** @param {string} text */
  async #copy(text) {
    this.#said = (await copyText(text, this.renderRoot)) ? "Copied." : "The clipboard was refused.";
    this.requestUpdate();
  }
}

/** @param {Event} event */
const typed = (event) => /** @type {HTMLSelectElement} */ (event.target).value;

customElements.define("vsr-hunt", HuntPanel);

/** Shrinks a failing run, and lists the steps that reproduce it. */

import { css, html, nothing } from "lit";
import { copyText } from "../../browser/clipboard.js";
import { clusterOf, mergeLink, pairsOf } from "../../pure/link.js";
import { fuzzerOf } from "../../state/analysis/fuzzer.js";
import { Panel, shared } from "../panel.js";
import { counted, openRun, toolStyles } from "./tool.js";

/** @typedef {import("../../state/analysis/fuzzer.js").Small} Small */

export class Shrink extends Panel {
  /** @override */
  static styles = [
    shared,
    toolStyles,
    css`
      header {
        display: flex;
        gap: 8px;
        align-items: start;
        justify-content: space-between;
      }
    `,
  ];

  #copyStatus = "";
  /** @type {string | undefined} */
  #phase;

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ small, frame }) {
    return [small, frame?.violations.length];
  }

  /** Scrolls this section into view, since on a phone it is below the button that starts it. @override */
  updated() {
    const { small } = this.state;
    const phase = small ? `${small.seed} ${small.stage === ""}` : "";
    if (small && this.#phase !== undefined && phase !== this.#phase) this.scrollIntoView({ block: "nearest" });
    if (!small?.result) this.#copyStatus = "";
    this.#phase = phase;
  }

  /** @override */
  render() {
    const { small, frame } = this.state;
    return html`<section aria-label="Shrink">
      <header>
        <div>
          <h2>Shrink</h2>
          <p class="soft">Reduces a failing run to a short reproduction.</p>
        </div>
        ${frame?.violations.length ? html`<button @click=${() => fuzzerOf(this.app.store).shrinkShown()}>Shrink this run</button>` : nothing}
      </header>
      ${small ? this.#progress(small) : html`<p class="empty">Shrink a failing seed, or any run that violates an invariant, to get its steps, a URL and a Rust test.</p>`}
    </section>`;
  }

  /** @param {Small} small */
  #progress({ seed, stage, left, result, trouble }) {
    if (trouble) return html`<p role="alert">${trouble}</p>`;
    if (result) return this.#result(seed, result);
    return html`<progress aria-label="Shrinking"></progress>
      <p class="row"><button @click=${() => fuzzerOf(this.app.store).stopShrinking()}>Stop</button></p>
      <p role="status">Shrinking seed ${seed}: ${stage}${left > 0 ? `, ${counted(left, "step")} left` : ""}.</p>`;
  }

  /**
   * @param {Small["seed"]} seed
   * @param {NonNullable<Small["result"]>} result
   */
  #result(seed, { link, steps, replicas, clients, failure, notes, test, isMinimal }) {
    const settings = pairsOf(mergeLink(clusterOf(link), { v: null, seed: null, replicas: null, clients: null })).map((pair) => pair.join("="));
    return html`<div role="status">
        <b>Seed ${seed} ${steps.length === 0 ? "fails with these settings alone" : `shrank to ${counted(steps.length, "step")}`}.</b>
        ${isMinimal ? nothing : "Time ran out, so a shorter run may exist."}
        <p class="soft small">${counted(replicas, "replica")}, ${counted(clients, "client")} <code class="mono">${settings.join(" ")}</code></p>
      </div>
      <ol class="num steps" tabindex="0" aria-label="Steps" ?hidden=${steps.length === 0}>${steps.map((step) => html`<li>${step}</li>`)}</ol>
      ${failure && html`<p class="bad">${failure}</p>`}
      ${notes.map((note) => html`<p class="soft small">${note}</p>`)}
      <p class="row">
        <button class="main" @click=${() => openRun(this.app, link)}>Open</button>
        <button @click=${() => this.#copy(`${location.href.split(/[?#]/)[0]}#${link}`)}>Copy URL</button>
        ${test && html`<button @click=${() => this.#copy(test)}>Copy Rust test</button>`}
        <span role="status">${this.#copyStatus}</span>
      </p>`;
  }

  /** @param {string} text */
  async #copy(text) {
    this.#copyStatus = (await copyText(text, this.renderRoot)) ? "Copied." : "The browser blocked clipboard access.";
    this.requestUpdate();
  }
}

customElements.define("vsr-shrink", Shrink);

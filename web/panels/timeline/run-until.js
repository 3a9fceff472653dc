/** The contents of the "Run until" menu: the goals, the search's progress, and why it found nothing. */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { KINDS } from "../../pure/message-kinds.js";
import { messageOf } from "../../state/errors.js";
import { runUntil, UNTIL_TICKS_MAX } from "../../state/until.js";
import { Panel, shared } from "../panel.js";

const EVENTS = ["View change", "Commit", "Truncation", "Violation"];
const LIMIT = `${UNTIL_TICKS_MAX / 6000} simulated minutes`;
const CONDITION_LENGTH_MAX = 200;

export class RunUntil extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        display: grid;
        gap: 8px;
        padding: 4px;
        font-size: 14px;
        white-space: normal;
      }
      .events,
      form,
      .search {
        display: grid;
        grid-template-columns: 1fr 1fr;
        gap: 6px;
        align-items: center;
      }
      form {
        grid-template-columns: 68px minmax(0, 1fr) auto;
      }
      .search {
        grid-template-columns: minmax(0, 1fr) auto;
      }
      input,
      select,
      progress {
        width: 100%;
        min-width: 0;
      }
      [role="alert"] {
        padding: 4px 8px;
        border-radius: 5px;
        background: var(--mark);
        overflow-wrap: anywhere;
      }
    `,
  ];

  /** @type {{ controller: AbortController, ticks: number } | null} */
  #search = null;
  #problem = "";
  /** The notice of the last goal that was reached, which the next one replaces. */
  #notice = 0;

  /** @override */
  render() {
    return html`
      <b>Run until the next…</b>
      <div class="events">${EVENTS.map((name) => html`<button @click=${() => this.#run(name, `No ${name.toLowerCase()} happens`)}>${name}</button>`)}</div>
      <form @submit=${this.#submit((kind) => this.#run(`sent-${kind}`, `No ${kind} is sent`))}>
        <label for="kind">Message</label>
        <select id="kind" name="goal">
          ${KINDS.map((kind) => html`<option ?selected=${kind === "Prepare"}>${kind}</option>`)}
        </select>
        <button aria-label="Run until this message is sent">Run</button>
      </form>
      <form @submit=${this.#submit((text) => this.#run(text, `${text} does not become true`))}>
        <label for="condition">Condition</label>
        <input id="condition" name="goal" type="text" class="mono" placeholder="r1-primary" maxlength=${CONDITION_LENGTH_MAX} autocomplete="off" autocapitalize="off" spellcheck="false" />
        <button aria-label="Run until this condition is true">Run</button>
      </form>
      ${isEmbed ? nothing : html`<button title="Find faults and requests that lead to a goal" @click=${this.#openSearch}>Search from here…</button>`}
      ${
        this.#search
          ? html`<div class="search">
              <progress aria-label="Searching ${LIMIT} ahead" max=${UNTIL_TICKS_MAX} value=${this.#search.ticks}></progress>
              <button @click=${() => this.cancel()}>Cancel</button>
            </div>`
          : nothing
      }
      ${this.#problem ? html`<p class="small" role="alert">${this.#problem}</p>` : nothing}
    `;
  }

  /** @override */
  updated() {
    // In a short embed the menu scrolls. Scrolling only the menu leaves the host page where it is.
    const menu = this.parentElement;
    const last = /** @type {HTMLElement | null} */ (this.renderRoot.querySelector(".search, [role=alert]"));
    if (menu && last) menu.scrollTop = Math.max(menu.scrollTop, last.offsetTop + Math.min(last.offsetHeight + 8, 90) - menu.clientHeight);
  }

  cancel() {
    this.#search?.controller.abort();
    this.#search = null;
    this.#problem = "";
    this.requestUpdate();
  }

  #openSearch() {
    const { store } = this.app;
    store.takeOver();
    store.route.showView("search");
    this.dispatchEvent(new Event("reached"));
  }

  /** @param {(value: string) => unknown} run */
  #submit(run) {
    return (/** @type {SubmitEvent} */ event) => {
      event.preventDefault();
      run(String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get("goal")).trim());
    };
  }

  /** @param {string} goal @param {string} never the start of the message shown if the goal is not reached */
  async #run(goal, never) {
    this.cancel();
    const search = { controller: new AbortController(), ticks: 0 };
    this.#search = search;
    const onProgress = (/** @type {number} */ ticks) => {
      search.ticks = ticks;
      this.requestUpdate();
    };
    let problem = "";
    try {
      const result = await runUntil(this.app, goal, search.controller.signal, onProgress);
      if (result.is === "already") problem = `${goal} is already true.`;
      if (result.is === "never") problem = `${never} within ${LIMIT}, so the run stays where it is.`;
      if (result.is === "reached") {
        this.app.store.notices.dismiss(this.#notice);
        this.#notice = this.app.store.notices.notify(result.text);
        this.dispatchEvent(new Event("reached"));
      }
    } catch (error) {
      problem = messageOf(error);
    }
    if (this.#search !== search) return;
    this.#search = null;
    this.#problem = problem;
    this.requestUpdate();
  }
}

customElements.define("vsr-run-until", RunUntil);

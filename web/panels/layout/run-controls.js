/** The seed and fault profile in the header, where a change starts a new run, and the buttons for free play and the other settings. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { otherSettings, PROFILES, profileKey, randomSeed } from "../../pure/new-run.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import { short } from "./sizes.js";

export class RunControls extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      form {
        display: flex;
        gap: 6px;
        font-size: 14px;
      }
      .seed,
      select {
        height: 30px;
        border: 1px solid var(--rule);
        border-radius: 7px;
        background: var(--sheet);
      }
      .seed:hover,
      select:hover {
        border-color: var(--edge);
      }
      select {
        padding: 0 2px 0 6px;
        cursor: pointer;
      }
      /* The descriptions of the profiles would widen the menu. */
      select[name="faults"] {
        width: 9.5em;
      }
      a {
        align-self: center;
        padding: 4px;
        color: var(--soft);
      }
      form > button {
        flex: none;
        min-height: 30px;
        padding: 0 8px;
      }
      .seed {
        display: flex;
        align-items: center;
        padding-left: 9px;
      }
      .seed input {
        width: 7.5ch;
        min-height: 26px;
        padding: 0 0 0 5px;
        border: 0;
        text-overflow: ellipsis;
        outline-offset: -1px;
      }
      .seed button {
        display: grid;
        place-items: center;
        width: 26px;
        min-height: 28px;
        padding: 0;
      }
      svg {
        width: 14px;
        fill: none;
        stroke: currentColor;
        stroke-width: 1.5;
        stroke-linecap: round;
        stroke-linejoin: round;
      }
      @media (width < 960px), ${short} {
        form {
          gap: 4px;
          font-size: 13px;
        }
        form > button {
          padding: 0 5px;
          line-height: 1.2;
        }
        small {
          display: block;
          line-height: 1;
        }
        .seed {
          padding-left: 6px;
        }
        .seed input {
          width: 5ch;
        }
        select {
          flex: auto;
          min-width: 0;
          padding: 0 2px;
          font-size: min(1em, 3.4vw);
        }
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    const { frame, isExploring } = state;
    return [isExploring, branchOf(state)?.cluster, frame?.seed, frame?.faults.profile, state.caption === null, state.isDrawerOpen, state.tab];
  }

  /** @override */
  render() {
    const { frame, isExploring, caption } = this.state;
    if (!frame) return nothing;
    const profiles = Object.entries(PROFILES).map(
      ([name, text]) => html`<optgroup label=${text}>
        <option value=${name} .selected=${live(name === profileKey(frame.faults.profile))}>${name === "none" ? "no random faults" : `faults: ${name}`}</option>
      </optgroup>`,
    );
    return html`<form aria-label="Current run" title="Changing a value starts a new run" @submit=${(/** @type {Event} */ event) => event.preventDefault()}>
      <span class="seed">
        <label for="seed" class="soft">seed</label>
        <input id="seed" name="seed" class="num" type="text" inputmode="numeric" autocomplete="off" .value=${live(String(frame.seed))} @change=${this.#changed} />
        <button type="button" class="quiet" ?hidden=${caption !== null} aria-label="New run with a random seed" title="New run with a random seed" @click=${() => this.#start("seed", randomSeed())}>
          <svg viewBox="0 0 16 16" aria-hidden="true"><path d="M1 4h2c5 0 4 8 9 8h3M1 12h2c5 0 4-8 9-8h3M13 2l2 2-2 2M13 10l2 2-2 2" /></svg>
        </button>
      </span>
      <select name="faults" aria-label="Random faults" @change=${this.#changed}>${profiles}</select>
      ${caption ? html`<button type="button" title="Leave the story, and break a new cluster" @click=${this.#playFreely}>Free play</button>` : nothing}
      ${caption && !isExploring ? html`<a href="article.html" title="An illustrated introduction to consensus and deterministic simulation">Article</a>` : this.#settings()}
    </form>`;
  }

  #settings() {
    const { store } = this.app;
    const isOpen = this.state.isDrawerOpen && this.state.tab === "run";
    const others = otherSettings(branchOf(this.state)?.cluster ?? "");
    // A story's settings are not in its link, and so cannot be counted.
    const count = others.some((it) => it.startsWith("story=")) ? 0 : others.length;
    return html`<button type="button" class="quiet" title=${others.join(", ")} aria-expanded=${isOpen} @click=${() => (isOpen ? store.closeDrawer() : store.showTab("run"))}>
      Settings ${count === 0 ? nothing : html`<small>${count} changed</small>`}
    </button>`;
  }

  /** The button disappears, so the one in its place takes the focus. */
  async #playFreely() {
    await this.app.audience.playFreely();
    await this.updateComplete;
    /** @type {HTMLElement | null} */ (this.renderRoot.querySelector("form > button"))?.focus();
  }

  /** @param {Event} event */
  #changed(event) {
    const { name, value } = /** @type {HTMLInputElement} */ (event.target);
    void this.#start(name, value.trim());
  }

  /**
   * @param {string} key
   * @param {string} value
   */
  async #start(key, value) {
    const { opener, store } = this.app;
    await opener.start({ [key]: value }, { isPaused: this.state.isCalm, leavesStory: key === "seed" || key === "faults" });
    store.notifyRunError();
    // Re-render, so that a rejected value reverts to the current one.
    this.requestUpdate();
  }
}

customElements.define("vsr-run-controls", RunControls);

/** The seed and fault profile in the header, where a change starts a new run, and the button for the other settings. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { PROFILES, profileKey, randomSeed } from "../../pure/new-run.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import { placePopover, popoverStyles } from "../stage/controls.js";
import { freePlay } from "./secondary.js";
import { short } from "./sizes.js";

const SIZE_WIDTH = 270;

export class RunControls extends Panel {
  /** @override */
  static styles = [
    shared,
    popoverStyles,
    css`
      #size {
        padding: 12px 14px;
      }
      #size > button {
        width: 100%;
        margin-top: 10px;
      }
      .size::after {
        content: " ▾" / "";
      }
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
      /* The descriptions of the profiles would widen the menu. WebKit's own arrow and padding would clip its text. */
      select[name="faults"] {
        width: 9.5em;
        padding: 0 16px 0 8px;
        appearance: none;
        background: conic-gradient(from -40deg at bottom, currentColor 80deg, transparent 0) right 7px center / 8px 5px no-repeat var(--sheet);
        @media (forced-colors: active) {
          padding: 0;
          appearance: auto;
        }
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
      /* Beside a story they are only for reference. */
      .quiet-fields :is(.seed, select):not(:hover, :focus-within) {
        border-color: transparent;
        background-color: transparent;
        color: var(--soft);
      }
      .quiet-fields input {
        background: none;
        color: inherit;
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

  /** The popover's code is loaded when it first opens. */
  #hasOpenedSize = false;

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    const { frame, isExploring } = state;
    return [
      isExploring,
      branchOf(state)?.cluster,
      frame?.seed,
      frame?.faults.profile,
      state.caption === null,
      state.isDrawerOpen,
      state.tab,
      frame && sizeText(frame),
    ];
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
    return html`<form class=${caption && !isExploring ? "quiet-fields" : ""} aria-label="Current run" title="Changing a value starts a new run" @submit=${(/** @type {Event} */ event) => event.preventDefault()}>
      <span class="seed">
        <label for="seed" class="soft">seed</label>
        <input id="seed" name="seed" class="num" type="text" inputmode="numeric" autocomplete="off" .value=${live(String(frame.seed))} @change=${this.#changed} />
        <button type="button" class="quiet" ?hidden=${caption !== null} aria-label="New run with a random seed" title="New run with a random seed" @click=${() => this.#start("seed", randomSeed())}>
          <svg viewBox="0 0 16 16" aria-hidden="true"><path d="M1 4h2c5 0 4 8 9 8h3M1 12h2c5 0 4-8 9-8h3M13 2l2 2-2 2M13 10l2 2-2 2" /></svg>
        </button>
      </span>
      <select name="faults" aria-label="Random faults" @change=${this.#changed}>${profiles}</select>
      ${caption ? (isExploring ? this.#settings() : nothing) : this.#size(frame)}
    </form>`;
  }

  #settings() {
    const { store } = this.app;
    const isOpen = this.state.isDrawerOpen && this.state.tab === "run";
    return html`<button type="button" class="quiet" aria-expanded=${isOpen} @click=${() => (isOpen ? store.closeDrawer() : store.showTab("run"))}>Settings</button>`;
  }

  /** One control for the size, the load and the way to all other settings. @param {import("../../pure/types.js").Frame} frame */
  #size(frame) {
    const element = (/** @type {string} */ selector) => /** @type {HTMLElement} */ (this.renderRoot.querySelector(selector));
    const open = () => {
      placePopover(element("#size"), element(".size"), SIZE_WIDTH);
      this.#hasOpenedSize = true;
      this.requestUpdate();
    };
    const showAll = () => {
      element("#size").hidePopover();
      element(".size").focus();
      this.app.store.showTab("run");
    };
    // Escape closes the popover, and must not reach the page's shortcuts.
    const keepEscape = (/** @type {KeyboardEvent} */ event) => event.key === "Escape" && element("#size").matches(":popover-open") && event.stopPropagation();
    return html`<button type="button" class="quiet size" title="Size, load and settings" aria-label="Settings: ${sizeText(frame)}" popovertarget="size" @click=${open} @keydown=${keepEscape}>${sizeText(frame)}</button>
      <div id="size" popover title="" @keydown=${keepEscape}>
        ${this.#hasOpenedSize ? freePlay(html`<vsr-cluster-controls .app=${this.app}></vsr-cluster-controls>`) : nothing}
        <button type="button" @click=${showAll}>All settings</button>
      </div>`;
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

/** Counts the members, since a spare or a retired machine is no replica of the group. @param {import("../../pure/types.js").Frame} frame */
function sizeText({ membership: { members }, client_count: clients }) {
  return `${members.length} ${members.length === 1 ? "replica" : "replicas"}, ${clients} ${clients === 1 ? "client" : "clients"}`;
}

customElements.define("vsr-run-controls", RunControls);

/** Free play's controls in the header: the seed, the random faults and the Settings button. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { PROFILES, profileKey, randomSeed } from "../../pure/new-run.js";
import { customFaultsText, profileLink } from "../../pure/settings/random-faults.js";
import { restartWith } from "../../state/resize.js";
import { chooseProfile, settingsVersion } from "../../state/settings/changes.js";
import { Preview } from "../../state/settings/preview.js";
import { short } from "../controls/sizes.js";
import { Panel, shared } from "../panel.js";

/** @import { Frame } from "../../pure/types.js" */
/** @import { State } from "../panel.js" */

const styles = css`
  form {
    display: flex;
    gap: 8px;
    height: 34px;
    font-size: 14px;
  }
  .start {
    display: contents;
  }
  .start > *, form > button {
    flex: none;
    border: 1px solid var(--rule);
    border-radius: 8px;
    background-color: var(--sheet);
  }
  .start > :hover, form > button:is(:hover, [aria-expanded="true"]) {
    border-color: var(--edge);
  }
  .profiles {
    position: relative;
    display: flex;
    flex: 0 1 auto;
    width: 10em;
    min-width: 0;
  }
  /* The options describe the profiles, which is too long for the closed menu, so a short name is drawn over it. */
  .profiles select[name] {
    width: 100%;
    min-height: 0;
    border: 0;
    border-radius: inherit;
    appearance: none;
    background: conic-gradient(from -40deg at bottom, currentColor 80deg, transparent 0) right 7px center / 8px 5px no-repeat var(--sheet);
    -webkit-text-fill-color: transparent;
    cursor: pointer;
  }
  .profiles option {
    -webkit-text-fill-color: currentColor;
  }
  .chosen {
    position: absolute;
    inset: 50% 16px auto 8px;
    translate: 0 -50%;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
    pointer-events: none;
  }
  @media (forced-colors: active) {
    .profiles select[name] {
      appearance: auto;
      -webkit-text-fill-color: currentColor;
    }
    .chosen {
      display: none;
    }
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
  @media (width < 1200px), ${short} {
    form {
      gap: 4px;
      height: 30px;
      font-size: 13px;
    }
    form > button {
      padding: 0 6px;
    }
    .seed {
      padding-left: 6px;
    }
  }
  @media (width < 660px) {
    .profiles {
      flex-grow: 1;
    }
  }
  /* A phone's header has one row, so the seed and the random faults open with Settings. */
  @media (width < 600px) {
    .start {
      display: none;
    }
    .start:has(+ [aria-expanded="true"]) {
      position: absolute;
      inset: 100% 0 auto;
      z-index: 5;
      display: flex;
      gap: 6px;
      height: 46px;
      padding: 4px 10px 7px;
      border-bottom: 1px solid var(--rule);
      background: var(--paper);
    }
  }
  @media (width < 385px), (660px <= width < 760px), (1040px <= width < 1120px) {
    .size {
      display: none;
    }
  }
`;

export class RunControls extends Panel {
  /** @override */
  static styles = [shared, styles];

  #preset = new Preview(() => this.requestUpdate());
  /** What the menu says in place of a profile's name. @type {string | null} */
  #custom = "faults: …";
  /** The seed while it is being typed, which a render must not overwrite. @type {string | null} */
  #typedSeed = null;

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [...settingsVersion(state), state.route.panel];
  }

  /** The engine cannot be read during a seek, so the last text stays until it ends. @override */
  willUpdate() {
    const { now } = this.app;
    const { frame } = this.state.run;
    this.updateAfterSeek();
    const settings = now.catalog()?.settings;
    if (!frame || !settings) return;
    const preset = frame.faults.profile === "none" ? null : this.#preset.of(profileLink(frame));
    this.#custom = customFaultsText({ frame, settings }, preset?.settings);
  }

  /** @override */
  render() {
    const { frame } = this.state.run;
    if (!frame) return nothing;
    return html`<form aria-label="Current run" @submit=${(/** @type {Event} */ event) => event.preventDefault()}>
      <div class="start">${this.#seed(frame)} ${this.#profiles(frame)}</div>
      ${this.#settings(frame)}
    </form>`;
  }

  /** @param {Frame} frame */
  #seed({ seed }) {
    const type = (/** @type {Event} */ event) => {
      this.#typedSeed = valueOfField(event);
    };
    const start = (/** @type {string} */ next) => this.#change((controls) => restartWith(controls, { seed: next }, { leavesStory: true }));
    return html`<span class="seed" title="Another seed starts a new run">
      <label for="seed" class="soft">seed</label>
      <input id="seed" class="num" type="text" inputmode="numeric" autocomplete="off" .value=${live(this.#typedSeed ?? String(seed))}
        @input=${type} @blur=${this.#forgetSeed} @change=${(/** @type {Event} */ event) => start(valueOfField(event).trim())} />
      <button type="button" class="quiet" aria-label="New run with a random seed" title="New run with a random seed"
        @click=${() => start(randomSeed())}>
        <svg viewBox="0 0 16 16" aria-hidden="true"><path d="M1 4h2c5 0 4 8 9 8h3M1 12h2c5 0 4-8 9-8h3M13 2l2 2-2 2M13 10l2 2-2 2" /></svg>
      </button>
    </span>`;
  }

  #forgetSeed() {
    this.#typedSeed = null;
  }

  /** @param {Frame} frame */
  #profiles({ faults }) {
    const chosen = this.#custom ? "custom" : profileKey(faults.profile);
    const textOf = (/** @type {string} */ name) => (name === "none" ? "random faults off" : `faults: ${name}`);
    // A native menu shows an option's own text on every platform, unlike its title.
    /** @type {(name: string, text: string, description: string) => unknown} */
    const option = (name, text, description) => html`<option value=${name} .selected=${live(name === chosen)}>${text} (${description})</option>`;
    const choose = (/** @type {Event} */ event) => {
      const name = valueOfField(event);
      if (name in PROFILES) void this.#change((controls) => chooseProfile(controls, name));
    };
    return html`<span class="profiles">
      <select name="faults" aria-label="Random faults" @change=${choose}>
        ${this.#custom ? option("custom", this.#custom, "the rates are in Settings, under Changed") : nothing}
        ${Object.entries(PROFILES).map(([name, description]) => option(name, textOf(name), description))}
      </select>
      <span class="chosen" aria-hidden="true">${this.#custom ?? textOf(chosen)}</span>
    </span>`;
  }

  /** Counts the members, since a spare is not a replica. @param {Frame} frame */
  #settings({ membership: { members } }) {
    const { route } = this.app.store;
    const isOpen = this.state.route.panel === "settings" || this.state.route.panel === "rules";
    const size = `${members.length} ${members.length === 1 ? "replica" : "replicas"}`;
    return html`<button type="button" aria-expanded=${isOpen}
      @click=${() => (isOpen ? route.closePanel() : route.showPanel("settings"))}>Settings<span class="size"> · ${size}</span></button>`;
  }

  /** A rejected value is reported, and reverts to the run's. @param {(controls: import("../../state/run/commands.js").Controls) => unknown} change */
  async #change(change) {
    await this.app.commands.send("rerun", change);
    this.app.store.notices.notifyRunError();
    this.#forgetSeed();
    this.requestUpdate();
  }
}

/** @param {Event} event */
const valueOfField = (event) => /** @type {HTMLInputElement} */ (event.target).value;

customElements.define("vsr-run-controls", RunControls);

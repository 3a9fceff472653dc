/**
 * Play, step, pace, and where in virtual time one is. Must never advance anything itself.
 */

import { css, html, nothing, svg } from "lit";
import { live } from "lit/directives/live.js";
import { paceText, secondsText } from "../../pure/format.js";
import { positionText } from "../../pure/link.js";
import { AUTO } from "../../pure/speed.js";
import { proofText } from "../../pure/proof.js";
import { verdictOf } from "../../pure/verdict.js";
import { isEmbed } from "../../browser/host.js";
import { lazy } from "../lazy.js";
import { shared, Panel } from "../panel.js";
import { placePopover, popoverStyles } from "../stage/controls.js";

const runUntil = lazy("Run until", () => import("./run-until.js"));
const UNTIL_WIDTH = 320;
/** The speeds in the menu, in ticks per second. The keyboard has more. */
const MENU_PACES = [2, 10, 50, 100, 1000];

const ICONS = {
  play: svg`<path d="M4 2.2v11.6L13.6 8z" fill="currentColor"/>`,
  pause: svg`<path d="M3.6 2.5h3.1v11H3.6zM9.3 2.5h3.1v11H9.3z" fill="currentColor"/>`,
  event: svg`<path d="m6 3.5 4.5 4.5L6 12.5" fill="none" stroke="currentColor" stroke-width="1.8"/>`,
  tick: svg`<path d="M3 2.6v10.8L10 8z" fill="currentColor"/><path d="M12.5 2.6v10.8" stroke="currentColor" stroke-width="2"/>`,
  until: svg`<path d="M.5 3.4v9.2L6.5 8zM6.5 3.4v9.2L12.5 8z" fill="currentColor"/><path d="M14 2.6v10.8" stroke="currentColor" stroke-width="2"/>`,
};

/** The playback controls of a story or an embed, around the scrubber in its slot. */
export class Transport extends Panel {
  /** @override */
  static properties = { ...Panel.properties, stepping: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    popoverStyles,
    css`
      slot {
        display: block;
      }
      .bar {
        grid-area: bar;
        display: flex;
        gap: 2px;
        align-items: center;
      }
      .icon {
        padding: 0;
        width: 34px;
        min-height: 32px;
        display: inline-grid;
        place-items: center;
      }
      .icon svg {
        width: 15px;
        height: 15px;
      }
      .icon.main {
        flex: none;
        min-height: 34px;
        border-radius: 50%;
      }
      .flip svg {
        transform: scaleX(-1);
      }
      .icon.step {
        width: 26px;
      }
      .step-name {
        color: var(--soft);
        font-size: 14px;
      }
      select {
        width: 72px;
        margin-left: 4px;
        padding: 0 2px 0 6px;
        border-color: var(--rule);
        font-size: 14px;
      }
      .brief {
        display: flex;
        gap: 8px;
        align-items: center;
        font-size: 14px;
      }
      .brief slot:not([name]) {
        flex: 1;
        min-width: 0;
      }
      .brief .tick {
        min-width: 4em;
        margin-left: 8px;
        white-space: nowrap;
      }
      .compact {
        display: flex;
        gap: 2px;
        align-items: center;
      }
      .proof {
        color: var(--soft);
        line-height: 17px;
      }
    `,
  ];

  #hasOpenedUntil = false;

  constructor() {
    super();
    /** Where the brief form has the step buttons, Run until and the speed. @type {"inline" | "menu" | null} */
    this.stepping = null;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state @returns {unknown[]} */
  watched({ run, playback: { isPlaying, isAutoPace, pace, skipsQuiet } }) {
    return [run.proof, run.shown, run.branches, run.seeking, isPlaying, isAutoPace, pace, skipsQuiet, this.#countsDown];
  }

  /** Whether a card is about to advance by itself. */
  get #countsDown() {
    return Boolean(this.state.story.caption?.told.restMs);
  }

  /** @override */
  render() {
    if (isEmbed) return html`<div class="compact">${this.playButton()} ${this.runUntilButton("icon")}</div>`;
    return html`<div class="brief">
      ${this.playButton()}${this.#briefStepping()}<slot></slot>${this.proofTag()}<slot name="end"></slot>
    </div>`;
  }

  playButton() {
    const isRunning = this.state.playback.isPlaying || this.#countsDown;
    const [name, drawing] = isRunning ? ["Pause", ICONS.pause] : ["Play", ICONS.play];
    const press = () => (this.#countsDown ? this.app.audience.touch() : this.app.commands.togglePlay());
    return icon(name, drawing, press, "main play-pause");
  }

  proofTag() {
    const { seeking, proof, frame } = this.state.run;
    if (proof?.is !== "verified" || seeking) return nothing;
    return html`<span class="tag proof" title=${proofText(proof)}>${proofLabel(frame)}</span>`;
  }

  stepButtons() {
    const { commands } = this.app;
    const { tick, step } = this.state.run.shown;
    const isAtStart = tick === 0 && step === 0;
    return html`${icon("One event back", ICONS.event, () => commands.stepEventBack(), "quiet step flip", isAtStart)}
      <span class="step-name" aria-hidden="true">Step</span>
      ${icon("Step one event", ICONS.event, () => commands.stepEvent(), "quiet step")}`;
  }

  /** @param {Event} event a press on the button of a popover */
  placeMenu({ currentTarget }, width = UNTIL_WIDTH) {
    const button = /** @type {HTMLButtonElement} */ (currentTarget);
    placePopover(/** @type {HTMLElement} */ (button.popoverTargetElement), button, width);
  }

  closeMenus() {
    /** @type {HTMLElement | null} */ (this.renderRoot.querySelector(":popover-open"))?.hidePopover();
  }

  /** Escape closes a menu, and must not reach the page's shortcuts or an embed's host. @param {KeyboardEvent} event */
  keepEscape(event) {
    if (event.key === "Escape" && this.renderRoot.querySelector(":popover-open")) event.stopPropagation();
  }

  #briefStepping() {
    if (this.stepping === null) return nothing;
    const { shown } = this.state.run;
    // An author writes ticks into the script.
    const clock = this.state.route.screen === "editor" ? `tick ${positionText(shown)}` : secondsText(shown.tick);
    const controls = html`<div class="bar" role="group" aria-label="Playback">
      ${this.stepButtons()} ${icon("Step one tick", ICONS.tick, () => this.app.commands.stepTicks(1), "quiet")}
      ${this.runUntilButton("icon")} ${this.speedMenu()} <span class="tick soft num">${clock}</span>
    </div>`;
    if (this.stepping === "inline") return controls;
    return html`<button class="icon quiet" aria-label="Step and speed…" title="Step and speed…" popovertarget="stepping"
        @click=${this.placeMenu} @keydown=${this.keepEscape}>
        <svg viewBox="0 0 16 16" aria-hidden="true">${ICONS.tick}</svg>
      </button>
      <div id="stepping" popover @keydown=${this.keepEscape}>${controls}</div>`;
  }

  /** Auto, a few fixed speeds, and the current one with idle time played or skipped instead. A URL or a key may add a speed. */
  speedMenu() {
    const { isAutoPace, pace, skipsQuiet } = this.state.playback;
    const paces = [...new Set([...MENU_PACES, pace])].sort((a, b) => a - b);
    const fixed = paces.map((each) => ({ isAutoPace: false, pace: each, skipsQuiet }));
    const other = { isAutoPace: false, pace: isAutoPace ? 100 : pace, skipsQuiet: !skipsQuiet };
    const option = (/** @type {import("../../pure/speed.js").Speed} */ speed) =>
      html`<option .selected=${live(!isAutoPace && speed.pace === pace && speed.skipsQuiet === skipsQuiet)}>${paceText(speed.pace)}${speed.skipsQuiet ? "" : " steady"}</option>`;
    const choose = (/** @type {Event} */ event) => this.app.store.playback.setSpeed([AUTO, ...fixed, other][/** @type {HTMLSelectElement} */ (event.target).selectedIndex] ?? AUTO);
    const heading = (/** @type {boolean} */ skips) => (skips ? "Skip idle time" : "Play idle time too");
    return html`<select aria-label="Speed" title="Speed, relative to real time. Auto hurries through timeouts, and slows down for view changes and repairs" @change=${choose}>
      <option .selected=${live(isAutoPace)}>Auto</option>
      <optgroup label=${heading(skipsQuiet)}>${fixed.map(option)}</optgroup>
      <optgroup label=${heading(!skipsQuiet)}>${option(other)}</optgroup>
    </select>`;
  }

  /** @param {"icon" | "text"} look */
  runUntilButton(look) {
    const open = (/** @type {Event} */ event) => {
      this.placeMenu(event);
      this.#hasOpenedUntil = true;
      this.requestUpdate();
    };
    const toggled = (/** @type {ToggleEvent} */ { newState }) => {
      if (newState === "closed") /** @type {Partial<import("./run-until.js").RunUntil> | null} */ (this.renderRoot.querySelector("vsr-run-until"))?.cancel?.();
    };
    const content = look === "icon" ? html`<svg viewBox="0 0 16 16" aria-hidden="true">${ICONS.until}</svg>` : "Run until…";
    const goals = html`<vsr-run-until .app=${this.app} @reached=${this.closeMenus}></vsr-run-until>`;
    return html`<button class="${look} quiet" aria-label="Run until…" title="Run until…" popovertarget="until"
        @click=${open} @keydown=${this.keepEscape}>${content}</button>
      <div id="until" popover role="group" aria-label="Run until" @beforetoggle=${toggled} @keydown=${this.keepEscape}>
        ${this.#hasOpenedUntil ? runUntil(goals) : nothing}
      </div>`;
  }
}

/**
 * @param {string} name
 * @param {unknown} drawing
 * @param {() => void} work
 * @param {string} kind
 * @param {boolean} isOff
 */
function icon(name, drawing, work, kind = "", isOff = false) {
  return html`<button class="icon ${kind}" aria-label=${name} title=${name} ?disabled=${isOff} @click=${work}>
    <svg viewBox="0 0 16 16" aria-hidden="true">${drawing}</svg>
  </button>`;
}

/** "Verified" would read as a verdict on a run that has gone wrong. @param {import("../../pure/types.js").Frame | null} frame */
function proofLabel(frame) {
  return frame && ["violated", "lost"].includes(verdictOf(frame).state) ? "exact replay" : "verified";
}

customElements.define("vsr-transport", Transport);

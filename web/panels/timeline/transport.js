/**
 * Play, step, pace, and where in virtual time one is. Must never advance anything itself.
 */

import { css, html, nothing, svg } from "lit";
import { live } from "lit/directives/live.js";
import { clockText, paceText } from "../../pure/format.js";
import { positionText } from "../../pure/link.js";
import { AUTO } from "../../pure/speed.js";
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
  event: svg`<path d="M3 2.6v10.8L10 8z" fill="currentColor"/><circle cx="12.6" cy="8" r="1.7" fill="currentColor"/>`,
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
      .speed {
        display: flex;
        gap: 6px;
        align-items: center;
        margin-left: 6px;
        color: var(--soft);
        font-size: 13px;
        white-space: nowrap;
      }
      .speed select {
        width: 78px;
        padding: 0 2px 0 6px;
        border-color: var(--rule);
        color: var(--ink);
        font-size: 14px;
      }
      output {
        width: 44px;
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
        min-width: 5em;
        margin-left: 8px;
        white-space: nowrap;
      }
      .compact {
        display: flex;
        gap: 2px;
        align-items: center;
        color: var(--soft);
        font-size: 13px;
      }
      @media (width < 480px) {
        .compact output {
          display: none;
        }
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

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.proof, state.playback.isPlaying, state.playback.isAutoPace, state.playback.pace, state.playback.speed, state.playback.skipsQuiet, state.playback.isSkipping, state.run.shown, state.run.branches, state.run.seeking];
  }

  /** @override */
  render() {
    const { play, current, verified } = this.parts();
    if (isEmbed) return html`<div class="compact">${play} ${this.#until()} ${current}</div>`;
    return html`<div class="brief">${play}${this.#briefStepping()}<slot></slot>${verified}<slot name="end"></slot></div>`;
  }

  /** What every layout of the controls shares. */
  parts() {
    const { isPlaying, isAutoPace, pace, speed, isSkipping } = this.state.playback;
    const { seeking, proof } = this.state.run;
    const { time } = this.app;
    const current = html`<output class="num ${isSkipping && !isEmbed ? "skips" : ""}" aria-live="off" aria-label="Current speed" title="Current speed, relative to real time">${paceText(isPlaying ? speed : isAutoPace ? 0 : pace)}</output>`;
    const play = icon(isPlaying ? "Pause" : "Play", isPlaying ? ICONS.pause : ICONS.play, () => time.togglePlay(), "main");
    const verified = proof?.is === "verified" && !seeking ? html`<span class="tag proof" title="The replay matches the hash in the URL">${proofText(this.state.run.frame)}</span>` : nothing;
    return { play, current, verified };
  }

  /** The step buttons, Run until and the speed. @param {{ play?: unknown, current?: unknown, end?: unknown }} parts */
  stepControls({ play, current, end }) {
    const { time } = this.app;
    const { shown } = this.state.run;
    return html`<div class="bar" role="group" aria-label="Playback">
      ${icon("One event back", ICONS.event, () => time.stepEventBack(), "quiet flip", shown.tick === 0 && shown.step === 0)} ${play}
      ${icon("Step one event", ICONS.event, () => time.stepEvent(), "quiet")}
      ${icon("Step one tick", ICONS.tick, () => time.stepTicks(1), "quiet")} ${this.#until()}
      <span class="speed">${this.#speedMenu()} ${current}</span> ${end}
    </div>`;
  }

  #briefStepping() {
    if (this.stepping === null) return nothing;
    const { shown } = this.state.run;
    const end = html`<span class="tick soft num" title=${clockText(shown.tick)}>tick <span>${positionText(shown)}</span></span>`;
    const controls = this.stepControls({ end });
    if (this.stepping === "inline") return controls;
    const menu = () => /** @type {HTMLElement} */ (this.renderRoot.querySelector("#stepping"));
    const place = (/** @type {Event} */ event) => placePopover(menu(), /** @type {Element} */ (event.currentTarget), UNTIL_WIDTH);
    const keepEscape = (/** @type {KeyboardEvent} */ event) => event.key === "Escape" && menu().matches(":popover-open") && event.stopPropagation();
    return html`<button class="icon quiet" aria-label="Step and speed…" title="Step and speed…" popovertarget="stepping" @click=${place} @keydown=${keepEscape}>
        <svg viewBox="0 0 16 16" aria-hidden="true">${ICONS.tick}</svg>
      </button>
      <div id="stepping" popover @keydown=${keepEscape}>${controls}</div>`;
  }

  /** Auto, a few fixed speeds, and the current one with idle time played or skipped instead. A URL or a key may add a speed. */
  #speedMenu() {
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

  #until() {
    const menu = () => /** @type {HTMLElement} */ (this.renderRoot.querySelector("#until"));
    const open = (/** @type {Event} */ event) => {
      placePopover(menu(), /** @type {Element} */ (event.currentTarget), UNTIL_WIDTH);
      this.#hasOpenedUntil = true;
      this.requestUpdate();
    };
    const toggled = (/** @type {ToggleEvent} */ { newState }) => {
      if (newState === "closed") /** @type {Partial<import("./run-until.js").RunUntil> | null} */ (this.renderRoot.querySelector("vsr-run-until"))?.cancel?.();
    };
    // Escape closes the menu, and must not reach the page's shortcuts or an embed's host.
    const keepEscape = (/** @type {KeyboardEvent} */ event) => event.key === "Escape" && menu().matches(":popover-open") && event.stopPropagation();
    return html`<button class="icon quiet" aria-label="Run until…" title="Run until…" popovertarget="until" @click=${open} @keydown=${keepEscape}>
        <svg viewBox="0 0 16 16" aria-hidden="true">${ICONS.until}</svg>
      </button>
      <div id="until" popover role="group" aria-label="Run until" @toggle=${toggled} @keydown=${keepEscape}>
        ${this.#hasOpenedUntil ? runUntil(html`<vsr-run-until .app=${this.app} @reached=${() => menu().hidePopover()}></vsr-run-until>`) : nothing}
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
function proofText(frame) {
  return frame && ["violated", "lost"].includes(verdictOf(frame).state) ? "exact replay" : "verified";
}

customElements.define("vsr-transport", Transport);

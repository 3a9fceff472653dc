/**
 * Play, step, pace, and where in virtual time one is. Must never advance anything itself.
 */

import { css, html, nothing, svg } from "lit";
import { live } from "lit/directives/live.js";
import { clockText, paceText } from "../../pure/format.js";
import { comparePositions, positionText } from "../../pure/link.js";
import { AUTO } from "../../pure/speed.js";
import { verdictOf } from "../../pure/verdict.js";
import { liveOf } from "../../state/store.js";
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

/** Playback controls and the clock, around the timeline in its slot. */
export class Transport extends Panel {
  /** @override */
  static properties = { ...Panel.properties, isBrief: { attribute: false }, stepping: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    popoverStyles,
    css`
      .frame {
        display: grid;
        grid-template: "bar where note title end" 42px "track track track track track" auto / auto minmax(0, 1fr) auto auto auto;
        gap: 0 10px;
        align-items: center;
      }
      slot {
        display: block;
      }
      slot:not([name]) {
        grid-area: track;
      }
      slot[name="title"] {
        grid-area: title;
      }
      slot[name="end"] {
        grid-area: end;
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
      .skips {
        border-radius: 2px;
        color: var(--ink);
        background: var(--mark);
        box-shadow: 0 0 0 3px var(--mark);
      }
      .where {
        grid-area: where;
        display: flex;
        gap: 10px;
        align-items: center;
        height: 27px;
        font-size: 13px;
        white-space: nowrap;
        container-type: inline-size;
      }
      .clock {
        font-size: 14px;
        font-weight: 600;
      }
      .proof {
        color: var(--soft);
        line-height: 17px;
      }
      .note {
        grid-area: note;
        justify-self: end;
        color: var(--soft);
        font-size: 13px;
        white-space: nowrap;
      }
      .past {
        margin-right: 6px;
        padding: 1px 8px;
        border-radius: 5px;
        background: var(--mark);
        color: var(--ink);
      }
      .note button {
        padding: 0;
        color: var(--ink);
      }
      @container (width < 400px) {
        .long {
          display: none;
        }
      }
      @container (width < 200px) {
        .where:has(.proof) .clock {
          display: none;
        }
      }
      @container transport (width < 1200px) {
        .frame {
          grid-template: "bar where end" 38px "title title note" 24px "track track track" auto / auto minmax(0, 1fr) auto;
        }
      }
      @container transport (width < 800px) {
        .where {
          flex-wrap: wrap;
          gap: 0 6px;
          justify-content: end;
          align-content: center;
          height: 40px;
          line-height: 1.15;
        }
        .bar {
          gap: 0;
        }
        .speed {
          margin-left: 2px;
        }
        .speed output {
          display: none;
        }
        .icon.quiet {
          width: min(30px, 7.5vw);
        }
      }
      @container transport (width < 610px) {
        .frame {
          grid-template: "bar where" 40px "end end" auto "track track" auto "title title" minmax(24px, auto) / auto minmax(0, 1fr);
          gap: 2px 6px;
        }
        .note,
        slot[name="title"] {
          justify-self: center;
        }
      }
      /* Without room for both, the note about the past takes the title's place. */
      @container transport ((width < 610px) or (1200px <= width < 1380px)) {
        .note {
          grid-area: title;
        }
        .note:not(:has(.past)), .note:has(.past) + slot {
          visibility: hidden;
        }
      }
    `,
  ];

  #hasOpenedUntil = false;

  constructor() {
    super();
    /** Whether it is only Play beside a story's steps. */
    this.isBrief = false;
    /** Where the brief form has the step buttons, Run until and the speed. @type {"inline" | "menu" | null} */
    this.stepping = null;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.proof, state.playback.isPlaying, state.playback.isAutoPace, state.playback.pace, state.playback.speed, state.playback.skipsQuiet, state.playback.isSkipping, state.run.shown, state.run.branches, state.run.seeking];
  }

  /** @override */
  render() {
    const { isPlaying, isAutoPace, pace, speed, isSkipping } = this.state.playback;
    const { isTickOpen, shown, seeking, proof } = this.state.run;
    const { time } = this.app;
    const isPast = comparePositions(shown, liveOf(this.state)) < 0;
    const current = html`<output class="num ${isSkipping && !isEmbed ? "skips" : ""}" aria-live="off" aria-label="Current speed" title="Current speed, relative to real time">${paceText(isPlaying ? speed : isAutoPace ? 0 : pace)}</output>`;
    const play = icon(isPlaying ? "Pause" : "Play", isPlaying ? ICONS.pause : ICONS.play, () => time.togglePlay(), "main");
    if (isEmbed) return html`<div class="compact">${play} ${this.#until()} ${current}</div>`;
    const verified = proof?.is === "verified" && !seeking ? html`<span class="tag proof" title="The replay matches the hash in the URL">${proofText(this.state.run.frame)}</span>` : nothing;
    if (this.isBrief) return html`<div class="brief">${play}${this.#briefStepping()}<slot></slot>${verified}<slot name="end"></slot></div>`;
    const isSharing = isTickOpen && !isPlaying;
    const past = html`<span class="past">Acting here forks the run.</span> <button class="link" @click=${() => time.returnToLive()}>Return to live</button>`;
    return html`<div class="frame">
      <div class="bar" role="group" aria-label="Playback">
        ${icon("One event back", ICONS.event, () => time.stepEventBack(), "quiet flip", shown.tick === 0 && shown.step === 0)} ${play}
        ${icon("Step one event", ICONS.event, () => time.stepEvent(), "quiet")} ${icon("Step one tick", ICONS.tick, () => time.stepTicks(1), "quiet")} ${this.#until()}
        <span class="speed">${this.#speedMenu()} ${current}</span>
      </div>
      <div class="where num">
        <span class="clock">${clockText(shown.tick)}</span>
        <span class="soft">tick <span>${positionText(shown)}</span></span>
        ${verified}
        ${seeking ? html`<span class="soft long">replaying tick ${seeking.at} of ${seeking.to}</span>` : nothing}
      </div>
      <p class="note" ?hidden=${!isPast && !isSharing}>${isPast ? past : "More actions join this tick."}</p>
      <slot name="title"></slot>
      <slot name="end"></slot>
      <slot></slot>
    </div>`;
  }

  #briefStepping() {
    if (this.stepping === null) return nothing;
    const { time } = this.app;
    const { shown } = this.state.run;
    const controls = html`<div class="bar" role="group" aria-label="Playback">
      ${icon("One event back", ICONS.event, () => time.stepEventBack(), "quiet flip", shown.tick === 0 && shown.step === 0)}
      ${icon("Step one event", ICONS.event, () => time.stepEvent(), "quiet")}
      ${icon("Step one tick", ICONS.tick, () => time.stepTicks(1), "quiet")} ${this.#until()}
      <span class="speed">${this.#speedMenu()}</span>
      <span class="tick soft num" title=${clockText(shown.tick)}>tick <span>${positionText(shown)}</span></span>
    </div>`;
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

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
import { short, upright, wide } from "../layout/sizes.js";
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
  static properties = { ...Panel.properties, hasLanes: { attribute: false }, isBrief: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    popoverStyles,
    css`
      .frame {
        display: grid;
        grid-template: "bar where end" auto "bar track end" auto / auto minmax(0, 1fr) auto;
        gap: 0 20px;
      }
      slot:not([name="title"]) {
        display: block;
      }
      slot:not([name]) {
        grid-area: track;
      }
      ::slotted([slot="title"]) {
        min-width: 0;
        margin-inline: auto;
      }
      slot[name="end"] {
        grid-area: end;
        align-self: start;
        margin-top: 10px;
      }
      .bar {
        grid-area: bar;
        display: flex;
        gap: 4px;
        align-items: center;
        align-self: start;
        margin-top: 9px;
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
        width: 44px;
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
      .brief slot[name="end"] {
        align-self: center;
        margin: 0;
      }
      .brief .icon.main {
        flex: none;
        width: 34px;
        min-height: 34px;
        border-radius: 50%;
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
      .past {
        margin-left: auto;
        padding: 1px 8px;
        overflow: hidden;
        border-radius: 5px;
        background: var(--mark);
        text-overflow: ellipsis;
      }
      @container (width < 600px) {
        .long,
        .where:has(.past) :is(.clock, .proof) {
          display: none;
        }
      }
      @container (width < 900px) {
        .where:has(.past) .long {
          display: none;
        }
      }
      @container (width < 700px) {
        .where:has(.past) slot {
          display: none;
        }
      }
      @media ${wide} {
        .lanes {
          grid-template: "bar where end" 40px "track track track" auto / auto minmax(0, 1fr) auto;
          align-items: center;
        }
        .lanes :is(.bar, slot[name="end"]) {
          align-self: center;
          margin-top: 0;
        }
      }
      @media ${short} {
        .frame {
          column-gap: 6px;
        }
        .bar {
          margin-top: 4px;
        }
      }
      @media ${upright} {
        .frame {
          grid-template: "where where" "track track" "bar end" / minmax(0, 1fr) auto;
          column-gap: 4px;
        }
        slot[name="end"] {
          align-self: end;
          margin: 0 0 1px;
        }
        .bar {
          flex-wrap: wrap;
          margin-top: 6px;
        }
        .speed {
          margin-left: 0;
        }
        .icon.quiet {
          width: min(34px, 7.5vw);
        }
        @media (width < 360px) {
          .bar {
            gap: 0;
          }
        }
        @media (width < 440px) {
          .speed output {
            display: none;
          }
        }
        /* The story card needs the room, and has its own Next and Back. */
        .story {
          grid-template: "where where where" "bar track end" / auto minmax(0, 1fr) auto;
          column-gap: 8px;
        }
        .story .bar {
          margin-top: 0;
        }
        .story .bar > :not(.main, [popovertarget], [popover]) {
          display: none;
        }
        @media (height < 760px) {
          .story .where {
            display: none;
          }
          .story {
            padding-top: 4px;
          }
        }
      }
    `,
  ];

  #hasOpenedUntil = false;

  constructor() {
    super();
    /** Whether the timeline has lanes, and so takes the whole width. */
    this.hasLanes = false;
    /** Whether it is only Play beside a story's steps. */
    this.isBrief = false;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.proof, state.isPlaying, state.isAutoPace, state.pace, state.speed, state.skipsQuiet, state.isSkipping, state.shown, state.branches, state.seeking, state.caption === null];
  }

  /** @override */
  render() {
    const { isPlaying, isAutoPace, pace, speed, isSkipping, isTickOpen, shown, seeking, proof } = this.state;
    const { time } = this.app;
    const isPast = comparePositions(shown, liveOf(this.state)) < 0;
    const current = html`<output class="num ${isSkipping && !isEmbed ? "skips" : ""}" aria-live="off" aria-label="Current speed" title="Current speed, relative to real time">${paceText(isPlaying ? speed : isAutoPace ? 0 : pace)}</output>`;
    const play = icon(isPlaying ? "Pause" : "Play", isPlaying ? ICONS.pause : ICONS.play, () => time.togglePlay(), "main");
    if (isEmbed) return html`<div class="compact">${play} ${this.#until()} ${current}</div>`;
    const verified = proof?.is === "verified" && !seeking ? html`<span class="tag proof" title="The replay matches the hash in the URL">${proofText(this.state.frame)}</span>` : nothing;
    if (this.isBrief) return html`<div class="brief">${play}<slot></slot>${verified}<slot name="end"></slot></div>`;
    return html`<div class="frame ${this.state.caption ? "story" : ""} ${this.hasLanes ? "lanes" : ""}">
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
        ${isTickOpen && !isPlaying && !isPast ? html`<span class="soft"><span class="long">Until you step or play, </span>actions share this tick</span>` : nothing}
        <slot name="title"></slot>
        ${
          isPast
            ? html`<span class="past"><span class="long">You are in the past. </span>Acting here forks the run.</span>
                <button class="link" @click=${() => time.returnToLive()}>Return to live</button>`
            : nothing
        }
      </div>
      <slot></slot>
      <slot name="end"></slot>
    </div>`;
  }

  /** Auto, a few fixed speeds, and the current one with idle time played or skipped instead. A URL or a key may add a speed. */
  #speedMenu() {
    const { isAutoPace, pace, skipsQuiet } = this.state;
    const paces = [...new Set([...MENU_PACES, pace])].sort((a, b) => a - b);
    const fixed = paces.map((each) => ({ isAutoPace: false, pace: each, skipsQuiet }));
    const other = { isAutoPace: false, pace: isAutoPace ? 100 : pace, skipsQuiet: !skipsQuiet };
    const option = (/** @type {import("../../pure/speed.js").Speed} */ speed) =>
      html`<option .selected=${live(!isAutoPace && speed.pace === pace && speed.skipsQuiet === skipsQuiet)}>${paceText(speed.pace)}${speed.skipsQuiet ? "" : " steady"}</option>`;
    const choose = (/** @type {Event} */ event) => this.app.store.setSpeed([AUTO, ...fixed, other][/** @type {HTMLSelectElement} */ (event.target).selectedIndex] ?? AUTO);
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

/**
 * Play, step, pace, and where in virtual time one is. Must never advance anything itself.
 */

import { css, html, nothing, svg } from "lit";
import { clockText, PACES, paceText } from "../../pure/format.js";
import { comparePositions, positionText } from "../../pure/link.js";
import { liveOf } from "../../state/store.js";
import { isEmbed } from "../../browser/host.js";
import { short, upright } from "../layout/sizes.js";
import { shared, Panel } from "../panel.js";

const ICONS = {
  play: svg`<path d="M4 2.2v11.6L13.6 8z" fill="currentColor"/>`,
  pause: svg`<path d="M3.6 2.5h3.1v11H3.6zM9.3 2.5h3.1v11H9.3z" fill="currentColor"/>`,
  event: svg`<path d="M3 2.6v10.8L10 8z" fill="currentColor"/><circle cx="12.6" cy="8" r="1.7" fill="currentColor"/>`,
  tick: svg`<path d="M3 2.6v10.8L10 8z" fill="currentColor"/><path d="M12.5 2.6v10.8" stroke="currentColor" stroke-width="2"/>`,
};

/** Playback controls and the clock, around the timeline in its slot. */
export class Transport extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      .frame {
        display: grid;
        grid-template: "bar where" auto "bar track" auto / auto minmax(0, 1fr);
        gap: 0 20px;
      }
      slot {
        grid-area: track;
        display: block;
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
        display: grid;
        grid-template-columns: auto auto;
        gap: 0 6px;
        align-items: center;
        margin-left: 10px;
        color: var(--soft);
        font-size: 13px;
        white-space: nowrap;
      }
      [type="range"] {
        width: 96px;
      }
      output {
        width: 40px;
      }
      label.check {
        gap: 6px;
        min-height: 24px;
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
        color: var(--ok);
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
          grid-template: "where" "track" "bar" / minmax(0, 1fr);
        }
        .bar {
          margin-top: 6px;
        }
        .speed {
          flex: 1;
          grid-template-columns: minmax(24px, 1fr) auto auto;
          margin-left: 4px;
        }
        [type="range"] {
          width: 100%;
        }
        /* On a small phone the story card needs the room, and has its own Next and Back. */
        @media (height < 760px) {
          .story {
            grid-template: "where where" "bar track" / auto minmax(0, 1fr);
            column-gap: 8px;
            align-items: end;
          }
          .story .bar > :not(.main),
          .story .where:not(:has(.past, .proof)) {
            display: none;
          }
          .story .bar {
            margin-top: 4px;
          }
        }
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.proof, state.isPlaying, state.pace, state.skipsQuiet, state.isSkipping, state.shown, state.branches, state.seeking, state.caption === null];
  }

  /** @override */
  render() {
    const { isPlaying, pace, skipsQuiet, isSkipping, shown, seeking, proof } = this.state;
    const { time } = this.app;
    const isPast = comparePositions(shown, liveOf(this.state)) < 0;
    const index = Math.max(0, PACES.indexOf(pace));
    const play = icon(isPlaying ? "Pause" : "Play", isPlaying ? ICONS.pause : ICONS.play, () => time.togglePlay(), "main");
    if (isEmbed) return play;
    return html`<div class="frame ${this.state.caption ? "story" : ""}">
      <div class="bar" role="group" aria-label="Playback">
        ${icon("One event back", ICONS.event, () => time.stepEventBack(), "quiet flip", shown.tick === 0 && shown.step === 0)} ${play}
        ${icon("Step one event", ICONS.event, () => time.stepEvent(), "quiet")}
        ${icon("Step one tick", ICONS.tick, () => time.stepTicks(1), "quiet")}
        <span class="speed">
          <input
            type="range"
            aria-label="Speed"
            title="Speed, relative to real time"
            aria-valuetext=${paceText(pace)}
            min="0"
            max=${PACES.length - 1}
            step="1"
            .value=${String(index)}
            @input=${(/** @type {Event} */ event) => time.setPace(PACES[Number(typed(event))] ?? pace)}
          />
          <output class="num">${paceText(pace)}</output>
          <label class="check" title="Fast-forward while the cluster only waits for a timeout">
            <input type="checkbox" .checked=${skipsQuiet} @change=${(/** @type {Event} */ event) => this.app.store.setSkipsQuiet(/** @type {HTMLInputElement} */ (event.target).checked)} />
            <span class=${isSkipping ? "skips" : ""}>Skip idle</span>
          </label>
        </span>
      </div>
      <div class="where num">
        <span class="clock">${clockText(shown.tick)}</span>
        <span class="soft">tick <span>${positionText(shown)}</span></span>
        ${proof?.is === "verified" && !seeking ? html`<span class="tag proof" title="The replay matches the hash in the URL">verified</span>` : nothing}
        ${seeking ? html`<span class="soft long">replaying tick ${seeking.at} of ${seeking.to}</span>` : nothing}
        ${
          isPast
            ? html`<span class="past"><span class="long">You are in the past. </span>Acting here forks the run.</span>
                <button class="link" @click=${() => time.returnToLive()}>Return to live</button>`
            : nothing
        }
      </div>
      <slot></slot>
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

/**
 * @param {Event} event
 * @returns {string}
 */
function typed(event) {
  return /** @type {HTMLInputElement} */ (event.target).value;
}

customElements.define("vsr-transport", Transport);

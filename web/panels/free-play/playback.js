/** Free play's playback controls, with the clock, and slots for the totals and the timeline's levels. */

import { css, html, nothing } from "lit";
import { clockText } from "../../pure/format.js";
import { comparePositions, positionText } from "../../pure/link.js";
import { liveOf } from "../../state/store.js";
import { Transport } from "../timeline/transport.js";

const styles = css`
  .frame {
    display: grid;
    grid-template: "bar where note title end" 42px "track track track track track" auto / auto minmax(0, 1fr) auto auto auto;
    gap: 0 10px;
    align-items: center;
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
    /* A title with controls stays, and the note gives way instead. */
    :host([keeps-title]) .frame {
      .note + slot {
        justify-self: stretch;
        min-width: 0;
        margin-right: 84px;
        visibility: visible;
      }
      .note {
        justify-self: end;
      }
      .past {
        display: none;
      }
    }
  }
`;

export class Playback extends Transport {
  /** @override */
  static styles = [...Transport.styles, styles];

  /** @override */
  render() {
    const { isTickOpen, shown, seeking } = this.state.run;
    const { play, current, verified } = this.parts();
    const isPast = comparePositions(shown, liveOf(this.state)) < 0;
    const isSharing = isTickOpen && !this.state.playback.isPlaying;
    const past = html`<span class="past">Acting here forks the run.</span>
      <button class="link" @click=${() => this.app.time.returnToLive()}>Return to live</button>`;
    return html`<div class="frame">
      ${this.stepControls({ play, current })}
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
}

customElements.define("vsr-playback", Playback);

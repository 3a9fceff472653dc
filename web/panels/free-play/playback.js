/** Free play's playback row, with the clock, the menu, and slots for the totals and the timeline's levels. */

import { css, html, nothing } from "lit";
import { counted, secondsText } from "../../pure/format.js";
import { comparePositions, positionText } from "../../pure/link.js";
import { liveOf } from "../../state/store.js";
import { TimelineMenu, timelineMenuStyles } from "../timeline/menu.js";
import { Transport } from "../timeline/transport.js";

/** @import { State } from "../panel.js" */

const styles = css`
  .frame {
    display: grid;
    grid-template: "bar speed where title levels menu toggle" 38px
      / auto auto minmax(164px, 1fr) minmax(0, max-content) auto auto auto;
    align-items: center;
  }
  .frame.folded {
    grid-template: "bar where line toggle" 37px / auto 170px minmax(0, 1fr) auto;
  }
  select {
    grid-area: speed;
  }
  slot[name="title"] {
    grid-area: title;
    margin-inline: 6px 10px;
  }
  slot[name="levels"] {
    grid-area: levels;
    justify-self: end;
  }
  slot[name="line"] {
    grid-area: line;
  }
  slot[name="toggle"] {
    grid-area: toggle;
    justify-self: end;
    margin-left: 4px;
  }
  .options {
    grid-area: menu;
  }
  .where {
    grid-area: where;
    display: flex;
    flex-wrap: wrap;
    gap: 0 8px;
    align-items: center;
    min-height: 24px;
    margin-left: 8px;
    font-size: 13px;
    line-height: 14px;
    white-space: nowrap;
  }
  .clock {
    font-size: 14px;
    font-weight: 600;
  }
  .where button {
    min-height: 24px;
    padding: 0;
    color: var(--ink);
  }
  .past {
    padding: 0 4px;
    border-radius: 4px;
    background: var(--mark);
    font-size: 12px;
  }
  @container transport (width < 760px) {
    .frame {
      grid-template: "bar bar where toggle toggle" 38px "speed title title levels menu" 34px
        / auto auto minmax(0, 1fr) auto auto;
    }
  }
  @container transport (width < 560px) {
    .frame {
      grid-template: "bar bar where toggle toggle" 40px "speed levels levels levels menu" 34px
        "title title title title title" minmax(20px, auto) / 76px auto minmax(0, 1fr) auto 34px;
    }
    .frame.folded {
      grid-template: "bar where toggle" 40px "line line line" 30px / auto minmax(0, 1fr) auto;
    }
  }
  @container transport (width < 360px) {
    .step-name {
      display: none;
    }
    .where {
      gap: 0 4px;
      margin-left: 0;
      font-size: 12px;
    }
  }
`;

export class Playback extends Transport {
  /** @override */
  static properties = { ...Transport.properties, isFolded: { attribute: false } };

  /** @override */
  static styles = [...Transport.styles, timelineMenuStyles, styles];

  #menu = new TimelineMenu(this);

  constructor() {
    super();
    /** Whether the timeline is one line, which leaves out the speed and the menu. */
    this.isFolded = false;
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [...super.watched(state), state.route, this.app.commands.droppedByActing];
  }

  /** @override */
  render() {
    const { isFolded, state } = this;
    const { shown } = state.run;
    const isPast = comparePositions(shown, liveOf(state)) < 0;
    const past = html`<button class="link" @click=${() => this.app.commands.returnToLive()}>Return to live</button>
      <span class="past">Acting here forks the run.</span>`;
    return html`<div class="frame ${isFolded ? "folded" : ""}">
        <div class="bar" role="group" aria-label="Playback">${this.playButton()} ${this.stepButtons()}</div>
        ${isFolded ? nothing : this.speedMenu()}
        <div class="where num">
          <span class="clock" title="Tick ${positionText(shown)}">${secondsText(shown.tick)}</span>
          ${isPast ? past : html`${this.proofTag()}${this.#laterActions()}`}
        </div>
        ${isFolded ? html`<slot name="line"></slot>` : html`<slot name="title"></slot><slot name="levels"></slot>`}
        ${isFolded ? nothing : this.#menu.render()}
        <slot name="toggle"></slot>
      </div>
      <slot></slot>`;
  }

  /** A URL can have actions after its position. */
  #laterActions() {
    const count = this.app.commands.droppedByActing;
    return count > 0 ? html`<span class="past">Acting drops ${counted(count, "later action")}.</span>` : nothing;
  }
}

customElements.define("vsr-playback", Playback);
